// A copy of a node's status that any thread can read without waiting for the node's loop.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "base/mutex.h"
#include "raft/node/node_status.h"
#include "raft/state/disk_writer.h"

namespace raftly {

// Holds the latest status of a node for other threads to read. Thread-safe.
class PublishedStatus {
 public:
  static constexpr Duration kErrorShownFor = std::chrono::seconds(10);

  // Updates the status by calling `fill`, which overwrites it in place to avoid allocations. `catch_up_target` is the
  // log index that the node must have applied before its status may say "ready".
  template <class Fill>
  void Update(Time now, std::optional<Index> catch_up_target, Fill fill) {
    MutexLock lock(mutex_);
    fill(status_);
    if (now >= error_until_) status_.error.clear();
    catch_up_target_ = catch_up_target;
  }
  void ShowError(Time now, std::string_view error) {
    MutexLock lock(mutex_);
    status_.error = error;
    error_until_ = now + kErrorShownFor;
  }
  void ShowStorageError(std::string_view error) {
    MutexLock lock(mutex_);
    status_.storage_error = error;
  }
  // Sets the log from which Get() takes NodeStatus::log_bytes. Pass null while no log is open.
  void SetLog(std::shared_ptr<const DiskWriter> log) {
    MutexLock lock(mutex_);
    log_ = std::move(log);
  }

  // Returns a copy of the status. The caller supplies `applied`, the index of the last applied entry, because the state
  // machine may have applied more entries since the status was published.
  NodeStatus Get(Index applied) const {
    const uint64_t log_bytes = wal_stats().end;
    MutexLock lock(mutex_);
    NodeStatus status = status_;
    if (!status.storage_error.empty()) {
      status.role = Role::kFollower;
      status.leader.clear();
      status.peers.clear();
    }
    status.last_applied = std::min(applied, status.commit_index);
    status.log_bytes = log_bytes;
    status.catching_up = !catch_up_target_ || applied < *catch_up_target_;
    status.ready = !status.leader.empty() && !status.catching_up && !status.state_corrupt && !status.apply_lags &&
                   !status.second_cluster;
    return status;
  }
  WalStats wal_stats() const {
    MutexLock lock(mutex_);
    return log_ != nullptr ? log_->stats() : WalStats{};
  }

 private:
  mutable Mutex mutex_;
  NodeStatus status_ ABSL_GUARDED_BY(mutex_);
  std::optional<Index> catch_up_target_ ABSL_GUARDED_BY(mutex_);
  Time error_until_ ABSL_GUARDED_BY(mutex_);
  std::shared_ptr<const DiskWriter> log_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
