// Decides when this node takes a snapshot, and how much of the log is deleted afterwards. Also reads and stores the
// snapshot chunks that nodes send each other.
#include <algorithm>
#include <utility>

#include "raft/node/raft_node_impl.h"

namespace raftly {

// ---- Snapshot chunks -----------------------------------------------------------------------------------------------

// Sends a chunk of a snapshot to a peer. The core has chosen the chunk, but its bytes must be read from disk first.
void RaftNode::Impl::ReadChunkForPeer(Call call) {
  const auto& chunk = std::get<InstallSnapshotRequest>(call.request);
  const Snapshots::Range range{chunk.last_included.index, chunk.offset, std::exchange(call.chunk_bytes, 0), call.to};
  snapshots_->ReadChunk(range, [self = shared_from_this(), call = std::move(call)](absl::StatusOr<Bytes> data) mutable {
    if (!data.ok()) return self->Enqueue(Input(ChunkUnavailable{call.id}));
    std::get<InstallSnapshotRequest>(call.request).data = *std::move(data);
    self->Enqueue(Input(ChunkSent{call.id}));
    self->SendCall(std::move(call));
  });
}

void RaftNode::Impl::StoreChunk(SnapshotChunk chunk) {
  const auto on_stored = [self = shared_from_this(), call = chunk.call](absl::StatusOr<ChunkStored> stored,
                                                                        const std::string& configuration) {
    if (self->halted_) return;
    if (!stored.ok()) {
      if (self->observer_ != nullptr) self->observer_->OnSnapshotRejected(stored.status());
      if (absl::IsResourceExhausted(stored.status())) self->KeepOnlySnapshot(self->core_->snapshot().index);
      return self->Enqueue(Input(ChunkStored{.call = call, .failed = true}));
    }
    if (stored->complete) {
      stored->configuration = DecodeConfiguration({.type = EntryType::kConfig, .data = Bytes(configuration)});
      self->member_table_.Record(stored->last_included.index, configuration);
      self->OnIdentityLearned(self->identity_.OnSnapshot(stored->last_included.index, configuration));
    }
    stored->call = call;
    self->Enqueue(Input(*std::move(stored)));
  };
  snapshots_->Store(std::move(chunk.request), identity_.cluster_id(), Snapshots::EagerLoad::kEnabled, on_stored);
}

void RaftNode::Impl::LoadState(LogPosition at) {
  pending_.Skip(at.index);
  snapshots_->Load(at, [self = shared_from_this()](const absl::Status& why) {
    if (self->observer_ != nullptr) self->observer_->OnFatal(why);
    self->Halt(why);
  });
  delivered_term_ = at.term;
  if (state_corrupt_) ServeReadsAfterLoad();
}

// ---- Compaction ----------------------------------------------------------------------------------------------------

void RaftNode::Impl::MaybeTakeSnapshot() {
  if (snapshots_->taking()) {
    if (IsSnapshotUrgent(config_.snapshots, log_sizes_.bytes_since_snapshot())) snapshots_->StopThrottling();
    return;
  }
  if (state_corrupt_) {
    for (auto& done : snapshot_schedule_.TakeRequests()) done(CorruptStateError());
    return;
  }
  RequireSnapshotForPeers();
  const bool required = snapshot_schedule_.TakeRequired(environment_.loop.Now(), applier_->applied());
  const bool idle = limiter_.proposals() == 0;
  if (!required && !snapshot_schedule_.IsDue(environment_.loop.Now(), log_sizes_.bytes_since_snapshot(), idle)) return;
  std::vector<SnapshotSchedule::Callback> requests = snapshot_schedule_.TakeRequests();
  if (!required && applier_->applied() <= core_->snapshot().index) {
    for (auto& done : requests) {
      if (core_->snapshot().index) {
        done(SnapshotInfo{core_->snapshot(), core_->snapshot_size()});
      } else {
        done(absl::UnavailableError("nothing has been applied yet"));
      }
    }
    return;
  }
  snapshot_schedule_.OnStarted();
  if (!config_.core.protections.durable_snapshot_before_compaction) disk_->CompactTo(applier_->applied());
  const std::string configuration =
      config_.core.protections.configuration_in_snapshot ? identity_.SnapshotConfiguration() : std::string();
  snapshots_->Take(configuration, [self = shared_from_this(), required,
                                   requests = std::move(requests)](absl::StatusOr<Snapshots::Info> taken) mutable {
    if (!taken.ok()) {
      self->snapshot_schedule_.OnFailed(self->environment_.loop.Now());
      if (required) self->snapshot_schedule_.Require(self->applier_->applied());
    } else if (!self->halted_) {
      if (!self->snapshot_schedule_.has_required()) self->file_damage_ = {};
      self->OnSnapshotTaken(*taken);
    }
    for (auto& done : requests) {
      if (taken.ok()) {
        done(SnapshotInfo{taken->last_included, taken->size});
      } else {
        done(taken.status());
      }
    }
    if (self->snapshot_schedule_.has_requests()) self->Drain();
  });
}

// Reports a new, durable snapshot to the core, which then decides how much of the log is compacted.
void RaftNode::Impl::OnSnapshotTaken(const Snapshots::Info& info) {
  log_sizes_.OnSnapshot(info.last_included.index);
  SnapshotTaken taken{.last_included = info.last_included, .size = info.size};
  // Compact the log only if automatic snapshots are enabled.
  if (config_.snapshots.log_bytes > 0) {
    taken.log_through = log_sizes_.CompactionPoint(config_.snapshots.keep_bytes);
    taken.retention_limit = log_sizes_.CompactionPoint(MaxRetainedLogBytes(config_.snapshots, info.size));
    log_sizes_.ForgetBefore(taken.retention_limit);
  }
  DeleteCorruptSegments(taken);
  Enqueue(Input(taken));
}

// If disk space is short, tries from time to time to free some by taking a snapshot. This helps once clients have
// deleted data: that data stays on disk until a new snapshot replaces the old snapshots and the log.
void RaftNode::Impl::MaybeFreeDiskSpace() {
  const Time now = environment_.loop.Now();
  if (core_->space() == DiskSpace::kAvailable || !snapshot_schedule_.BeginCleanup(now)) return;
  snapshot_schedule_.AddRequest([self = shared_from_this(), now](const absl::StatusOr<SnapshotInfo>& taken) {
    if (self->halted_) return;
    self->snapshot_schedule_.EndCleanup(now, self->environment_.loop.Now());
    if (self->core_->space() == DiskSpace::kAvailable) return;
    self->KeepOnlySnapshot((taken.ok() ? taken->last_included : self->core_->snapshot()).index);
  });
}

// Frees disk space. Keeps the snapshot at index `snapshot`, and deletes older snapshots and the log up to that index.
void RaftNode::Impl::KeepOnlySnapshot(Index snapshot) {
  if (!snapshot || config_.snapshots.log_bytes == 0) return;
  sole_snapshot_ = snapshot;
  Enqueue(Input(SnapshotTaken{.last_included = core_->snapshot(),
                              .log_through = snapshot,
                              .size = core_->snapshot_size(),
                              .retention_limit = snapshot}));
}

// Deletes old snapshots and log segments. The log after the oldest remaining snapshot stays on disk, so that the node
// can start from that snapshot if the newest one turns out to be corrupt.
void RaftNode::Impl::DeleteCompactedFiles(LogCompacted compacted) {
  if (config_.snapshots.log_bytes == 0) return;
  const size_t retained = core_->snapshot().index == sole_snapshot_ ? 1 : SnapshotStore::kRetainedSnapshots;
  const Time now = environment_.loop.Now();
  const bool short_of_space = retained == 1;
  std::erase_if(downloads_, [&](const auto& download) { return short_of_space || download.second.expires <= now; });
  for (const auto& [peer, download] : downloads_)
    compacted.snapshots_in_use.insert(download.snapshot.last_included.index);
  snapshots_->Prune(
      std::move(compacted.snapshots_in_use), retained,
      [disk = disk_, through = compacted.through](Index oldest) { disk->CompactTo(std::min(oldest, through)); });
}

}  // namespace raftly
