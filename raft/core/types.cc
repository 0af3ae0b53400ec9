#include "raftly/types.h"

#include "raftly/advanced/check.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

std::string_view ToString(Role role) {
  switch (role) {
    case Role::kFollower:
      return "Follower";
    case Role::kPreCandidate:
      return "PreCandidate";
    case Role::kCandidate:
      return "Candidate";
    case Role::kLeader:
      return "Leader";
  }
  RAFTLY_CHECK(false, "unknown role");
}

std::string_view ToString(RoleReason reason) {
  switch (reason) {
    case RoleReason::kElectionTimeout:
      return "election timeout";
    case RoleReason::kPreVoteWon:
      return "pre-vote won";
    case RoleReason::kElectionWon:
      return "election won";
    case RoleReason::kHigherTerm:
      return "higher term seen";
    case RoleReason::kClusterFound:
      return "a cluster exists already";
    case RoleReason::kLeaderFound:
      return "leader found";
    case RoleReason::kLostQuorum:
      return "no contact with a quorum";
    case RoleReason::kReplicationStalled:
      return "entries do not reach a quorum";
    case RoleReason::kNoSpace:
      return "disk full";
    case RoleReason::kRemoved:
      return "no longer a voter";
    case RoleReason::kLeadershipTransfer:
      return "leadership transfer";
    case RoleReason::kDiskStalled:
      return "disk stalled";
    case RoleReason::kDiskLags:
      return "disk lags behind the commit index";
    case RoleReason::kCorruptData:
      return "data of this node is corrupt";
    case RoleReason::kNetworkSlow:
      return "network to all peers is slow";
    case RoleReason::kApplyLags:
      return "state machine lags behind another voter";
  }
  RAFTLY_CHECK(false, "unknown role reason");
}

std::string_view ToString(LeadershipTransferEvent::Phase what) {
  switch (what) {
    case LeadershipTransferEvent::Phase::kBegun:
      return "leadership transfer started, target";
    case LeadershipTransferEvent::Phase::kTimeoutNowSent:
      return "leadership transfer: sent TimeoutNow to";
    case LeadershipTransferEvent::Phase::kDone:
      return "leadership transferred to";
    case LeadershipTransferEvent::Phase::kLate:
      return "leadership transfer timed out, target";
    case LeadershipTransferEvent::Phase::kRejected:
      return "leadership transfer rejected by";
    case LeadershipTransferEvent::Phase::kUnreachable:
      return "leadership transfer failed, cannot reach";
    case LeadershipTransferEvent::Phase::kLeft:
      return "leadership transfer failed, no longer a member:";
  }
  RAFTLY_CHECK(false, "unknown phase of a leadership transfer");
}

std::string_view ToString(VoteRejection why) {
  switch (why) {
    case VoteRejection::kNonMember:
      return "not a member of this cluster";
    case VoteRejection::kInvalidMessage:
      return "invalid vote request";
    case VoteRejection::kLeaderAlive:
      return "there is a live leader";
    case VoteRejection::kOldTerm:
      return "its term is outdated";
    case VoteRejection::kNoVotingRight:
      return "the voter may not vote: the cluster configuration does not name its data directory";
    case VoteRejection::kLogBehind:
      return "its log is behind";
    case VoteRejection::kVotedForOther:
      return "voted for another";
    case VoteRejection::kDiskBusy:
      return "the voter's own term or vote is not on disk yet";
  }
  RAFTLY_CHECK(false, "unknown reason for a rejected vote");
}

std::string_view ToString(InvalidMessage why) {
  switch (why) {
    case InvalidMessage::kNonMember:
      return "not a member of this cluster";
    case InvalidMessage::kOutOfRange:
      return "a term or index is out of range";
    case InvalidMessage::kMalformed:
      return "malformed message";
    case InvalidMessage::kSecondLeader:
      return "another node leads in this term";
    case InvalidMessage::kConflictsWithCommitted:
      return "a committed entry would be truncated";
    case InvalidMessage::kConflictingEntry:
      return "it conflicts with an entry from the leader of the same term";
    case InvalidMessage::kUnexpectedReply:
      return "the reply does not fit the request";
  }
  RAFTLY_CHECK(false, "unknown reason for an invalid message");
}

}  // namespace raftly
