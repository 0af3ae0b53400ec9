#include "raft/node/snapshot_driver.h"

#include <algorithm>
#include <utility>

#include "raft/state/errors.h"

namespace raftly {

void SnapshotDriver::Step(const std::set<NodeId>& peers_need_stream, bool idle) {
  MaybeFreeDiskSpace();
  CloseUnusedStream();
  ApplyTurns(peers_need_stream);
  if (parts_.snapshots->taking() && IsSnapshotUrgent(policy_, parts_.log_sizes.bytes_since_snapshot()))
    parts_.snapshots->StopThrottling();
  if (IsBusy()) return;
  if (parts_.integrity.state_corrupt()) {
    for (auto& done : schedule_.TakeRequests()) done(CorruptStateError());
    for (auto& done : std::exchange(stream_requests_, {})) done(CorruptStateError());
    return;
  }
  // The state is ahead of the applied index, so a snapshot would be wrong.
  if (parts_.applier->skipping()) return;
  if (!streamed_last_) MaybeOpenStream(peers_need_stream);
  if (!IsBusy()) MaybeTakeSnapshot(idle);
  if (!IsBusy()) MaybeOpenStream(peers_need_stream);
}

void SnapshotDriver::Stop() {
  stopped_ = true;
  peer_stream_.reset();
  for (auto& done : schedule_.TakeRequests()) done(StoppingError());
  for (auto& done : std::exchange(stream_requests_, {})) done(StoppingError());
}

// ---- Taking snapshots -----------------------------------------------------------------------------------------------

void SnapshotDriver::MaybeTakeSnapshot(bool idle) {
  const RaftCore& core = parts_.core;
  RequireSnapshotForPeers();
  const bool keeps_full = KeepsFullSnapshot();
  const bool required = schedule_.TakeRequired(Now(), parts_.applier->applied());
  // A peer may be about to fetch the full snapshot, so do not replace it just because the log has grown a little.
  const uint64_t log_bytes = parts_.log_sizes.bytes_since_snapshot();
  const uint64_t due_bytes = keeps_full && !IsSnapshotUrgent(policy_, log_bytes) ? 0 : log_bytes;
  if (!required && !schedule_.IsDue(Now(), due_bytes, idle)) return;
  const bool with_state = !parts_.snapshots->state_is_on_disk() || schedule_.requests_need_state();
  std::vector<SnapshotSchedule::Callback> requests = schedule_.TakeRequests();
  const bool is_current = parts_.applier->applied() <= core.snapshot().index;
  if (required || !is_current || (with_state && !core.snapshot_has_state()))
    return BeginSnapshot(with_state, required, std::move(requests));
  for (auto& done : requests) {
    if (core.snapshot().index) {
      done(SnapshotInfo{core.snapshot(), core.snapshot_size()});
    } else {
      done(absl::UnavailableError("nothing has been applied yet"));
    }
  }
}

// On a leader, schedules a new snapshot if the current one is too old for a peer that needs a snapshot.
void SnapshotDriver::RequireSnapshotForPeers() {
  for (const auto& [peer, progress] : parts_.core.progress()) {
    // A peer with a full disk needs a new snapshot again and again. Skip it if compaction is disabled, because those
    // snapshots would pile up on our disk.
    if (progress.space() == DiskSpace::kNone && policy_.log_bytes == 0) continue;
    const Index needed = progress.NeededSnapshot();
    if (needed > parts_.core.snapshot().index && needed <= parts_.applier->applied()) schedule_.Require(needed);
  }
}

void SnapshotDriver::BeginSnapshot(bool with_state, bool required, std::vector<SnapshotSchedule::Callback> requests) {
  waits_for_application_ = parts_.snapshots->state_is_on_disk() && (streamed_last_ || with_state);
  streamed_last_ = false;
  schedule_.OnStarted();
  if (!protections_.durable_snapshot_before_compaction) parts_.disk->CompactTo(parts_.applier->applied());
  const std::string configuration =
      protections_.configuration_in_snapshot ? parts_.identity.SnapshotConfiguration() : std::string();
  auto on_taken = [this, self = shared_from_this(), required,
                   requests = std::move(requests)](absl::StatusOr<Snapshots::Info> taken) mutable {
    waits_for_application_ = false;
    if (!taken.ok()) {
      schedule_.OnFailed(Now());
      if (required) schedule_.Require(parts_.applier->applied());
    } else if (!stopped_) {
      OnSnapshotTaken(*taken);
    }
    for (auto& done : requests) {
      if (taken.ok()) {
        done(SnapshotInfo{taken->last_included, taken->size});
      } else {
        done(taken.status());
      }
    }
    if (schedule_.has_requests() || !stream_requests_.empty()) parts_.wake();
  };
  parts_.snapshots->Take(configuration, std::move(on_taken), with_state);
}

// Reports a new, durable snapshot to the core, which then decides how much of the log is compacted.
// Returns how much of the log this node keeps for peers that are behind.
uint64_t SnapshotDriver::LogBytesForPeers(uint64_t free_bytes) const {
  // The log grows during a stream and its load. Without those entries, the peer would need one stream after the other.
  constexpr uint64_t kBytesAfterStream = uint64_t{1} << 30;
  const uint64_t bytes = MaxRetainedLogBytes(policy_, state_bytes_) + (catching_up_.empty() ? 0 : kBytesAfterStream);
  // A full disk stops a state on disk, so peers may hold no more than remains free.
  return std::min(bytes, std::max(policy_.keep_bytes, free_bytes));
}

void SnapshotDriver::OnSnapshotTaken(const Snapshots::Info& info) {
  LogSizes& log_sizes = parts_.log_sizes;
  if (!schedule_.has_required() && !parts_.integrity.file_damage().empty()) {
    parts_.integrity.OnFilesReplaced();
    parts_.snapshots->observer().OnEvent(FilesReplaced{});
  }
  log_sizes.OnSnapshot(info.last_included.index);
  SnapshotTaken taken{.last_included = info.last_included, .size = info.size, .has_state = info.has_state};
  if (info.has_state) state_bytes_ = info.size;
  // Compact the log only if automatic snapshots are enabled.
  if (policy_.log_bytes > 0) {
    taken.log_through = log_sizes.CompactionPoint(policy_.keep_bytes);
    taken.retention_limit = log_sizes.CompactionPoint(LogBytesForPeers(info.free_bytes));
    log_sizes.ForgetBefore(taken.retention_limit);
  }
  if (const std::optional<Index> through = parts_.integrity.TakeSegmentsCoveredBy(info.last_included.index)) {
    taken.log_through = std::max(taken.log_through, *through);
    taken.retention_limit = std::max(taken.retention_limit, *through);
    parts_.disk->CompactTo(*through);
  }
  parts_.tell_core(taken);
}

// ---- Deleting snapshots ---------------------------------------------------------------------------------------------

// Whether a state on disk has a full snapshot that may still be needed. Otherwise schedules the header that replaces
// it.
bool SnapshotDriver::KeepsFullSnapshot() {
  if (!parts_.snapshots->state_is_on_disk()) return false;
  const RaftCore& core = parts_.core;
  const LogPosition full = core.snapshot_has_state() ? core.snapshot() : LogPosition{};
  const bool is_new = std::exchange(full_snapshot_, full) != full && full.index;
  if (!is_new && !keep_full_snapshot_until_) return false;
  const auto is_receiving = [](const auto& peer) { return peer.second.snapshot_transfer().has_value(); };
  if (is_new || std::ranges::any_of(core.progress(), is_receiving) || parts_.repair_server.ExpectsChunkRequests(Now()))
    KeepFullSnapshot();
  if (Now() < *keep_full_snapshot_until_) return true;
  keep_full_snapshot_until_.reset();
  parts_.repair_server.ForgetDownloads();
  schedule_.Require(core.snapshot().index);
  return false;
}

void SnapshotDriver::KeepFullSnapshot() { keep_full_snapshot_until_ = Now() + policy_.keep_unused; }

// If disk space is short, tries from time to time to free some by taking a snapshot. This helps once clients have
// deleted data: that data stays on disk until a new snapshot replaces the old snapshots and the log.
void SnapshotDriver::MaybeFreeDiskSpace() {
  const Time now = Now();
  if (parts_.core.space() == DiskSpace::kAvailable || !schedule_.BeginCleanup(now)) return;
  const auto on_taken = [this, now](const absl::StatusOr<SnapshotInfo>& taken) {
    if (stopped_) return;
    schedule_.EndCleanup(now, Now());
    if (parts_.core.space() == DiskSpace::kAvailable) return;
    KeepOnlySnapshot((taken.ok() ? taken->last_included : parts_.core.snapshot()).index);
  };
  schedule_.AddRequest(on_taken, /*needs_state=*/false);
}

// Frees disk space. Keeps the snapshot at index `snapshot`, and deletes older snapshots and the log up to that index.
void SnapshotDriver::KeepOnlySnapshot(Index snapshot) {
  if (!snapshot || policy_.log_bytes == 0) return;
  sole_snapshot_ = snapshot;
  parts_.tell_core(SnapshotTaken{.last_included = parts_.core.snapshot(),
                                 .log_through = snapshot,
                                 .size = parts_.core.snapshot_size(),
                                 .retention_limit = snapshot,
                                 .has_state = parts_.core.snapshot_has_state()});
}

// The log after the oldest remaining snapshot stays on disk, so that the node can start from that snapshot if the
// newest one turns out to be corrupt.
void SnapshotDriver::OnLogCompacted(LogCompacted compacted) {
  if (policy_.log_bytes == 0 && !parts_.snapshots->state_is_on_disk()) return;
  const size_t retained = parts_.core.snapshot().index == sole_snapshot_ ? 1 : SnapshotStore::kRetainedSnapshots;
  compacted.snapshots_in_use.merge(parts_.repair_server.SnapshotsInUse(Now(), /*short_of_space=*/retained == 1));
  parts_.snapshots->Prune(
      std::move(compacted.snapshots_in_use), retained,
      [disk = parts_.disk, through = compacted.through](Index oldest) { disk->CompactTo(std::min(oldest, through)); });
}

// ---- Streams --------------------------------------------------------------------------------------------------------

void SnapshotDriver::ApplyTurns(const std::set<NodeId>& waiting) {
  for (const auto& [peer, progress] : parts_.core.progress()) {
    if (progress.match() >= parts_.core.log().base().index && !progress.NeededSnapshot()) turns_.OnDelivered(peer);
  }
  if (!cancel_stream_) return;
  const absl::Status status = turns_.CheckMayContinue(*reader_, waiting, parts_.core.configuration(), Now());
  if (!status.ok()) std::exchange(cancel_stream_, nullptr)(status);
}

void SnapshotDriver::MaybeOpenStream(const std::set<NodeId>& peers) {
  if (const std::optional<NodeId> next = turns_.Next(peers, parts_.core.configuration(), Now())) {
    OpenStream(*next, [this, peer = *next](auto stream) { OnPeerStreamOpened(peer, std::move(stream)); });
  } else if (!stream_requests_.empty()) {
    OpenStream({}, std::move(stream_requests_.front()));
    stream_requests_.pop_front();
  }
}

void SnapshotDriver::OpenStream(const NodeId& reader, SnapshotStream::OnOpened on_opened) {
  reader_ = reader;
  streamed_last_ = waits_for_application_ = true;
  cancel_stream_ = SnapshotStream::Open(
      parts_.environment, parts_.snapshots, parts_.identity.SnapshotConfiguration(),
      [self = shared_from_this(),
       on_opened = std::move(on_opened)](absl::StatusOr<std::unique_ptr<SnapshotStream>> stream) mutable {
        self->waits_for_application_ = false;
        on_opened(std::move(stream));
      },
      [self = shared_from_this()](const absl::Status& why) { self->OnStreamEnded(why); });
}

void SnapshotDriver::OnStreamEnded(const absl::Status& why) {
  const NodeId reader = *std::exchange(reader_, std::nullopt);
  cancel_stream_ = nullptr;
  if (stopped_) return;
  const bool transfers_leadership = turns_.OnEnded(reader, /*export_failed=*/absl::IsUnavailable(why), Now());
  if (!why.ok()) {
    parts_.snapshots->observer().OnEvent(StreamFailed{reader, why, transfers_leadership});
    schedule_.Expedite();
  }
  if (peer_stream_) parts_.tell_core(SnapshotStreamFailed{peer_stream_->peer});
  if (transfers_leadership) parts_.tell_core(TransferRequested{});
  parts_.wake();
}

void SnapshotDriver::OnPeerStreamOpened(const NodeId& peer, absl::StatusOr<std::unique_ptr<SnapshotStream>> stream) {
  if (stopped_ || !stream.ok()) return;
  // A term has only one leader, so no two streams get the same id.
  const uint64_t id = (parts_.core.term().value << 32) + ++streams_opened_;
  peer_stream_ = PeerStream{peer, id, *std::move(stream)};
  parts_.tell_core(SnapshotStreamOpened{peer, peer_stream_->stream->last_included(), id});
}

const Progress::SnapshotTransfer* SnapshotDriver::TransferOfStream() const {
  if (!peer_stream_ || !parts_.core.progress().contains(peer_stream_->peer)) return nullptr;
  const auto& transfer = parts_.core.progress().at(peer_stream_->peer).snapshot_transfer();
  return transfer && transfer->stream == peer_stream_->id ? &*transfer : nullptr;
}

void SnapshotDriver::CloseUnusedStream() {
  const Progress::SnapshotTransfer* transfer = TransferOfStream();
  if (transfer != nullptr) state_bytes_ = std::max(state_bytes_, transfer->offset);
  if (peer_stream_ && (transfer == nullptr || transfer->is_loading())) {
    catching_up_.insert(peer_stream_->peer);
    peer_stream_.reset();
  }
  std::erase_if(catching_up_, [this](const NodeId& peer) {
    const auto& peers = parts_.core.progress();
    return !peers.contains(peer) || peers.at(peer).IsCaughtUp(Now());
  });
}

void SnapshotDriver::ReadChunk(const NodeId& peer, const InstallSnapshotRequest& chunk, uint64_t bytes,
                               absl::AnyInvocable<void(absl::StatusOr<SnapshotStream::Chunk>)> done) {
  if (chunk.stream == 0) {
    return parts_.snapshots->ReadChunk(
        {chunk.last_included.index, chunk.offset, bytes, peer},
        [size = chunk.size, done = std::move(done)](absl::StatusOr<Bytes> data) mutable {
          data.ok() ? done(SnapshotStream::Chunk{*std::move(data), size}) : done(data.status());
        });
  }
  const Progress::SnapshotTransfer* transfer = TransferOfStream();
  if (transfer == nullptr || transfer->stream != chunk.stream) return done(absl::AbortedError("the stream has ended"));
  peer_stream_->stream->Read(chunk.offset, bytes, /*keep_from=*/transfer->offset, std::move(done));
}

}  // namespace raftly
