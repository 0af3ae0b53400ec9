#include "server/kv/idempotency_table.h"

#include <algorithm>
#include <utility>

#include "raft/storage/big_endian.h"

namespace raftly {
namespace {

size_t BytesOf(const IdempotencyTable::Record& record) { return record.key.size() + record.answer.size(); }

// Format of a serialized IdempotencyTable. Field sizes are in bytes, and integers are big-endian.
//
//   table  = head record*
//   head   = clock:8  keys:8  ttl:8
//   record = key_size:4  key  request:8  at:8  answer_size:4  answer
void SerializeRecord(std::string& out, const IdempotencyTable::Record& record) {
  PutString(out, record.key);
  PutBigEndian(out, record.request);
  PutBigEndian(out, record.at_ms);
  PutString(out, record.answer);
}

// Reads integers and strings from a byte string, front to back. Take() returns false if too few bytes are left.
class Parser {
 public:
  explicit Parser(std::string_view bytes) : bytes_(bytes) {}
  template <class Number>
  bool Take(Number& number) {
    if (bytes_.size() < sizeof number) return false;
    number = GetBigEndian<Number>(bytes_, 0);
    bytes_.remove_prefix(sizeof number);
    return true;
  }
  bool Take(std::string& text) {
    uint32_t size = 0;
    if (!Take(size) || bytes_.size() < size) return false;
    text = std::string(bytes_.substr(0, size));
    bytes_.remove_prefix(size);
    return true;
  }
  bool done() const { return bytes_.empty(); }

 private:
  std::string_view bytes_;
};

}  // namespace

// Returns the FNV-1a hash of the request and the key.
uint64_t IdempotencyTable::DigestOf(const Record& record) {
  uint64_t hash = 0xcbf29ce484222325ULL ^ record.request;
  for (const char c : record.key) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3ULL;
  return hash;
}

const IdempotencyTable::Record* IdempotencyTable::Find(std::string_view key) const {
  const auto found = by_key_.find(absl::string_view(key.data(), key.size()));
  return found == by_key_.end() ? nullptr : &At(found->second);
}

void IdempotencyTable::Insert(std::string key, uint64_t request, std::string answer) {
  Record record{std::move(key), request, std::move(answer)};
  if (BytesOf(record) > kMaxBytes) return;
  Append(std::move(record));
  Trim();
}

void IdempotencyTable::Append(Record record) {
  if (chunks_.empty() || chunks_.back()->size() == kRecordsPerChunk) {
    chunks_.push_back(std::make_shared<std::vector<Record>>());
    chunks_.back()->reserve(kRecordsPerChunk);
  }
  bytes_ += BytesOf(record);
  digest_ += DigestOf(record);
  by_key_[record.key] = end_++;
  chunks_.back()->push_back(std::move(record));
}

void IdempotencyTable::SetClock(uint64_t now_ms, Limits limits) {
  clock_ms_ = std::max(clock_ms_, now_ms);
  limits_ = limits;
  for (; first_untimed_ < end_; ++first_untimed_)
    CopyIfShared(first_untimed_)[(first_untimed_ - base_) % kRecordsPerChunk].at_ms = clock_ms_;
  Trim();
}

// Records are stored in chunks, which a snapshot in progress may share. Returns the chunk with record `number` for
// writing, after copying it if it is shared.
std::vector<IdempotencyTable::Record>& IdempotencyTable::CopyIfShared(uint64_t number) {
  auto& chunk = chunks_[(number - base_) / kRecordsPerChunk];
  if (chunk.use_count() > 1) {
    const auto shared = std::exchange(chunk, std::make_shared<std::vector<Record>>());
    chunk->reserve(kRecordsPerChunk);
    chunk->assign(shared->begin(), shared->end());
  }
  return *chunk;
}

void IdempotencyTable::Trim() {
  const auto expired = [this] {
    const uint64_t at_ms = At(begin_).at_ms;
    return at_ms != kUntimed && clock_ms_ - at_ms >= limits_.ttl_ms;
  };
  while (begin_ < end_ && (size() > limits_.keys || bytes_ > kMaxBytes || expired())) DropOldest();
}

void IdempotencyTable::DropOldest() {
  const Record& oldest = At(begin_);
  bytes_ -= BytesOf(oldest);
  digest_ -= DigestOf(oldest);
  by_key_.erase(oldest.key);
  first_untimed_ = std::max(first_untimed_, ++begin_);
  if (begin_ - base_ < kRecordsPerChunk) return;
  chunks_.pop_front();
  base_ += kRecordsPerChunk;
}

// ---- Snapshots -----------------------------------------------------------------------------------------------------

IdempotencyTable::Reader::Reader(const IdempotencyTable& table)
    : chunks_(table.chunks_.begin(), table.chunks_.end()), base_(table.base_), next_(table.begin_), end_(table.end_) {
  PutBigEndian(head_, table.clock_ms_);
  PutBigEndian(head_, table.limits_.keys);
  PutBigEndian(head_, table.limits_.ttl_ms);
}

bool IdempotencyTable::Reader::Read(size_t bytes, std::string& out) {
  const size_t enough = out.size() + bytes;
  out.append(std::exchange(head_, {}));
  for (; next_ < end_ && out.size() < enough; ++next_) {
    SerializeRecord(out, (*chunks_[(next_ - base_) / kRecordsPerChunk])[(next_ - base_) % kRecordsPerChunk]);
  }
  return next_ < end_;
}

absl::Status IdempotencyTable::Load(std::string_view bytes, IdempotencyTable& table) {
  IdempotencyTable loaded;
  Parser parser(bytes);
  if (!parser.Take(loaded.clock_ms_) || !parser.Take(loaded.limits_.keys) || !parser.Take(loaded.limits_.ttl_ms)) {
    return absl::DataLossError("the state ends at the beginning of the idempotency table");
  }
  while (!parser.done()) {
    Record record;
    if (!parser.Take(record.key) || !parser.Take(record.request) || !parser.Take(record.at_ms) ||
        !parser.Take(record.answer)) {
      return absl::DataLossError("the state ends in the middle of an idempotency record");
    }
    if (loaded.Find(record.key) != nullptr) return absl::DataLossError("the state contains an idempotency key twice");
    const bool untimed = record.at_ms == kUntimed;
    loaded.Append(std::move(record));
    if (!untimed) loaded.first_untimed_ = loaded.end_;
  }
  table = std::move(loaded);
  return absl::OkStatus();
}

}  // namespace raftly
