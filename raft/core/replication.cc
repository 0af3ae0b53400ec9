// Log replication (§5.3) and the rules for committing entries (§5.4). Messages may be lost, delayed or duplicated.
#include <algorithm>
#include <iterator>
#include <utility>

#include "raftly/advanced/check.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

// ---- Follower ------------------------------------------------------------------------------------------------------

void RaftCore::HandleAppend(CallId call, AppendRequest& request) {
  if (request.term < term()) {
    SendWhenDurable(MakeAppendReply(call, {term(), false, {}, {}}));
    return;
  }
  if (request.term > term() || role_ != Role::kFollower) BecomeFollower(request.term, RoleReason::kLeaderFound);
  RecordLeaderContact(request.leader);
  TrackCatchUp(request.leader_last);

  if (const auto rejection = CheckPrevEntry(request)) {
    SendWhenDurable(MakeAppendReply(call, *rejection));
    return;
  }
  if (space_ == DiskSpace::kNone && !request.entries.empty()) {
    Send(Answer{call, std::nullopt});  // our disk is full: reply with an error, so the leader retries later
    return;
  }
  const Index last_matching = request.prev.index + request.entries.size();
  const Index leader_commit =
      config_.protections.clamp_commit_on_receive ? std::min(request.commit, last_matching) : request.commit;
  AppendFromLeader(request);
  SetCommit(std::max(commit_, std::min(leader_commit, log().last().index)));

  AppendReply accepted{.term = term(), .success = true};
  if (last_matching > stable() || !state_.IsHardStateDurable()) return SendWhenDurable(MakeAppendReply(call, accepted));
  // The entries that we acknowledge are already durable, so reply now. Waiting for other disk writes would delay our
  // replies to heartbeats. Just tell the leader whether such writes are in progress.
  accepted.writing = stable() < log().last().index || receiver_.IsStoring();
  Send(MakeAppendReply(call, accepted));
}

// Checks whether our log contains the entry before the new ones (§5.3). If not, returns a rejection that tells the
// leader where to continue.
std::optional<AppendReply> RaftCore::CheckPrevEntry(const AppendRequest& request) const {
  const LogPosition& prev = request.prev;
  if (prev.index > log().last().index) return AppendReply{term(), false, {}, log().last().index + 1};
  // If we have compacted the entry at `prev`, it was committed, so it must match the leader's entry (§5.4.3).
  if (prev.index < log().base().index) return std::nullopt;
  if (log().TermAt(prev.index) == prev.term || !config_.protections.log_matching) return std::nullopt;
  const Index first = log().Contains(prev.index) ? log().FirstIndexOfTermAt(prev.index) : prev.index;
  return AppendReply{term(), false, log().TermAt(prev.index), first};
}

// Appends the entries that are new to us (Figure 2, AppendEntries rules 3 and 4). Truncates our log only at a conflict,
// so that an old, delayed request cannot remove entries that we have acknowledged since.
void RaftCore::AppendFromLeader(AppendRequest& request) {
  for (Entry& entry : request.entries) {
    if (entry.index <= log().base().index) continue;
    if (log().Contains(entry.index)) {
      if (log().TermAt(entry.index) == entry.term) continue;
      TruncateFrom(entry.index, request.leader);
    }
    AdoptConfiguration(entry);
    state_.Append(std::move(entry));
  }
}

void RaftCore::TruncateFrom(Index from, const NodeId& leader) {
  if (from <= commit_) {
    // Only experiments that switch off a Raft safety rule get here. Normally, message_validation.cc rejects any request
    // that would truncate committed entries.
    RAFTLY_CHECK(!protocol_is_safe_, "a committed entry would be truncated");
    commit_ = from - 1;
    applying_ = std::min(applying_, commit_);
  }
  out_.events.push_back(LogTruncated{from, log().last().index - from + 1, leader});
  state_.TruncateFrom(from);
  if (!config_.protections.configuration_rollback) return;
  RollBackConfigurations(from);
  // If such an experiment has truncated a committed configuration, only the log still knows the one before it.
  for (Index at = from - 1; configuration_index() >= from && at >= log().first_in_memory(); at = at - 1) {
    if (log().At(at).type != EntryType::kConfig) continue;
    if (auto earlier = config_.parse_configuration(log().At(at))) ReplaceConfigurations(at, std::move(earlier));
  }
}

// ---- Leader: sending -----------------------------------------------------------------------------------------------

void RaftCore::Replicate() {
  leadership_.send_deadline = kNever;
  for (auto& [peer, progress] : progress_) {
    if (progress.snapshot_transfer()) CheckSnapshotTransfer(peer, progress);
    while (SendNext(peer, progress)) {
    }
    if (const Time next = progress.NextSendTime(log()); next > now_)
      leadership_.send_deadline = std::min(leadership_.send_deadline, next);
  }
}

