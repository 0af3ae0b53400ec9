#include "library/offline.h"

#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "library/directory.h"
#include "library/host.h"
#include "library/randomness.h"
#include "raft/env/posix_files.h"
#include "raft/repair/new_cluster.h"
#include "raft/state/state_loader.h"
#include "raftly/advanced/adapter.h"
#include "raftly/node.h"

namespace raftly {
namespace {

absl::StatusOr<SnapshotHeader> ReadBackupHeader(FileSystem& files, const std::string& path) {
  const auto bytes = files.ReadPart(path, 0, kMaxSnapshotFieldBytes + kMaxSnapshotBlockBytes);
  if (!bytes.ok()) return bytes.status();
  SnapshotDecoder decoder(path);
  if (absl::Status status = decoder.Feed(*bytes, [](std::string_view) { return absl::OkStatus(); }); !status.ok())
    return status;
  if (!decoder.has_header()) return decoder.Finish();
  if (!decoder.header().has_state) return absl::DataLossError(path + ": holds no state; use a file from Node::Backup");
  return decoder.header();
}

// One call of Restore() or RecoverAlone(). Both bring the machine to its final state, and then found the new cluster.
class Founder {
 public:
  Founder(std::shared_ptr<FileSystem> files, const NodeOptions& options, StateMachine& machine)
      : files_(std::move(files)),
        options_(options),
        directory_(options.directory),
        machine_(Adapt(std::shared_ptr<StateMachine>(&machine, [](StateMachine*) {}), options.application)) {}

  absl::Status Restore(const std::string& backup) {
    const absl::StatusOr<SnapshotHeader> old = ReadBackupHeader(*files_, backup);
    if (!old.ok()) return old.status();
    if (absl::Status status = CheckLoadable(*old, machine_->format()); !status.ok())
      return absl::FailedPreconditionError(absl::StrCat(backup, ": ", status.message()));
    if (absl::Status status = files_->CreateDirectory(directory_); !status.ok()) return status;
    if (absl::Status status = LockDirectory(); !status.ok()) return status;
    const RestoreRecord record{.backup = backup, .fingerprint = BackupFingerprint(*files_, backup)};
    const bool repeats = interrupted_ && !interrupted_->backup.empty();
    if (!repeats) {
      if (interrupted_) return CheckNotInterrupted(*files_, directory_);
      const auto paths = NodeFiles(*files_, directory_);
      if (!paths.ok()) return paths.status();
      if (!paths->empty()) return IsUnusedRestoreOf(record) ? files_->SyncDirectory(directory_) : NotEmptyError();
      if (absl::Status status = ClaimDirectory(*files_, options_); !status.ok()) return status;
    }
    if (absl::Status status = OpenMachine(); !status.ok()) return status;
    if (!repeats && stored_index()) return NotEmptyError();

    absl::Status status = MarkIncomplete(*files_, directory_, record);
    if (status.ok()) status = RemoveNodeFiles(*files_, directory_);
    if (status.ok()) status = LoadBackup(backup, old->last_included.index);
    return status.ok() ? Found(old->last_included, record) : status;
  }

  absl::Status RecoverAlone() {
    if (absl::Status status = LockDirectory(); !status.ok()) return status;
    if (interrupted_ && !interrupted_->backup.empty()) return CheckNotInterrupted(*files_, directory_);
    if (interrupted_ && HasFirstSnapshot(*files_, directory_, *interrupted_)) return Finish(*interrupted_);
    const absl::StatusOr<DirectoryReport> report = InspectDataDirectory(*files_, directory_);
    if (!report.ok()) return report.status();
    const NodeId& owner = report->identity ? report->identity->node_id : report->hard_state.owner.node;
    if (!owner.empty() && owner != options_.id)
      return absl::FailedPreconditionError(absl::StrCat(directory_, ": belongs to ", owner, ", not to ", options_.id));
    if (absl::Status status = OpenMachine(); !status.ok()) return status;
    if (interrupted_ && interrupted_->index && interrupted_->index == stored_index()) return ResumeAfterJump();

    absl::Status status = CheckReplayable(*report, *machine_);
    // A state on disk is about to receive entries that may be uncommitted. It must never return to the old cluster.
    if (status.ok() && machine_->stored()) status = MarkIncomplete(*files_, directory_, {});
    if (!status.ok()) return status;
    const absl::StatusOr<LogPosition> last = ReplayDirectory(*report, SnapshotStore(*files_, directory_), *machine_);
    return last.ok() ? Found(*last, {}) : last.status();
  }

 private:
  absl::Status LockDirectory() {
    if (absl::Status status = CheckApplication(*files_, directory_, options_.application); !status.ok()) return status;
    absl::StatusOr<std::unique_ptr<FileLock>> lock = files_->Lock(directory_);
    if (!lock.ok()) return lock.status();
    lock_ = *std::move(lock);
    const auto interrupted = InterruptedRestore(*files_, directory_);
    if (interrupted.ok()) interrupted_ = *interrupted;
    return interrupted.status();
  }

