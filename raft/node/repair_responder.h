// Answers a peer that repairs its data directory (raft/repair/repair.h). RepairServer chooses the entries or the
// snapshot. This class reads them from disk, takes a snapshot first if none fits, and sends the reply.
//
// Used on the node's loop.
#pragma once

#include <memory>
#include <utility>

#include "raft/membership/member_table.h"
#include "raft/node/node_loop.h"
#include "raft/node/snapshot_driver.h"
#include "raft/repair/repair_server.h"
#include "raft/state/applier.h"
#include "raft/state/disk_writer.h"
#include "raft/state/snapshots.h"

namespace raftly {

class RepairResponder {
 public:
  struct Parts {
    const NodeConfig& config;
    Environment environment;
    NodeLoop& node;
    const MemberTable& member_table;
    const Applier& applier;
    Snapshots& snapshots;
    // The node sets these two pointers when it loads its data directory, and so before the first request.
    const std::shared_ptr<DiskWriter>& disk;
    const std::shared_ptr<SnapshotDriver>& snapshot_driver;
  };
  explicit RepairResponder(const Parts& parts) : parts_(parts) {}

  // Requires for both: the request comes from a member.
  void ServeEntries(const FetchEntriesRequest& request, ReplyFn reply) {
    SendEntries(request, /*read=*/nullptr, std::move(reply));
  }
  void ServeSnapshot(const FetchSnapshotRequest& request, ReplyFn reply);

  // Knows the downloads in progress, whose snapshots SnapshotDriver must keep.
  RepairServer& server() { return server_; }

 private:
  void SendEntries(const FetchEntriesRequest& request, const Entries* read, ReplyFn reply);
  void SendSnapshotChunk(const FetchSnapshotRequest& request, SnapshotInfo snapshot, ReplyFn reply);
  const RaftCore& core() const { return parts_.node.core(); }

  const Parts parts_;
  RepairServer server_{parts_.config.core.protections, parts_.member_table};
};

}  // namespace raftly
