// Leader election: §5.2 and §5.4.1, pre-vote (thesis §9.6), check-quorum (thesis §6.2), and vote stickiness (thesis
// §4.2.3).
#include <algorithm>

#include "raftly/advanced/check.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

// ---- Starting elections --------------------------------------------------------------------------------------------

// A voter that is being removed may still campaign until its removal is committed (thesis §4.2.2), because it may be
// the only server whose log is recent enough to win.
bool RaftCore::MayCampaign() const {
  if (!may_bootstrap_ && !log().last().index) return false;
  return may_vote() && !removed_ && term() < kMaxTerm && configurations_.IsVoterInAny(config_.self);
}

void RaftCore::OnElectionTimeout() {
  if (now_ >= DiskDeadline()) {
    RestartElectionTimer();  // do not campaign while our disk is stalled
    return;
  }
  if (HasUnsyncedHardState()) {
    // Do not campaign until our current term and vote are on disk. Each election writes a new term and vote, so
    // repeated elections could produce writes faster than a slow disk completes them.
    RestartElectionTimer();
    return;
  }
  if (role_ == Role::kCandidate) ++failed_campaigns_;
  const bool use_pre_vote =
      leader_failure_suspected_ ? config_.protections.pre_vote_on_suspected_failure : config_.protections.pre_vote;
  if (use_pre_vote) {
    StartPreVote();
  } else {
    StartElection(RoleReason::kElectionTimeout);
  }
}

// Called when a peer seems to have crashed. If that peer is our leader, we start a pre-vote without waiting for the
// election timeout. A false alarm is harmless: nodes that still hear from the leader reject the pre-vote.
void RaftCore::On(const PeerFailureSuspected& input) {
  if (role_ != Role::kFollower || input.peer.empty() || input.peer != leader_) return;
  leader_failure_suspected_ = true;
  if (!MayCampaign() || space_ != DiskSpace::kAvailable) return;
  election_deadline_ = std::min(election_deadline_, now_ + RandomDuration(config_.limits.peer_failure_jitter));
}

// Asks the other nodes whether we could win an election, without increasing any term (thesis §9.6). So a node that
// returns from a network partition does not depose a working leader.
void RaftCore::StartPreVote() {
  const auto reason = leader_failure_suspected_ ? ElectionReason::kLeaderFailureSuspected : ElectionReason::kTimeout;
  out_.events.push_back(ElectionStarted{Role::kPreCandidate, term() + 1, reason, leader_});
  ChangeRole(Role::kPreCandidate, RoleReason::kElectionTimeout);
  candidacy_.on_suspicion = leader_failure_suspected_;
  // If the leader is probably dead, forget when we last heard from it. Otherwise HasLiveLeader() would make us reject
  // the vote requests of other candidates.
  if (leader_failure_suspected_) last_leader_contact_.reset();
  SetLeader({});
  candidacy_.pre_votes.clear();
  // Ignore late replies to earlier pre-votes and Identify calls. Keep waiting for replies to real vote requests: a
  // pre-vote does not change our term, so late votes can still make us leader.
  std::erase_if(calls_, [](const auto& pending) { return pending.second.is_pre_vote_or_identify(); });
  RestartElectionTimer();
  RequestVotes(/*pre_vote=*/true);
  CountPreVote(config_.self);
}

void RaftCore::StartElection(RoleReason reason) {
  state_.SetTermAndVote(term() + 1, config_.self);
  const bool leadership_transfer = reason == RoleReason::kLeadershipTransfer;
  const auto why = reason == RoleReason::kPreVoteWon ? ElectionReason::kPreVoteWon
                   : leadership_transfer             ? ElectionReason::kLeadershipTransfer
                                                     : ElectionReason::kTimeout;
  out_.events.push_back(ElectionStarted{Role::kCandidate, term(), why, leader_});
  ChangeRole(Role::kCandidate, reason);
  SetLeader({});
  candidacy_.votes.clear();
  calls_.clear();
  RestartElectionTimer();
  candidacy_.election_began = now_;
  // Wait until our vote for ourselves is durable, and only then request other votes. Otherwise we could crash now, and
  // after a restart vote for another candidate in this term.
  candidacy_.own_vote_write = state_.ScheduleWrite();
  RequestVotes(/*pre_vote=*/false, leadership_transfer);
}

