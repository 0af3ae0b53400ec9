#include "server/admin/offline/restore.h"

#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/repair/directory_report.h"
#include "raft/state/state_loader.h"
#include "raft/storage/address_changes.h"
#include "raft/storage/snapshot_format.h"
#include "raft/storage/snapshot_store.h"
#include "server/admin/offline/addresses.h"
#include "server/kv/store/idempotency_table.h"
#include "server/kv/store/kv_store.h"

namespace raftly {
namespace {

// Returns the bytes that end the state in the first snapshot, whose index is `index`. The old cluster may have executed
// writes of which this state has no idempotency record. These bytes make the new cluster refuse their retries.
std::string EndOfRestoredState(Index index) { return IdempotencyTable::EncodeDroppedThrough(index); }

// ---- From a backup -------------------------------------------------------------------------------------------------

std::string ReceiptPath(const Options& options) { return absl::StrCat(options.restore, ".restored-by-", options.id); }

// Keeps a node that has lost its data from silently restoring the same backup again. Each restore leaves a receipt file
// next to the backup. If this node's receipt exists, this function marks the data directory as restored and fails. The
// mark keeps a later start without -restore from creating an empty database.
// Requires: the data directory is empty.
absl::Status CheckNoReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(options), marker = RestoredPath(options.data_dir);
  if (!files.Read(receipt).ok()) return absl::OkStatus();
  absl::Status marked = MarkRestored(files, options.data_dir, {.backup = options.restore});
  if (!marked.ok()) return marked;
  return absl::FailedPreconditionError(
      absl::StrCat(options.data_dir, ": contains no data, but this node has restored the backup before. ",
                   "If the cluster still runs, replace this member and use -join. To restore the backup again, delete ",
                   receipt, " and ", marker));
}

// Decides what -restore has to do. Returns kNow if the backup must be restored now, and another value if the directory
// was restored earlier. Returns an error if a restore is not allowed.
absl::StatusOr<Restored> PlanRestore(FileSystem& files, const Options& options, uint32_t fingerprint) {
  const auto interrupted = InterruptedRestore(files, options.data_dir);
  if (!interrupted.ok()) return interrupted.status();
  if (*interrupted && !(*interrupted)->backup.empty()) return Restored::kNow;
  const auto paths = NodeFiles(files, options.data_dir);
  if (!paths.ok()) return paths.status();
  absl::Status allowed = paths->empty() ? CheckNoReceipt(files, options) : absl::OkStatus();
  if (allowed.ok()) allowed = CheckMayStart(files, options);
  if (!allowed.ok()) return allowed;
  if (paths->empty()) return Restored::kNow;
  const auto finished = FinishedRestore(files, options.data_dir);
  if (finished.ok() && *finished) {
    if (fingerprint != 0 && fingerprint == (*finished)->fingerprint) return Restored::kEarlier;
    if ((*finished)->backup == options.restore)
      return fingerprint == 0 ? Restored::kEarlier : Restored::kFromOtherBackup;
  }
  return absl::AlreadyExistsError(
      options.data_dir + ": contains the data of a node, which -restore never overwrites; use another directory");
}

// Copies the backup into the first snapshot of the new cluster, and returns the index of that snapshot.
absl::StatusOr<Index> CopyBackup(FileSystem& files, const Options& options, const NewCluster& cluster) {
  SnapshotStore store(files, options.data_dir);
  SnapshotDecoder decoder(options.restore);
  std::unique_ptr<SnapshotStore::Writer> writer;
  const auto append = [&](std::string_view block) {
    if (writer == nullptr) {
      const SnapshotHeader& old = decoder.header();
      if (absl::Status status = CheckLoadable(old, KvStore().format()); !status.ok()) return status;
      auto created = store.Create(FirstSnapshotHeader(old.last_included, {old.machine, old.machine_version}, options.id,
                                                      FirstMembers(options)[options.id], cluster));
      if (!created.ok()) return created.status();
      writer = *std::move(created);
    }
    return writer->Append(block);
  };
  absl::Status status =
      ReadBackup(files, options.restore, [&](std::string_view bytes) { return decoder.Feed(bytes, append); });
  if (status.ok()) status = decoder.Finish();
  if (!status.ok()) return status;
  const Index index = IndexAfterRestore(decoder.header().last_included.index, cluster.wall_clock_ms);
  status = append(EndOfRestoredState(index));
  if (status.ok()) status = writer->Commit();
  if (!status.ok()) return status;
  return index;
}

// ---- From the last surviving node ----------------------------------------------------------------------------------

// Returns the addresses of the node from which the cluster is rebuilt. Addresses on the command line take precedence
// over those in its data directory.
absl::StatusOr<Member> SurvivorAddresses(FileSystem& files, const Options& options, const DirectoryReport& report) {
  const NodeId& self = report.identity->node_id;
  const auto changes = ReadAddressChanges(files, options.directory);
  if (!changes.ok()) return changes.status();
  const Member old = WithNewAddresses(report.members_in_log.value_or(Members{}), *changes).nodes[self];
  Member member = FirstMembers(options)[self];
  if (member.peer_address.empty()) member.peer_address = old.peer_address;
  if (member.client_address.empty()) member.client_address = old.client_address;
  if (!member.peer_address.empty() && !member.client_address.empty()) return member;
  return absl::InvalidArgumentError(
      "the log does not contain this node's addresses; give them in -peers and -http-peers");
}

absl::Status BeginAlone(const RecoverDependencies& dependencies, const Options& options, const NewCluster& cluster,
                        std::unique_ptr<FileLock> lock) {
  FileSystem& files = dependencies.files;
  const std::string& directory = options.directory;
  const auto report = InspectDataDirectory(files, directory);
  if (!report.ok()) return report.status();
  if (!report->identity)
    return absl::DataLossError(directory + ": has no valid identity file; run -recover without -new-cluster first");
  const NodeId& self = report->identity->node_id;
  KvStore state;
  const auto last = ReplayDirectory(*report, SnapshotStore(files, directory), state);
  if (!last.ok()) return last.status();
  if (report->members_in_log && report->members_in_log->configuration == Configuration{.voters = {self}}) {
    dependencies.print(self + " is the only member already." + "\n");
    return absl::OkStatus();
  }
  const auto addresses = SurvivorAddresses(files, options, *report);
  if (!addresses.ok()) return addresses.status();
  dependencies.print(absl::StrCat("Change: ", self, " becomes the only member of a new cluster, with ", state.size(),
                                  " keys (index ", last->index.value, ", term ", last->term.value, ").\n",
                                  "Writes that never reached this node are lost. This cannot be undone.", "\n"));
  if (!dependencies.confirm("Type yes to do it: ")) return absl::CancelledError("nothing was changed");
  const SnapshotHeader header = FirstSnapshotHeader(*last, state.format(), self, *addresses, cluster);
  const RestoreRecord record{.backup = {}, .index = header.last_included.index};
  const absl::Status saved =
      SaveFirstSnapshot(files, directory, record, header, state, EndOfRestoredState(record.index));
  return saved.ok() ? FinishRestore(files, directory, record, cluster.ids.incarnation, std::move(lock)) : saved;
}

}  // namespace