// Takes the next step in replicating to `peer`. Returns false if nothing more can be sent to it now.
bool RaftCore::SendNext(const NodeId& peer, Progress& progress) {
  if (progress.CanUseSnapshot(now_, snapshot_.index) && BeginSnapshotTransfer(peer, progress)) return true;
  switch (progress.Next(now_, log())) {
    case Progress::Action::kSendEntries:
      return SendEntries(peer, progress);
    case Progress::Action::kBeginSnapshot:
      return BeginSnapshotTransfer(peer, progress);
    case Progress::Action::kSendChunk:
      SendSnapshotChunk(peer, progress, progress.NextChunkBytes());
      return true;
    case Progress::Action::kSendProbe:
      if (progress.snapshot_transfer()) {
        SendSnapshotChunk(peer, progress, /*bytes=*/0);
      } else {
        SendAppend(peer, progress, Channel::kData, progress.next() - 1);
      }
      return true;
    case Progress::Action::kWait:
      break;
  }
  return false;
}

// Sends `peer` its next entries. Returns false if they must first be read from disk, or if flow control has no room.
bool RaftCore::SendEntries(const NodeId& peer, Progress& progress) {
  const size_t bytes = std::min(config_.limits.bytes_per_append, progress.window().NextMessageBytes());
  Entries entries = EntriesFor(peer, progress.read_buffer(), progress.next(), config_.limits.entries_per_append, bytes);
  progress.FitIntoWindow(entries);
  if (entries.empty()) return false;
  SendAppend(peer, progress, Channel::kData, progress.next() - 1, std::move(entries));
  ReadAhead(peer, progress.read_buffer(), progress.next());
  return true;
}

// Sends each peer an append without entries (§5.2).
void RaftCore::SendHeartbeats() {
  leadership_.heartbeat_deadline = now_ + config_.timings.heartbeat;
  if (!reads_.empty()) reads_.BeginRound(now_, last_call_ + 1);
  for (auto& [peer, progress] : progress_) {
    SendAppend(peer, progress, Channel::kControl, progress.HeartbeatIndex());
  }
}

// Returns prevLogTerm and prevLogIndex for an append that follows the entry at `index`. If that entry's term is no
// longer known, returns index 0, which passes every follower's consistency check.
LogPosition RaftCore::PrevLogPosition(Index index) const {
  return log().HasTermAt(index) ? LogPosition{log().TermAt(index), index} : LogPosition{};
}

void RaftCore::SendAppend(const NodeId& peer, Progress& progress, Channel channel, Index prev, Entries entries) {
  PendingCall pending{
      .kind = CallKind::kAppend, .peer = peer, .prev = PrevLogPosition(prev), .match_when_sent = progress.match()};
  pending.last = pending.prev.index + entries.size();
  for (const Entry& entry : entries) pending.bytes += TransmittedBytes(entry);
  if (channel == Channel::kControl) pending.bytes_ahead = progress_.BytesInFlight(now_);
  const PendingCall& call = RegisterCall(std::move(pending));
  progress.Sent(call, commit_);
  Send(Call{.id = call.id,
            .to = peer,
            .request = AppendRequest{.term = term(),
                                     .leader = config_.self,
                                     .prev = call.prev,
                                     .entries = std::move(entries),
                                     .commit = config_.protections.clamp_commit_on_send ? std::min(commit_, call.last)
                                                                                        : commit_,
                                     .leader_last = log().last().index,
                                     .probe = channel == Channel::kData && call.bytes == 0},
            .extra_timeout = TransmissionTimeout(channel == Channel::kData ? progress.window().bytes_in_flight() : 0)});
}

// ---- Leader: replies -----------------------------------------------------------------------------------------------

void RaftCore::HandleAppendReply(const PendingCall& call, const AppendReply& reply) {
  Progress& progress = progress_.at(call.peer);
  if (reply.success) {
    progress.Accepted(now_, call, reply, log());
    if (!snapshot_has_state_) progress.SkipNeedlessSnapshot(reply.applied, log());
    AdvanceCommit();
  } else if (const Index acknowledged = progress.match(); progress.Rejected(now_, call, reply, log())) {
    out_.events.push_back(PeerLostLog{call.peer, acknowledged});
    // The peer has lost entries that it had acknowledged. Forget all open calls to it, because a delayed reply from
    // before the loss would make those entries count as replicated again.
    std::erase_if(calls_, [&](const auto& pending) { return pending.second.peer == call.peer; });
  }
  ConfirmReads();
  TransferIfPeersHaveSpace();
  TransferIfSnapshotNeeded();
}

// ---- Entries that are not in memory --------------------------------------------------------------------------------

