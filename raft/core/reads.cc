// Linearizable reads, on the leader and on followers, without a log entry for each read (ReadIndex, thesis §6.4).
//
// A leader may serve a read under two conditions. (1) It has committed an entry of its own term, so its commit index is
// current. (2) A quorum has answered a call that was sent after the read arrived, so no other node had replaced the
// leader by then. One heartbeat to each peer confirms all waiting reads. A follower asks the leader for its commit
// index, and serves its reads when it has applied its log up to there.
#include <algorithm>

#include "raft/core/raft_core.h"

namespace raftly {
namespace {

// After this many heartbeat intervals without a reply, a follower asks the leader again.
constexpr int kReadRetryHeartbeats = 4;

}  // namespace

void RaftCore::On(const ReadRequested& input) {
  const bool ask = input.ask_leader && role_ == Role::kFollower && !leader_.empty();
  if (role_ != Role::kLeader && !ask) {
    out_.outcomes.push_back(Rejected{input.id, RejectReason::kNotLeader, leader_});
    return;
  }
  reads_.push_back({.id = input.id, .asker = {}, .asked_by = {}, .first_confirming_call = FirstConfirmingCall()});
  if (role_ == Role::kLeader) ConfirmReads();
}

// Returns the first call whose answer can confirm a read that arrives now. That is the next call: earlier ones were
// sent before the read arrived.
CallId RaftCore::FirstConfirmingCall() const {
  return read_round_ && !config_.protections.fresh_read_round ? read_round_ : last_call_ + 1;
}

// ---- Leader --------------------------------------------------------------------------------------------------------

// A follower asks for our commit index. If it asks in our term, its request also confirms our leadership: it had not
// voted in a later term when its reads arrived. So in a cluster of three servers, no other confirmation is needed.
void RaftCore::HandleReadIndex(CallId call, const ReadIndexRequest& request) {
  const WaitingRead read{
      .id = {}, .asker = request.from, .asked_by = call, .first_confirming_call = FirstConfirmingCall()};
  if (role_ != Role::kLeader || request.term > term()) return RejectRead(read, {});
  const bool confirms = request.term == term() && progress_.QuorumConfirmed(request.from) >= read.first_confirming_call;
  if (confirms && log().TermAt(commit_) == term()) return CompleteRead(read);
  reads_.push_back(read);
  ConfirmReads();
}

// Sends heartbeats that confirm all waiting reads. Reads that arrive later wait until these heartbeats are answered,
// and then share the next ones. Peers that have been silent for an election timeout get no extra heartbeats, because
// unanswered calls to them would pile up.
void RaftCore::StartReadRound() {
  if (reads_.empty() || read_round_ || reads_.back().first_confirming_call <= progress_.QuorumConfirmed()) return;
  read_round_ = last_call_ + 1;
  for (auto& [peer, progress] : progress_) {
    if (!progress.IsSilent(now_)) SendAppend(peer, progress, progress.match(), {});
  }
}

void RaftCore::ConfirmReads() {
  if (role_ != Role::kLeader) return;
  const CallId confirmed = progress_.QuorumConfirmed();
  if (confirmed >= read_round_) read_round_ = {};
  // Wait until an entry of our own term is committed. Before that, our commit index may be outdated.
  if (log().TermAt(commit_) != term()) return;
  while (!reads_.empty()) {
    const WaitingRead& read = reads_.front();
    // Wait until a quorum has answered a call that was sent after this read arrived.
    if (config_.protections.read_confirmation && read.first_confirming_call > confirmed) break;
    CompleteRead(read);
    reads_.pop_front();
  }
}

void RaftCore::CompleteRead(const WaitingRead& read) {
  if (!read.asked_by) {
    out_.outcomes.push_back(ReadReady{read.id, commit_});
    return;
  }
  Send(Answer{read.asked_by, ReadIndexReply{term(), commit_}});
  if (Progress* const asker = progress_.Find(read.asker)) asker->AwaitsCommit(commit_);
}

// Sends the new commit index to followers that need it for their reads, so that they need not wait for the next
// heartbeat.
void RaftCore::SendCommitToReaders() {
  for (auto& [peer, progress] : progress_) {
    if (progress.TakeCommitNotice()) SendAppend(peer, progress, progress.match(), {});
  }
}

// ---- Follower ------------------------------------------------------------------------------------------------------

// Asks the leader for its commit index, with one request for all waiting reads.
void RaftCore::SendReadIndex() {
  if (reads_.empty() || (read_round_ && now_ < ReadIndexRetryDeadline())) return;
  read_round_ = RegisterCall({.kind = CallKind::kReadIndex, .peer = leader_}).id;
  leader_asked_at_ = now_;
  Send(Call{read_round_, leader_, ReadIndexRequest{.from = config_.self, .term = term()}});
}

Time RaftCore::ReadIndexRetryDeadline() const {
  if (role_ == Role::kLeader || reads_.empty() || !read_round_) return kNever;
  return leader_asked_at_ + kReadRetryHeartbeats * config_.timings.heartbeat;
}

// The reply confirms only the reads that arrived before its request was sent.
void RaftCore::HandleReadIndexReply(CallId id, const ReadIndexReply& reply) {
  if (read_round_ == id) read_round_ = {};
  for (; !reads_.empty() && reads_.front().first_confirming_call <= id; reads_.pop_front()) {
    if (reply.commit) {
      out_.outcomes.push_back(ReadReady{reads_.front().id, *reply.commit});
    } else {
      RejectRead(reads_.front(), {});
    }
  }
}

// ---- Leader and follower -------------------------------------------------------------------------------------------

void RaftCore::RejectRead(const WaitingRead& read, const NodeId& leader_hint) {
  if (read.asked_by) {
    SendWhenDurable(Answer{read.asked_by, ReadIndexReply{term(), std::nullopt}});
  } else {
    out_.outcomes.push_back(Rejected{read.id, RejectReason::kNotLeader, leader_hint});
  }
}

void RaftCore::RejectReads() {
  for (const WaitingRead& read : reads_) RejectRead(read, leader_);
  reads_.clear();
  read_round_ = {};
}

}  // namespace raftly
