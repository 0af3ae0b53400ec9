// Statistics of a KvStore, such as its memory use and its number of leases.
#pragma once

#include <cstdint>

namespace raftly {

// To answer retries, the store keeps a record of recent writes, and the values that they returned. Normally both stay
// for IdempotencyLimits::ttl_ms. This struct counts the records and values that were dropped sooner to save space.
struct EarlyDrops {
  uint64_t records = 0;
  uint64_t values = 0;
};

struct KvStats {
  uint64_t stored_bytes = 0;  // estimate of the memory for keys, values, leases and idempotency records
  uint64_t clock_ms = 0;      // the store's current time, which the leader advances through log entries
  uint64_t leases = 0;
  uint64_t most_leases_of_one_owner = 0;
  uint64_t expiring_keys = 0;     // keys with a time to live
  bool has_overdue_keys = false;  // whether the latest tick has left expired keys to later ticks
  uint64_t idempotency_records = 0;
  // The following counters are not replicated. They cover the entries that this process has applied.
  uint64_t deadlines_set_at = 0;  // the index of the latest tick, write of a key with a time to live, or snapshot
  uint64_t expired_leases = 0;
  EarlyDrops early_drops = {};
};

}  // namespace raftly
