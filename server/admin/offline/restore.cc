#include "server/admin/offline/restore.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "base/json.h"
#include "base/json_fields.h"
#include "raft/core/input_output.h"
#include "raft/repair/directory_report.h"
#include "raft/state/state_loader.h"
#include "raft/storage/address_changes.h"
#include "raft/storage/identity.h"
#include "raft/storage/snapshot_format.h"
#include "raft/storage/snapshot_store.h"
#include "raft/storage/wal/wal.h"
#include "server/admin/offline/addresses.h"
#include "server/kv/store/idempotency_table.h"
#include "server/kv/store/kv_store.h"

namespace raftly {
namespace {

constexpr uint64_t kCopyChunkBytes = uint64_t{1} << 20;
constexpr char kRestoring[] = "/restoring";
constexpr char kRestored[] = "/restored";

// ---- Files in the data directory -----------------------------------------------------------------------------------

struct RestoreRecord {
  std::string backup;        // path of the backup to restore; empty if the node continues with its own data instead
  Index index = {};          // index of the new cluster's first snapshot; 0 if it is not known yet
  uint64_t fingerprint = 0;  // identifies the contents of the backup; 0 if unknown

  bool operator==(const RestoreRecord&) const = default;
};

absl::StatusOr<std::optional<RestoreRecord>> ReadRestoreRecord(FileSystem& files, const std::string& path) {
  const absl::StatusOr<std::string> text = files.Read(path);
  if (absl::IsNotFound(text.status())) return std::nullopt;
  if (!text.ok()) return text.status();
  JsonDocument document(*text);
  const JsonObject object = document.object();
  const RestoreRecord record{object.Get<std::string>("backup"), Index{object.Get<uint64_t>("index")},
                             object.Get<uint64_t>("fingerprint")};
  if (!document.ok()) return absl::DataLossError(absl::StrCat(path, ": ", document.status().message()));
  return record;
}

std::string EncodeRestoreRecord(const RestoreRecord& record) {
  JsonFields json;
  json.Text("backup", record.backup).Number("index", record.index.value).Number("fingerprint", record.fingerprint);
  return json.Close() + "\n";
}

absl::Status MarkIncomplete(FileSystem& files, const std::string& directory, const RestoreRecord& record) {
  return files.ReplaceAtomically(directory + kRestoring, EncodeRestoreRecord(record));
}

// Whether a node stores data in a file of this name. A restore ignores all other files, such as lost+found or a backup.
bool IsNodeFile(std::string_view name) {
  return name == "identity" || name == "addresses" || name.starts_with("raft.end") || name.starts_with("raft.wal") ||
         name.starts_with("raft-0000") || name.starts_with("snapshot-0000") || name == "snapshot.reserve";
}

absl::StatusOr<std::vector<std::string>> NodeFiles(FileSystem& files, const std::string& directory) {
  std::vector<std::string> paths;
  const auto names = files.List(directory);
  if (absl::IsNotFound(names.status())) return paths;
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    if (IsNodeFile(name)) paths.push_back(absl::StrCat(directory, "/", name));
  }
  return paths;
}

absl::Status RemoveNodeFiles(FileSystem& files, const std::string& directory, const std::string& except = {}) {
  const auto paths = NodeFiles(files, directory);
  if (!paths.ok()) return paths.status();
  for (const std::string& path : *paths) {
    if (path == except) continue;
    if (absl::Status status = files.Remove(path); !status.ok()) return status;
  }
  return files.SyncDirectory(directory);
}

// ---- The new cluster -----------------------------------------------------------------------------------------------

// Returns the header of the snapshot from which a restored cluster starts. The header lists `self` as the only member.
// This list overrides the -peers command-line flag, which may still name the old cluster's members.
SnapshotHeader FirstSnapshotHeader(LogPosition last, const StateMachine::Format& format, const NodeId& self,
                                   const Member& addresses, const NewCluster& cluster) {
  const Members members =
      BuildMembers({.voters = {self}},
                   {{self, {.peer_address = addresses.peer_address, .client_address = addresses.client_address}}});
  SnapshotHeader header;
  header.last_included = {last.term, IndexAfterRestore(last.index, cluster.wall_clock_ms)};
  header.configuration = EncodeConfiguration(cluster.ids.cluster_id, 0, EncodeMembers(members));
  header.machine = format.name;
  header.machine_version = format.version;
  return header;
}

// Returns the bytes that end the state in the first snapshot, whose index is `index`. The old cluster may have executed
// writes of which this state has no idempotency record. These bytes make the new cluster refuse their retries.
std::string EndOfRestoredState(Index index) { return IdempotencyTable::EncodeDroppedThrough(index); }

// Finishes a restore once its snapshot is on disk. Verifies the snapshot, and replaces the node's other files with an
// empty log and a new identity. Then marks the restore as complete. `lock` is the lock on `directory`.
absl::Status FinishRestore(FileSystem& files, const std::string& directory, const RestoreRecord& record,
                           const std::string& incarnation, std::unique_ptr<FileLock> lock) {
  const SnapshotStore store(files, directory);
  const auto header = store.Read(record.index, [](std::string_view) { return absl::OkStatus(); });
  if (!header.ok()) return header.status();
  const auto members = DecodeMembers(header->configuration);
  const auto cluster_id = DecodeClusterId({.type = EntryType::kConfig, .data = Bytes(header->configuration)});
  if (!members || !cluster_id)
    return absl::DataLossError(store.PathOf(record.index) + ": was not written by a restore");
  const Identity identity{
      .cluster_id = *cluster_id, .node_id = members->nodes.begin()->first, .incarnation = incarnation};
  // Make the snapshot file durable before deleting the old files. An interrupted restore may have written the snapshot
  // without syncing the directory.
  if (absl::Status status = files.SyncDirectory(directory); !status.ok()) return status;
  if (absl::Status status = RemoveNodeFiles(files, directory, store.PathOf(record.index)); !status.ok()) return status;

  // Unlock the directory, because Wal::Open locks it again. Another restore could start while it is unlocked. To detect
  // that, we check below that the file describing the current restore is unchanged.
  lock.reset();
  auto opened = Wal::Open(files, directory, {.reserve_bytes = 4096, .low_water_bytes = 0});
  if (!opened.ok()) return opened.status();
  const auto current = ReadRestoreRecord(files, directory + kRestoring);
  if (!current.ok()) return current.status();
  if (*current != record) return absl::AbortedError(directory + ": another restore ran at the same time");

  Wal& log = *opened->log;
  const HardState state{
      .term = header->last_included.term, .voted_for = identity.node_id, .owner = {identity.node_id, incarnation}};
  absl::Status status = log.Reserve(Wal::MaxEncodedSize(state, {}));
  if (status.ok()) status = log.Append(state, {});
  if (status.ok()) status = log.ResetTo(header->last_included);
  if (status.ok()) status = log.Close();
  if (status.ok()) status = WriteIdentity(files, directory, identity);
  if (status.ok()) status = files.Rename(directory + kRestoring, directory + kRestored);
  return status.ok() ? files.SyncDirectory(directory) : status;
}

// ---- From a backup -------------------------------------------------------------------------------------------------

// Returns a checksum that identifies a backup, or 0 if the file is not a readable backup.
// For speed, only the start of the file is used: the log index, the cluster's id and members, and the first data. That
// is enough, because backups of the same cluster at the same index contain the same data.
uint32_t BackupFingerprint(FileSystem& files, const std::string& path) {
  const auto bytes = files.ReadPart(path, 0, kMaxSnapshotFieldBytes + kMaxSnapshotBlockBytes);
  SnapshotDecoder decoder(path);
  uint32_t sum = 0;
  const auto add = [&](std::string_view block) {
    const SnapshotHeader& header = decoder.header();
    sum = Checksum(absl::StrCat(header.last_included.index.value, header.configuration), Checksum(block, sum));
    return absl::OkStatus();
  };
  return bytes.ok() && decoder.Feed(*bytes, add).ok() ? sum : 0;
}

std::string ReceiptPath(const Options& options) { return absl::StrCat(options.restore, ".restored-by-", options.id); }

// Keeps a node that has lost its data from silently restoring the same backup again. Each restore leaves a receipt file
// next to the backup. If this node's receipt exists, this function marks the data directory as restored and fails. The
// mark keeps a later start without -restore from creating an empty database.
// Requires: the data directory is empty.
absl::Status CheckNoReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(options), marker = options.data_dir + kRestored;
  if (!files.Read(receipt).ok()) return absl::OkStatus();
  const absl::Status marked = files.ReplaceAtomically(marker, EncodeRestoreRecord({.backup = options.restore}));
  if (!marked.ok()) return marked;
  return absl::FailedPreconditionError(
      absl::StrCat(options.data_dir, ": contains no data, but this node has restored the backup before. ",
                   "If the cluster still runs, replace this member and use -join. To restore the backup again, delete ",
                   receipt, " and ", marker));
}

