#include "raftly/advanced/progress.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace raftly {
namespace {

// A reply is overdue once we have waited for one network round trip plus this many heartbeat intervals.
constexpr int kOverdueHeartbeats = 2;
// Replication to a peer counts as stalled after at least this many election timeouts without acknowledged data.
constexpr int kStallElectionTimeouts = 4;
// How long the leader waits before each attempt to send a snapshot to a peer whose disk is full.
constexpr Duration kFullDiskPause = std::chrono::seconds(10);

// Whether new entries should wait for the reply to the previous append. Each append costs the peer two syncs. On a
// short link, a small append is answered as soon as its syncs end, so a second one would only halve the batches.
bool CollectsEntries(const SendWindow& window) {
  constexpr Duration kShortRoundTrip = std::chrono::milliseconds(1);
  constexpr size_t kSmallAppendBytes = 16 << 10;
  const bool short_link = window.round_trip() > Duration::zero() && window.round_trip() < kShortRoundTrip;
  return short_link && !window.empty() && window.bytes_in_flight() < kSmallAppendBytes;
}

// Returns when a reply would have arrived if the peer had answered instantly. Used to measure the network's speed
// without counting the peer's processing time.
Time AnsweredAt(Time now, const PendingCall& call, Duration processing_time) {
  return now - std::clamp(processing_time, Duration::zero(), now - call.sent_at);
}

}  // namespace

Progress::Progress(const Timings& timings, const Limits& limits, Index next, Time now)
    : timings_(timings), limits_(limits), next_(next), window_(timings.heartbeat, limits), last_contact_(now) {}

void Progress::SetTimings(Time now, const Timings& timings) {
  timings_ = timings;
  window_.SetHeartbeat(timings.heartbeat);
  // The new election timeout may be shorter than the time since the peer's last reply. Act as if the peer had just
  // replied, so that a healthy peer does not suddenly look unresponsive.
  last_contact_ = now;
}

Progress::State Progress::state() const {
  if (snapshot_) return State::kSnapshot;
  if (paused_until_ == kNever) return State::kRejected;
  return probing_ ? State::kProbe : State::kReplicate;
}

// ---- Sending -------------------------------------------------------------------------------------------------------

Progress::Action Progress::Next(Time now, const Log& log) const {
  if (now < paused_until_ || (!snapshot_ && skip_through_ > match_)) return Action::kWait;
  // Do not waste disk reads on entries for an unresponsive peer, which may be down. Wait until it replies again.
  if (probing_ && IsSilent(now) && !log.IsInMemory(next_)) return Action::kWait;
  // Do not start a snapshot transfer to an unresponsive peer, because the transfer would hold up log compaction.
  if (!snapshot_ && next_ <= log.base().index)
    return IsSilent(now) || last_call_failed_ ? Action::kWait : Action::kBeginSnapshot;
  // If a reply is overdue, send an empty request to ask the peer what it has received. This request must not overtake a
  // snapshot chunk. So wait if the latest chunk is still being read from disk, which sent_at == kNever indicates.
  const bool overdue = now >= probe_deadline_ && !window_.empty() && window_.in_flight().back().sent_at != kNever;
  if (overdue && !IsSilent(now)) return Action::kSendProbe;
  if (snapshot_ && snapshot_->is_loading() && now >= probe_deadline_ && !IsSilent(now)) return Action::kSendProbe;
  if (now < NextSendTime(log)) return Action::kWait;
  return snapshot_ ? Action::kSendChunk : Action::kSendEntries;
}

Time Progress::NextSendTime(const Log& log) const {
  if ((space_ == DiskSpace::kNone && !snapshot_) || (probing_ && !window_.empty())) return kNever;
  if (!snapshot_)
    return log.Contains(next_) && !CollectsEntries(window_) ? std::max(window_.NextSlot(), paused_until_) : kNever;
  if (snapshot_->next_offset >= snapshot_->size || !window_.HasRoomFor(SendWindow::kMinBytes / 2)) return kNever;
  return std::max({window_.NextSlot(), paused_until_, snapshot_->next_chunk_at});
}