void RaftCore::RequestVotes(bool pre_vote, bool leadership_transfer) {
  const Term election_term = pre_vote ? term() + 1 : term();
  for (const NodeId& peer : configuration().OtherMembers(config_.self)) {
    if (!configuration().IsVoter(peer)) continue;
    VoteRequest request{.term = election_term,
                        .candidate = config_.self,
                        .last_log = log().last(),
                        .pre_vote = pre_vote,
                        .leadership_transfer = leadership_transfer};
    const CallId id =
        RegisterCall({.kind = pre_vote ? CallKind::kPreVote : CallKind::kVote, .peer = peer, .term = election_term}).id;
    if (pre_vote) {
      Send(Call{id, peer, std::move(request)});
    } else {
      SendWhenDurable(Call{id, peer, std::move(request)});
    }
  }
}

// Counts a granted vote or pre-vote, unless it belongs to an earlier election. The election is identified by the term
// that we sent (`call.term`). `reply.term` cannot identify it, because a node that grants a pre-vote keeps its own
// term.
void RaftCore::HandleVoteReply(const PendingCall& call, const VoteReply& reply) {
  if (!reply.granted) return;
  if (call.kind == CallKind::kPreVote) {
    if (role_ == Role::kPreCandidate && call.term == term() + 1) CountPreVote(call.peer);
  } else if (call.term == term() && (role_ == Role::kCandidate || role_ == Role::kPreCandidate)) {
    CountVote(call.peer);
  }
}

void RaftCore::CountPreVote(const NodeId& voter) {
  if (now_ < no_election_until_) return;
  candidacy_.pre_votes.insert(voter);
  if (HasQuorum(configuration(), [&](const NodeId& node) { return candidacy_.pre_votes.contains(node); })) {
    StartElection(RoleReason::kPreVoteWon);
  }
}

// Counts a vote for us. To become leader, we need a quorum of votes, and our own vote must be on disk.
void RaftCore::CountVote(const NodeId& voter) {
  candidacy_.votes.insert(voter);
  if (!candidacy_.votes.contains(config_.self)) return;
  if (HasQuorum(configuration(), [&](const NodeId& node) { return candidacy_.votes.contains(node); })) BecomeLeader();
}

// Called when this candidate's vote for itself has reached the disk. Restarts the election timer, because the vote
// requests could not be sent until now. The other voters must also write their votes to disk, so the timeout is
// extended by the time that our own write took, up to the disk timeout.
void RaftCore::OnOwnVoteDurable() {
  vote_took_ = std::min(now_ - candidacy_.election_began, config_.limits.disk_timeout);
  candidacy_.own_vote_write = {};
  RestartElectionTimer();
  CountVote(config_.self);
}

void RaftCore::BecomeLeader() {
  RAFTLY_CHECK((voted_for() == config_.self || !config_.protections.one_vote_per_term) &&
                   candidacy_.votes.contains(config_.self),
               "a node would become leader without its own vote");
  ChangeRole(Role::kLeader, RoleReason::kElectionWon);
  calls_.clear();
  candidacy_ = {};
  SyncProgressWithConfiguration();
  SetLeader(config_.self);
  // Append a no-op entry. Committing it also commits all entries left from earlier terms (§8 and §5.4.2).
  AppendAsLeader({.index = log().last().index + 1, .term = term(), .type = EntryType::kNormal, .data = {}});
  leadership_ = {.first_index = log().last().index,
                 .heartbeat_deadline = now_ + config_.timings.heartbeat,
                 .network_timeout = config_.limits.network_timeout};
  TrackCatchUp(log().last().index);
}

void RaftCore::BecomeFollower(Term new_term, RoleReason reason) {
  if (new_term > term()) {
    state_.SetTermAndVote(new_term, {});
    SetLeader({});
    if (leadership_transfer_ && leadership_transfer_->timeout_now_call && !configuration().IsMember(config_.self))
      FinishLeadershipTransfer();
  } else if (leader_ == config_.self) {
    SetLeader({});
  }
  candidacy_ = {};
  if (role_ == Role::kFollower) return;
  ChangeRole(Role::kFollower, reason);
  RejectReads();
  calls_.clear();
  progress_ = {};
  leadership_ = {};
  RestartElectionTimer();
}