// Decides what -restore has to do. Returns kNow if the backup must be restored now, and another value if the directory
// was restored earlier. Returns an error if a restore is not allowed.
absl::StatusOr<Restored> PlanRestore(FileSystem& files, const Options& options, uint32_t fingerprint) {
  const auto interrupted = ReadRestoreRecord(files, options.data_dir + kRestoring);
  if (!interrupted.ok()) return interrupted.status();
  if (*interrupted && !(*interrupted)->backup.empty()) return Restored::kNow;
  const auto paths = NodeFiles(files, options.data_dir);
  if (!paths.ok()) return paths.status();
  absl::Status allowed = paths->empty() ? CheckNoReceipt(files, options) : absl::OkStatus();
  if (allowed.ok()) allowed = CheckMayStart(files, options);
  if (!allowed.ok()) return allowed;
  if (paths->empty()) return Restored::kNow;
  const auto finished = ReadRestoreRecord(files, options.data_dir + kRestored);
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
  for (uint64_t offset = 0;;) {
    const auto bytes = files.ReadPart(options.restore, offset, kCopyChunkBytes);
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) break;
    if (absl::Status status = decoder.Feed(*bytes, append); !status.ok()) return status;
    offset += bytes->size();
  }
  absl::Status status = decoder.Finish();
  if (!status.ok()) return status;
  const Index index = IndexAfterRestore(decoder.header().last_included.index, cluster.wall_clock_ms);
  status = append(EndOfRestoredState(index));
  if (status.ok()) status = writer->Commit();
  if (!status.ok()) return status;
  return index;
}

