// Linearizable reads, on the leader and on followers, without a log entry for each read (ReadIndex, thesis §6.4).
//
// A leader may serve a read once both conditions hold:
// 1. It has committed an entry of its own term. This proves that its commit index is current.
// 2. A quorum has answered RPCs sent after the read arrived. This proves that it had not been replaced.
//
// A follower asks the leader for the commit index, applies its log up to that index, and then serves the read.
#include <algorithm>

#include "raftly/advanced/raft_core.h"

namespace raftly {
namespace {

// A follower repeats an unanswered ReadIndexRequest after this many heartbeat intervals.
constexpr int kReadRetryHeartbeats = 4;

}  // namespace

void RaftCore::On(const ReadRequested& input) {
  const bool ask = input.ask_leader && role_ == Role::kFollower && !leader_.empty();
  if (role_ != Role::kLeader && !ask) {
    out_.outcomes.push_back(Rejected{input.id, RejectReason::kNotLeader, leader_});
    return;
  }
  reads_.Add({.id = input.id, .first_confirming_call = FirstConfirmingCall()});
  if (role_ == Role::kLeader) ConfirmReads();
}

// Returns the lowest id of an RPC whose reply can confirm the leader for a read that arrives now. Only RPCs sent after
// the read arrived count, so this is the id of our next RPC (unless an experiment switches off `fresh_read_round`).
CallId RaftCore::FirstConfirmingCall() const {
  return reads_.round() && !config_.protections.fresh_read_round ? reads_.round() : last_call_ + 1;
}

// ---- Leader --------------------------------------------------------------------------------------------------------

// Answers a follower's request for our commit index, once a quorum has confirmed that we still lead. A request with our
// term shows that its sender still follows us, so the sender counts towards that quorum.
void RaftCore::HandleReadIndex(CallId call, const ReadIndexRequest& request) {
  const WaitingRead read{
      .id = {}, .follower = request.from, .follower_call = call, .first_confirming_call = FirstConfirmingCall()};
  if (role_ != Role::kLeader || request.term > term()) return RejectRead(read, {});
  const bool confirms = request.term == term() && progress_.QuorumConfirmed(request.from) >= read.first_confirming_call;
  if (confirms && log().TermAt(commit_) == term()) return CompleteRead(read);
  reads_.Add(read);
  ConfirmReads();
}

// Sends heartbeats to check that we still lead, so that the waiting reads can be served. Does nothing while an earlier
// check is in progress. Skips unresponsive peers, because unanswered RPCs to them would pile up.
void RaftCore::StartReadRound() {
  if (reads_.empty() || reads_.round() || !reads_.NeedsCallAfter(progress_.QuorumConfirmed())) return;
  reads_.BeginRound(now_, last_call_ + 1);
  for (auto& [peer, progress] : progress_) {
    if (!progress.IsSilent(now_)) SendAppend(peer, progress, Channel::kControl, progress.match());
  }
}

void RaftCore::ConfirmReads() {
  if (role_ != Role::kLeader) return;
  const CallId confirmed = progress_.QuorumConfirmed();
  if (confirmed >= reads_.round()) reads_.EndRound();
  // Wait until an entry of our own term is committed. Before that, our commit index may be outdated.
  if (log().TermAt(commit_) != term()) return;
  const CallId answered = config_.protections.read_confirmation ? confirmed : last_call_ + 1;
  while (const auto read = reads_.TakeConfirmed(answered)) CompleteRead(*read);
}

void RaftCore::CompleteRead(const WaitingRead& read) {
  if (!read.follower_call) {
    out_.outcomes.push_back(ReadReady{read.id, commit_});
    return;
  }
  Send(Answer{read.follower_call, ReadIndexReply{term(), commit_}});
  if (Progress* const follower = progress_.Find(read.follower)) follower->AwaitsCommit(commit_);
}

// Sends the new commit index to followers that serve reads, so that their reads and watches need not wait for the next
// heartbeat.
void RaftCore::SendCommitToReaders() {
  for (auto& [peer, progress] : progress_) {
    if (progress.TakeCommitNotice(commit_)) SendAppend(peer, progress, Channel::kControl, progress.match());
  }
}

// ---- Follower ------------------------------------------------------------------------------------------------------

// Asks the leader for its commit index, with one request for all waiting reads.
void RaftCore::SendReadIndex() {
  if (reads_.empty() || (reads_.round() && now_ < ReadIndexRetryDeadline())) return;
  reads_.BeginRound(now_, RegisterCall({.kind = CallKind::kReadIndex, .peer = leader_}).id);
  // A request with our term would confirm the leader. A node without the right to vote must not do that.
  Send(Call{reads_.round(), leader_, ReadIndexRequest{.from = config_.self, .term = may_vote() ? term() : Term{}}});
}

Time RaftCore::ReadIndexRetryDeadline() const {
  return reads_.RoundDeadline(kReadRetryHeartbeats * config_.timings.heartbeat);
}

// Handles the leader's reply to our ReadIndex request `id`. The reply counts only for client reads that arrived before
// we sent the request. Later reads keep waiting, because the reply's commit index may be too old for them.
void RaftCore::HandleReadIndexReply(CallId id, const ReadIndexReply& reply) {
  if (reads_.round() == id) reads_.EndRound();
  while (const auto read = reads_.TakeConfirmed(id)) {
    if (reply.commit) {
      out_.outcomes.push_back(ReadReady{read->id, *reply.commit});
    } else {
      RejectRead(*read, {});
    }
  }
}

// ---- Leader and follower -------------------------------------------------------------------------------------------

void RaftCore::RejectRead(const WaitingRead& read, const NodeId& leader_hint) {
  if (read.follower_call) {
    SendWhenDurable(Answer{read.follower_call, ReadIndexReply{term(), std::nullopt}});
  } else {
    out_.outcomes.push_back(Rejected{read.id, RejectReason::kNotLeader, leader_hint});
  }
}

void RaftCore::RejectReads() {
  for (const WaitingRead& read : reads_.TakeAll()) RejectRead(read, leader_);
}

}  // namespace raftly