// ---- Voting --------------------------------------------------------------------------------------------------------

// Whether the cluster seems to have a working leader, which an election would only disrupt (thesis §4.2.3). A follower
// assumes so if it heard from the leader within the last election timeout; a leader, if it heard from a quorum.
bool RaftCore::HasLiveLeader() const {
  if (!config_.protections.stickiness) return false;
  if (role_ == Role::kLeader) return now_ < progress_.LastQuorumContact(now_) + config_.timings.election_timeout;
  return !leader_failure_suspected_ && last_leader_contact_ &&
         now_ < *last_leader_contact_ + config_.timings.election_timeout;
}

std::optional<VoteRejection> RaftCore::CheckVote(const VoteRequest& request) const {
  if (!may_vote() || (!may_bootstrap_ && !log().last().index && !request.last_log.index))
    return VoteRejection::kNoVotingRight;
  if (request.term < term()) return VoteRejection::kOldTerm;
  // §5.4.1: a leader must have every committed entry. So vote only for a candidate whose log is at least as up-to-date
  // as ours.
  if (config_.protections.election_restriction && request.last_log < log().last()) return VoteRejection::kLogBehind;
  if (request.term > term()) return std::nullopt;
  // §5.2: one vote per term, first come, first served. The same candidate may ask again, because our reply may have
  // been lost.
  if (!config_.protections.one_vote_per_term || voted_for().empty()) return std::nullopt;
  if (voted_for() != request.candidate) return VoteRejection::kVotedForOther;
  return std::nullopt;
}

void RaftCore::HandleVote(CallId call, const VoteRequest& request) {
  // In a leadership transfer, the leader itself has requested the election. A live leader is then no reason to reject
  // the vote (thesis §4.2.3).
  const bool leadership_transfer = request.leadership_transfer && !request.pre_vote;
  if (!leadership_transfer && HasLiveLeader()) {
    // Reject the vote, and do not adopt the request's term (thesis §4.2.3). Otherwise a removed server, or one with an
    // unstable connection, could depose a working leader.
    RecordVoteRejection(request, VoteRejection::kLeaderAlive);
    Send(MakeVoteReply(call, request, false));
    return;
  }
  auto rejection = CheckVote(request);
  // Reject a pre-vote while our term or vote is still being written to disk. The disk may be stuck, and then we could
  // not cast the real vote that a pre-vote promises.
  if (request.pre_vote && !rejection && HasUnsyncedHardState()) rejection = VoteRejection::kDiskBusy;
  if (rejection) RecordVoteRejection(request, *rejection);
  if (request.pre_vote) {
    if (!rejection) YieldToCandidate(request.candidate);
    Send(MakeVoteReply(call, request, !rejection));
    return;
  }
  if (request.term > term()) {
    BecomeFollower(request.term, leadership_transfer ? RoleReason::kLeadershipTransfer : RoleReason::kHigherTerm);
  }
  if (!rejection) {
    if (voted_for() != request.candidate) state_.SetTermAndVote(term(), request.candidate);
    out_.events.push_back(VoteCast{request.candidate, term()});
    RestartElectionTimer();
    if (state_.hard_state_changed()) vote_write_ = state_.ScheduleWrite();
  }
  SendWhenDurable(MakeVoteReply(call, request, !rejection));
}

Answer RaftCore::MakeVoteReply(CallId call, const VoteRequest& request, bool granted) const {
  return {call, VoteReply{term(), granted, {configurations_.ExcludedAt(request.candidate)}}};
}