absl::StatusOr<Restored> RestoreBackup(FileSystem& files, const Options& options, const NewCluster& cluster) {
  const std::string& directory = options.data_dir;
  if (absl::Status status = files.CreateDirectory(directory); !status.ok()) return status;
  auto lock = files.Lock(directory);
  if (!lock.ok()) return lock.status();
  const uint32_t fingerprint = BackupFingerprint(files, options.restore);
  if (auto plan = PlanRestore(files, options, fingerprint); !plan.ok() || *plan != Restored::kNow) return plan;

  if (absl::Status status = MarkIncomplete(files, directory, {.backup = options.restore}); !status.ok()) return status;
  if (absl::Status status = RemoveNodeFiles(files, directory); !status.ok()) return status;
  const absl::StatusOr<Index> index = CopyBackup(files, options, cluster);
  if (!index.ok()) return index.status();
  const RestoreRecord record{.backup = options.restore, .index = *index, .fingerprint = fingerprint};
  absl::Status status = MarkIncomplete(files, directory, record);
  if (status.ok()) status = FinishRestore(files, directory, record, cluster.ids.incarnation, *std::move(lock));
  if (!status.ok()) return status;
  return Restored::kNow;
}

absl::Status WriteRestoreReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(options);
  return files.Read(receipt).ok() ? absl::OkStatus() : files.ReplaceAtomically(receipt, options.data_dir + "\n");
}

absl::Status ContinueAlone(const RecoverDependencies& dependencies, const Options& options, const NewCluster& cluster) {
  FileSystem& files = dependencies.files;
  const std::string& directory = options.directory;
  auto lock = files.Lock(directory);
  if (!lock.ok()) return lock.status();
  const auto interrupted = InterruptedRestore(files, directory);
  if (!interrupted.ok()) return interrupted.status();
  if (const std::optional<RestoreRecord>& record = *interrupted) {
    if (!record->backup.empty()) return CheckRestoreFinished(files, directory);
    if (HasFirstSnapshot(files, directory, *record))
      return FinishRestore(files, directory, *record, cluster.ids.incarnation, *std::move(lock));
  }
  return BeginAlone(dependencies, options, cluster, *std::move(lock));
}

absl::Status CheckIsServerDirectory(FileSystem& files, const std::string& directory) {
  return CheckApplication(files, directory, KvStore().format().name);
}

absl::Status CheckRestoreFinished(FileSystem& files, const std::string& directory) {
  const auto interrupted = InterruptedRestore(files, directory);
  if (!interrupted.ok() || !*interrupted) return interrupted.status();
  const std::string& backup = (*interrupted)->backup;
  return absl::FailedPreconditionError(absl::StrCat(directory,
                                                    ": is incomplete; finish it by repeating the command with ",
                                                    backup.empty() ? "-new-cluster" : "-restore " + backup));
}

absl::Status CheckMayStart(FileSystem& files, const Options& options) {
  const std::string& directory = options.data_dir;
  if (absl::Status status = CheckRestoreFinished(files, directory); !status.ok()) return status;
  const auto paths = NodeFiles(files, directory);
  if (!paths.ok() || !paths->empty() || options.join) return paths.status();
  if (!options.cluster_exists && !files.Read(RestoredPath(directory)).ok()) return absl::OkStatus();
  // The volume may not be mounted yet, so a later start can succeed.
  return absl::UnavailableError(absl::StrCat(
      directory,
      ": contains no data, although the cluster exists. If the data is lost, replace this member and use -join. ",
      "To create or restore a cluster, use an empty directory and -initial-cluster-state=new"));
}

}  // namespace raftly
