// /api/snapshot: GET downloads a backup that can be restored, POST takes a snapshot (docs/api.md).
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "raft/node/raft_node.h"
#include "server/http/router.h"
#include "server/kv/kv_service.h"

namespace raftly {

// Gives SnapshotApi access to the Raft node, or to a fake in tests. The functions may block and must be thread-safe.
struct SnapshotApiDependencies {
  NodeId self;
  KvService& service;
  std::function<std::string()> cluster_id;
  // Whether the newest snapshot contains all applied entries, so that `take_snapshot` has nothing to write.
  std::function<bool()> snapshot_is_current;
  std::function<absl::StatusOr<SnapshotInfo>()> take_snapshot;
  // Returns at most `size` bytes of the snapshot's file, starting at `offset`. NotFound if the snapshot was deleted.
  std::function<absl::StatusOr<std::string>(Index, uint64_t offset, uint64_t size)> read_snapshot;
};

// Limits how often backup requests may cause a new snapshot. A malicious website could make a visitor's browser send
// many such requests, and over plain HTTP the server cannot tell them from legitimate ones. Thread-safe.
class BackupRateLimit {
 public:
  static constexpr int kBurst = 5;                      // number of snapshots that are allowed in a row
  static constexpr std::chrono::seconds kInterval{30};  // after a burst, one snapshot is allowed per interval

  // If a snapshot is allowed at `now`, counts it against the limit and returns 0. Otherwise returns how long to wait.
  Duration Acquire(Time now);

 private:
  Mutex mutex_;
  Time next_allowed_ ABSL_GUARDED_BY(mutex_) = Time::min();
};

class SnapshotApi {
 public:
  explicit SnapshotApi(SnapshotApiDependencies dependencies) : dependencies_(std::move(dependencies)) {}

  // This object must outlive all requests to `router`.
  void Register(Router& router);

 private:
  HttpResponse Backup(const HttpRequest& request);
  HttpResponse TakeSnapshot(const HttpRequest& request);

  const SnapshotApiDependencies dependencies_;
  BackupRateLimit rate_limit_;
};

}  // namespace raftly
