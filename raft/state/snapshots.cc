#include "raft/state/snapshots.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "raft/storage/identity.h"
#include "raftly/advanced/check.h"
#include "raftly/advanced/string_state.h"

namespace raftly {

// A snapshot that is being taken. The state is copied in slices: the apply executor reads the next slice while the
// snapshots executor writes the previous one to disk.
struct Snapshots::SnapshotJob {
  SnapshotHeader header;
  // Serializes the state machine. Used only on the executor that applies entries. Null once everything is serialized.
  std::unique_ptr<StateExporter> reader;
  // The result of checking the serialized state against the state machine's checksum. It is set before the snapshot's
  // last part is queued for writing, so that a mismatch can still abort the snapshot.
  absl::Status verified;
  // The following fields are used on the executor that writes snapshot files.
  std::unique_ptr<SnapshotStore::Writer> writer;
  bool ended = false;
  // The state machine's last applied index at the time of the previous write to the snapshot file. If that index has
  // grown by the next write, clients are active, and the snapshot slows down so as not to delay them.
  Index applied;
  Time begun;
  absl::AnyInvocable<void(absl::StatusOr<Info>)> done;
};

namespace {

// A snapshot copies the state to disk in small parts (slices). At most this many are in memory at a time.
constexpr int kSlicesAhead = 2;

}  // namespace

// ---- Start ---------------------------------------------------------------------------------------------------------

absl::StatusOr<std::optional<Snapshots::Info>> Snapshots::Open(LogPosition log_base) {
  if (absl::Status status = store_.Open(); !status.ok()) return status;
  if (absl::Status status = ResumeDirectLoad(); !status.ok()) return status;
  absl::Status newest_damage;
  while (!store_.indexes().empty() && store_.indexes().back() >= log_base.index) {
    const Index index = store_.indexes().back();
    absl::StatusOr<Info> info = state_is_on_disk_ ? Resume(index) : Load(index);
    if (info.ok()) {
      applier_->SetPosition(info->last_included);
      return *std::move(info);
    }
    if (absl::IsOutOfRange(info.status())) {
      // Keep the file, because the operator may still bring the right state back.
      if (newest_damage.ok()) {
        newest_damage = info.status();
        observer_.OnEvent(StateOutdated{machine_.stored()->position.index, index});
      }
      store_.Ignore(index);
      continue;
    }
    if (!absl::IsDataLoss(info.status())) return info.status();
    if (newest_damage.ok()) newest_damage = info.status();
    observer_.OnEvent(SnapshotDamaged{info.status()});
    if (absl::Status status = store_.Quarantine(index); !status.ok()) return status;
  }
  if (!log_base.index && state_is_on_disk_) applier_->SetPosition({});
  // A repair calls this function several times. A state machine cannot be emptied, so the log's entries would be
  // applied a second time on top of the snapshot that an earlier call has loaded.
  if (!log_base.index && applier_->applied())
    return absl::InternalError("a snapshot was damaged or deleted during the repair; start this node again");
  if (!log_base.index) return std::nullopt;
  return absl::DataLossError(absl::StrCat(
      newest_damage.ok() ? absl::StrCat("no snapshot includes the entries before the log, which starts after index ",
                                        log_base.index.value)
                         : absl::StrCat(std::string(newest_damage.message()),
                                        "; no older snapshot includes the entries before the log, ",
                                        "which starts after index ", log_base.index.value)));
}

// Makes sure that a state on disk contains the snapshot's entries. Returns OutOfRange if it cannot be brought there.
absl::StatusOr<Snapshots::Info> Snapshots::Resume(Index index) {
  const absl::StatusOr<SnapshotHeader> header = store_.ReadHeader(index);
  if (!header.ok()) return header.status();
  if (absl::Status status = CheckLoadable(*header, format_); !status.ok()) return status;
  const Index stored = machine_.stored()->position.index;
  if (stored < index && header->has_state) return Load(index);
  if (stored < index) {
    return absl::OutOfRangeError(absl::StrCat("the state machine's files are missing or too old: they end at index ",
                                              stored.value, ", but index ", index.value, " was synced"));
  }
  if (header->has_state) {
    if (absl::Status status = machine_.Sync(); !status.ok()) return status;
    store_.DropState(*header).IgnoreError();  // Prune tries again.
  }
  DropUnneededStates({});
  return Info{header->last_included, 0, header->configuration, /*has_state=*/false};
}

absl::StatusOr<Snapshots::Info> Snapshots::Load(Index index) {
  StateLoader loader(machine_, format_, index, store_.PathOf(index));
  return FinishLoading(index, loader);
}

// Loads the snapshot file for `index` into the state machine. If `loader` has already processed the first part of the
// snapshot, only the rest of the file is read.
absl::StatusOr<Snapshots::Info> Snapshots::FinishLoading(Index index, StateLoader& loader) {
  absl::Status status =
      store_.ReadAllBytes(index, loader.size(), [&](std::string_view bytes) { return loader.Feed(bytes); });
  if (!status.ok()) return status;
  absl::StatusOr<SnapshotHeader> header = loader.Finish();
  if (!header.ok()) return header.status();
  return Info{header->last_included, loader.size(), std::move(header->configuration)};
}

// ---- Taking a snapshot ---------------------------------------------------------------------------------------------

void Snapshots::Take(std::string configuration, absl::AnyInvocable<void(absl::StatusOr<Info>)> done, bool with_state) {
  RAFTLY_CHECK(!taking_, "two snapshots would be taken at once");
  taking_ = true;
  unthrottled_ = false;
  auto job = std::make_shared<SnapshotJob>();
  job->header.configuration = std::move(configuration);
  job->header.has_state = with_state;
  job->begun = environment_.loop.Now();
  job->done = std::move(done);
  environment_.apply.Post([self = shared_from_this(), job] {
    // A full snapshot syncs too, so that it can drop its state later.
    job->verified = self->SyncState();
    job->reader = job->verified.ok() && job->header.has_state ? self->machine_.Save() : NewStringStateExporter("");
    if (self->atomic_snapshot_index_) return self->Begin(job);
    self->environment_.snapshots.Post(
        [self, job] { self->environment_.apply.Post([self, job] { self->Begin(job); }); });
  });
}

absl::Status Snapshots::SyncState() {
  // A state machine that has failed may be broken.
  absl::Status status = applier_->failed() ? StoppingError() : machine_.Sync();
  if (!status.ok()) applier_->Fail(status);
  return status;
}

void Snapshots::Describe(SnapshotHeader& header) const {
  header.last_included = applier_->position();
  header.machine = format_.name;
  header.machine_version = format_.version;
}

std::unique_ptr<StateExporter> Snapshots::BeginExport(SnapshotHeader& header) {
  Describe(header);
  return machine_.Save();
}

absl::StatusOr<bool> Snapshots::ExportSlice(StateExporter& exporter, std::string& out) {
  if (applier_->failed()) return StoppingError();
  if (exporter.Read(policy_.slice_bytes, out)) return true;
  if (absl::Status status = VerifyState(exporter); !status.ok()) return status;
  return false;
}

absl::Status Snapshots::CheckSpace(uint64_t bytes) const {
  if (!state_is_on_disk_ || policy_.free_margin_bytes == 0) return absl::OkStatus();
  return CheckFreeSpace(environment_.files, store_.directory(), policy_.free_margin_bytes, bytes);
}

std::optional<SpaceInfo> Snapshots::Space() const {
  const absl::StatusOr<SpaceInfo> disk = environment_.files.Space(store_.directory());
  return disk.ok() ? std::optional(*disk) : std::nullopt;
}

void Snapshots::Begin(const std::shared_ptr<SnapshotJob>& job) {
  Describe(job->header);
  if (eager_snapshot_.index <= applier_->position().index)
    eager_loader_.reset();  // our state has caught up with the peer's snapshot, so stop loading that snapshot
  job->applied = applier_->applied();
  for (int i = 0; i < kSlicesAhead; ++i) NextSlice(job, Duration(0));
}

void Snapshots::NextSlice(const std::shared_ptr<SnapshotJob>& job, Duration pause) {
  Task read = [self = shared_from_this(), job] { self->ReadSlice(job); };
  if (pause == Duration(0)) return environment_.apply.Post(std::move(read));
  environment_.loop.PostAt(environment_.loop.Now() + pause,
                           [self = shared_from_this(), read = std::move(read)]() mutable {
                             self->environment_.apply.Post(std::move(read));
                           });
}

void Snapshots::ReadSlice(const std::shared_ptr<SnapshotJob>& job) {
  if (job->reader == nullptr) return;
  const Time begin = environment_.loop.Now();
  std::string bytes;
  const bool more = job->reader->Read(policy_.slice_bytes, bytes);
  if (!more) job->verified.Update(VerifyState(*std::exchange(job->reader, nullptr)));
  const Duration took = environment_.loop.Now() - begin;
  observer_.OnEvent(ApplyPaused{took});
  environment_.snapshots.Post([self = shared_from_this(), job, bytes = std::move(bytes), more, took] {
    self->WriteSlice(job, bytes, !more, took);
  });
}

absl::Status Snapshots::VerifyState(const StateExporter& exporter) {
  absl::Status status = exporter.Verify();
  if (absl::IsUnavailable(status)) return status;
  if (!status.ok() && !absl::IsDataLoss(status) && !absl::IsAborted(status)) {
    applier_->Fail(status);
    return status;
  }
  if (!state_verification_) return absl::OkStatus();
  if (absl::IsDataLoss(status)) on_corruption_({Corruption::Place::kState, status});
  return status;
}

void Snapshots::WriteSlice(const std::shared_ptr<SnapshotJob>& job, const std::string& bytes, bool last,
                           Duration read_time) {
  if (job->ended) return;
  const Time begin = environment_.loop.Now();
  absl::Status status;
  if (stopping_) {
    status = absl::CancelledError("the node is stopping");
  } else if (job->writer == nullptr) {
    // Discard a partly received snapshot if the one that we are about to write is at least as new. This frees space.
    if (receiving_.last_included.index <= job->header.last_included.index) receiver_.reset();
    auto writer = store_.Create(job->header);
    status = writer.status();
    if (writer.ok()) job->writer = *std::move(writer);
  }
  if (status.ok() && last) status = job->verified;
  if (status.ok() && job->header.has_state) status = CheckSpace(job->writer->unwritten_bytes() + bytes.size());
  if (status.ok()) status = job->writer->Append(bytes);
  if (status.ok() && last) status = job->writer->Commit();
  if (status.ok() && !last) {
    // Newly applied entries mean that clients are writing. Throttle the snapshot then, so as not to slow them down.
    const bool busy = std::exchange(job->applied, applier_->applied()) != applier_->applied();
    const Duration took = read_time + (environment_.loop.Now() - begin);
    return NextSlice(job,
                     busy && !unthrottled_ ? std::min(policy_.pause_factor * took, policy_.max_pause) : Duration(0));
  }
  job->ended = true;
  absl::StatusOr<Info> outcome = Info{job->header.last_included, 0, {}, job->header.has_state};
  if (status.ok()) {
    outcome->size = job->writer->bytes();
    if (const auto disk = state_is_on_disk_ ? Space() : std::nullopt) outcome->free_bytes = disk->free_bytes;
  } else {
    outcome = status;
  }
  job->writer.reset();
  // job->reader refers to the state machine, so it must be destroyed on the executor that runs the state machine.
  environment_.apply.Post([self = shared_from_this(), job, outcome = std::move(outcome)]() mutable {
    job->reader.reset();
    self->environment_.loop.Post([self, job, outcome = std::move(outcome)]() mutable {
      self->taking_ = false;
      self->observer_.OnEvent(SnapshotAttempted{outcome.ok() ? outcome->last_included : job->header.last_included,
                                                outcome.ok() ? outcome->size : 0,
                                                self->environment_.loop.Now() - job->begun, outcome.status()});
      job->done(std::move(outcome));
    });
  });
}

void Snapshots::Stop() {
  stopping_ = true;
  environment_.apply.Post([self = shared_from_this()] { self->eager_loader_.reset(); });
}

void Snapshots::Prune(std::set<Index> needed, size_t retained, absl::AnyInvocable<void(Index)> done) {
  environment_.snapshots.Post(
      [self = shared_from_this(), needed = std::move(needed), retained, done = std::move(done)]() mutable {
        // Ignore errors: files that cannot be deleted now are deleted after the next snapshot.
        self->store_.Prune(needed, retained).IgnoreError();
        if (self->state_is_on_disk_) self->DropUnneededStates(needed);
        const std::vector<Index>& kept = self->store_.indexes();
        // Calling `done` allows log compaction, so skip the call until `retained` snapshots exist. Until then, the log
        // is our fallback for rebuilding the state if a snapshot becomes corrupt.
        if (kept.size() >= retained) done(kept.front());
      });
}

// A snapshot without a state proves that the state machine has synced the entries of all older snapshots.
void Snapshots::DropUnneededStates(const std::set<Index>& needed) {
  bool is_synced = false;
  const std::vector<Index> newest_first(store_.indexes().rbegin(), store_.indexes().rend());
  for (const Index index : newest_first) {
    const absl::StatusOr<SnapshotHeader> header = store_.ReadHeader(index);
    if (!header.ok()) continue;
    if (is_synced && header->has_state && !needed.contains(index)) store_.DropState(*header).IgnoreError();
    is_synced |= !header->has_state;
  }
}

void Snapshots::CheckFiles() {
  if (stopping_) return;
  for (const Index index : std::vector(store_.indexes())) {
    absl::Status status = store_.CheckFile(index);
    if (status.ok()) continue;
    store_.Quarantine(index).IgnoreError();
    on_corruption_({.place = Corruption::Place::kSnapshot, .why = std::move(status), .through = index, .lost = true});
  }
  store_.RestoreMissingReserve();
}

// ---- Receiving a snapshot ------------------------------------------------------------------------------------------

void Snapshots::Store(InstallSnapshotRequest chunk, std::string cluster_id, EagerLoad eager_load,
                      absl::AnyInvocable<void(absl::StatusOr<ChunkStored>, std::string configuration)> done) {
  environment_.snapshots.Post([self = shared_from_this(), chunk = std::move(chunk), cluster_id = std::move(cluster_id),
                               eager_load, done = std::move(done)]() mutable {
    std::string configuration;
    absl::StatusOr<ChunkStored> stored = self->AppendChunk(chunk, cluster_id, eager_load, configuration);
    self->environment_.loop.Post(
        [done = std::move(done), stored = std::move(stored), configuration = std::move(configuration)]() mutable {
          done(std::move(stored), std::move(configuration));
        });
  });
}

// Stores a snapshot chunk from another node. If a different snapshot was being received, discards that snapshot.
absl::StatusOr<ChunkStored> Snapshots::AppendChunk(const InstallSnapshotRequest& chunk, const std::string& cluster_id,
                                                   EagerLoad eager_load, std::string& configuration) {
  ChunkStored stored{.last_included = chunk.last_included, .size = chunk.size};
  if (receiver_ == nullptr || receiving_ != chunk.snapshot_id()) {
    receiver_.reset();
    eager_bytes_ = 0;
    auto receiver = store_.Receive(chunk.last_included.index);
    if (!receiver.ok()) return receiver.status();
    receiver_ = *std::move(receiver);
    receiving_ = chunk.snapshot_id();
  }
  stored.offset = receiver_->offset();
  const bool is_first_chunk = stored.offset == 0;
  // A state on disk needs space for the file, and for the state machine's own copy of everything in it.
  const uint64_t received = stored.offset + chunk.data.size();
  absl::Status added = CheckSpace(chunk.data.size() + received - std::min<uint64_t>(received, eager_bytes_));
  if (added.ok()) added = receiver_->Append(chunk.offset, chunk.data.view());
  // The chunk does not continue the bytes received so far. `stored.offset` tells the sender where to resume.
  if (absl::IsOutOfRange(added)) return stored;
  if (!added.ok()) {
    DiscardReceived();
    return added;
  }
  stored.offset = receiver_->offset();
  if (eager_load == EagerLoad::kEnabled) {
    environment_.apply.Post([self = shared_from_this(), at = chunk.last_included, is_first_chunk, end = stored.offset] {
      // A snapshot transfer begins with this chunk, so discard any state that an earlier transfer has partly loaded.
      if (is_first_chunk) self->eager_loader_.reset();
      self->LoadEagerly(at, end);
    });
  }
  if (stored.offset < chunk.size) return stored;
  const std::unique_ptr<SnapshotStore::Receiver> complete = std::move(receiver_);
  absl::StatusOr<SnapshotHeader> header = complete->Check();
  if (absl::Status status = CheckReceived(header, chunk.last_included, cluster_id); !status.ok()) return status;
  if (absl::Status status = complete->Commit().status(); !status.ok()) return status;
  configuration = header->configuration;
  stored.complete = true;
  return stored;
}

absl::Status Snapshots::CheckReceived(const absl::StatusOr<SnapshotHeader>& header, LogPosition announced,
                                      const std::string& cluster_id) const {
  if (!header.ok()) return header.status();
  if (header->last_included != announced) {
    return absl::DataLossError(absl::StrCat("the snapshot of index ", announced.index.value, " has term ",
                                            header->last_included.term.value, ", but was announced with term ",
                                            announced.term.value));
  }
  if (absl::Status status = CheckLoadable(*header, format_); !status.ok()) return status;
  if (!header->has_state) return absl::DataLossError("the peer has sent a snapshot without a state");
  const auto snapshot_cluster =
      DecodeClusterId(Entry{.type = EntryType::kConfig, .data = Bytes(header->configuration)});
  if (snapshot_cluster && !cluster_id.empty() && *snapshot_cluster != cluster_id) {
    return absl::FailedPreconditionError(absl::StrCat("the snapshot of index ", announced.index.value,
                                                      " belongs to cluster ", *snapshot_cluster,
                                                      ", but this node belongs to ", cluster_id));
  }
  return absl::OkStatus();
}

void Snapshots::DiscardReceived() {
  receiver_.reset();
  if (state_is_on_disk_) environment_.apply.Post([self = shared_from_this()] { self->eager_loader_.reset(); });
}

// Loads the first part of a snapshot while the rest is still arriving. Each call continues up to the file offset `end`.
// Ignores errors, because Load() reports them later. Runs on the executor that applies entries.
void Snapshots::LoadEagerly(LogPosition at, uint64_t end) {
  if (stopping_ || applier_->failed() || at.index <= applier_->position().index)
    return eager_loader_.reset();  // stop loading: the state machine does not need this snapshot any more
  if (!eager_loader_ || eager_snapshot_ != at)
    eager_loader_.emplace(machine_, format_, at.index, "the snapshot received");
  direct_.reset();
  eager_snapshot_ = at;
  if (eager_loader_->size() >= end) return;
  const auto bytes = store_.ReadReceived(at.index, eager_loader_->size(), end - eager_loader_->size());
  if (bytes.ok() && eager_loader_->Feed(*bytes).ok()) eager_bytes_ = eager_loader_->loaded();
}

void Snapshots::Load(LogPosition at) {
  environment_.apply.Post([self = shared_from_this(), at] {
    if (self->applier_->failed()) return;
    if (std::exchange(self->loaded_directly_, {}) == at) {
      self->applier_->SetPosition(at);
      return self->observer_.OnEvent(StateLoaded{at});
    }
    std::optional<StateLoader> loader = std::exchange(self->eager_loader_, std::nullopt);
    // A failed loader may have run out of space only for a while, so begin again.
    const bool begun = loader && loader->ok() && self->eager_snapshot_ == at;
    const absl::StatusOr<Info> info = begun ? self->FinishLoading(at.index, *loader) : self->Load(at.index);
    if (info.ok()) {
      self->applier_->SetPosition(at);
      self->observer_.OnEvent(StateLoaded{at});
      return;
    }
    self->stopping_ = true;
    self->applier_->Fail(info.status());
  });
}

// ---- Receiving a snapshot into an empty state -----------------------------------------------------------------------

void Snapshots::LoadDirectly(InstallSnapshotRequest chunk, std::string cluster_id, OnStored done) {
  // The apply executor is busy with the load, but the leader needs an answer.
  if (loading_ == chunk.snapshot_id())
    return done(ChunkStored{.last_included = chunk.last_included, .offset = loading_bytes_}, {});
  if (loading_) return done(absl::UnavailableError("this node is still loading an earlier snapshot"), {});
  environment_.apply.Post([self = shared_from_this(), chunk = std::move(chunk), cluster_id = std::move(cluster_id),
                           done = std::move(done)] {
    const absl::StatusOr<ChunkStored> stored = self->FeedDirectly(chunk, cluster_id);
    if (!stored.ok()) self->eager_loader_.reset();
    self->environment_.loop.Post([self, snapshot = chunk.snapshot_id(), stored, done] {
      done(stored, {});
      if (!stored.ok() || stored->offset < stored->size || self->loading_) return;
      self->loading_ = snapshot;
      self->loading_bytes_ = stored->size;
      self->CompleteDirectLoad(snapshot, done);
    });
  });
}

absl::StatusOr<ChunkStored> Snapshots::FeedDirectly(const InstallSnapshotRequest& chunk,
                                                    const std::string& cluster_id) {
  if (stopping_ || applier_->failed()) return StoppingError();
  if (!eager_loader_ || direct_ != chunk.snapshot_id()) {
    eager_loader_.emplace(machine_, format_, chunk.last_included.index, "the snapshot received");
    eager_snapshot_ = chunk.last_included;
    direct_ = chunk.snapshot_id();
  }
  absl::Status status;
  if (chunk.offset == eager_loader_->size()) {
    status = CheckSpace(chunk.offset + chunk.data.size() - eager_loader_->loaded());
    if (status.ok()) status = eager_loader_->Feed(chunk.data.view());
  }
  if (status.ok() && eager_loader_->size() >= chunk.size)
    status = CheckReceived(eager_loader_->Check(), chunk.last_included, cluster_id);
  if (!status.ok()) return status;
  return ChunkStored{.last_included = chunk.last_included, .offset = eager_loader_->size(), .size = chunk.size};
}

absl::StatusOr<SnapshotHeader> Snapshots::FinishDirectly(SnapshotId snapshot) {
  std::optional<StateLoader> loader = std::exchange(eager_loader_, std::nullopt);
  if (!loader || direct_ != snapshot || !loader->Check().ok() || applier_->failed() ||
      machine_.stored()->position.index)
    return absl::AbortedError("another leader has sent entries or a snapshot meanwhile");
  if (absl::Status status = store_.BeginDirectLoad(*loader->Check()); !status.ok()) return status;
  absl::StatusOr<SnapshotHeader> header = loader->Finish();
  if (header.ok()) {
    loaded_directly_ = snapshot.last_included;
    applier_->SetPosition({});  // The state is ahead of the log until Load() is called.
  } else {
    applier_->Fail(header.status());
  }
  return header;
}

// After a crash between the load and the header, the state is no longer empty. A second transfer might not fit beside
// it.
absl::Status Snapshots::ResumeDirectLoad() {
  const std::optional<SnapshotHeader> header = state_is_on_disk_ ? store_.UnfinishedDirectLoad() : std::nullopt;
  if (!header) return absl::OkStatus();
  if (store_.indexes().empty() && header->last_included == machine_.stored()->position) {
    if (absl::Status status = machine_.Sync(); !status.ok()) return status;
    // The node also works without the header, for example on a full disk.
    if (!store_.DropState(*header).ok()) return absl::OkStatus();
  }
  store_.EndDirectLoad();
  return absl::OkStatus();
}

// The header says that the state is durable, so it must follow the load.
void Snapshots::CompleteDirectLoad(SnapshotId snapshot, OnStored done) {
  const auto report = [self = shared_from_this(), snapshot, done = std::move(done)](const absl::Status& status,
                                                                                    const std::string& configuration) {
    self->loading_.reset();
    if (!status.ok()) self->observer_.OnEvent(SnapshotRejected{status});
    done(
        ChunkStored{
            .last_included = snapshot.last_included, .complete = status.ok(), .failed = !status.ok(), .loaded = true},
        configuration);
  };
  environment_.apply.Post([self = shared_from_this(), snapshot, report] {
    self->environment_.snapshots.Post([self, header = self->FinishDirectly(snapshot), report] {
      const absl::Status status = header.ok() ? self->store_.DropState(*header) : header.status();
      if (status.ok()) self->store_.EndDirectLoad();
      self->environment_.loop.Post(
          [status, header, report] { report(status, header.ok() ? header->configuration : ""); });
    });
  });
}

// ---- Sending a snapshot --------------------------------------------------------------------------------------------

absl::StatusOr<std::string> Snapshots::ReadVerified(const Range& range) {
  absl::StatusOr<std::string> bytes = store_.ReadVerified(range.peer, range.snapshot, range.offset, range.bytes);
  if (absl::IsDataLoss(bytes.status())) {
    // Set the corrupt snapshot aside by renaming its file. Even if that fails, the store stops using the snapshot.
    store_.Quarantine(range.snapshot).IgnoreError();
    on_corruption_({Corruption::Place::kSnapshot, bytes.status(), range.snapshot});
  }
  return bytes;
}

void Snapshots::ReadChunk(Range range, absl::AnyInvocable<void(absl::StatusOr<Bytes>)> done) {
  environment_.snapshots.Post([self = shared_from_this(), range = std::move(range), done = std::move(done)]() mutable {
    absl::StatusOr<std::string> bytes =
        range.verify ? self->ReadVerified(range) : self->store_.ReadBytes(range.snapshot, range.offset, range.bytes);
    if (!bytes.ok()) return done(bytes.status());
    if (bytes->empty()) {
      return done(absl::DataLossError(
          absl::StrCat("the snapshot of index ", range.snapshot.value, " ends before offset ", range.offset)));
    }
    done(Bytes(*std::move(bytes)));
  });
}

}  // namespace raftly
