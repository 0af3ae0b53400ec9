// The events of a node. Log lines, metrics and the checks of the simulator are derived from them. The comment on each
// event names the thread that reports it (raft/env/environment.h). "At startup" means the thread that calls
// RaftNode::Start(), or the event loop if corrupt data had to be repaired first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "raftly/advanced/core_event.h"
#include "raftly/time.h"

namespace raftly {

// An event of the protocol, such as an election. On the event loop; a LogTruncated also at startup.
struct RaftEvent {
  Time at;
  CoreEvent what;
};

// ---- Peers and identity

// A request to a peer has failed. On the event loop.
struct CallFailed {
  NodeId peer;
  absl::Status why;
};
// This node has rejected a request that was meant for another node or cluster. On the event loop.
struct RequestMisdirected {
  NodeId from;
  std::string why;
};
// This node has rejected an append, because it cannot decode the entry at `index`. On the event loop.
struct EntryRejected {
  NodeId leader;
  Index index;
};
// On the event loop.
struct ClusterIdLearned {
  std::string cluster_id;
  std::string incarnation;  // id of this node's data directory
};
// The identity file was missing or corrupt. At startup.
struct IdentityRebuilt {
  absl::Status damage;
};
// A peer has shown that this node runs on an old copy of its data directory, such as a disk backup. On the event loop.
struct OldCopyFound {
  std::string evidence;
};

// The member `node` runs on another data directory than the one that the cluster knows. That member itself reports this
// if its directory is empty, and so does the leader. On the event loop, repeatedly.
struct DirectoryLost {
  NodeId node;
};

// This empty node may not bootstrap: the nodes `by` have a cluster (bootstrap_rule.h). On the event loop, repeatedly.
struct BootstrapBlocked {
  std::vector<NodeId> by;
};

// This empty node may not bootstrap until the `peers` have answered. On the event loop, repeatedly.
struct BootstrapWaits {
  std::vector<NodeId> peers;
};

// This empty node has no peers, and listens for an earlier cluster before it bootstraps one. On the event loop, once.
struct BootstrapListens {
  Duration time;
};

// ---- Writes

// Log entries have become durable. On the disk executor.
struct LogSynced {
  size_t entries = 0;  // 0 if only the term or the vote was written
  Duration took{};
};
// A batch of committed entries has been applied, and the clients have their results. On the apply executor.
struct BatchApplied {
  size_t entries = 0;
  Duration took{};  // since the commit
};
// On any thread.
struct ProposalCompleted {
  absl::Status status;
  Duration took{};  // since the client proposed the command
};

// ---- A slow state machine (raft/node/apply_watchdog.h). All on the event loop.

// Entries have been waiting for several seconds, and the state machine has applied none of them.
struct ApplyStalled {
  Index applied;
  Index commit;
};
// A voter's state machine has been ahead for several seconds, so this node is no longer ready.
struct ApplyLags {
  Index applied;
  NodeId peer;
  Index peer_applied;
};
// The leader has refused a proposal, because the state machine could not reach it in time.
struct Overloaded {
  uint64_t waiting_entries = 0;
  Duration entry_time{};  // see Applier::entry_time
};
// The state machine neither stalls nor lags any more.
struct ApplyResumed {
  Index applied;
};

// ---- Snapshots

// An attempt to take a snapshot has ended, successfully or not. On the event loop.
struct SnapshotAttempted {
  LogPosition last_included;
  uint64_t bytes = 0;
  Duration took{};
  absl::Status status;
};
// A stream for a peer or a backup has ended early (stream_rules.h). On the event loop.
struct StreamFailed {
  NodeId peer;  // empty for a backup
  absl::Status why;
  bool transfers_leadership = false;
};

// The node has copied a part of its state for a snapshot, and has applied no entries meanwhile. On the apply executor.
struct ApplyPaused {
  Duration took{};
};
// The state machine has loaded a snapshot. At startup, or on the apply executor for a snapshot from the leader.
struct StateLoaded {
  LogPosition at;
};
// A snapshot from the leader is invalid or could not be stored. On the event loop.
struct SnapshotRejected {
  absl::Status why;
};

// ---- Corrupt data

// A snapshot is corrupt, so the node tries an older one. In RaftNode::Start(), or on the disk executor during a repair.
struct SnapshotDamaged {
  absl::Status why;
};
// A state machine has lost entries that it had synced, so the node applies them again or fetches a snapshot. On the
// same threads as SnapshotDamaged.
struct StateOutdated {
  Index stored;  // the last entry that the state contains
  Index synced;
};
// The progress of a node that fetches lost data from its peers (raft/repair/repair.h). On the event loop, on the disk
// executor, or in RaftNode::Start().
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
// A running node has found corrupt or unreadable data (raft/repair/integrity.h). On the event loop.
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
// A new snapshot has replaced all corrupt log files and snapshots. On the event loop.
struct FilesReplaced {};
// Reports corruption to the node. May be called from any thread.
using CorruptionHandler = std::function<void(Corruption)>;
// A peer's state has another digest than the leader's at the same index. On the event loop, once per divergence.
struct StatesDiffer {
  NodeId peer;
  Index at;
  bool in_results = false;  // see Applier::compares_results
};
// The node has checked all its data for corruption (raft/repair/scrubber.h). On the snapshots executor.
struct ScrubCompleted {};

// An error, such as a failed disk, has stopped the node. `why` is AlreadyExists if this process runs on a copy of a
// running node's data directory. If the directory has disappeared or has become read-only, IsStorageLost(why) is true
// (errors.h). On the disk executor or the event loop.
struct FatalError {
  absl::Status why;
};

using NodeEvent =
    std::variant<RaftEvent, CallFailed, RequestMisdirected, EntryRejected, ClusterIdLearned, IdentityRebuilt,
                 OldCopyFound, DirectoryLost, BootstrapBlocked, BootstrapWaits, BootstrapListens, LogSynced,
                 BatchApplied, ProposalCompleted, ApplyStalled, ApplyLags, Overloaded, ApplyResumed, SnapshotAttempted,
                 StreamFailed, ApplyPaused, StateLoaded, SnapshotRejected, SnapshotDamaged, StateOutdated, RepairEvent,
                 Corruption, FilesReplaced, StatesDiffer, ScrubCompleted, FatalError>;

}  // namespace raftly