  absl::Status OpenMachine() {
    absl::StatusOr<std::unique_ptr<FileLock>> lock = OpenState(files_, directory_, *machine_);
    if (!lock.ok()) return lock.status();
    state_lock_ = *std::move(lock);
    return absl::OkStatus();
  }

  Index stored_index() const { return machine_->stored() ? machine_->stored()->position.index : Index{}; }

  absl::Status NotEmptyError() const {
    return absl::AlreadyExistsError(
        directory_ + ": contains the data of a node, which Restore never overwrites; use another directory");
  }

  // Whether the same backup was restored here, and no node has run since. A caller that was interrupted after the last
  // step cannot know that, and repeats the call.
  bool IsUnusedRestoreOf(const RestoreRecord& record) const {
    const auto finished = FinishedRestore(*files_, directory_);
    if (!finished.ok() || !*finished || (*finished)->backup.empty() || (*finished)->fingerprint != record.fingerprint)
      return false;
    const absl::StatusOr<DirectoryReport> report = InspectDataDirectory(*files_, directory_);
    return report.ok() && report->base.index == (*finished)->index && report->entries.empty();
  }

  absl::Status LoadBackup(const std::string& backup, Index index) {
    StateLoader loader(*machine_, machine_->format(), index, backup);
    const absl::Status status = ReadBackup(*files_, backup, [&](std::string_view bytes) { return loader.Feed(bytes); });
    return status.ok() ? loader.Finish().status() : status;
  }

  SnapshotHeader FirstHeader(LogPosition last) const {
    return FirstSnapshotHeader(last, machine_->format(), options_.id,
                               {.peer_address = options_.members.at(options_.id)}, cluster_);
  }

  // Moves the machine from `last` to the first position of the new cluster. From this jump, the adapter learns the new
  // cluster id, and that it must refuse old request ids whose results it does not know.
  absl::Status Found(LogPosition last, RestoreRecord record) {
    const SnapshotHeader header = FirstHeader(last);
    record.index = header.last_included.index;
    // With this record, a repeated call recognizes a state on disk that has jumped.
    absl::Status status = machine_->stored() ? MarkIncomplete(*files_, directory_, record) : absl::OkStatus();
    const Entry jump{record.index, last.term, EntryType::kConfig, Bytes(header.configuration)};
    std::string result;
    if (status.ok()) status = machine_->ApplyBatch({&jump, 1}, {&result, 1});
    return status.ok() ? SaveAndFinish(header, record) : status;
  }

  // The state on disk already has the position and the id of the new cluster, so the first snapshot must use them.
  absl::Status ResumeAfterJump() {
    const RawStateMachine::Stored stored = *machine_->stored();
    cluster_.ids.cluster_id = stored.cluster_id;
    SnapshotHeader header = FirstHeader(stored.position);
    header.last_included = stored.position;
    return SaveAndFinish(header, *interrupted_);
  }

  absl::Status SaveAndFinish(const SnapshotHeader& header, const RestoreRecord& record) {
    const absl::Status status = SaveFirstSnapshot(*files_, directory_, record, header, *machine_);
    return status.ok() ? Finish(record) : status;
  }

  absl::Status Finish(const RestoreRecord& record) {
    return FinishRestore(*files_, directory_, record, cluster_.ids.incarnation, std::move(lock_));
  }

  const std::shared_ptr<FileSystem> files_;
  const NodeOptions& options_;
  const std::string& directory_;
  NewCluster cluster_{.ids = {.incarnation = NewUniqueId(), .cluster_id = NewUniqueId()},
                      .wall_clock_ms = WallClockMs()};
  std::unique_ptr<FileLock> lock_;
  std::unique_ptr<FileLock> state_lock_;
  std::optional<RestoreRecord> interrupted_;
  const std::unique_ptr<RawStateMachine> machine_;
};

}  // namespace

absl::Status RestoreOn(std::shared_ptr<FileSystem> files, const NodeOptions& options, StateMachine& machine,
                       const std::string& backup) {
  if (absl::Status status = CheckOptions(options); !status.ok()) return status;
  return Founder(std::move(files), options, machine).Restore(backup);
}

absl::Status RecoverAloneOn(std::shared_ptr<FileSystem> files, const NodeOptions& options, StateMachine& machine) {
  if (absl::Status status = CheckOptions(options); !status.ok()) return status;
  return Founder(std::move(files), options, machine).RecoverAlone();
}

absl::Status Restore(const NodeOptions& options, StateMachine& machine, const std::string& backup) {
  return RestoreOn(NewPosixFileSystem(), options, machine, backup);
}

absl::Status RecoverAlone(const NodeOptions& options, StateMachine& machine) {
  if (absl::Status status = Node::CheckUnused(machine); !status.ok()) return status;
  Node::MarkUsed(machine);
  return RecoverAloneOn(NewPosixFileSystem(), options, machine);
}

}  // namespace raftly