// Returns consecutive entries starting at `from`. Looks in the in-memory log, then in `buffer`, which caches entries
// read from disk. If neither has the entry at `from`, requests a disk read and returns no entries.
Entries RaftCore::EntriesFor(const NodeId& reader, LogReadBuffer& buffer, Index from, size_t entries, size_t bytes) {
  if (log().IsInMemory(from)) {
    buffer.entries.clear();
    return log().Slice(from, entries, bytes);
  }
  Entries found = EntriesWithin(from, entries, bytes, [&](Index index) -> const Entry* {
    const Entry* entry = buffer.Find(index);
    return entry != nullptr && log().Matches(entry->position()) ? entry : nullptr;
  });
  if (found.empty()) {
    buffer.entries.clear();
    ReadAhead(reader, buffer, from);
  }
  return found;
}

// Requests a disk read that loads log entries into `buffer`, starting at index `from`. Does nothing if the first of
// these entries is already in memory, or if `buffer` is still waiting for an earlier read.
void RaftCore::ReadAhead(const NodeId& reader, LogReadBuffer& buffer, Index from) {
  if (buffer.reading_from || buffer.Find(from) != nullptr || !log().Contains(from) || log().IsInMemory(from)) return;
  buffer.reading_from = from;
  out_.reads.push_back({reader, from, config_.limits.entries_per_read, config_.limits.bytes_per_read});
}

void RaftCore::On(LogReadDone& input) {
  Progress* const peer = progress_.Find(input.reader);
  const bool for_state_machine = input.reader.empty();
  if (!for_state_machine && peer == nullptr) return;
  LogReadBuffer& buffer = for_state_machine ? to_deliver_ : peer->read_buffer();
  const Index from = std::exchange(buffer.reading_from, {});
  if (input.corrupt) return OnCorruptEntries(peer, from);
  if (input.entries.empty()) {
    RAFTLY_CHECK(!for_state_machine || !protocol_is_safe_ || from <= applying_,
                 "an entry that was not applied yet is missing on disk");
    // The entries have been deleted from disk, so the peer will need a snapshot. Pause replication to it briefly, so
    // that we do not repeat the failed read at once.
    if (!for_state_machine) peer->PauseUntil(now_ + config_.timings.heartbeat);
    return;
  }
  buffer.entries = std::move(input.entries);
}

// Called when the entries starting at `from` cannot be read from disk. They were needed for `peer`, or for our own
// state machine if `peer` is null. If they are committed, a snapshot is used instead. No snapshot covers uncommitted
// entries, so in that case we give up leadership.
void RaftCore::OnCorruptEntries(Progress* peer, Index from) {
  if (peer == nullptr) {
    if (from > applying_) RequestSnapshot();
  } else if (from > commit_) {
    peer->PauseUntil(now_ + config_.timings.election_timeout);
    GiveUpLeadership(RoleReason::kCorruptData);
  } else if (from > peer->match()) {
    peer->SkipEntriesThrough(commit_);
  }
}

// Frees memory by dropping cached entries that are already on disk. A leader keeps the uncommitted entries of its term.
// When they commit, SetCommit() needs their sizes to update the count of uncommitted bytes.
void RaftCore::EvictLogCache() {
  const Index through = role_ == Role::kLeader ? std::max(commit_, leadership_.first_index - 1) : log().last().index;
  state_.Evict(through, config_.limits.bytes_in_memory);
  // Entries that we have applied and that all peers have stored are rarely read again. Evict such entries until the
  // cache is down to a quarter of its limit.
  Index fully_replicated = std::min(through, applying_);
  for (const auto& [peer, progress] : progress_) fully_replicated = std::min(fully_replicated, progress.match());
  state_.Evict(fully_replicated, config_.limits.bytes_in_memory / 4);
}

// ---- Commit --------------------------------------------------------------------------------------------------------

void RaftCore::AdvanceCommit() {
  const Index quorum_match = progress_.QuorumMatch(stable());
  if (quorum_match <= commit_) return;
  // An entry of an earlier term is not committed by counting replicas, but only together with a later entry of the
  // current term (§5.4.2, Figure 8).
  if (config_.protections.current_term_commit && log().TermAt(quorum_match) != term()) return;
  SetCommit(quorum_match);
  UpdateDiskLag();
  ConfirmReads();
}

uint64_t RaftCore::uncommitted_entries() const {
  return role_ == Role::kLeader ? log().last().index - std::max(commit_, leadership_.first_index - 1) : 0;
}

void RaftCore::SetCommit(Index commit) {
  if (commit <= commit_) return;
  if (role_ == Role::kLeader) {
    for (Index index = std::max(commit_ + 1, leadership_.first_index); index <= commit; ++index) {
      leadership_.uncommitted_bytes -= std::min(leadership_.uncommitted_bytes, log().At(index).data.size());
    }
  }
  commit_ = commit;
  out_.events.push_back(CommitAdvanced{commit_});
  OnConfigurationsCommitted();
}

}  // namespace raftly
