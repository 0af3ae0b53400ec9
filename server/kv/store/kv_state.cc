#include "server/kv/store/kv_state.h"

#include "base/checksum.h"

namespace raftly {
namespace {

constexpr size_t kSizeFieldBytes = sizeof(uint32_t);

// Hashes one item of the store's state. The item's bytes are `head` followed by `tail`.
// The hash starts as a CRC-32, which is fast and detects any single flipped bit. But the hashes of all items are added
// up, and changes to two plain CRCs could cancel out in the sum. So the CRC is scrambled with SplitMix64's finalizer.
uint64_t HashItem(std::string_view head, std::string_view tail = {}) {
  // `tail` may be a stored value that is not in the CPU's cache. Prefetch it while `head` is being hashed.
  for (size_t offset = 0; offset < tail.size() && offset < 256; offset += 64) __builtin_prefetch(tail.data() + offset);
  uint64_t hash = Checksum(tail, Checksum(head));
  hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9;
  hash = (hash ^ (hash >> 27)) * 0x94d049bb133111eb;
  return hash ^ (hash >> 31);
}

// Returns the length of the first item in `bytes`, or a lower bound if the item's size field is incomplete.
size_t ItemLength(std::string_view bytes) {
  return kSizeFieldBytes + (bytes.size() < kSizeFieldBytes ? 0 : GetBigEndian<uint32_t>(bytes, 0));
}

// Removes up to `count` bytes from the front of `bytes`, and returns them.
std::string_view TakeFront(std::string_view& bytes, size_t count) {
  const std::string_view front = bytes.substr(0, count);
  bytes.remove_prefix(front.size());
  return front;
}

}  // namespace

uint64_t ItemEncoder::hash() const { return HashItem(head_, tail_); }

void ItemEncoder::AppendTo(std::string& out) const {
  PutBigEndian(out, static_cast<uint32_t>(size()));
  out.append(head_).append(tail_);
}

bool ItemDecoder::Take(std::string& text) {
  uint32_t size = 0;
  if (!Take(size) || rest_.size() < size) return false;
  text = TakeFront(rest_, size);
  return true;
}

bool ItemDecoder::Take(Bytes& bytes) {
  bytes = Bytes(std::string(std::exchange(rest_, {})));
  return true;
}

std::optional<std::string_view> ItemSplitter::Next(std::string_view& chunk) {
  if (partial_.empty() && ItemLength(chunk) <= chunk.size()) {
    return TakeFront(chunk, ItemLength(chunk)).substr(kSizeFieldBytes);
  }
  while (partial_.size() < ItemLength(partial_)) {
    if (chunk.empty()) return std::nullopt;
    partial_.append(TakeFront(chunk, ItemLength(partial_) - partial_.size()));
  }
  assembled_ = std::exchange(partial_, {});
  return std::string_view(assembled_).substr(kSizeFieldBytes);
}

void KvStateHasher::Feed(std::string_view chunk) {
  while (const auto item = items_.Next(chunk)) digest_ += HashItem(*item);
}

}  // namespace raftly