// ---- From the last surviving node ----------------------------------------------------------------------------------

// Loads the newest intact snapshot into `state`, and applies all later entries. Returns the position of the last one.
absl::StatusOr<LogPosition> ReplayDirectory(const DirectoryReport& report, const SnapshotStore& store, KvStore& state) {
  if (!report.log_status.ok()) return report.log_status;
  RecoveredState log{.hard_state = report.hard_state, .base = report.base, .entries = report.entries};
  const auto snapshot = std::find_if(report.snapshots.rbegin(), report.snapshots.rend(),
                                     [](const SnapshotReport& one) { return one.status.ok(); });
  const Index index = snapshot == report.snapshots.rend() ? Index{} : snapshot->last_included.index;
  if (!report.has_log || index < log.base.index || (!index && log.entries.empty())) {
    return absl::DataLossError("the log or the snapshot before it is missing or corrupt; restore a backup instead");
  }
  if (index) {
    StateLoader loader(state, state.format(), index, store.PathOf(index));
    absl::Status status = store.ReadAllBytes(index, 0, [&](std::string_view bytes) { return loader.Feed(bytes); });
    if (status.ok()) status = loader.Finish().status();
    if (!status.ok()) return status;
    log.StartFromSnapshot(snapshot->last_included, snapshot->bytes);
  }
  for (const Entry& entry : log.entries) {
    if (entry.index > index) state.Apply(entry);
  }
  return log.last();
}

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

