// Stores the outcomes of writes that had an Idempotency-Key, so that a retry gets the first outcome and is not applied
// again. The table is part of the replicated state.
//
// Each write gets a small record of fixed size. A full table evicts only records that are at least kGuaranteedMs old.
// The value that the write returned can be large, so it is stored separately and may be dropped earlier.
//
// A request can wait for any length of time, for example in the socket of a paused node. So a missing record does not
// prove that a write is new (thesis §6.3). To prove it, all attempts of a write name the same log index, which the
// client saw before the first one. The write is executed only at a higher index, so its record has a higher index too.
// If no record after the client's index was dropped, a missing record means that the write was never executed.
//
// A caller that repeats a whole call with its own key names a newer index. The record then moves to the entry of that
// retry, so that it stays after every index that a recognized attempt has named.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "server/kv/store/command.h"
#include "server/kv/store/fingerprint.h"
#include "server/kv/store/kv_stats.h"
#include "server/kv/store/outcome.h"
#include "server/kv/store/state_map.h"

namespace raftly {

struct IdempotentRequest {
  static IdempotentRequest Of(const Command& command);

  Fingerprint key = {};  // hash of the idempotency key and its owner
  uint64_t command = 0;  // hash of the command; detects reuse of the idempotency key for a different command
};

class IdempotencyTable {
 public:
  // A record younger than this is never evicted to make room, so that its client has time to retry.
  static constexpr uint64_t kGuaranteedMs = 60'000;
  // Memory limit for the response values that are kept to answer retries. Above it, the oldest values are dropped.
  static constexpr size_t kMaxStoredValueBytes = size_t{64} << 20;

  // `early_drops` counts the records and values that the table drops before they expire. It must exist for as long as
  // the table is being modified.
  explicit IdempotencyTable(EarlyDrops& early_drops) : early_drops_(early_drops) {}

  // Returns the response to a retry, or nullopt if there is no record of the request's idempotency key.
  std::optional<WriteOutcome> Find(const IdempotentRequest& request) const;
  // Whether a write without a record, which names the index `seen`, may be executed at the log index `at`.
  bool IsCertainlyNew(Index seen, Index at) const { return dropped_through() <= seen && seen < at; }
  // Stores the outcome of the write at log index `at`, so that a retry gets the same response.
  // The table may later drop `outcome.value` to save memory. `without_value` is the kind of outcome that a retry gets
  // if the value was dropped or is empty.
  // Requires: Find(request) returns nullopt.
  void Insert(const IdempotentRequest& request, Index at, const WriteOutcome& outcome,
              WriteOutcome::Kind without_value);
  // Moves the record of a retry to the retry's log index `at`, unless the record comes after `seen` already.
  // Requires: Find(request) returns a value.
  void Renew(const IdempotentRequest& request, Index seen, Index at);
  // Stamps the records inserted since the previous call with the time `now_ms`. A record's age is counted from this
  // timestamp. Call this whenever the cluster's replicated clock advances.
  void OnTick(uint64_t now_ms);
  // Deletes up to `count` records that exceed `limits`, oldest first.
  void Expire(uint64_t now_ms, IdempotencyLimits limits, size_t count);

  size_t size() const { return records_.size(); }
  StateTotals totals() const { return records_.totals() + values_.totals() + timestamps_.totals() + dropped_.totals(); }
  void Save(std::vector<std::unique_ptr<StateExporter>>& exporters);
  // Adds an item from a snapshot. Returns false if it is invalid.
  bool Load(ItemDecoder& item);
  // Returns an item which says that records up to `index` may be missing. It can be appended to the serialized state of
  // a KvStore that has not reached `index`.
  static std::string EncodeDroppedThrough(Index index);

 private:
  struct Record {
    static constexpr ItemType kType = ItemType::kRecord;
    static constexpr size_t kOverheadBytes = 57;
    static auto Fields(auto& self, auto visit) {
      return visit(self.request.key[0], self.request.key[1], self.request.command, self.version, self.kind,
                   self.kind_without_value);
    }

    IdempotentRequest request;
    Index version;
    uint8_t kind = 0;  // the WriteOutcome::Kind of the write
    // The WriteOutcome::Kind that a retry gets if the table holds no response value for this write. For example,
    // kValueDropped tells the client that the write succeeded, but that its value was discarded to save memory.
    uint8_t kind_without_value = 0;
  };
  struct Value {
    static constexpr ItemType kType = ItemType::kRecordValue;
    static constexpr size_t kOverheadBytes = 80;
    static auto Fields(auto& self, auto visit) { return visit(self.bytes); }

    Bytes bytes;
  };
  struct Timestamp {
    static constexpr ItemType kType = ItemType::kTimestamp;
    static constexpr size_t kOverheadBytes = 0;
    static auto Fields(auto& self, auto visit) { return visit(self.ms); }

    uint64_t ms = 0;
  };
  struct Dropped {
    static constexpr ItemType kType = ItemType::kDropped;
    static constexpr size_t kOverheadBytes = 0;
    static auto Fields(auto&, auto visit) { return visit(); }
  };

  Index dropped_through() const { return dropped_.size() == 0 ? Index{} : dropped_.sorted().rbegin()->first; }
  void Erase(Index at);
  void Drop(Index at);

  EarlyDrops& early_drops_;
  // The next three maps are keyed by the log index of a write.
  StateMap<Index, Record> records_;
  StateMap<Index, Value> values_;
  // The age of the records, for expiry. OnTick() stores a timestamp only for the newest record. A record without a
  // timestamp uses that of the next later record that has one. So a record never appears older than it is.
  StateMap<Index, Timestamp> timestamps_;
  // Records up to the highest index in this map may be missing. The map has several items only after a restore.
  StateMap<Index, Dropped> dropped_;
  // This is a tree because a hash table with a million records would stall all writes whenever it grows.
  absl::btree_map<Fingerprint, Index> by_key_;
};

}  // namespace raftly
