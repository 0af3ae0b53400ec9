// Leadership transfer (thesis §3.10).
//
// The leader stops accepting proposals, sends the target the rest of its log, and tells it to start an election
// immediately (TimeoutNow). The usual election rules apply, so a transfer cannot endanger committed entries.
#include <tuple>
#include <utility>

#include "raftly/advanced/check.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

// ---- Leader --------------------------------------------------------------------------------------------------------

void RaftCore::On(const TransferRequested& input) {
  const auto reject = [&](RejectReason why) { out_.outcomes.push_back(Rejected{input.id, why, leader_}); };
  // A stopping node that has just campaigned must stay until it knows who can take over, so its caller should try
  // again.
  const bool too_early = stopping_ && (role_ == Role::kCandidate ? !calls_.empty() : commit_ < leadership_.first_index);
  if (role_ != Role::kLeader) return reject(too_early ? RejectReason::kTransferFailed : RejectReason::kNotLeader);
  if (input.to == config_.self && !leadership_transfer_) {
    out_.outcomes.push_back(LeadershipTransferred{input.id, config_.self});
    return;
  }
  if (leadership_transfer_) {
    if (!input.to.empty() && input.to != leadership_transfer_->to)
      return reject(RejectReason::kOtherTransferInProgress);
  } else {
    if (!input.to.empty() && !configuration().voters.contains(input.to)) return reject(RejectReason::kNotAVoter);
    const auto was_late = [](const auto& failed) { return failed.second == LeadershipTransferEvent::Phase::kLate; };
    if (ChooseTransferTarget(input.to).empty()) std::erase_if(leadership_.failed_targets, was_late);
    const NodeId to = ChooseTransferTarget(input.to);
    if (to.empty()) return reject(too_early ? RejectReason::kTransferFailed : RejectReason::kNoTransferTarget);
    BeginLeadershipTransfer(to, input.why);
  }
  leadership_transfer_->ids.push_back(input.id);
  if (!input.to.empty()) leadership_transfer_->target_is_named = true;
}

void RaftCore::On(const StopBegun& input) {
  if (!std::exchange(stopping_, true)) no_election_until_ = now_ + input.no_election_for;
}

// Covers the leader that begins to stop, and the stopping node that wins an election. It tries each voter once.
void RaftCore::TransferIfStopping() {
  if (!stopping_ || leadership_transfer_) return;
  if (const NodeId to = ChooseTransferTarget({}); !to.empty()) BeginLeadershipTransfer(to);
}

// Chooses the voter that should become leader, or returns an empty id if none qualifies. Prefers voters whose last
// call has not failed, then those whose state machine is not stalled, then those whose disk is not full, then those
// that have answered last, and then the most up-to-date log. If `requested` is not empty, only that node is considered.
NodeId RaftCore::ChooseTransferTarget(const NodeId& requested) const {
  const auto rank = [this](const Progress& one) {
    // Count whole heartbeats, because the last peer to answer the same heartbeat is merely the one furthest away.
    const auto silence = (now_ - one.last_contact()) / config_.timings.heartbeat;
    return std::tuple(one.last_call_failed(), one.apply_stalled(), one.space(), silence,
                      log().last().index - one.match());
  };
  NodeId best;
  const Progress* best_progress = nullptr;
  for (const auto& [peer, progress] : progress_) {
    if (requested.empty() ? leadership_.failed_targets.contains(peer) : peer != requested) continue;
    if (!configuration().voters.contains(peer) || progress.space() > space_) continue;
    // Clients cannot write during a transfer, so do not begin one that would time out.
    if (!progress.IsReachable(now_) || !progress.CanCatchUpWithin(now_, config_.timings.election_timeout, log()))
      continue;
    if (best_progress != nullptr && rank(progress) >= rank(*best_progress)) continue;
    best = peer;
    best_progress = &progress;
  }
  return best;
}

void RaftCore::BeginLeadershipTransfer(const NodeId& to, std::optional<RoleReason> why) {
  RAFTLY_CHECK(role_ == Role::kLeader && !leadership_transfer_, "a second leadership transfer would begin");
  leadership_transfer_ = LeadershipTransfer{
      .ids = {}, .to = to, .term = term(), .deadline = now_ + config_.timings.election_timeout, .step_down_reason = {}};
  out_.events.push_back(LeadershipTransferEvent{to, term(), LeadershipTransferEvent::Phase::kBegun, why});
}

// Transfers leadership and then steps down. If no voter can take over, steps down at once.
void RaftCore::GiveUpLeadership(RoleReason reason) {
  if (!leadership_transfer_) {
    const NodeId to = ChooseTransferTarget({});
    if (to.empty()) return BecomeFollower(term(), reason);
    BeginLeadershipTransfer(to, reason);
  }
  leadership_transfer_->step_down_reason = reason;
}

// ---- A slow network ------------------------------------------------------------------------------------------------

// A leader whose network stays slow until this deadline tries to transfer leadership. Returns kNever if the network is
// not slow.
Time RaftCore::SlowNetworkDeadline() const {
  const Time since = config_.protections.network_watchdog ? progress_.NetworkSlowSince(now_) : kNever;
  return since == kNever ? kNever : since + leadership_.network_timeout;
}