void Progress::FitIntoWindow(Entries& entries) const {
  size_t bytes = 0;
  const auto overflows = [&](const Entry& entry) {
    const bool first = bytes == 0;
    bytes += TransmittedBytes(entry);
    return first ? !window_.HasRoomFor(bytes) : window_.bytes_in_flight() + bytes > window_.size();
  };
  entries.erase(std::find_if(entries.begin(), entries.end(), overflows), entries.end());
}

size_t Progress::NextChunkBytes() const {
  return std::min<uint64_t>(
      {window_.NextMessageBytes(), limits_.bytes_per_chunk, snapshot_->size - snapshot_->next_offset});
}

// Returns the prevLogIndex for a heartbeat. Normally this is matchIndex, so that the peer's consistency check passes.
// But a heartbeat can also help to search for the last entry that leader and peer share. It then tries nextIndex - 1.
Index Progress::HeartbeatIndex() const { return probing_ && window_.empty() && !snapshot_ ? next_ - 1 : match_; }

void Progress::Sent(const PendingCall& call, Index commit) {
  const Time now = call.sent_at;
  last_sent_ = call.id;
  commit_sent_ = std::max(commit_sent_, std::min(commit, call.last));
  // Skip the flow control below if this RPC is a heartbeat. Only heartbeats have `bytes_ahead` set.
  if (call.bytes_ahead) return;
  if (call.bytes == 0 || window_.empty()) probe_deadline_ = ProbeDeadline(now);
  if (call.bytes == 0) return;
  if (window_.empty()) undelivered_bytes_ = std::max(undelivered_bytes_, call.bytes);
  if (call.kind == PendingCall::Kind::kAppend) {
    next_ = call.last + 1;
    window_.Add(now, {call.id, call.last.value, call.bytes, now});
    if (undelivered_since_ == kNever) RestartTimeouts(now);
    return;
  }
  snapshot_->next_offset = call.end_offset;
  window_.Add(now, {call.id, call.end_offset, call.bytes, kNever});
  const bool clients_are_writing = std::exchange(snapshot_->commit_at_last_chunk, commit) < commit;
  // The sender's log cannot be compacted during a stream, so that should end soon.
  const bool gives_way = clients_are_writing && snapshot_->stream == 0;
  const uint64_t rate = limits_.snapshot_rate == 0 && gives_way ? limits_.busy_snapshot_rate : limits_.snapshot_rate;
  if (rate > 0) snapshot_->next_chunk_at = now + std::chrono::microseconds(uint64_t{call.bytes} * 1'000'000 / rate);
}

void Progress::ProbeFrom(Index next) {
  next_ = next;
  DiscardInFlight();
}

void Progress::DiscardInFlight() {
  probing_ = true;
  window_.Clear();
  last_discarded_ = last_sent_;
  if (snapshot_) snapshot_->next_offset = snapshot_->offset;
}

Time Progress::ProbeDeadline(Time now) const {
  return now + window_.round_trip() + kOverdueHeartbeats * timings_.heartbeat;
}

// Restarts two timers: one detects that the peer's reply is overdue, the other that replication to the peer has
// stalled. Usually called when the peer has made progress.
void Progress::RestartTimeouts(Time now) {
  probe_deadline_ = ProbeDeadline(now);
  const bool sending = !window_.empty() && window_.in_flight().front().sent_at != kNever;
  undelivered_since_ = sending ? now : kNever;
  undelivered_bytes_ = sending ? window_.in_flight().front().bytes : 0;
}

bool Progress::IsStalled(Time now) const {
  const Duration timeout = std::max(kStallElectionTimeouts * timings_.election_timeout, limits_.network_timeout);
  return undelivered_since_ <= now - timeout - TransmissionTimeout(undelivered_bytes_);
}

bool Progress::TakeCommitNotice(Index commit) {
  if (!awaited_commit_) return false;
  // While an append is in flight, another one usually follows and brings the commit index. Only reads cannot wait.
  const Index wanted = window_.empty() && match_ >= commit ? commit : awaited_commit_;
  if (commit_sent_ >= wanted || match_ < wanted) return false;
  commit_sent_ = wanted;  // Sent() would not record it if the peer's last entry is compacted here
  return true;
}

// ---- Outcomes of calls ---------------------------------------------------------------------------------------------

