// Stores the results of writes that had an Idempotency-Key, so that a retry gets the first result and is not applied
// again. The table is part of the replicated state: it is the same on every node, and is saved in snapshots.
//
// The oldest results are deleted when the table has too many keys or bytes, or when their time to live has passed.
//
// All nodes must expire the same results, so the table takes its time from timestamps that the leader writes to the log
// (ClusterClock). A new result's time to live starts with the next timestamp, because the previous one may be very old.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"

namespace raftly {

class IdempotencyTable {
 public:
  static constexpr uint64_t kUntimed = UINT64_MAX;
  struct Record {
    std::string key;
    uint64_t request = 0;  // hash of the original command, to detect reuse of the key for a different one
    std::string answer;
    // The start of the record's time to live. A new record has kUntimed, until the next SetClock() fills in the time.
    uint64_t at_ms = kUntimed;
  };
  struct Limits {
    uint64_t keys = 100'000;
    uint64_t ttl_ms = uint64_t{3600} * 1000;

    bool operator==(const Limits&) const = default;
  };
  // Maximum total size of all keys and results. A single result that is larger is not stored.
  static constexpr size_t kMaxBytes = size_t{64} << 20;

  // Returns the stored result of the write with this key, or null if there is none. The pointer is valid until the next
  // change.
  const Record* Find(std::string_view key) const;
  // Stores the result of a write under its idempotency key, which must not be in the table yet. The parameter `request`
  // is a hash of the write's command.
  void Insert(std::string key, uint64_t request, std::string answer);
  // Advances the table's clock to `now_ms`, but never moves it back. Then deletes the oldest results while the table
  // exceeds `limits`, which give the maximum number and age of results.
  void SetClock(uint64_t now_ms, Limits limits);

  size_t size() const { return by_key_.size(); }
  uint64_t clock_ms() const { return clock_ms_; }
  // A hash for comparing tables. It covers each idempotency key and the command that used the key.
  uint64_t digest() const { return digest_; }

  // Serializes the table in several parts. Later changes of the table do not affect the output. Creating a reader is
  // cheap, because it shares memory with the table.
  class Reader {
   public:
    explicit Reader(const IdempotencyTable& table);
    // Appends roughly the next `bytes` bytes of the serialized table to `out`. Returns false if these were the last.
    bool Read(size_t bytes, std::string& out);

   private:
    friend class IdempotencyTable;
    std::string head_;
    std::deque<std::shared_ptr<const std::vector<Record>>> chunks_;
    uint64_t base_ = 0;
    uint64_t next_ = 0;
    uint64_t end_ = 0;
  };
  // Restores a table from the output of a Reader. Returns DataLoss if `bytes` is malformed.
  static absl::Status Load(std::string_view bytes, IdempotencyTable& table);

 private:
  static constexpr uint64_t kRecordsPerChunk = 256;

  static uint64_t DigestOf(const Record& record);
  const Record& At(uint64_t number) const {
    return (*chunks_[(number - base_) / kRecordsPerChunk])[(number - base_) % kRecordsPerChunk];
  }
  std::vector<Record>& CopyIfShared(uint64_t number);
  void Append(Record record);
  void DropOldest();
  void Trim();

  // The records in insertion order, split into chunks that Reader objects may share. Copy a shared chunk before
  // modifying a record in it. Appending needs no copy.
  std::deque<std::shared_ptr<std::vector<Record>>> chunks_;
  uint64_t base_ = 0;   // sequence number of the first record in chunks_; records are numbered in insertion order
  uint64_t begin_ = 0;  // sequence number of the oldest record that has not been deleted
  uint64_t end_ = 0;
  uint64_t first_untimed_ = 0;  // sequence number of the first record that has no timestamp yet
  absl::flat_hash_map<std::string, uint64_t> by_key_;
  size_t bytes_ = 0;
  uint64_t digest_ = 0;
  uint64_t clock_ms_ = 0;
  Limits limits_;
};

}  // namespace raftly
