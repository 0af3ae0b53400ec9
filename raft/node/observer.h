// The interface through which logging, metrics and the lab's checkers learn what happens in a node.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "raft/core/raft_core.h"
#include "raft/core/time.h"
#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raft/storage/wal.h"

namespace raftly {

// A node whose log or snapshot is corrupt fetches the missing data from its peers (raft/node/repair.h). This event
// reports its progress.
struct RepairEvent {
  enum class Phase {
    kBegun,    // `text` says what is corrupt and what is missing
    kWaits,    // no peer could help yet; `text` contains their answers
    kFetched,  // all missing log entries have arrived; `peer` has sent the last of them
    kDone,     // the node takes part in the cluster again
  };
  Phase what = Phase::kBegun;
  std::string text = {};
  NodeId peer = {};
  uint64_t entries = 0;  // number of log entries that peers have sent
};

// Receives the events of a node. No method may block. The comment on each method names the thread that calls it
// (raft/env/environment.h).
class NodeObserver {
 public:
  virtual ~NodeObserver() = default;

  // Called when the log has been read from disk: by Start(), or on the loop after a repair.
  virtual void OnRecovered(const Wal::OpenResult&, Duration /*took*/) {}
  // Called on the loop for each event of the Raft protocol, such as an election. Start() also calls it if it has
  // repaired the log.
  virtual void OnEvent(Time, const NodeEvent&) {}
  // Called on the loop when a batch of inputs has been processed, and the core is in a consistent state.
  virtual void OnStep(Time, const RaftCore&) {}
  // Called on the loop when a call to a peer has failed.
  virtual void OnCallFailed(const NodeId& /*peer*/, const absl::Status&) {}
  // Called on the loop when this node has rejected a request that was meant for another node or data directory, or came
  // from another cluster.
  virtual void OnMisdirected(const NodeId& /*from*/, const std::string& /*why*/) {}
  // Called when the members or their addresses have changed: the first time by Start(), later on the loop.
  virtual void OnMembersChanged(const Members&) {}
  // Called on the loop when this node has learned the id of its cluster.
  virtual void OnClusterKnown(const Identity&) {}
  // Called on the disk executor when log entries have become durable. If `entries` is 0, only the term or the vote was
  // written.
  virtual void OnSynced(size_t /*entries*/, Duration /*took*/) {}
  // Reports the progress of repairing a corrupt log or snapshot. Called on the loop, on the disk executor, or from
  // RaftNode::Start.
  virtual void OnRepair(const RepairEvent&) {}
  // Reports a corrupt snapshot. The node then tries an older one. Called from RaftNode::Start, or on the disk executor
  // during a repair.
  virtual void OnSnapshotDamaged(const absl::Status&) {}
  // Called on the loop when a snapshot from the leader was rejected: a chunk could not be stored, or the complete
  // snapshot is invalid.
  virtual void OnSnapshotRejected(const absl::Status&) {}
  // Called on the loop when this node has taken a snapshot of its state, or has failed to.
  virtual void OnSnapshotTaken(LogPosition /*last_included*/, uint64_t /*bytes*/, Duration /*took*/,
                               const absl::Status&) {}
  // Reports that the state machine has loaded a snapshot. Called on the apply executor for a snapshot from the leader.
  // Called from RaftNode::Start for the snapshot loaded at startup, or on the loop if a repair has delayed the startup.
  virtual void OnStateLoaded(LogPosition) {}
  // No entries are applied while the node reads a slice of its state for a snapshot. Called on the apply executor after
  // each such pause, with the length of the pause.
  virtual void OnApplyPaused(Duration) {}
  // Called on the apply executor for each applied entry, in log order.
  virtual void OnApplied(const Entry&) {}
  // Called on the apply executor when a batch of committed entries has been applied, and the clients have their
  // results. `took` is the time since the commit.
  virtual void OnBatchApplied(size_t /*entries*/, Duration /*took*/) {}
  // Called on any thread when a proposal has its result. `took` is the time since the client proposed it.
  virtual void OnProposalCompleted(const absl::Status&, Duration /*took*/) {}
  // Called on the disk executor or the loop when the node has stopped because of an error that it cannot recover from,
  // for example a failed disk.
  virtual void OnFatal(const absl::Status&) {}
};

}  // namespace raftly
