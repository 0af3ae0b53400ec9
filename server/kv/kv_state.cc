#include "server/kv/kv_state.h"

#include <algorithm>
#include <utility>

#include "raft/storage/big_endian.h"

namespace raftly {
namespace {

constexpr size_t kSize = sizeof(uint32_t);
constexpr size_t kVersion = sizeof(uint64_t);

// Returns the encoded size of the first key-value pair in `bytes`, or a lower bound if `bytes` is too short to tell.
size_t PairSize(std::string_view bytes) {
  size_t size = 0;
  for (int strings = 0; strings < 2; ++strings) {
    if (bytes.size() < size + kSize) return size + kSize;
    size += kSize + GetBigEndian<uint32_t>(bytes, size);
  }
  return size + kVersion;
}

std::string TakeString(std::string_view& bytes) {
  const size_t size = GetBigEndian<uint32_t>(bytes, 0);
  const std::string_view text = bytes.substr(kSize, size);
  bytes.remove_prefix(kSize + size);
  return std::string(text);
}

// Removes the first pair from `bytes` and returns it. The pair must be complete.
KvPair TakePair(std::string_view& bytes) {
  std::string key = TakeString(bytes);
  Bytes value(TakeString(bytes));
  const Index version{GetBigEndian<uint64_t>(bytes, 0)};
  bytes.remove_prefix(kVersion);
  return {std::move(key), std::move(value), version};
}

// In a snapshot, four 0xFF bytes separate the key-value pairs from the idempotency table. The separator cannot be
// mistaken for a key length, because no key is that long.
constexpr char kMark = '\xFF';

}  // namespace

void AppendMark(std::string& out) { out.append(kSize, kMark); }

void AppendPair(std::string& out, std::string_view key, std::string_view value, Index version) {
  PutString(out, key);
  PutString(out, value);
  PutBigEndian(out, version.value);
}

// Returns whether the next four bytes are the separator after the last key-value pair. The separator may be split
// across two chunks, with its first bytes in `partial_`.
bool KvPairReader::AtMark() const {
  if (partial_.size() >= kSize || partial_.size() + rest_.size() < kSize) return false;
  const auto all = [](std::string_view bytes) {
    return std::all_of(bytes.begin(), bytes.end(), [](char c) { return c == kMark; });
  };
  return all(partial_) && all(rest_.substr(0, kSize - partial_.size()));
}

std::optional<KvPair> KvPairReader::Next() {
  if (!table_bytes_ && AtMark()) {
    rest_.remove_prefix(kSize - partial_.size());
    partial_.clear();
    table_bytes_.emplace();
  }
  if (table_bytes_) {
    table_bytes_->append(std::exchange(rest_, {}));
    return std::nullopt;
  }
  if (partial_.empty() && PairSize(rest_) <= rest_.size()) return TakePair(rest_);
  // The pair spans several chunks, so collect it in `partial_`. PairSize returns only a lower bound until the lengths
  // of both the key and the value have arrived, so call it again after each copy.
  size_t size = PairSize(partial_);
  while (size > partial_.size() && !rest_.empty()) {
    const size_t more = std::min(size - partial_.size(), rest_.size());
    partial_.append(rest_.substr(0, more));
    rest_.remove_prefix(more);
    size = PairSize(partial_);
  }
  if (size > partial_.size()) return std::nullopt;
  std::string_view whole = partial_;
  KvPair pair = TakePair(whole);
  partial_.clear();
  return pair;
}

}  // namespace raftly
