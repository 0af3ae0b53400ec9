// Decides when a node starts its next snapshot, and holds the requests that wait for that snapshot.
#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "raft/state/results.h"
#include "raft/state/snapshot_policy.h"

namespace raftly {

class SnapshotSchedule {
 public:
  using Callback = absl::AnyInvocable<void(absl::StatusOr<SnapshotInfo>)>;

  explicit SnapshotSchedule(const SnapshotPolicy& policy) : policy_(policy) {}

  // Makes a snapshot due immediately, even if automatic snapshots are disabled or have just failed.
  void AddRequest(Callback done, bool needs_state = true) {
    requests_.push_back(std::move(done));
    requests_need_state_ |= needs_state;
  }
  bool has_requests() const { return !requests_.empty(); }
  bool requests_need_state() const { return requests_need_state_; }
  std::vector<Callback> TakeRequests() {
    requests_need_state_ = false;
    return std::exchange(requests_, {});
  }

  // Requests an automatic snapshot without waiting for the log to reach its size threshold.
  void Expedite() { expedited_ = true; }
  void OnStarted() { expedited_ = false; }
  void OnFailed(Time now) { retry_at_ = now + policy_.retry; }

  // Forces a new snapshot once the entry at `index` is applied, for example to replace a corrupt file. This works even
  // if automatic snapshots are disabled. An existing snapshot never satisfies the request.
  void Require(Index index) { required_.insert(index); }
  bool has_required() const { return !required_.empty(); }
  // Returns true if a snapshot that was requested with Require() is due now. The request is then forgotten, so the
  // caller must create the snapshot.
  bool TakeRequired(Time now, Index applied) {
    return applied && now >= retry_at_ && std::erase_if(required_, [&](Index index) { return index <= applied; }) > 0;
  }

  // Whether the node should take a snapshot now. `idle` means that no client is waiting for a write.
  // Ignores snapshots that were requested with Require(); use TakeRequired() to check for those.
  bool IsDue(Time now, uint64_t bytes_since_snapshot, bool idle) const {
    if (has_requests()) return true;
    if (policy_.log_bytes == 0 || now < retry_at_) return false;
    return expedited_ || IsSnapshotDue(policy_, bytes_since_snapshot, idle);
  }

  // Returns true if a node with a full disk should now try to free space by taking a snapshot. Returns false for a
  // while after each attempt, because the snapshot may not fit until clients have deleted some data.
  bool BeginCleanup(Time now) {
    if (policy_.log_bytes == 0 || now < next_cleanup_at_) return false;
    next_cleanup_at_ = kNever;
    return true;
  }
  void EndCleanup(Time begun, Time now) { next_cleanup_at_ = now + std::chrono::seconds(1) + 10 * (now - begun); }

 private:
  const SnapshotPolicy policy_;
  std::vector<Callback> requests_;
  std::set<Index> required_;
  bool requests_need_state_ = false;
  bool expedited_ = false;
  Time retry_at_ = Time::min();
  Time next_cleanup_at_ = Time::min();
};

}  // namespace raftly
