// Lets other code watch the events in a node. Used for logging, for metrics and for the safety checks in simulations.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "base/time.h"
#include "raft/core/raft_core.h"
#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raft/storage/wal/wal.h"

namespace raftly {

// A node whose log or snapshot is corrupt fetches the missing data from its peers (raft/repair/repair.h). This event
// reports its progress.
struct RepairEvent {
  enum class Phase {
    kBegun,    // the repair has started; `text` describes the damage
    kWaits,    // the repair waits, because no peer could help so far; `text` lists their answers
    kFetched,  // all lost log entries have been fetched, the last ones from the node named in `peer`
    kDone,     // the repair is complete, and the node takes part in the cluster again
  };
  Phase what = Phase::kBegun;
  std::string text = {};
  NodeId peer = {};
  uint64_t entries = 0;  // number of log entries fetched from peers; set only in the phase kFetched
  // True if the node gives up its right to vote, because it may have lost a saved vote or entries that it had
  // acknowledged. Set only in Phase::kBegun.
  bool new_incarnation = false;
};

// Describes corrupt or unreadable data that a running node has found. For the repair, see raft/node/integrity.cc.
struct Corruption {
  // kMetadata means the identity file or raft.end. The node simply writes these files again.
  enum class Place { kState, kLog, kSnapshot, kMetadata };
  Place place = Place::kState;
  absl::Status why;
  // If a log or snapshot file is corrupt: the log index that a new snapshot must cover in order to replace that file.
  Index through = {};
  bool lost = false;    // another program has deleted, replaced or shortened the file
  bool needed = false;  // found while reading entries for a peer or the state machine, and not by a routine check
};
// Reports corruption to the node. May be called from any thread.
using CorruptionHandler = std::function<void(Corruption)>;

// Receives the events of a node. No method may block. The comment on each method names the thread that calls it
// (raft/env/environment.h).
class NodeObserver {
 public:
  virtual ~NodeObserver() = default;

  // Reports that the log has been read from disk at startup. Called from RaftNode::Start(), or on the event loop if
  // corrupt data had to be repaired first.
  virtual void OnRecovered(const Wal::OpenResult&, Duration /*took*/) {}
  // Reports a Raft event, such as an election. Normally called on the event loop. The one exception: if
  // RaftNode::Start() truncates a corrupt log, that event is reported on the thread that called Start().
  virtual void OnEvent(Time, const NodeEvent&) {}
  // Lets the observer inspect the Raft state while it is consistent. Called on the event loop after each batch of
  // inputs, such as messages and proposals.
  virtual void OnStep(Time, const RaftCore&) {}
  // Called just before the Raft core handles an input: on the event loop, or on the same thread as OnRecovered().
  virtual void OnInput(Time, const Input&, const RaftCore&) {}
  // Called just before the node takes the Raft core's output, and once on the same thread as OnRecovered().
  virtual void OnInputsHandled(const RaftCore&) {}
  // Called on the event loop with the Raft core's output for a batch of inputs, before the node acts on that output.
  virtual void OnOutput(const Output&, const RaftCore&) {}
  // Called on the event loop when a request to a peer has failed.
  virtual void OnCallFailed(const NodeId& /*peer*/, const absl::Status&) {}
  // Called on the event loop when this node has rejected a request because of an identity mismatch. For example, the
  // request was addressed to another node or came from another cluster.
  virtual void OnMisdirected(const NodeId& /*from*/, const std::string& /*why*/) {}
  // Reports that the cluster's members or their addresses have changed. The first call runs on the same thread as
  // OnRecovered(). Later calls run on the event loop.
  virtual void OnMembersChanged(const Members&) {}
  // Called on the event loop when this node has learned the id of its cluster.
  virtual void OnClusterKnown(const Identity&) {}
  // Reports that the identity file was missing or corrupt. Called on the same thread as OnRecovered().
  virtual void OnIdentityRebuilt(const absl::Status& /*damage*/) {}
  // Reports that this node runs on an outdated copy of its data directory, such as a restored disk backup. The node
  // learns this from a peer's request. Called on the event loop.
  virtual void OnOldCopy(const std::string& /*evidence*/) {}
  // Called on the disk executor when log entries have become durable. If `entries` is 0, only the term or the vote was
  // written.
  virtual void OnSynced(size_t /*entries*/, Duration /*took*/) {}
  // Reports the progress of repairing a corrupt log or snapshot. Called on the event loop, on the disk executor, or
  // from RaftNode::Start.
  virtual void OnRepair(const RepairEvent&) {}
  // Reports a corrupt snapshot. The node then tries an older one. Called from RaftNode::Start, or on the disk executor
  // during a repair.
  virtual void OnSnapshotDamaged(const absl::Status&) {}
  // Called on the event loop when the running node has found corrupt data.
  virtual void OnCorruption(const Corruption&) {}
  // Reports that a peer's state machine has diverged from the leader's: their hashes differ at the same log index.
  // Called on the leader's event loop, once per divergence.
  virtual void OnStatesDiffer(const NodeId& /*peer*/, Index) {}
  // Called on the snapshots executor each time the node has checked all its data for corruption
  // (raft/repair/scrubber.h).
  virtual void OnScrubbed() {}
  // Called on the event loop when a snapshot from the leader is invalid or could not be stored.
  virtual void OnSnapshotRejected(const absl::Status&) {}
  // Called on the event loop after each attempt to take a snapshot, successful or not.
  virtual void OnSnapshotTaken(LogPosition /*last_included*/, uint64_t /*bytes*/, Duration /*took*/,
                               const absl::Status&) {}
  // Reports that the state machine has loaded a snapshot. At startup, this is called on the same thread as
  // OnRecovered(). For a snapshot from the leader, it is called on the apply executor.
  virtual void OnStateLoaded(LogPosition) {}
  // To take a snapshot, the node copies its state piece by piece, and applies no entries while it copies a piece.
  // This reports the length of each such pause. Called on the executor that applies entries.
  virtual void OnApplyPaused(Duration) {}
  // Called on the apply executor for each applied entry, in log order.
  virtual void OnApplied(const Entry&) {}
  // Called on the apply executor when a batch of committed entries has been applied, and the clients have their
  // results. `took` is the time since the commit.
  virtual void OnBatchApplied(size_t /*entries*/, Duration /*took*/) {}
  // Called on any thread when a proposal has its result. `took` is the time since the client proposed it.
  virtual void OnProposalCompleted(const absl::Status&, Duration /*took*/) {}
  // Reports that a fatal error, such as a failed disk, has stopped the node. The status is AlreadyExists if this
  // process was started from a copy of a running node's data directory. If the data directory has disappeared or has
  // become read-only, IsStorageLost is true (errors.h). Called on the disk executor or the event loop.
  virtual void OnFatal(const absl::Status&) {}
};

}  // namespace raftly