void Progress::Answered(Time now, const PendingCall& call, const AppendReply& reply) {
  if (call.bytes_ahead) {
    const Duration round_trip = AnsweredAt(now, call, reply.processing_time) - call.sent_at;
    window_.RecordRoundTrip(round_trip, *call.bytes_ahead);
    UpdateSlowness(now, round_trip, *call.bytes_ahead);
  }
  // A busy or full disk on the peer delays acknowledgements. Do not mistake that for a stalled connection.
  if (reply.writing || reply.space == DiskSpace::kNone) RestartTimeouts(now);
  if (IsSilent(now) || paused_until_ == kNever) paused_until_ = Time::min();
  if (IsSilent(now)) {
    // This is the peer's first reply in a long time, so data that we sent meanwhile may have been lost. Ask the peer
    // at once how much it has received.
    RestartTimeouts(now);
    probe_deadline_ = now;
    // The peer may have restarted and need the snapshot again from offset 0. Only offsets above `max_offset` count as
    // progress, so without this reset the repeated transfer could time out.
    if (snapshot_) snapshot_->max_offset = 0;
  }
  if (space_ != DiskSpace::kNone && reply.space == DiskSpace::kNone) PauseUntil(now + kFullDiskPause);
  if (space_ == DiskSpace::kNone && reply.space != DiskSpace::kNone) {
    // The peer's disk is no longer full. Resume sending, and drop the plan to free its space with a snapshot.
    paused_until_ = Time::min();
    skip_through_ = {};
  }
  space_ = reply.space;
  features_ = reply.features;
  may_vote_ = reply.may_vote;
  apply_stalled_ = reply.apply_stalled;
  requested_snapshot_ = reply.needed_snapshot;
  last_contact_ = now;
  last_call_failed_ = false;
  confirmed_ = std::max(confirmed_, call.id);
  if (reply.may_vote) confirmed_as_voter_ = std::max(confirmed_as_voter_, call.id);
}

void Progress::Accepted(Time now, const PendingCall& call, const AppendReply& reply, const Log& log) {
  Answered(now, call, reply);
  if (call.bytes > 0) {
    bytes_per_entry_ = call.bytes / (call.last - call.prev.index);
    append_took_ = now - call.sent_at;
  }
  const bool advances = call.last > match_;
  match_ = std::max(match_, call.last);
  if (reply.may_vote) match_as_voter_ = std::max(match_as_voter_, call.last);
  next_ = std::max(next_, match_ + 1);
  if (!snapshot_) {
    window_.Acknowledge(call.id, match_.value, AnsweredAt(now, call, reply.processing_time));
    if (next_ == match_ + 1) probing_ = false;
  }
  if (advances) RestartTimeouts(now);
  // A peer with a full disk cannot store entries, not even deletes. Send it a snapshot instead, which replaces its log
  // and so frees space.
  if (space_ == DiskSpace::kNone && now >= paused_until_ && window_.empty() && match_ < log.last().index)
    skip_through_ = std::max(skip_through_, match_ + 1);
  UpdateCatchUpRound(now, log);
}

bool Progress::Rejected(Time now, const PendingCall& call, const AppendReply& reply, const Log& log) {
  Answered(now, call, reply);
  // The peer says that it lacks the entry `call.prev`. If it had acknowledged that entry before we sent this append, it
  // must have lost part of its log.
  const bool lost_entries = call.prev.index && call.prev.index <= call.match_when_sent;
  if (lost_entries) {
    match_ = match_as_voter_ = round_end_ = {};
    caught_up_ = false;
  } else if (call.id <= last_discarded_) {
    return false;
  } else if (call.prev.index <= match_) {
    // The peer rejected this append because it lacked the entry `call.prev`, but it has since acknowledged that entry.
    // So resend only the entries that are still unacknowledged.
    if (call.last > match_) ProbeFrom(match_ + 1);
    return false;
  }
  // Choose where to resend from, going back a whole term at a time (§5.3). If our log has entries from the term of the
  // peer's conflicting entry, resume after the last of them. Otherwise resume at the index that the peer suggests.
  const Index ours = reply.conflict_term ? log.LastIndexOf(reply.conflict_term) : Index{};
  const Index next = ours && ours < call.prev.index ? ours + 1 : reply.conflict_index;
  ProbeFrom(std::max(next, match_ + 1));
  if (call.bytes > 0) RestartTimeouts(now);
  return lost_entries;
}

