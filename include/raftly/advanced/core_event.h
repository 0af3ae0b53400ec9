// Events in a Raft core, for example an election or a commit. Log lines, metrics and the dashboard are derived from
// them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "raftly/advanced/membership.h"
#include "raftly/types.h"

namespace raftly {

enum class ElectionReason { kTimeout, kPreVoteWon, kLeaderFailureSuspected, kLeadershipTransfer };
struct ElectionStarted {
  Role role = Role::kCandidate;  // kPreCandidate for a pre-vote, kCandidate for an election
  Term term;                     // the term of the election
  ElectionReason reason = ElectionReason::kTimeout;
  NodeId last_leader;  // the leader that this node followed before; empty if it knew no leader
};
enum class RoleReason {
  kElectionTimeout,
  kPreVoteWon,
  kElectionWon,
  kHigherTerm,
  kLeaderFound,
  kClusterFound,  // an empty candidate has learned that a cluster exists already
  kLostQuorum,
  kReplicationStalled,
  kNoSpace,
  kDiskStalled,
  // The leader transfers leadership because its disk lags behind its followers' disks.
  kDiskLags,
  // The leader transfers leadership because its own network seems slow: heartbeats to all responding voters are slow.
  kNetworkSlow,
  // The leader transfers leadership because its state machine lags behind that of another voter.
  kApplyLags,
  kCorruptData,
  kRemoved,
  kLeadershipTransfer,
};
std::string_view ToString(RoleReason reason);
struct RoleChanged {
  Role from = Role::kFollower;
  Role to = Role::kFollower;
  Term term;
  RoleReason reason = RoleReason::kElectionTimeout;
};
struct LeaderChanged {
  NodeId leader;  // empty if this node now knows no leader
  Term term;
};
struct VoteCast {
  NodeId candidate;
  Term term;
};
enum class VoteRejection {
  kNonMember,  // the candidate is not a member of our configuration
  kInvalidMessage,
  kLeaderAlive,  // thesis §4.2.3: we are in contact with a leader, or lead ourselves
  kOldTerm,      // §5.1: the request's term is lower than ours
  // We started with an empty data directory, so we may have forgotten earlier votes. We must not vote until the cluster
  // has recorded the new directory in its configuration.
  kNoVotingRight,
  kLogBehind,      // §5.4.1: the candidate's log is less up to date than ours
  kVotedForOther,  // §5.2: we voted for another candidate in this term
  kDiskBusy,       // we reject pre-votes while our own term or vote is still being written to disk
};
std::string_view ToString(VoteRejection why);
struct VoteRejected {
  NodeId candidate;
  Term term;
  bool pre_vote = false;
  VoteRejection why = VoteRejection::kLogBehind;
  LogPosition theirs;  // end of the candidate's log
  LogPosition ours;
  NodeId voted_for;  // our vote in our current term
};
struct LogTruncated {
  Index from;  // index of the first truncated entry
  uint64_t entries;
  NodeId leader;  // the leader whose entries replace the truncated ones; empty if a snapshot replaces them
};
struct CommitAdvanced {
  Index commit;
};
// A peer no longer has entries that it had acknowledged. Usually its data directory was deleted.
struct PeerLostLog {
  NodeId peer;
  Index acknowledged;
};
// This node may vote from now on. It had to wait because it might have forgotten earlier votes, for example after
// joining with an empty data directory.
struct VotingRightGranted {
  Index commit;
};
// This node has learned from a peer that it was removed from the cluster.
struct RemovalLearned {
  NodeId from;
  Index configuration;  // log index of a committed cluster configuration that no longer lists this node
};
// Why a message was rejected. No correct member of this cluster could have sent it, so the node ignores its contents,
// and answers an invalid request with an error.
enum class InvalidMessage {
  kNonMember,               // the sender is not a member of our configuration
  kOutOfRange,              // the message has a term above kMaxTerm or an index above kMaxIndex
  kMalformed,               // the message contradicts itself, for example by entries with gaps or decreasing terms
  kSecondLeader,            // another node already leads in this term
  kConflictsWithCommitted,  // the sender's log lacks or contradicts entries that we have committed
  kConflictingEntry,        // the message implies that a leader overwrote its own entry, which Raft forbids
  kUnexpectedReply,
};
inline constexpr size_t kInvalidMessageKinds = 7;
std::string_view ToString(InvalidMessage why);
struct MessageRejected {
  NodeId from;
  InvalidMessage why = InvalidMessage::kNonMember;
  Term term;
};
// A leader sends a snapshot to a peer that needs entries which the log no longer contains (§7).
struct SnapshotTransferEvent {
  enum class Phase { kBegun, kDone, kAborted };
  NodeId peer;
  LogPosition last_included;
  Phase what = Phase::kBegun;
};
// This node has stored a complete snapshot from the leader.
struct SnapshotInstalled {
  LogPosition last_included;
  NodeId leader;
};
// This node has switched to another cluster configuration. Either it got a new one from an entry or a snapshot, or a
// log truncation brought an earlier one back.
struct ConfigurationChanged {
  Index at;  // index of the entry or snapshot that contains `configuration`; 0 for the initial configuration
  Configuration configuration;
};
// After kRejected or kUnreachable, the transfer may continue with kBegun for another target.
struct LeadershipTransferEvent {
  enum class Phase {
    kBegun,           // from now on the leader rejects proposals
    kTimeoutNowSent,  // the target has the whole log, and the leader has told it to start an election
    kDone,            // the transfer is complete: another node has become leader
    kLate,            // aborted: no other node became leader within an election timeout
    kRejected,        // aborted: the transfer target cannot start an election
    kUnreachable,     // aborted: a call to the transfer target has failed
    kLeft,            // aborted: the transfer target is no longer a cluster member
  };
  NodeId to;  // the transfer target or, in phase kDone, the node that actually became leader
  Term term;
  Phase what = Phase::kBegun;
  // Why the leader decided to transfer leadership. Set only in phase kBegun, and only if nobody asked for the
  // transfer.
  std::optional<RoleReason> why = {};
};
// Returns a phrase for log messages, such as "leadership transferred to". The caller appends the node id.
std::string_view ToString(LeadershipTransferEvent::Phase what);
using CoreEvent = std::variant<ElectionStarted, RoleChanged, LeaderChanged, VoteCast, LogTruncated, CommitAdvanced,
                               PeerLostLog, VotingRightGranted, MessageRejected, VoteRejected, SnapshotTransferEvent,
                               SnapshotInstalled, ConfigurationChanged, LeadershipTransferEvent, RemovalLearned>;

}  // namespace raftly
