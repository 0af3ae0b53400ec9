#include "raft/repair/new_cluster.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "base/json.h"
#include "base/json_fields.h"
#include "raft/state/state_loader.h"
#include "raft/storage/identity.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/input_output.h"

namespace raftly {
namespace {

constexpr uint64_t kCopyChunkBytes = uint64_t{1} << 20;
constexpr size_t kReplayBatchEntries = 256;
constexpr char kRestoring[] = "/restoring";
constexpr char kRestored[] = "/restored";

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

// Whether a node stores data in a file of this name. A restore ignores all other files, such as lost+found or a backup.
bool IsNodeFile(std::string_view name) {
  return name == "identity" || name == "addresses" || name.starts_with("raft.end") || name.starts_with("raft.wal") ||
         name.starts_with("raft-0000") || name.starts_with("snapshot-0000") || name == "snapshot.reserve";
}

// Returns the newest intact snapshot that can bring `machine` forward, or null.
const SnapshotReport* SnapshotToLoad(const DirectoryReport& report, const RawStateMachine& machine) {
  const Index stored = machine.stored() ? machine.stored()->position.index : Index{};
  const auto found = std::find_if(report.snapshots.rbegin(), report.snapshots.rend(), [&](const SnapshotReport& one) {
    return one.status.ok() && one.has_state && one.last_included.index > stored;
  });
  return found == report.snapshots.rend() ? nullptr : &*found;
}

// Returns the part of the log that follows the machine's state, once that has loaded SnapshotToLoad().
RecoveredState LogAfterState(const DirectoryReport& report, const RawStateMachine& machine) {
  RecoveredState log{.hard_state = report.hard_state, .base = report.base, .entries = report.entries};
  LogPosition start = machine.stored() ? machine.stored()->position : LogPosition{};
  if (const SnapshotReport* snapshot = SnapshotToLoad(report, machine)) start = snapshot->last_included;
  if (start.index && start.index >= log.base.index) log.StartFromSnapshot(start, 0);
  return log;
}

absl::Status WriteState(RawStateMachine& machine, std::string_view end_of_state, SnapshotStore::Writer& writer) {
  const std::unique_ptr<StateExporter> exporter = machine.Save();
  for (bool more = true; more;) {
    std::string bytes;
    more = exporter->Read(kCopyChunkBytes, bytes);
    if (!more) bytes += end_of_state;
    if (absl::Status status = writer.Append(bytes); !status.ok()) return status;
  }
  return exporter->Verify();
}

}  // namespace

// ---- Files in the data directory -----------------------------------------------------------------------------------

absl::StatusOr<std::optional<RestoreRecord>> InterruptedRestore(FileSystem& files, const std::string& directory) {
  return ReadRestoreRecord(files, directory + kRestoring);
}

absl::StatusOr<std::optional<RestoreRecord>> FinishedRestore(FileSystem& files, const std::string& directory) {
  return ReadRestoreRecord(files, RestoredPath(directory));
}

std::string RestoredPath(const std::string& directory) { return directory + kRestored; }

absl::Status MarkIncomplete(FileSystem& files, const std::string& directory, const RestoreRecord& record) {
  return files.ReplaceAtomically(directory + kRestoring, EncodeRestoreRecord(record));
}

absl::Status MarkRestored(FileSystem& files, const std::string& directory, const RestoreRecord& record) {
  return files.ReplaceAtomically(RestoredPath(directory), EncodeRestoreRecord(record));
}

absl::Status CheckApplication(FileSystem& files, const std::string& directory, const std::string& application) {
  std::string owner = ReadIdentity(files, directory).value_or(std::nullopt).value_or(Identity{}).application;
  if (owner.empty()) owner = SnapshotStore(files, directory).NewestHeader().value_or(SnapshotHeader{}).machine;
  if (owner.empty() || owner == application) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(directory, ": belongs to the application \"", owner, "\", not to \"", application, "\""));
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

absl::Status RemoveNodeFiles(FileSystem& files, const std::string& directory, const std::string& except) {
  const auto paths = NodeFiles(files, directory);
  if (!paths.ok()) return paths.status();
  for (const std::string& path : *paths) {
    if (path == except) continue;
    if (absl::Status status = files.Remove(path); !status.ok()) return status;
  }
  return files.SyncDirectory(directory);
}

// ---- The old data --------------------------------------------------------------------------------------------------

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

absl::Status ReadBackup(FileSystem& files, const std::string& path,
                        absl::FunctionRef<absl::Status(std::string_view)> on_bytes) {
  for (uint64_t offset = 0;;) {
    const auto bytes = files.ReadPart(path, offset, kCopyChunkBytes);
    if (!bytes.ok() || bytes->empty()) return bytes.status();
    if (absl::Status status = on_bytes(*bytes); !status.ok()) return status;
    offset += bytes->size();
  }
}

absl::Status CheckReplayable(const DirectoryReport& report, const RawStateMachine& machine) {
  if (!report.log_status.ok()) return report.log_status;
  const RecoveredState log = LogAfterState(report, machine);
  const std::optional<RawStateMachine::Stored> stored = machine.stored();
  if (stored && report.has_log) {
    std::string ours = report.identity ? report.identity->cluster_id : "";
    if (ours.empty()) ours = report.cluster_id_in_log.value_or("");
    if (!stored->cluster_id.empty() && !ours.empty() && stored->cluster_id != ours) {
      return absl::FailedPreconditionError(absl::StrCat("the state machine's files belong to cluster ",
                                                        stored->cluster_id, ", but the log belongs to ", ours));
    }
    // A snapshot without a state proves that the machine once had its entries, even if the log never had them.
    Index needed = report.base.index;
    for (const SnapshotReport& snapshot : report.snapshots) {
      if (snapshot.status.ok() && snapshot.last_included.index > log.last().index)
        needed = std::max(needed, snapshot.last_included.index);
    }
    if (log.snapshot.index < needed) {
      return absl::DataLossError(absl::StrCat("the state machine's files end at index ", stored->position.index.value,
                                              ", but the log begins after index ", needed.value,
                                              "; bring the newer files back, or restore a backup instead"));
    }
  }
  if (!report.has_log || log.snapshot.index < report.base.index || (!log.snapshot.index && log.entries.empty()))
    return absl::DataLossError("the log or the snapshot before it is missing or corrupt; restore a backup instead");
  return absl::OkStatus();
}

absl::StatusOr<LogPosition> ReplayDirectory(const DirectoryReport& report, const SnapshotStore& store,
                                            RawStateMachine& machine) {
  if (absl::Status status = CheckReplayable(report, machine); !status.ok()) return status;
  const RecoveredState log = LogAfterState(report, machine);
  if (const SnapshotReport* snapshot = SnapshotToLoad(report, machine)) {
    const Index index = snapshot->last_included.index;
    StateLoader loader(machine, machine.format(), index, store.PathOf(index));
    absl::Status status = store.ReadAllBytes(index, 0, [&](std::string_view bytes) { return loader.Feed(bytes); });
    if (status.ok()) status = loader.Finish().status();
    if (!status.ok()) return status;
  }
  std::vector<std::string> results(machine.stored() ? kReplayBatchEntries : 1);
  auto rest = std::span<const Entry>(log.entries).subspan(log.snapshot.index - log.base.index);
  while (!rest.empty()) {
    const size_t count = std::min(rest.size(), results.size());
    const absl::Status status = machine.ApplyBatch(rest.first(count), std::span(results).first(count));
    if (!status.ok()) return status;
    rest = rest.subspan(count);
  }
  return log.last();
}

// ---- The new cluster -----------------------------------------------------------------------------------------------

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

SnapshotHeader FirstSnapshotHeader(LogPosition last, const RawStateMachine::Format& format, const NodeId& self,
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

absl::Status SaveFirstSnapshot(FileSystem& files, const std::string& directory, const RestoreRecord& record,
                               SnapshotHeader header, RawStateMachine& machine, std::string_view end_of_state) {
  SnapshotStore store(files, directory);
  if (absl::Status status = store.Open(); !status.ok()) return status;
  header.has_state = !machine.stored();
  const auto writer = store.Create(header);
  if (!writer.ok()) return writer.status();
  absl::Status status = header.has_state ? WriteState(machine, end_of_state, **writer) : machine.Sync();
  if (status.ok()) status = MarkIncomplete(files, directory, record);
  return status.ok() ? (*writer)->Commit() : status;
}

bool HasFirstSnapshot(FileSystem& files, const std::string& directory, const RestoreRecord& record) {
  return !absl::IsNotFound(SnapshotStore(files, directory).ReadBytes(record.index, 0, 1).status());
}

absl::Status FinishRestore(FileSystem& files, const std::string& directory, const RestoreRecord& record,
                           const std::string& incarnation, std::unique_ptr<FileLock> lock) {
  const SnapshotStore store(files, directory);
  const auto header = store.Read(record.index, [](std::string_view) { return absl::OkStatus(); });
  if (!header.ok()) return header.status();
  const auto members = DecodeMembers(header->configuration);
  const auto cluster_id = DecodeClusterId({.type = EntryType::kConfig, .data = Bytes(header->configuration)});
  if (!members || !cluster_id)
    return absl::DataLossError(store.PathOf(record.index) + ": was not written by a restore");
  const Identity identity{.cluster_id = *cluster_id,
                          .node_id = members->nodes.begin()->first,
                          .incarnation = incarnation,
                          .application = header->machine};
  // Make the snapshot file durable before deleting the old files. An interrupted restore may have written the snapshot
  // without syncing the directory.
  if (absl::Status status = files.SyncDirectory(directory); !status.ok()) return status;
  if (absl::Status status = RemoveNodeFiles(files, directory, store.PathOf(record.index)); !status.ok()) return status;

  // Unlock the directory, because Wal::Open locks it again. Another restore could start while it is unlocked. To detect
  // that, we check below that the file describing the current restore is unchanged.
  lock.reset();
  auto opened = Wal::Open(files, directory, {.reserve_bytes = 4096, .low_water_bytes = 0});
  if (!opened.ok()) return opened.status();
  const auto current = InterruptedRestore(files, directory);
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

}  // namespace raftly
