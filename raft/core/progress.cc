#include "raft/core/progress.h"

#include <algorithm>

namespace raftly {
namespace {

// After this many heartbeat intervals without a reply, an append or a snapshot chunk is sent again.
constexpr int kAppendTimeoutHeartbeats = 4;
constexpr int kChunkTimeoutHeartbeats = 20;

}  // namespace

Progress::Progress(const Timings& timings, const Limits& limits, Index next, Time now)
    : timings_(timings), limits_(limits), next_(next), last_contact_(now) {}

void Progress::SetTimings(Time now, const Timings& timings) {
  timings_ = timings;
  last_contact_ = now;  // a shorter election timeout must not make the peer look silent
}

Progress::State Progress::state() const {
  if (snapshot_) return State::kSnapshot;
  if (paused_until_ == kNever) return State::kRejected;
  return probing_ ? State::kProbe : State::kReplicate;
}

// ---- Sending -------------------------------------------------------------------------------------------------------

Progress::Action Progress::Next(Time now, const Log& log) {
  if (!in_flight_.empty() && now >= in_flight_.front().sent_at + kAppendTimeoutHeartbeats * timings_.heartbeat)
    ProbeFrom(std::max(match_, in_flight_.front().prev) + 1);
  if (now < paused_until_ || !log.Contains(next_) || space_ == DiskSpace::kNone) return Action::kWait;
  return in_flight_.size() < (probing_ ? 1 : limits_.appends_in_flight) ? Action::kSendEntries : Action::kWait;
}

// A heartbeat normally refers to the last entry that the peer is known to have, so that the peer accepts it. While the
// leader does not know where the logs match, the heartbeat helps to find out.
Index Progress::HeartbeatIndex() const { return probing_ && in_flight_.empty() ? next_ - 1 : match_; }

void Progress::Sent(const PendingCall& call, Index commit) {
  if (call.kind == PendingCall::Kind::kChunk) {
    if (snapshot_->call) snapshot_->timeout *= 2;
    snapshot_->call = call.id;
    snapshot_->resend_at = call.sent_at + snapshot_->timeout;
    return;
  }
  commit_sent_ = std::max(commit_sent_, std::min(commit, call.last));
  if (!call.has_entries()) return;
  next_ = call.last + 1;
  in_flight_.push_back({call.id, call.sent_at, call.prev.index});
}

void Progress::ProbeFrom(Index next) {
  next_ = next;
  probing_ = true;
  in_flight_.clear();
}

bool Progress::TakeCommitNotice() {
  if (commit_sent_ >= awaited_commit_ || match_ < awaited_commit_) return false;
  awaited_commit_ = {};
  return true;
}

// ---- Outcomes of calls ---------------------------------------------------------------------------------------------

void Progress::Answered(Time now, const PendingCall& call, const AppendReply& reply) {
  std::erase_if(in_flight_, [&](const InFlight& sent) { return sent.call == call.id; });
  space_ = reply.space;
  features_ = reply.features;
  may_vote_ = reply.may_vote;
  last_contact_ = now;
  confirmed_ = std::max(confirmed_, call.id);
}

void Progress::Accepted(Time now, const PendingCall& call, const AppendReply& reply, const Log& log) {
  Answered(now, call, reply);
  if (!call.has_entries()) UpdateSlowness(now, call);
  match_ = std::max(match_, call.last);
  next_ = std::max(next_, match_ + 1);
  if (next_ == match_ + 1) probing_ = false;
  paused_until_ = Time::min();
  UpdateCatchUpRound(now, log);
}

bool Progress::Rejected(Time now, const PendingCall& call, const AppendReply& reply, const Log& log) {
  Answered(now, call, reply);
  // If the peer had acknowledged `prev` before this append was sent, it has lost entries since.
  const bool lost_entries = call.prev.index && call.prev.index <= call.match_when_sent;
  if (lost_entries) {
    match_ = round_end_ = {};
    caught_up_ = false;
  } else if (call.prev.index <= match_) {
    // The rejection is outdated, because the peer has acknowledged `prev` since. But it may still lack the entries of
    // this append, so send them again.
    if (call.last > match_) ProbeFrom(match_ + 1);
    return false;
  }
  // Skip the whole conflicting term instead of going back one entry at a time (§5.3). Continue after our own last entry
  // of that term or, if we have none, where the peer suggests.
  const Index ours = reply.conflict_term ? log.LastIndexOf(reply.conflict_term) : Index{};
  const Index next = ours && ours < call.prev.index ? ours + 1 : reply.conflict_index;
  paused_until_ = Time::min();
  ProbeFrom(std::max(next, match_ + 1));
  return lost_entries;
}

void Progress::Lost(Time now, const PendingCall& call, bool leader_rejected, const Log& log) {
  const bool chunk = call.kind == PendingCall::Kind::kChunk;
  if (chunk) {
    if (!snapshot_ || snapshot_->call != call.id) return;
    snapshot_->call = {};
  }
  if (leader_rejected) {
    ProbeFrom((match_ ? match_ : log.last().index) + 1);
    return PauseUntil(kNever);
  }
  if (chunk) return PauseUntil(now + timings_.heartbeat);
  const auto lost = [&](const InFlight& sent) { return sent.call == call.id; };
  if (std::none_of(in_flight_.begin(), in_flight_.end(), lost)) return;
  paused_until_ = now + timings_.heartbeat;
  ProbeFrom(std::max(match_, call.prev.index) + 1);
}

// ---- Snapshots -----------------------------------------------------------------------------------------------------

// A silent peer gets no snapshot, because the log cannot be compacted until the transfer ends.
bool Progress::MayBeginSnapshot(Time now, const Log& log) const {
  return !snapshot_ && now >= paused_until_ && next_ <= log.base().index && !IsSilent(now);
}

bool Progress::IsChunkDue(Time now) const {
  return snapshot_ && now >= paused_until_ && (!snapshot_->call || now >= snapshot_->resend_at);
}

void Progress::BeginSnapshot(Time now, LogPosition last_included, uint64_t size) {
  snapshot_ = {.last_included = last_included,
               .size = size,
               .timeout = kChunkTimeoutHeartbeats * timings_.heartbeat,
               .advanced_at = now};
}

bool Progress::ChunkAnswered(Time now, const PendingCall& call, const InstallSnapshotReply& reply) {
  last_contact_ = now;
  if (!snapshot_ || snapshot_->last_included != call.prev) return false;
  if (snapshot_->call == call.id) snapshot_->call = {};
  if (reply.installed) {
    match_ = std::max(match_, call.prev.index);
    next_ = match_ + 1;
    probing_ = true;
    EndSnapshot();
    return true;
  }
  // If the file is corrupt, the transfer starts again and again. So only an offset that was never reached before counts
  // as progress.
  if (reply.offset > snapshot_->max_offset) {
    snapshot_->max_offset = reply.offset;
    snapshot_->advanced_at = now;
  }
  // A peer that has all bytes but has not installed the snapshot has an invalid copy, so the transfer starts again.
  snapshot_->offset = reply.offset < snapshot_->size ? reply.offset : 0;
  return false;
}

void Progress::EndSnapshot() { snapshot_.reset(); }

// ---- The peer's speed ----------------------------------------------------------------------------------------------

void Progress::UpdateCatchUpRound(Time now, const Log& log) {
  if (match_ < round_end_) return;
  // The peer's first reply only begins the first round.
  if (round_end_) caught_up_ = may_vote_ && now < round_began_ + timings_.election_timeout;
  round_end_ = log.last().index;
  round_began_ = now;
}

// If the current round already takes an election timeout, the peer has fallen behind again or is unreachable.
bool Progress::IsCaughtUp(Time now) const { return caught_up_ && now < round_began_ + timings_.election_timeout; }

// A heartbeat is slow if it takes eight times as long as the fastest one, and at least a quarter of an election
// timeout.
void Progress::UpdateSlowness(Time now, const PendingCall& heartbeat) {
  const Duration took = now - heartbeat.sent_at;
  fastest_heartbeat_ = std::min(fastest_heartbeat_, took);
  if (took < std::max(8 * fastest_heartbeat_, timings_.election_timeout / 4)) {
    slow_since_.reset();
  } else if (!slow_since_) {
    slow_since_ = now;
  }
}

void Progress::RestartSlowTimer(Time now) {
  if (slow_since_) slow_since_ = now;
}

}  // namespace raftly
