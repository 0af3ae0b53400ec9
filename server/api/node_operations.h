// Blocking calls to the Raft node, for request handlers. RaftNode itself never blocks; these functions wait until the
// node has answered.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "raft/env/environment.h"
#include "raft/node/raft_node.h"
#include "raftly/types.h"
#include "server/api/config_api.h"
#include "server/kv/kv_replica.h"

namespace raftly {

// Calls functions of the node and waits for their results. Thread-safe.
class NodeOperations {
 public:
  // How long to wait for a leadership transfer. A transfer ends within one election timeout, so this is the largest
  // election timeout that can be set at run time, plus a margin.
  static constexpr std::chrono::milliseconds kTransferTimeout{kMaxLiveElectionTimeoutMs + 1000};

  // `replica` and `environment` must outlive this object.
  NodeOperations(KvReplica& replica, const Environment& environment, std::string data_dir)
      : replica_(replica), environment_(environment), data_dir_(std::move(data_dir)) {}

  NodeStatus status() const { return replica_.node().status(); }
  // Returns the last `n` log entries and the node's status. The status is at least as recent as the entries. Returns no
  // entries if the node is stopping or has not answered within a second.
  std::pair<Entries, NodeStatus> Tail(size_t n) const;
  // Starts a membership change, which may take several steps, such as adding a learner and later promoting it. Success
  // means only that the first step is committed. If the cluster is then in a joint configuration, the call also waits
  // for that configuration to end, but not beyond 5 s after the call began.
  absl::StatusOr<Applied> ChangeMembers(RaftNode::MembersChange change) const;
  // Transfers leadership and returns the new leader. If the target (`to`) is empty, the leader chooses a reachable
  // voter, preferably one with free disk space and a complete log.
  absl::StatusOr<NodeId> TransferLeadership(const NodeId& to,
                                            std::chrono::milliseconds timeout = kTransferTimeout) const;

  absl::StatusOr<SnapshotInfo> TakeSnapshot() const;
  // Returns at most `size` bytes of a snapshot's file, starting at `offset`. Returns NotFound if the snapshot was
  // deleted.
  absl::StatusOr<std::string> ReadSnapshot(Index index, uint64_t offset, uint64_t size) const;

 private:
  KvReplica& replica_;
  const Environment environment_;
  const std::string data_dir_;
};

}  // namespace raftly