// Called after we have granted `candidate` a pre-vote. May postpone our own campaign, so that `candidate` goes first.
// This avoids a split vote when several followers notice a leader's crash at the same moment.
void RaftCore::YieldToCandidate(const NodeId& candidate) {
  const Duration jitter = config_.limits.peer_failure_jitter;
  if (leader_failure_suspected_) {
    // Postpone our own pre-vote so that `candidate` can win first. It may fail, so limit the delay to one election
    // timeout after we last heard from the leader.
    const Time latest = last_leader_contact_.value_or(now_) + config_.timings.election_timeout;
    election_deadline_ = std::max(election_deadline_, std::min(now_ + jitter, latest));
  } else if (role_ == Role::kPreCandidate && candidacy_.on_suspicion && candidate < config_.self) {
    // Both this node and `candidate` are asking for pre-votes. `candidate` goes first because its id is smaller, so we
    // cancel our pre-vote and try again later.
    candidacy_.on_suspicion = false;
    candidacy_.pre_votes.clear();
    std::erase_if(calls_, [](const auto& pending) { return pending.second.is_pre_vote_or_identify(); });
    election_deadline_ = now_ + jitter + RandomDuration(jitter);
  }
}

void RaftCore::RecordVoteRejection(const VoteRequest& request, VoteRejection why) {
  out_.events.push_back(VoteRejected{.candidate = request.candidate,
                                     .term = request.term,
                                     .pre_vote = request.pre_vote,
                                     .why = why,
                                     .theirs = request.last_log,
                                     .ours = log().last(),
                                     .voted_for = voted_for()});
}

// ---- Keeping and losing leadership ---------------------------------------------------------------------------------

// If our disk is full, but a quorum of other voters has space, one of them should lead: it can still commit entries.
void RaftCore::TransferIfPeersHaveSpace() {
  if (role_ != Role::kLeader || space_ == DiskSpace::kAvailable) return;
  if (progress_.PeersHaveSpace(now_)) GiveUpLeadership(RoleReason::kNoSpace);
}

// Thesis §6.2: a leader that has lost contact with a quorum cannot commit anything. It steps down, so that its clients
// look for another leader.
void RaftCore::CheckQuorum() {
  if (!config_.protections.check_quorum) return;
  if (now_ >= progress_.LastQuorumContact(now_) + config_.timings.election_timeout)
    BecomeFollower(term(), RoleReason::kLostQuorum);
}

// Steps down if our entries no longer reach a quorum. CheckQuorum() can miss this failure, because heartbeats use a
// separate connection that may still work.
void RaftCore::CheckReplication() {
  if (role_ != Role::kLeader || !config_.protections.replication_watchdog || !progress_.IsQuorumStalled(now_)) return;
  BecomeFollower(term(), RoleReason::kReplicationStalled);
  // Let another node campaign first. Otherwise we would probably be elected again, because we have the longest log.
  election_deadline_ += 4 * config_.timings.election_timeout;
}

// Returns the time at which our disk counts as stalled if it has not completed a write by then. Returns kNever if the
// disk is idle or full.
Time RaftCore::DiskDeadline() const {
  if (!config_.protections.disk_watchdog || !state_.busy_since() || space_ == DiskSpace::kNone) return kNever;
  return *state_.busy_since() + config_.limits.disk_timeout;
}

// Gives up leadership if our disk is stalled or far behind. Otherwise the followers would keep this leader forever,
// because heartbeats do not need the disk.
void RaftCore::CheckDisk() {
  if (role_ != Role::kLeader || leadership_transfer_) return;
  if (now_ >= DiskDeadline()) return GiveUpLeadership(RoleReason::kDiskStalled);
  if (now_ < LagDeadline()) return;
  leadership_.disk_lag_since = now_;
  if (const NodeId to = ChooseTransferTarget({}); !to.empty()) BeginLeadershipTransfer(to, RoleReason::kDiskLags);
}

Time RaftCore::LagDeadline() const {
  return leadership_.disk_lag_index && config_.protections.disk_watchdog
             ? leadership_.disk_lag_since + config_.limits.lag_timeout
             : kNever;
}

// Tracks how long the leader's own disk has been lagging. The disk lags if an entry is committed but not yet durable on
// the leader. That happens when a quorum of followers stores the entry first.
void RaftCore::UpdateDiskLag() {
  if (stable() < leadership_.disk_lag_index) return;
  leadership_.disk_lag_index = stable() < commit_ ? commit_ : Index{};
  leadership_.disk_lag_since = now_;
}

}  // namespace raftly
