// Decides when to send a snapshot to which peer, and how a received snapshot changes the log (§7 and Figure 13). The
// node itself reads and writes the snapshot files.
#include <algorithm>

#include "raft/core/raft_core.h"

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
  if (input.last_included.index > snapshot_.index) {
    snapshot_ = input.last_included;
    snapshot_size_ = input.size;
  }
  compactable_ = std::max(compactable_, std::min(input.log_through, snapshot_.index));
  CompactLog(compactable_);
}

// Removes entries up to and including `through` from the log. If a peer is receiving a snapshot, keeps the entries that
// it will need afterwards. Otherwise it would immediately need another snapshot, again and again.
void RaftCore::CompactLog(Index through) {
  for (const auto& [peer, progress] : progress_) {
    if (progress.snapshot_transfer()) through = std::min(through, progress.snapshot_transfer()->last_included.index);
  }
  state_.CompactTo(std::min(through, applying_));
}

// ---- Follower ------------------------------------------------------------------------------------------------------

void RaftCore::HandleInstallSnapshot(CallId call, InstallSnapshotRequest& request) {
  if (request.term < term()) return SendWhenDurable(Answer{call, InstallSnapshotReply{term(), 0, false}});
  if (request.term > term() || role_ != Role::kFollower) BecomeFollower(request.term, RoleReason::kLeaderFound);
  RecordLeaderContact(request.leader);
  // We already have everything that the snapshot contains, so the message was delayed or duplicated.
  if (request.last_included.index <= commit_ && config_.protections.reject_stale_snapshot) {
    return SendWhenDurable(Answer{call, InstallSnapshotReply{term(), request.size, true}});
  }
  if (space_ == DiskSpace::kNone)
    return Send(Answer{call, std::nullopt});  // an error, so the leader sends the chunk again
  receiver_.Add(call, request);
  out_.chunks.push_back({call, std::move(request)});
  AcknowledgeChunkEarly();
}

// Acknowledges a chunk while the node is still storing it, so that the leader can send the next one. If storing it
// fails, the reply to the next chunk tells the leader where to continue. The last chunk is acknowledged only after it
// is stored, because that reply means that the whole snapshot is durable.
void RaftCore::AcknowledgeChunkEarly() {
  if (const CallId call = receiver_.AcknowledgeEarly())
    SendWhenDurable(Answer{call, InstallSnapshotReply{term(), receiver_.offset(), false}});
}

void RaftCore::On(const ChunkStored& input) {
  const auto chunk = receiver_.Stored(input);
  if (!chunk) return;
  if (input.failed) {
    if (!chunk->answered) Send(Answer{input.call, std::nullopt});  // an error, so the leader sends the chunk again
    return AcknowledgeChunkEarly();
  }
  // The snapshot contains only committed entries, so it is valid even if another node leads by now. If we have become
  // leader ourselves, our log must contain its last entry (§5.4.3). If it does not, the sender did not belong to this
  // cluster.
  const bool valid = role_ != Role::kLeader || log().Matches(input.last_included);
  const bool stale = input.last_included.index <= commit_ && config_.protections.reject_stale_snapshot;
  if (input.complete && !stale && valid) {
    snapshot_ = input.last_included;
    snapshot_size_ = input.size;
    InstallSnapshot(input);
    out_.events.push_back(SnapshotInstalled{input.last_included, chunk->leader});
  }
  if (!chunk->answered) {
    SendWhenDurable(Answer{input.call, InstallSnapshotReply{term(), input.offset, input.complete && valid}});
  }
  AcknowledgeChunkEarly();
}

// Figure 13, rules 6 to 8. If our log contains the snapshot's last entry, keep the log, because later entries may have
// been acknowledged. Otherwise discard the whole log. If a part of it remained, our log might never match the leader's
// again (hashicorp/raft #697).
void RaftCore::InstallSnapshot(const ChunkStored& complete) {
  const LogPosition& last_included = complete.last_included;
  if (log().Matches(last_included)) return SetCommit(last_included.index);
  if (!config_.protections.reject_stale_snapshot) commit_ = std::min(commit_, last_included.index - 1);
  if (!config_.protections.discard_conflicting_log && log().Contains(last_included.index)) {
    state_.CompactTo(last_included.index);
    applying_ = last_included.index;
    out_.load = last_included;
    return SetCommit(last_included.index);
  }
  state_.ResetLog(last_included);
  ReplaceConfigurations(last_included.index, complete.configuration);
  applying_ = last_included.index;
  out_.load = last_included;
  SetCommit(last_included.index);
}

// ---- Leader --------------------------------------------------------------------------------------------------------

void RaftCore::SendSnapshots() {
  size_t under_way = 0;
  for (auto& [peer, progress] : progress_) {
    if (!progress.snapshot_transfer()) continue;
    const bool replaced =
        !config_.protections.finish_snapshot_transfer && progress.snapshot_transfer()->last_included != snapshot_;
    if (replaced) {
      progress.EndSnapshot();
    } else if (now_ >= progress.snapshot_transfer()->advanced_at + config_.limits.snapshot_transfer_timeout) {
      AbortSnapshotTransfer(peer, progress);
    } else {
      ++under_way;
    }
  }
  for (auto& [peer, progress] : progress_) {
    if (progress.MayBeginSnapshot(now_, log()) && under_way < config_.limits.installations) {
      ++under_way;
      progress.BeginSnapshot(now_, snapshot_, snapshot_size_);
      out_.events.push_back(SnapshotTransferEvent{peer, snapshot_, SnapshotTransferEvent::Phase::kBegun});
    }
    if (progress.IsChunkDue(now_)) SendSnapshotChunk(peer, progress);
  }
}

void RaftCore::SendSnapshotChunk(const NodeId& peer, Progress& progress) {
  const Progress::SnapshotTransfer& transfer = *progress.snapshot_transfer();
  const PendingCall& call = RegisterCall({.kind = CallKind::kChunk, .peer = peer, .prev = transfer.last_included});
  progress.Sent(call, commit_);
  Send(Call{call.id, peer,
            InstallSnapshotRequest{.term = term(),
                                   .leader = config_.self,
                                   .last_included = transfer.last_included,
                                   .offset = transfer.offset,
                                   .size = transfer.size}});
}

void RaftCore::AbortSnapshotTransfer(const NodeId& peer, Progress& progress) {
  out_.events.push_back(
      SnapshotTransferEvent{peer, progress.snapshot_transfer()->last_included, SnapshotTransferEvent::Phase::kGivenUp});
  progress.EndSnapshot();
  progress.PauseUntil(now_ + config_.timings.election_timeout);
  CompactLog(compactable_);
}

void RaftCore::HandleInstallSnapshotReply(const PendingCall& call, const InstallSnapshotReply& reply) {
  if (!progress_.at(call.peer).ChunkAnswered(now_, call, reply)) return;
  out_.events.push_back(SnapshotTransferEvent{call.peer, call.prev, SnapshotTransferEvent::Phase::kDone});
  AdvanceCommit();
}

void RaftCore::On(const ChunkUnavailable& input) {
  const auto found = calls_.find(input.call);
  if (found == calls_.end() || found->second.kind != CallKind::kChunk) return;
  const NodeId peer = found->second.peer;
  Progress& progress = progress_.at(peer);
  if (progress.snapshot_transfer() && progress.snapshot_transfer()->call == input.call)
    AbortSnapshotTransfer(peer, progress);
}

}  // namespace raftly
