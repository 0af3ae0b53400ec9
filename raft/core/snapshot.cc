// Decides when to send a snapshot to which peer, and how a received snapshot changes the log (§7 and Figure 13). The
// core does no I/O: RaftNode reads and writes the snapshot files.
#include <algorithm>
#include <utility>

#include "raftly/advanced/raft_core.h"

namespace raftly {

bool RecoveredState::StartFromSnapshot(LogPosition last_included, uint64_t size) {
  snapshot = last_included;
  snapshot_size = size;
  const bool matches = snapshot == base || (snapshot.index > base.index && snapshot.index <= last().index &&
                                            entries[snapshot.index - base.index - 1].term == snapshot.term);
  if (matches) return false;
  base = snapshot;
  entries.clear();
  return true;
}

// ---- This node's own snapshots -------------------------------------------------------------------------------------

void RaftCore::On(const SnapshotTaken& input) {
  if (input.last_included.index >= snapshot_.index) {
    snapshot_ = input.last_included;
    snapshot_size_ = input.size;
    snapshot_has_state_ = input.has_state;
  }
  compactable_ = std::max(compactable_, std::min(input.log_through, snapshot_.index));
  retention_limit_ = input.retention_limit;
  CompactLog();
}

// Compacts the log. Within limits, keeps the entries that a lagging peer still needs. Without them, a peer that has
// just installed a snapshot could immediately need another one.
void RaftCore::CompactLog() {
  LogCompacted compacted{.through = std::min(compactable_, applying_)};
  for (const auto& [peer, progress] : progress_) {
    if (const auto& transfer = progress.snapshot_transfer()) {
      compacted.snapshots_in_use.insert(transfer->last_included.index);
      compacted.through = std::min(compacted.through, transfer->last_included.index);
    } else if (progress.IsFollowingLog(now_, log()) && MayKeepLogAfter(progress.match())) {
      compacted.through = std::min(compacted.through, progress.match());
    }
  }
  state_.CompactTo(compacted.through);
  out_.compacted = std::move(compacted);
}

// Whether the leader may keep the entries after `index` for a lagging peer instead of compacting them. False if `index`
// is too far back, so that a slow peer cannot fill the leader's disk.
bool RaftCore::MayKeepLogAfter(Index index) const {
  return index >= (space_ == DiskSpace::kAvailable ? retention_limit_ : compactable_);
}

// ---- Replacing a corrupt state -------------------------------------------------------------------------------------

void RaftCore::On(const StateCorrupted&) { RequestSnapshot(); }

// Asks the leader for a snapshot. The request travels in our next replies to AppendEntries. The snapshot must reach at
// least our commit index, so that clients never see the state go back in time.
void RaftCore::RequestSnapshot() {
  if (!needed_snapshot_) needed_snapshot_ = std::max(commit_, Index{1});
}

// Transfers leadership if this leader needs a snapshot to replace corrupt data, because only followers can receive one.
// The leader does not simply step down: the peers may need its entries before one of them can take over.
void RaftCore::TransferIfSnapshotNeeded() {
  if (!needed_snapshot_ || role_ != Role::kLeader || leadership_transfer_) return;
  if (const NodeId to = ChooseTransferTarget({}); !to.empty()) BeginLeadershipTransfer(to, RoleReason::kCorruptData);
}

// ---- Follower ------------------------------------------------------------------------------------------------------

bool RaftCore::IsStaleSnapshot(Index last_included) const {
  if (needed_snapshot_) return last_included < needed_snapshot_;
  return last_included <= commit_ && config_.protections.reject_stale_snapshot;
}

void RaftCore::HandleInstallSnapshot(CallId call, InstallSnapshotRequest& request) {
  if (request.term < term()) return SendWhenDurable(Answer{call, InstallSnapshotReply{term(), 0, false}});
  if (request.term > term() || role_ != Role::kFollower) BecomeFollower(request.term, RoleReason::kLeaderFound);
  RecordLeaderContact(request.leader);
  // If we have already committed everything in the snapshot, report it as installed without storing it. Such a request
  // was delayed or duplicated.
  if (IsStaleSnapshot(request.last_included.index)) {
    return SendWhenDurable(Answer{call, InstallSnapshotReply{term(), request.size, true}});
  }
  const bool probe = request.data.empty();
  if (probe && !receiver_.IsStoring(request.snapshot_id())) {
    const Answer answer{call, InstallSnapshotReply{term(), receiver_.StoredBytes(request.snapshot_id()), false}};
    return state_.IsHardStateDurable() ? Send(answer) : SendWhenDurable(answer);
  }
  receiver_.Add(call, request);
  if (!probe) out_.chunks.push_back({call, std::move(request)});
}

void RaftCore::On(const ChunkStored& input) {
  const auto chunk = receiver_.Stored(input);
  if (!chunk) return;
  if (input.failed) {
    for (const CallId call : chunk->calls) Send(Answer{call, std::nullopt});  // reply with an error: the leader retries
    return;
  }
  // We may have become leader while the chunk was being stored. A leader's log has all committed entries (§5.4.3), so
  // every snapshot from this cluster matches it. As leader, we therefore reject a snapshot that does not match.
  const bool valid = role_ != Role::kLeader || log().Matches(input.last_included);
  if (input.complete && valid && !IsStaleSnapshot(input.last_included.index)) {
    snapshot_ = input.last_included;
    snapshot_size_ = input.size;
    snapshot_has_state_ = !input.loaded;
    InstallSnapshot(input);
    out_.events.push_back(SnapshotInstalled{input.last_included, chunk->leader});
  }
  const InstallSnapshotReply reply{term(), input.complete && !valid ? 0 : input.offset, input.complete && valid};
  // Wait for the disk only if the snapshot is installed, or our term or vote is not durable yet. Otherwise the reply
  // just reports an offset, and must not wait: on a full disk, log writes cannot finish until the snapshot is
  // installed.
  const bool wait = reply.installed || !state_.IsHardStateDurable();
  for (const CallId call : chunk->calls) wait ? SendWhenDurable(Answer{call, reply}) : Send(Answer{call, reply});
}

// Adjusts our log to a received snapshot (Figure 13, rules 6 to 8).
// - If the log contains the snapshot's last entry, keep the log: we may have acknowledged later entries.
// - Otherwise discard the whole log: leftover entries could make every later append fail (hashicorp/raft #697).
void RaftCore::InstallSnapshot(const ChunkStored& stored) {
  const LogPosition& last_included = stored.last_included;
  const bool requested = bool{std::exchange(needed_snapshot_, {})};
  if (requested || !log().Matches(last_included)) {
    applying_ = last_included.index;
    out_.load = last_included;
  }
  if (log().Matches(last_included)) return SetCommit(last_included.index);
  if (!config_.protections.reject_stale_snapshot) commit_ = std::min(commit_, last_included.index - 1);
  if (!config_.protections.discard_conflicting_log && log().Contains(last_included.index)) {
    state_.CompactTo(last_included.index);
    return SetCommit(last_included.index);
  }
  state_.ResetLog(last_included);
  ReplaceConfigurations(last_included.index, stored.configuration);
  SetCommit(last_included.index);
}

// ---- Leader --------------------------------------------------------------------------------------------------------

// Starts to send our snapshot to `peer`. Returns false instead if too many peers are already receiving one,
// or if the node must first open a stream.
bool RaftCore::BeginSnapshotTransfer(const NodeId& peer, Progress& progress) {
  // The cluster may need a voter for its majority, so it never waits for learners.
  const auto competes = [&](const auto& other) {
    const auto& transfer = other.second.snapshot_transfer();
    return transfer && !transfer->is_loading() &&
           (configuration().IsVoter(other.first) || !configuration().IsVoter(peer));
  };
  if (static_cast<size_t>(std::count_if(progress_.begin(), progress_.end(), competes)) >=
      config_.limits.snapshot_transfers)
    return false;
  if (!snapshot_has_state_) {
    out_.peers_need_stream.insert(peer);
    return false;
  }
  progress.BeginSnapshot(now_, {snapshot_}, snapshot_size_);
  out_.events.push_back(SnapshotTransferEvent{peer, snapshot_, SnapshotTransferEvent::Phase::kBegun});
  return true;
}

void RaftCore::On(const SnapshotStreamOpened& input) {
  const Index last = input.last_included.index;
  if (progress_.Find(input.peer) == nullptr || last < log().base().index) return;
  Progress& progress = progress_.at(input.peer);
  if (!progress.CanUseSnapshot(now_, last) && progress.Next(now_, log()) != Progress::Action::kBeginSnapshot) return;
  progress.BeginSnapshot(now_, {input.last_included, input.stream}, kUnknownSnapshotSize);
  out_.events.push_back(SnapshotTransferEvent{input.peer, input.last_included, SnapshotTransferEvent::Phase::kBegun});
}

void RaftCore::On(const SnapshotStreamFailed& input) {
  if (progress_.Find(input.peer) == nullptr) return;
  Progress& progress = progress_.at(input.peer);
  if (progress.snapshot_transfer() && progress.snapshot_transfer()->stream != 0)
    AbortSnapshotTransfer(input.peer, progress);
}

void RaftCore::CheckSnapshotTransfer(const NodeId& peer, Progress& progress) {
  const Progress::SnapshotTransfer& transfer = *progress.snapshot_transfer();
  if (!config_.protections.finish_snapshot_transfer && transfer.stream == 0 && transfer.last_included != snapshot_)
    return progress.EndSnapshot();
  const bool stalled = now_ >= transfer.advanced_at + config_.limits.snapshot_transfer_timeout;
  // This snapshot does not fit on the peer's disk. Wait for a newer one, which is smaller if clients delete data.
  if (stalled && progress.space() == DiskSpace::kNone)
    progress.SkipEntriesThrough(std::max(commit_, transfer.last_included.index + 1));
  if (stalled || !MayKeepLogAfter(transfer.last_included.index)) AbortSnapshotTransfer(peer, progress);
}

void RaftCore::SendSnapshotChunk(const NodeId& peer, Progress& progress, size_t bytes) {
  const Progress::SnapshotTransfer& transfer = *progress.snapshot_transfer();
  InstallSnapshotRequest request{.term = term(),
                                 .leader = config_.self,
                                 .last_included = transfer.last_included,
                                 .offset = transfer.next_offset,
                                 .size = transfer.size,
                                 .stream = transfer.stream};
  const PendingCall& call = RegisterCall({.kind = CallKind::kChunk,
                                          .peer = peer,
                                          .prev = request.last_included,
                                          .end_offset = request.offset + bytes,
                                          .bytes = bytes});
  progress.Sent(call, commit_);
  Send(Call{.id = call.id,
            .to = peer,
            .request = std::move(request),
            .extra_timeout = TransmissionTimeout(progress.window().bytes_in_flight()),
            .chunk_bytes = bytes});
}

void RaftCore::AbortSnapshotTransfer(const NodeId& peer, Progress& progress) {
  out_.events.push_back(
      SnapshotTransferEvent{peer, progress.snapshot_transfer()->last_included, SnapshotTransferEvent::Phase::kAborted});
  progress.EndSnapshot();
  progress.PauseUntil(now_ + config_.timings.election_timeout);
  CompactLog();
}

void RaftCore::HandleInstallSnapshotReply(const PendingCall& call, const InstallSnapshotReply& reply) {
  if (!progress_.at(call.peer).ChunkAnswered(now_, call, reply)) return;
  out_.events.push_back(SnapshotTransferEvent{call.peer, call.prev, SnapshotTransferEvent::Phase::kDone});
  AdvanceCommit();
}

void RaftCore::On(const ChunkSent& input) {
  const auto found = calls_.find(input.call);
  if (found == calls_.end() || found->second.kind != CallKind::kChunk) return;
  progress_.at(found->second.peer).ChunkSent(now_, input.call, input.snapshot_size);
}

void RaftCore::On(const ChunkUnavailable& input) {
  const auto found = calls_.find(input.call);
  if (found == calls_.end() || found->second.kind != CallKind::kChunk) return;
  const NodeId peer = found->second.peer;
  calls_.erase(found);
  Progress& progress = progress_.at(peer);
  if (progress.window().Contains(input.call)) AbortSnapshotTransfer(peer, progress);
}

}  // namespace raftly