// Writes `state` as the first snapshot of the new cluster. Also marks the directory as incomplete, so that the node
// cannot start in the middle of the restore. The mark is set only after the data is written, so the node stays usable
// if the snapshot does not fit on the disk.
absl::Status SaveSurvivorState(FileSystem& files, const std::string& directory, const SnapshotHeader& header,
                               KvStore& state) {
  SnapshotStore store(files, directory);
  if (absl::Status status = store.Open(); !status.ok()) return status;
  const auto writer = store.Create(header);
  if (!writer.ok()) return writer.status();
  const std::unique_ptr<StateExporter> exporter = state.Save();
  for (bool more = true; more;) {
    std::string bytes;
    more = exporter->Read(kCopyChunkBytes, bytes);
    if (!more) bytes += EndOfRestoredState(header.last_included.index);
    if (absl::Status status = (*writer)->Append(bytes); !status.ok()) return status;
  }
  const absl::Status marked = MarkIncomplete(files, directory, {.backup = {}, .index = header.last_included.index});
  return marked.ok() ? (*writer)->Commit() : marked;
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
  if (absl::Status status = SaveSurvivorState(files, directory, header, state); !status.ok()) return status;
  return FinishRestore(files, directory, {.backup = {}, .index = header.last_included.index}, cluster.ids.incarnation,
                       std::move(lock));
}

}  // namespace

Index IndexAfterRestore(Index last, int64_t wall_clock_ms) {
  // A restored cluster uses the current time in microseconds as its starting log index. Until the year 2200 this number
  // stays below 2^53, so JavaScript and Prometheus represent it exactly.
  constexpr int64_t kYear2020 = 1'577'836'800'000, kYear2200 = 7'258'118'400'000;
  const Index now{static_cast<uint64_t>(wall_clock_ms) * 1000};
  if (wall_clock_ms > kYear2020 && wall_clock_ms < kYear2200 && now > last) return now;
  // The wall clock is wrong, so add a huge constant to `last` instead. The result must exceed every index that the old
  // cluster has used. At 100,000 writes per second, that cluster would have needed three years to get this far.
  return last + 10'000'000'000'000;
}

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
  const auto interrupted = ReadRestoreRecord(files, directory + kRestoring);
  if (!interrupted.ok()) return interrupted.status();
  if (const std::optional<RestoreRecord>& record = *interrupted) {
    if (!record->backup.empty()) return CheckRestoreFinished(files, directory);
    // An earlier run of this command was interrupted. The command first writes a snapshot and then deletes the old
    // data. If that snapshot exists, some old data may be gone, so finish the earlier run. Otherwise start over.
    const absl::Status snapshot = SnapshotStore(files, directory).ReadBytes(record->index, 0, 1).status();
    if (!absl::IsNotFound(snapshot))
      return FinishRestore(files, directory, *record, cluster.ids.incarnation, *std::move(lock));
  }
  return BeginAlone(dependencies, options, cluster, *std::move(lock));
}

absl::Status CheckRestoreFinished(FileSystem& files, const std::string& directory) {
  const auto interrupted = ReadRestoreRecord(files, directory + kRestoring);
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
  if (!options.cluster_exists && !files.Read(directory + kRestored).ok()) return absl::OkStatus();
  // The volume may not be mounted yet, so a later start can succeed.
  return absl::UnavailableError(absl::StrCat(
      directory,
      ": contains no data, although the cluster exists. If the data is lost, replace this member and use -join. ",
      "To create or restore a cluster, use an empty directory and -initial-cluster-state=new"));
}

}  // namespace raftly