void Progress::Lost(Time now, const PendingCall& call, bool leader_rejected, const Log& log) {
  last_call_failed_ = true;
  if (leader_rejected) {
    ProbeFrom((match_ ? match_ : log.last().index) + 1);
    return PauseUntil(kNever);
  }
  if (!window_.Contains(call.id)) return;
  PauseUntil(now + (space_ == DiskSpace::kNone ? kFullDiskPause : timings_.heartbeat));
  // Normally resend from the first unacknowledged entry. While probing, go back no further than the start of the failed
  // append. match_ may then still be 0, so we could otherwise resend the whole log.
  if (!snapshot_) next_ = (probing_ ? std::max(match_, call.prev.index) : match_) + 1;
  DiscardInFlight();
}

// ---- Snapshots -----------------------------------------------------------------------------------------------------

bool Progress::CanUseSnapshot(Time now, Index last_included) const {
  if (!NeededSnapshot() || last_included < NeededSnapshot()) return false;
  return !snapshot_ && now >= paused_until_ && !IsSilent(now) && !last_call_failed_;
}

void Progress::BeginSnapshot(Time now, SnapshotId snapshot, uint64_t size) {
  snapshot_ = {.last_included = snapshot.last_included,
               .stream = snapshot.stream,
               .began_after = last_sent_,
               .size = size,
               .commit_at_last_chunk = kMaxIndex,
               .advanced_at = now};
  DiscardInFlight();
}

void Progress::ChunkSent(Time now, CallId call, uint64_t snapshot_size) {
  if (snapshot_ && snapshot_->size == kUnknownSnapshotSize && call > snapshot_->began_after) {
    snapshot_->size = snapshot_size;
    snapshot_->next_offset = std::min(snapshot_->next_offset, snapshot_size);
  }
  window_.SetSentAt(call, now);
  probe_deadline_ = ProbeDeadline(now);
  if (undelivered_since_ == kNever) RestartTimeouts(now);
}

bool Progress::ChunkAnswered(Time now, const PendingCall& call, const InstallSnapshotReply& reply) {
  last_contact_ = now;
  last_call_failed_ = false;
  if (!snapshot_ || snapshot_->last_included != call.prev) return false;
  if (reply.installed) {
    requested_snapshot_ = {};
    match_ = std::max(match_, call.prev.index);
    next_ = match_ + 1;
    EndSnapshot();
    if (space_ == DiskSpace::kNone) PauseUntil(now + kFullDiskPause);
    RestartTimeouts(now);
    return true;
  }
  if (snapshot_->stream != 0 && call.id <= snapshot_->began_after) return false;
  // Continue at the offset that the peer asks for.
  const uint64_t offset = reply.offset <= snapshot_->size ? reply.offset : 0;
  if (offset >= call.end_offset) {
    window_.Acknowledge(call.id, offset, AnsweredAt(now, call, reply.processing_time));
    snapshot_->offset = std::max(snapshot_->offset, offset);
    snapshot_->next_offset = std::max(snapshot_->next_offset, offset);
    probing_ = false;
  } else if (call.id > last_discarded_) {
    // A stream cannot go back. A receiver loses all bytes or none, so a smaller offset is from a reply that was
    // overtaken.
    snapshot_->offset = snapshot_->stream != 0 && offset != 0 ? std::max(snapshot_->offset, offset) : offset;
    DiscardInFlight();
  }
  // A snapshot transfer makes progress only when it gets further into the file than ever before. If resent chunks
  // counted too, a transfer that keeps restarting because the file is corrupt would never time out. A peer that is
  // loading the snapshot may take as long as it needs.
  const bool advances = offset > snapshot_->max_offset || offset == snapshot_->size;
  if (advances) {
    snapshot_->max_offset = offset;
    snapshot_->advanced_at = now;
  }
  if (advances || call.bytes > 0) RestartTimeouts(now);
  return false;
}

