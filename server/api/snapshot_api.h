// /api/snapshot: GET downloads a backup that can be restored, POST takes a snapshot (docs/api.md).
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "raft/node/raft_node.h"
#include "server/http/router.h"
#include "server/kv/kv_service.h"

namespace raftly {

// Gives SnapshotApi access to the Raft node, or to a fake in tests. The functions may block and must be thread-safe.
struct SnapshotApiDependencies {
  NodeId self;
  KvService& service;
  std::function<std::string()> cluster_id;
  std::function<absl::StatusOr<SnapshotInfo>()> take_snapshot;
  // Returns at most `size` bytes of the snapshot's file, starting at `offset`. NotFound if the snapshot was deleted.
  std::function<absl::StatusOr<std::string>(Index, uint64_t offset, uint64_t size)> read_snapshot;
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
};

}  // namespace raftly
