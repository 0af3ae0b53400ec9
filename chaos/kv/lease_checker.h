// Checks the promises of docs/leases.md:
// - A lease lasts for at least its time to live, counted from when a client first sent a grant or keep-alive that was
//   acknowledged. The checker uses the true time, and not the replicated clock.
// - The entry that ends a lease deletes exactly the keys that are attached to it, and watchers see these deletions.
// - A lease that nobody keeps alive expires.
// - A key with a time to live lasts for at least that long after its write was first applied, and then expires. It also
//   lasts for at least the remaining time that a read can show at any moment. On full disks, where each node counts
//   that time down by itself, this is checked for the leader.
//
// It sees each committed entry once, in log order, when the first node applies it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "chaos/kv/history.h"
#include "chaos/kv/kv_machine.h"

namespace raftly {

class LeaseChecker {
 public:
  // A leader whose clock runs fast by `clock_drift_ppm` may shorten a lease by as much.
  explicit LeaseChecker(int64_t clock_drift_ppm) : clock_drift_ppm_(clock_drift_ppm) {}

  // Call this after a node has applied `entry` to `machine`.
  absl::Status OnApplied(const Entry& entry, const KvMachine& machine, Time now);
  absl::Status OnCompleted(const Operation& operation);
  // Records the promise of a read of `key` from `machine`.
  void OnRead(const std::string& key, const KvMachine& machine, Time now);
  // Continues with the leases in `machine`, which holds an earlier state.
  void OnRestored(const KvMachine& machine);
  // Fails while `machine` has a lease, or a key with a time to live.
  static absl::Status CheckAllEnded(const KvMachine& machine);

 private:
  struct Lease {
    Duration ttl{};
    std::optional<Time> renewed = {};  // when the latest acknowledged grant or keep-alive was first sent
    std::optional<Time> expired = {};  // not set if a client revoked the lease
  };

  // The strongest promise about a key: at the time `promised`, it had `ttl` to live.
  struct ExpiringKey {
    Duration ttl{};
    std::optional<Time> promised = {};  // after a restore, not set until the first entry is applied
    Duration remaining = ttl;           // what a read shows until the next tick, at most
  };

  void FollowCommand(const Command& command, Index at, const KvMachine& machine);
  void OnTick(const KvMachine& machine, Time now);
  // Moves the keys that an entry has deleted from `expiring_` to `expired`, and checks how long they have lasted.
  absl::Status TakeExpiredKeys(const KvMachine& machine, Time now, std::set<std::string>& expired);
  bool IsLongEnough(Duration lasted, Duration ttl) const { return lasted + ttl * clock_drift_ppm_ / 1'000'000 >= ttl; }
  absl::Status CheckDuration(LeaseId id) const;

  const int64_t clock_drift_ppm_;
  Index checked_;
  std::map<LeaseId, Lease> leases_;  // includes the leases that have ended
  std::set<LeaseId> live_;
  std::map<std::string, LeaseId> attached_;  // the lease of each key, according to the commands
  std::map<std::string, ExpiringKey> expiring_;
};

}  // namespace raftly