void Progress::SkipNeedlessSnapshot(Index applied, const Log& log) {
  if (next_ > log.base().index || !log.HasTermAt(applied) || NeededSnapshot()) return;
  if (snapshot_ && applied >= snapshot_->last_included.index) return;  // The peer is about to acknowledge that one.
  snapshot_.reset();
  ProbeFrom(applied + 1);
}

void Progress::EndSnapshot() {
  snapshot_.reset();
  DiscardInFlight();
}

// ---- The peer's speed ----------------------------------------------------------------------------------------------

void Progress::UpdateCatchUpRound(Time now, const Log& log) {
  if (match_ < round_end_) return;
  // The peer has just finished a catch-up round (thesis §4.2.1): it now has every entry that we had at `round_began_`.
  // It counts as caught up if that took less than an election timeout, and if it is allowed to vote.
  if (round_end_) caught_up_ = may_vote_ && now < round_began_ + timings_.election_timeout;
  round_end_ = log.last().index;
  round_began_ = now;
}

// A peer stops counting as caught up if it takes longer than an election timeout to store the leader's new entries.
bool Progress::IsCaughtUp(Time now) const { return caught_up_ && now < round_began_ + timings_.election_timeout; }

bool Progress::CanCatchUpWithin(Time now, Duration time, const Log& log) const {
  if (snapshot_ || NeededSnapshot() || next_ <= log.base().index) return false;
  if (undelivered_since_ < now - time || (!window_.empty() && window_.in_flight().front().sent_at < now - time))
    return false;
  const uint64_t unsent = log.last().index + 1 - next_;
  const uint64_t concurrent_appends = std::max(limits_.appends_in_flight, window_.in_flight().size());
  if (static_cast<int64_t>(unsent / limits_.entries_per_append / concurrent_appends) * append_took_ > time)
    return false;
  // Estimate how many bytes we can send within `time`. If the bandwidth has not been measured yet, use the default size
  // limit of one AppendEntries message.
  const uint64_t capacity =
      window_.bandwidth() == 0 ? Limits{}.bytes_per_append : std::max<uint64_t>(window_.BytesIn(time), window_.size());
  const Index in_memory = std::max(next_, log.first_in_memory());
  uint64_t bytes = window_.bytes_in_flight() + (in_memory - next_) * bytes_per_entry_;
  for (Index index = in_memory; log.Contains(index) && bytes <= capacity; ++index)
    bytes += TransmittedBytes(log.At(index));
  return bytes <= capacity;
}

bool Progress::IsFollowingLog(Time now, const Log& log) const {
  // A peer whose log matches ours may be silent for a short time: we keep its entries, because it will soon need them.
  // A peer that we are still probing for a match must have replied recently.
  const bool responds = !probing_ || (IsReachable(now) && !last_call_failed_);
  return responds && !IsStalled(now) && space_ != DiskSpace::kNone && match_ && match_ >= log.base().index;
}

// Records since when this peer's heartbeat replies have been slow, so that a leader can notice that its network is bad.
// A heartbeat may have to wait behind data that we sent earlier (`bytes_ahead`). That wait is not the network's fault,
// so an estimate of it is subtracted from `round_trip`.
void Progress::UpdateSlowness(Time now, Duration round_trip, size_t bytes_ahead) {
  fastest_heartbeat_ = std::min(fastest_heartbeat_, round_trip);
  const Duration limit = std::max(8 * fastest_heartbeat_, timings_.election_timeout / 4);
  if (round_trip < limit) normal_bandwidth_ = window_.bandwidth();
  Duration own_delay = TimeOnSlowestLink(bytes_ahead);
  // The heartbeat may have waited behind `bytes_ahead` of our own data. Estimate that wait from the bandwidth, and
  // double it in case the link is slower than we think.
  if (normal_bandwidth_ > 0)
    own_delay = std::min<Duration>(
        own_delay, 2 * std::chrono::microseconds(uint64_t{bytes_ahead} * 1'000'000 / normal_bandwidth_));
  if (round_trip - own_delay < limit) {
    slow_since_.reset();
  } else if (!slow_since_) {
    slow_since_ = now;
  }
}

void Progress::RestartSlowTimer(Time now) {
  if (slow_since_) slow_since_ = now;
}

}  // namespace raftly
