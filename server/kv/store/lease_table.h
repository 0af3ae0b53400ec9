// Stores the leases, and the keys that are attached to each. The table is part of the replicated state. Not
// thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "server/kv/store/lease.h"
#include "server/kv/store/state_map.h"

namespace raftly {

class LeaseTable {
 public:
  struct Lease {
    static constexpr ItemType kType = ItemType::kLease;
    static constexpr size_t kOverheadBytes = 128;
    static auto Fields(auto& self, auto visit) { return visit(self.owner, self.ttl_ms, self.expires_ms); }

    LeaseOwner owner;
    uint64_t ttl_ms = 0;
    // The time of expiry on the cluster's replicated clock, or 0 if the countdown has not begun. The countdown begins
    // at the first clock tick after a grant or renewal. Between ticks the clock lags behind, so starting earlier would
    // end the lease too soon.
    uint64_t expires_ms = 0;
  };
  using Keys = absl::btree_set<std::string>;

  // Returns null if the lease does not exist, or if `caller` may not see it. The pointer is valid until the next
  // change.
  const Lease* Find(LeaseId id, LeaseOwner caller) const;
  const Keys& KeysOf(LeaseId id) const;
  size_t CountOf(LeaseOwner owner) const;
  size_t HighestCount() const;

  // Stores a lease, or deletes it if `lease` is nullopt. Detach its keys before deleting it.
  void Set(LeaseId id, std::optional<Lease> lease);
  // Moves a key from one lease to another. The id 0 stands for no lease.
  void Move(const std::string& key, LeaseId from, LeaseId to);
  // Starts the expiry countdown of each lease that was granted or renewed since the previous call. Call this whenever
  // the cluster's replicated clock advances; `now_ms` is the new time.
  void OnTick(uint64_t now_ms);
  // Returns expired leases, in order of expiry. Stops once the result has `count` or more items, where each lease and
  // each of its keys is one item. Requires: OnTick() has been called for `now_ms`.
  std::vector<LeaseId> Expired(uint64_t now_ms, size_t count) const;

  size_t size() const { return leases_.size(); }
  StateTotals totals() const { return leases_.totals() + StateTotals{.bytes = key_bytes_}; }
  std::unique_ptr<StateExporter> Save() { return leases_.Save(); }
  // Adds a lease from a snapshot. Returns false if it is invalid.
  bool Load(ItemDecoder& item);

 private:
  void AddToIndexes(LeaseId id, const Lease& lease);

  StateMap<LeaseId, Lease> leases_;
  // The following indexes are not saved in snapshots, but are rebuilt when a snapshot is loaded.
  absl::btree_set<std::pair<uint64_t, LeaseId>> by_expiry_;
  absl::btree_map<LeaseOwner, size_t> counts_;
  absl::btree_map<LeaseId, Keys> keys_;
  uint64_t key_bytes_ = 0;  // estimate of the memory that `keys_` occupies
};

}  // namespace raftly
