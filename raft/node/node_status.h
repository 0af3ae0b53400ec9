// The status of a node: its role, its log, its disk space and its peers. RaftNode::status() returns it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "raft/storage/members.h"
#include "raftly/advanced/config.h"
#include "raftly/advanced/membership.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

struct SnapshotTransferStatus {
  NodeId to;
  uint32_t percent = 0;  // percentage of the snapshot that the peer has received; 0 while its size is unknown

  bool operator==(const SnapshotTransferStatus&) const = default;
};

// The leader's view of another member.
struct PeerStatus {
  enum class Progress { kProbe, kReplicate, kSnapshot };

  NodeId id;
  Index match;  // highest index known to be durable in the peer's log (matchIndex)
  Progress progress = Progress::kProbe;
  bool reachable = false;  // the peer has replied within the last election timeout
  // The leader has just begun to send messages to the peer, so it is not known yet whether the peer is reachable.
  bool awaiting_first_reply = false;
  bool caught_up = false;       // the peer has nearly the whole log; a learner can then become a voter
  std::string version = {};     // version of the peer's program; empty: not reported yet
  Time last_contact = {};       // when the peer last replied; valid if it is reachable
  uint64_t memory_limit = 0;    // the peer's NodeLimits::memory_bytes; 0: no limit, or not reported yet
  uint64_t snapshot_bytes = 0;  // how much the peer has of the snapshot that it is receiving
  Index applied = {};           // the last entry that the peer has applied, as far as it has reported
  uint64_t run_id = 0;          // identifies the peer's process; 0: not reported yet

  bool operator==(const PeerStatus&) const = default;
};

struct MemoryUse {
  uint64_t bytes = 0;  // memory that the state machine needs
  uint64_t limit = 0;  // memory that the state machine may use, in bytes; 0: no limit

  bool operator==(const MemoryUse&) const = default;
};

struct NodeStatus {
  NodeId id;
  Role role = Role::kFollower;
  Term term;
  NodeId leader;  // id of the current leader; empty: unknown
  Index commit_index;
  Index last_applied;
  Index first_index;
  Index last_index;
  Index snapshot_index;  // index of the last entry in the newest snapshot; 0: no snapshot
  Timings timings;
  // Whether this node may vote and start elections. False if it may have forgotten earlier votes, and so could vote
  // twice in a term: for example, after joining with a new data directory. Becomes true once the cluster has committed
  // a configuration that contains the directory's new id.
  bool may_vote = true;
  bool removed = false;  // this node has learned that it was removed from the cluster
  // True while the node fetches data from its peers to repair a corrupt log or snapshot. Meanwhile it neither votes nor
  // accepts requests.
  bool repairing = false;
  // True while this node refuses clients, because it seems to have bootstrapped a second cluster (bootstrap_rule.h).
  bool second_cluster = false;
  // True while this node has no entries, and peers address it as an older data directory.
  bool lost_directory = false;
  // The nodes whose veto keeps this empty node from bootstrapping a cluster (bootstrap_rule.h).
  std::vector<NodeId> bootstrap_blocked_by = {};
  // If nobody vetoes, the peers whose silence does so.
  std::vector<NodeId> bootstrap_waits_for = {};
  // True while this follower's calls to the leader's address are rejected, for example because another node is there.
  bool rejected_by_leader = false;
  // True if the node's state machine is corrupt, or if entries that must be applied are unreadable. Loading a snapshot
  // from the leader clears the flag. Until then, the node reports that it is not ready, and RaftNode::Read fails.
  bool state_corrupt = false;
  // The peers whose state machine differs from this node's, found by comparing hashes of the state at the same log
  // index. Empty unless this node is the leader.
  std::vector<NodeId> state_differs_from = {};
  // True after a start, until this node has learned a leader's last log index and has applied its own log up to
  // that index. Until then, its state machine may be older than it was before the restart.
  bool catching_up = false;
  bool apply_lags = false;    // a voter's state machine has been ahead for several seconds (ApplyWatchdog)
  bool ready = false;         // a leader is known, and this node neither catches up nor lags in applying
  size_t open_proposals = 0;  // proposals without a result, from clients of this node or forwarded by other nodes
  // Since when this node has neither transferred leadership nor owed a peer the results of forwarded commands. kNever
  // while it owes some.
  Time forwards_idle_since = Time::min();
  // False if the disk is full. The node then accepts only commands that make the state smaller (Effect::kShrinksState).
  bool has_space = true;
  // Since when this node has been leading without interruption, and with enough space on its own disk and on those of
  // a quorum to accept all commands. kNever while it is not.
  Time leads_with_space_since = {};
  MemoryUse memory = {};
  uint64_t log_bytes = 0;
  uint64_t log_since_snapshot = 0;  // size of the log records after the newest snapshot
  std::string cluster_id = {};      // empty: not known yet
  std::string incarnation = {};     // id of this node's data directory
  std::vector<SnapshotTransferStatus> snapshot_transfers = {};
  // The members according to the latest configuration in the log, which may not be committed yet. Never null.
  std::shared_ptr<const Members> members = std::make_shared<const Members>();
  std::vector<PeerStatus> peers = {};  // all other members, ordered by id; empty unless this node leads
  Index members_index;                 // index of the log entry that contains `members`; 0: no entry contains them yet
  // Why this node and a peer refuse each other's messages, for example because they belong to different clusters. Empty
  // if this has not happened in the last 10 s.
  std::string error = {};
  // Describes a lost or corrupt log file or snapshot, until a new snapshot has replaced it. Otherwise empty.
  std::string file_damage = {};
  // Why the node has lost its storage (see IsStorageLost); empty if it has not. Such a node has stopped for good, so it
  // reports that it is a follower without a leader.
  std::string storage_error = {};
};

}  // namespace raftly