// Transfers leadership if the leader's network has been slow for too long. Each attempt briefly blocks client writes,
// so the wait before the next attempt doubles every time.
void RaftCore::CheckNetwork() {
  if (role_ != Role::kLeader || leadership_transfer_ || now_ < SlowNetworkDeadline()) return;
  leadership_.network_timeout *= 2;
  for (auto& [peer, progress] : progress_) progress.RestartSlowTimer(now_);
  if (const NodeId to = ChooseTransferTarget({}); !to.empty()) BeginLeadershipTransfer(to, RoleReason::kNetworkSlow);
}

// ---- Leader: TimeoutNow --------------------------------------------------------------------------------------------

// Tells the transfer target to start an election once it has the leader's whole log. With a shorter log, it could lose
// the election.
void RaftCore::SendTimeoutNow() {
  if (!leadership_transfer_ || leadership_transfer_->timeout_now_call) return;
  const NodeId& to = leadership_transfer_->to;
  const Progress* const target = progress_.Find(to);
  if (target == nullptr) return AbortLeadershipTransfer(LeadershipTransferEvent::Phase::kLeft);
  if (target->match() < log().last().index) return;
  // If we were removed from the cluster, delay the leadership transfer until our whole log is committed. Otherwise we
  // could never tell our clients whether their pending writes succeeded, because the next leader will not contact us.
  if (!configuration().IsMember(config_.self) && commit_ < log().last().index) return;
  out_.events.push_back(LeadershipTransferEvent{to, term(), LeadershipTransferEvent::Phase::kTimeoutNowSent});
  leadership_transfer_->timeout_now_call = RegisterCall({.kind = CallKind::kTimeoutNow, .peer = to}).id;
  Send(Call{leadership_transfer_->timeout_now_call, to, TimeoutNowRequest{.term = term(), .leader = config_.self}});
}

void RaftCore::HandleTimeoutNowReply(CallId id, const TimeoutNowReply& reply) {
  if (role_ != Role::kLeader || !leadership_transfer_ || leadership_transfer_->timeout_now_call != id ||
      reply.campaigns)
    return;
  TryAnotherTarget(LeadershipTransferEvent::Phase::kRejected);
}

// The target may be stopping, as when a whole zone is shut down. Proposals keep waiting, and the deadline stays.
void RaftCore::TryAnotherTarget(LeadershipTransferEvent::Phase why) {
  using Phase = LeadershipTransferEvent::Phase;
  LeadershipTransfer& transfer = *leadership_transfer_;
  leadership_.failed_targets[transfer.to] = why;
  const NodeId next = transfer.target_is_named ? NodeId() : ChooseTransferTarget({});
  if (next.empty()) {
    // An unreachable target may still take over. Only a stopping leader has no time to wait for that.
    if (why == Phase::kRejected || stopping_) AbortLeadershipTransfer(why);
    return;
  }
  out_.events.push_back(LeadershipTransferEvent{std::exchange(transfer.to, next), term(), why});
  out_.events.push_back(LeadershipTransferEvent{next, term(), Phase::kBegun, transfer.step_down_reason});
  transfer.timeout_now_call = {};
}

// Ends our leadership transfer once a new term has begun, and reports the outcome. If we were elected again, the
// transfer has failed. Any other leader counts as success, even one that we did not choose.
void RaftCore::FinishLeadershipTransfer() {
  if (leader_ == config_.self) return AbortLeadershipTransfer(LeadershipTransferEvent::Phase::kLate);
  const LeadershipTransfer done = *std::exchange(leadership_transfer_, std::nullopt);
  // If we were removed from the cluster, we do not learn who won the election. Assume that the transfer target did.
  const NodeId& leader = leader_.empty() ? done.to : leader_;
  out_.events.push_back(LeadershipTransferEvent{leader, term(), LeadershipTransferEvent::Phase::kDone});
  for (const RequestId id : done.ids) out_.outcomes.push_back(LeadershipTransferred{id, leader});
}

void RaftCore::AbortLeadershipTransfer(LeadershipTransferEvent::Phase why) {
  const LeadershipTransfer aborted = *std::exchange(leadership_transfer_, std::nullopt);
  out_.events.push_back(LeadershipTransferEvent{aborted.to, term(), why});
  leadership_.failed_targets[aborted.to] = why;
  if (!stopping_) leadership_.failed_targets.clear();
  for (const RequestId id : aborted.ids) out_.outcomes.push_back(Rejected{id, RejectReason::kTransferFailed, leader_});
  if (role_ == Role::kLeader && term() == aborted.term && aborted.step_down_reason) {
    BecomeFollower(term(), *aborted.step_down_reason);
  }
}

// ---- Transfer target -----------------------------------------------------------------------------------------------

// Starts an election at the request of our current term's leader, which is transferring leadership to us. Skips the
// pre-vote: the other nodes still hear from the leader, so they would reject a pre-vote.
void RaftCore::HandleTimeoutNow(CallId call, const TimeoutNowRequest& request) {
  const bool from_current_leader =
      request.term == term() && last_leader_term_ == term() && last_leader_ == request.leader;
  const bool campaigns = from_current_leader && (role_ == Role::kFollower || role_ == Role::kPreCandidate) &&
                         MayCampaign() && !stopping_ && space_ != DiskSpace::kNone && now_ < DiskDeadline();
  SendWhenDurable(Answer{call, TimeoutNowReply{term(), campaigns}});
  if (campaigns) StartElection(RoleReason::kLeadershipTransfer);
}

}  // namespace raftly
