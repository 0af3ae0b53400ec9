#include "raft/repair/offline.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "raft/repair/directory_report.h"
#include "raft/state/applier.h"
#include "raft/state/state_loader.h"
#include "raft/storage/data_directory.h"
#include "raft/storage/identity.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/snapshot_store.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/input_output.h"

namespace raftly {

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

namespace offline {
namespace {

constexpr uint64_t kCopyChunkBytes = uint64_t{1} << 20;
constexpr size_t kReplayBatchEntries = 256;
constexpr char kRestoring[] = "/restoring";
constexpr char kRestored[] = "/restored";

// ---- Files in the data directory -----------------------------------------------------------------------------------

struct RestoreRecord {
  std::string backup = {};   // path of the backup to restore; empty if the node continues with its own data instead
  Index index = {};          // index of the new cluster's first snapshot; 0 if it is not known yet
  uint64_t fingerprint = 0;  // identifies the contents of the backup; 0 if unknown
  bool adopts = false;       // the node continues with a database that had no log

  bool operator==(const RestoreRecord&) const = default;
};

absl::StatusOr<std::optional<RestoreRecord>> ReadRestoreRecord(FileSystem& files, const std::string& path) {
  const absl::StatusOr<std::string> text = files.Read(path);
  if (absl::IsNotFound(text.status())) return std::nullopt;
  if (!text.ok()) return text.status();
  JsonDocument document(*text);
  const JsonObject object = document.object();
  const RestoreRecord record{object.Get<std::string>("backup"), Index{object.Get<uint64_t>("index")},
                             object.Get<uint64_t>("fingerprint"), object.Get<bool>("adopts", false)};
  if (!document.ok()) return absl::DataLossError(absl::StrCat(path, ": ", document.status().message()));
  return record;
}

std::string EncodeRestoreRecord(const RestoreRecord& record) {
  Json json = {{"backup", record.backup}, {"index", record.index.value}, {"fingerprint", record.fingerprint}};
  if (record.adopts) json["adopts"] = true;
  return Dump(json) + "\n";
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

absl::StatusOr<std::unique_ptr<FileLock>> LockDirectory(const StoppedNode& node) {
  if (absl::Status status = CheckApplication(node.files, node.directory, node.application); !status.ok()) return status;
  return LockDataDirectory(node.files, node.directory);
}

// Reads the directory, and fails if it belongs to another node.
absl::StatusOr<DirectoryReport> ReadOwnDirectory(const StoppedNode& node) {
  absl::StatusOr<DirectoryReport> report = InspectDataDirectory(node.files, node.directory);
  if (!report.ok()) return report;
  const NodeId& owner = report->identity ? report->identity->node_id : report->hard_state.owner.node;
  if (owner.empty() || node.id.empty() || owner == node.id) return report;
  return absl::FailedPreconditionError(absl::StrCat(node.directory, ": belongs to ", owner, ", not to ", node.id));
}

// ---- Addresses -----------------------------------------------------------------------------------------------------

// Returns the addresses of the member `id`. Those that the user has given take precedence over those in `stored`.
Member AddressesOf(const StoppedNode& node, const NodeId& id, const Member& stored = {}) {
  const Member given = node.members.contains(id) ? node.members.at(id) : Member{};
  return {.peer_address = given.peer_address.empty() ? stored.peer_address : given.peer_address,
          .client_address = given.client_address.empty() ? stored.client_address : given.client_address};
}

absl::StatusOr<AddressChanges> AddressDifferences(const StoppedNode& node, const Members& members) {
  AddressChanges changes;
  for (const auto& [id, given] : node.members) {
    if (!members.nodes.contains(id)) {
      return absl::InvalidArgumentError(
          absl::StrCat(id, " is not a member; the members are ", ToString(members.configuration)));
    }
    const Member& old = members.nodes.at(id);
    const Member moved = AddressesOf(node, id, old);
    if (moved.peer_address == old.peer_address && moved.client_address == old.client_address) continue;
    changes[id] = {old.peer_address, moved.peer_address, old.client_address, moved.client_address};
  }
  return changes;
}

absl::Status CheckAddresses(const StoppedNode& node, const Plan& plan) {
  absl::Status usable;
  for (const auto& [id, given] : node.members) {
    for (const std::string& address : {given.peer_address, given.client_address}) {
      if (!address.empty()) usable.Update(CheckAddress(address, node.address_form));
    }
  }
  usable.Update(CheckMemberAddresses(plan.members, node.address_form));
  if (usable.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(usable.message(), "; correct ", node.names.addresses));
}

absl::Status Approve(const StoppedNode& node, const Plan& plan, const Confirm& confirm) {
  const absl::Status usable = CheckAddresses(node, plan);
  return usable.ok() && confirm ? confirm(plan) : usable;
}

// ---- The old data --------------------------------------------------------------------------------------------------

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

// Checks that the directory and the machine's stored state together hold every entry up to the end of the log. Returns
// DataLoss if they do not, and FailedPrecondition if the stored state belongs to another cluster.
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

// Loads the newest intact snapshot unless `machine` has stored a newer state, and applies all later entries, committed
// or not. Returns the position of the last one. Requires: CheckReplayable() has succeeded.
absl::StatusOr<LogPosition> ReplayDirectory(const DirectoryReport& report, const SnapshotStore& store,
                                            RawStateMachine& machine, std::vector<Index>& left_out) {
  RecoveredState log = LogAfterState(report, machine);
  if (const SnapshotReport* snapshot = SnapshotToLoad(report, machine)) {
    const Index index = snapshot->last_included.index;
    StateLoader loader(machine, machine.format(), index, store.PathOf(index));
    absl::Status status = store.ReadAllBytes(index, 0, [&](std::string_view bytes) { return loader.Feed(bytes); });
    if (status.ok()) status = loader.Finish().status();
    if (!status.ok()) return status;
  }
  std::vector<std::string> results(machine.stored() ? kReplayBatchEntries : 1);
  auto rest = std::span(log.entries).subspan(log.snapshot.index - log.base.index);
  for (Entry& entry : rest) {
    if (CanApply(machine, entry)) continue;
    left_out.push_back(entry.index);
    entry = {.index = entry.index, .term = entry.term};
  }
  while (!rest.empty()) {
    const size_t count = std::min(rest.size(), results.size());
    const absl::Status status = machine.ApplyBatch(rest.first(count), std::span(results).first(count));
    if (!status.ok()) return status;
    rest = rest.subspan(count);
  }
  return log.last();
}

// ---- The new cluster -----------------------------------------------------------------------------------------------

// One call of Restore() or ContinueAlone(). Both bring the machine to its final state, and then bootstrap the cluster.
class Bootstrapper {
 public:
  Bootstrapper(const StoppedNode& node, const State& state, const NewCluster& cluster)
      : node_(node),
        files_(node.files),
        directory_(node.directory),
        state_(state),
        machine_(state.machine),
        cluster_(cluster) {}

  absl::StatusOr<Restored> Restore(const std::string& backup, const Confirm& confirm) {
    if (absl::Status status = files_.CreateDirectory(directory_); !status.ok()) return status;
    if (absl::Status status = Lock(); !status.ok()) return status;
    if (interrupted_ && interrupted_->backup.empty()) return CheckNotInterrupted(files_, directory_, node_.names);
    const RestoreRecord record{.backup = backup, .fingerprint = BackupFingerprint(files_, backup)};
    const auto paths = NodeFiles(files_, directory_);
    if (!paths.ok()) return paths.status();
    if (!interrupted_ && !paths->empty()) return RecognizeEarlierRestore(record);

    plan_.members[node_.id] = AddressesOf(node_, node_.id);
    // A restore prepares the directory for its owner, whereas a node that starts in an empty one will use it itself.
    absl::Status status = files_.CheckOwner(directory_, [](std::string_view name) { return name == "."; });
    if (status.ok()) status = Approve(node_, plan_, interrupted_ ? Confirm() : confirm);
    if (status.ok()) status = OpenMachine();
    if (status.ok() && !interrupted_ && stored_index()) status = NotEmptyError(node_);
    if (status.ok()) status = MarkIncomplete(record);
    if (status.ok()) status = RemoveNodeFiles(files_, directory_);
    if (!status.ok()) return status;
    const absl::StatusOr<LogPosition> last = state_.load ? state_.load() : LoadBackup(files_, backup, machine_);
    status = last.ok() ? Found(*last, record) : last.status();
    if (!status.ok()) return status;
    return Restored::kNow;
  }

  absl::Status ContinueAlone(const Confirm& confirm) {
    if (absl::Status status = Lock(); !status.ok()) return status;
    if (interrupted_ && (interrupted_->adopts || !interrupted_->backup.empty()))
      return CheckNotInterrupted(files_, directory_, node_.names);
    if (interrupted_ && HasFirstSnapshot(*interrupted_)) return Finish(*interrupted_);
    const absl::StatusOr<DirectoryReport> report = ReadOwnDirectory(node_);
    absl::Status status = report.ok() ? PlanAlone(*report) : report.status();
    if (status.ok()) status = OpenMachine();
    if (!status.ok()) return status;
    if (HasJumped()) return ResumeAfterJump();

    if (!state_.load) status = CheckReplayable(*report, machine_);
    // A state on disk is about to receive entries that may be uncommitted. It must never return to the old cluster.
    if (status.ok() && machine_.stored()) status = MarkIncomplete({});
    if (!status.ok()) return status;
    const absl::StatusOr<LogPosition> last =
        state_.load ? state_.load()
                    : ReplayDirectory(*report, SnapshotStore(files_, directory_), machine_, plan_.left_out);
    if (!last.ok()) return last.status();
    plan_.last = *last;
    if (confirm) status = confirm(plan_);
    return status.ok() ? Found(*last, {}) : status;
  }

  absl::Status Adopt() {
    if (absl::Status status = Lock(); !status.ok()) return status;
    if (interrupted_ && !interrupted_->adopts) return CheckNotInterrupted(files_, directory_, node_.names);
    if (interrupted_ && HasFirstSnapshot(*interrupted_)) return Finish(*interrupted_);
    const auto paths = NodeFiles(files_, directory_);
    if (!paths.ok()) return paths.status();
    if (!interrupted_ && !paths->empty()) return RecognizeEarlierAdoption();

    plan_.members[node_.id] = AddressesOf(node_, node_.id);
    absl::Status status = CheckAddresses(node_, plan_);
    if (status.ok()) status = OpenMachine();
    if (!status.ok()) return status;
    return HasJumped() ? ResumeAfterJump() : Found({Term{1}, stored_index()}, {.adopts = true});
  }

 private:
  absl::Status Lock() {
    absl::StatusOr<std::unique_ptr<FileLock>> lock = LockDirectory(node_);
    if (!lock.ok()) return lock.status();
    lock_ = *std::move(lock);
    const auto interrupted = ReadRestoreRecord(files_, directory_ + kRestoring);
    if (interrupted.ok()) interrupted_ = *interrupted;
    return interrupted.status();
  }

  absl::Status OpenMachine() { return state_.open ? state_.open() : absl::OkStatus(); }
  Index stored_index() const { return machine_.stored() ? machine_.stored()->position.index : Index{}; }

  bool HasJumped() const { return interrupted_ && interrupted_->index && interrupted_->index == stored_index(); }

  absl::Status MarkIncomplete(const RestoreRecord& record) {
    return files_.ReplaceAtomically(directory_ + kRestoring, EncodeRestoreRecord(record));
  }

  // A caller that was interrupted in the last step cannot know whether that step is durable, and repeats the call.
  absl::StatusOr<Restored> RecognizeEarlierRestore(const RestoreRecord& record) {
    const auto finished = ReadRestoreRecord(files_, RestoredPath(directory_)).value_or(std::nullopt);
    if (!finished) return NotEmptyError(node_);
    const bool same_contents = record.fingerprint != 0 && record.fingerprint == finished->fingerprint;
    if (!same_contents && record.backup != finished->backup) return NotEmptyError(node_);
    if (absl::Status status = files_.SyncDirectory(directory_); !status.ok()) return status;
    return same_contents || record.fingerprint == 0 ? Restored::kEarlier : Restored::kFromOtherBackup;
  }

  absl::Status RecognizeEarlierAdoption() {
    const auto finished = ReadRestoreRecord(files_, RestoredPath(directory_)).value_or(std::nullopt);
    if (finished && finished->adopts && CheckUnusedSinceRestore(node_).ok()) {
      absl::Status status = ReadOwnDirectory(node_).status();
      if (status.ok()) status = OpenMachine();
      if (!status.ok()) return status;
      // The database may have been replaced since.
      if (stored_index() == finished->index) return files_.SyncDirectory(directory_);
    }
    return absl::AlreadyExistsError(
        directory_ + ": has a log already; a database that you have copied there must be adopted in a new directory");
  }

  absl::Status PlanAlone(const DirectoryReport& report) {
    if (node_.id.empty() && !report.identity)
      return absl::DataLossError(directory_ + ": has no valid identity file; run -recover without -new-cluster first");
    const NodeId& self = node_.id.empty() ? report.identity->node_id : node_.id;
    const absl::StatusOr<AddressChanges> changes = ReadAddressChanges(files_, directory_);
    if (!changes.ok()) return changes.status();
    Members old = WithNewAddresses(report.members_in_log.value_or(Members{}), *changes);
    plan_.is_done = !interrupted_ && old.configuration == Configuration{.voters = {self}};
    plan_.members[self] = AddressesOf(node_, self, old.nodes[self]);
    return CheckAddresses(node_, plan_);
  }

  // Whether an interrupted run has written its snapshot. Some old data may then be gone, so Finish() must complete that
  // run. Otherwise the operation can start over.
  bool HasFirstSnapshot(const RestoreRecord& record) const {
    return !absl::IsNotFound(SnapshotStore(files_, directory_).ReadBytes(record.index, 0, 1).status());
  }

  // Returns the header of the snapshot from which the new cluster starts. The header lists this node as the only
  // member. This list overrides the node's settings, which may still name the old cluster's members.
  SnapshotHeader FirstHeader(LogPosition first, const std::string& cluster_id) const {
    const Members members = BuildMembers({.voters = {plan_.members.begin()->first}}, plan_.members);
    SnapshotHeader header;
    header.last_included = first;
    header.configuration = EncodeConfiguration(cluster_id, 0, EncodeMembers(members));
    header.machine = machine_.format().name;
    header.machine_version = machine_.format().version;
    header.has_state = !machine_.stored();
    return header;
  }

  // Moves the machine from `last` to the first position of the new cluster. From this jump, the adapter learns the new
  // cluster id, and that it must refuse old request ids whose results it does not know.
  absl::Status Found(LogPosition last, RestoreRecord record) {
    record.index = IndexAfterRestore(last.index, cluster_.wall_clock_ms);
    const SnapshotHeader header = FirstHeader({last.term, record.index}, cluster_.ids.cluster_id);
    // With this record, a repeated call recognizes a state on disk that has jumped.
    absl::Status status = machine_.stored() ? MarkIncomplete(record) : absl::OkStatus();
    const Entry jump{record.index, last.term, EntryType::kConfig, Bytes(header.configuration)};
    std::string result;
    if (status.ok()) status = machine_.ApplyBatch({&jump, 1}, {&result, 1});
    return status.ok() ? SaveAndFinish(header, record) : status;
  }

  // The state on disk already has the position and the id of the new cluster, so the first snapshot must use them.
  absl::Status ResumeAfterJump() {
    const RawStateMachine::Stored stored = *machine_.stored();
    return SaveAndFinish(FirstHeader(stored.position, stored.cluster_id), *interrupted_);
  }

  absl::Status WriteState(Index index, SnapshotStore::Writer& writer) {
    const std::unique_ptr<StateExporter> exporter = machine_.Save();
    for (bool more = true; more;) {
      std::string bytes;
      more = exporter->Read(kCopyChunkBytes, bytes);
      if (!more && state_.end_of_state) bytes += state_.end_of_state(index);
      if (absl::Status status = writer.Append(bytes); !status.ok()) return status;
    }
    return exporter->Verify();
  }

  // Writes the machine's state as the first snapshot of the new cluster. A state on disk is synced instead, and the
  // snapshot has only a header.
  //
  // Also marks the directory as incomplete, so that the node cannot start in the middle of the restore. The mark is set
  // only after the data is written, so the node stays usable if the snapshot does not fit on the disk.
  absl::Status SaveAndFinish(const SnapshotHeader& header, const RestoreRecord& record) {
    SnapshotStore store(files_, directory_);
    if (absl::Status status = store.Open(); !status.ok()) return status;
    const auto writer = store.Create(header);
    if (!writer.ok()) return writer.status();
    absl::Status status = header.has_state ? WriteState(record.index, **writer) : machine_.Sync();
    if (status.ok()) status = MarkIncomplete(record);
    if (status.ok()) status = (*writer)->Commit();
    return status.ok() ? Finish(record) : status;
  }

  // Finishes a restore once its snapshot is on disk. Verifies the snapshot, and replaces the node's other files with an
  // empty log and a new identity. Then marks the restore as complete.
  absl::Status Finish(const RestoreRecord& record) {
    const SnapshotStore store(files_, directory_);
    const auto header = store.Read(record.index, [](std::string_view) { return absl::OkStatus(); });
    if (!header.ok()) return header.status();
    const auto members = DecodeMembers(header->configuration);
    const auto cluster_id = DecodeClusterId({.type = EntryType::kConfig, .data = Bytes(header->configuration)});
    if (!members || !cluster_id)
      return absl::DataLossError(store.PathOf(record.index) + ": was not written by a restore");
    const Identity identity{.cluster_id = *cluster_id,
                            .node_id = members->nodes.begin()->first,
                            .incarnation = cluster_.ids.incarnation,
                            .application = header->machine};
    // Make the snapshot file durable before deleting the old files. An interrupted restore may have written the
    // snapshot without syncing the directory.
    if (absl::Status status = files_.SyncDirectory(directory_); !status.ok()) return status;
    if (absl::Status status = RemoveNodeFiles(files_, directory_, store.PathOf(record.index)); !status.ok())
      return status;

    // Unlock the directory, because Wal::Open locks it again. Another restore could start while it is unlocked. To
    // detect that, we check below that the file describing the current restore is unchanged.
    lock_.reset();
    auto opened = Wal::Open(files_, directory_, {.reserve_bytes = 4096, .low_water_bytes = 0});
    if (!opened.ok()) return opened.status();
    const auto current = ReadRestoreRecord(files_, directory_ + kRestoring);
    if (!current.ok()) return current.status();
    if (*current != record) return absl::AbortedError(directory_ + ": another restore ran at the same time");

    Wal& log = *opened->log;
    const HardState state{.term = header->last_included.term,
                          .voted_for = identity.node_id,
                          .owner = {identity.node_id, identity.incarnation}};
    absl::Status status = log.Reserve(Wal::MaxEncodedSize(state, {}));
    if (status.ok()) status = log.Append(state, {});
    if (status.ok()) status = log.ResetTo(header->last_included);
    if (status.ok()) status = log.Close();
    if (status.ok()) status = WriteIdentity(files_, directory_, identity);
    if (status.ok()) status = files_.Rename(directory_ + kRestoring, directory_ + kRestored);
    return status.ok() ? files_.SyncDirectory(directory_) : status;
  }

  const StoppedNode& node_;
  FileSystem& files_;
  const std::string& directory_;
  const State& state_;
  RawStateMachine& machine_;
  const NewCluster& cluster_;
  std::unique_ptr<FileLock> lock_;
  std::optional<RestoreRecord> interrupted_;
  Plan plan_;
};

}  // namespace

// ---- Operations ----------------------------------------------------------------------------------------------------

absl::StatusOr<Restored> Restore(const StoppedNode& node, const State& state, const std::string& backup,
                                 const NewCluster& cluster, const Confirm& confirm) {
  return Bootstrapper(node, state, cluster).Restore(backup, confirm);
}

absl::Status ContinueAlone(const StoppedNode& node, const State& state, const NewCluster& cluster,
                           const Confirm& confirm) {
  return Bootstrapper(node, state, cluster).ContinueAlone(confirm);
}

absl::Status Adopt(const StoppedNode& node, const State& state, const NewCluster& cluster) {
  return Bootstrapper(node, state, cluster).Adopt();
}

absl::Status ChangeAddresses(const StoppedNode& node, const Confirm& confirm) {
  const auto lock = LockDirectory(node);
  if (!lock.ok()) return lock.status();
  if (absl::Status status = CheckNotInterrupted(node.files, node.directory, node.names); !status.ok()) return status;
  const absl::StatusOr<DirectoryReport> report = ReadOwnDirectory(node);
  if (!report.ok()) return report.status();
  if (!report->members_in_log)
    return report->log_status.ok() ? Approve(node, {.members = {}, .is_done = true}, confirm) : report->log_status;
  const absl::StatusOr<AddressChanges> changes = AddressDifferences(node, *report->members_in_log);
  if (!changes.ok()) return changes.status();
  const Plan plan{.members = WithNewAddresses(*report->members_in_log, *changes).nodes,
                  .moved = *changes,
                  .is_done = ReadAddressChanges(node.files, node.directory) == changes};
  if (absl::Status status = CheckAddressesDiffer(plan.members, report->members_in_log->nodes); !status.ok())
    return absl::InvalidArgumentError(absl::StrCat(status.message(), "; correct ", node.names.addresses));
  if (absl::Status status = Approve(node, plan, confirm); !status.ok()) return status;
  // Write even if the plan is done, because an interrupted call may not have made its change durable.
  return WriteAddressChanges(node.files, node.directory, *changes);
}

// ---- Files in the data directory -----------------------------------------------------------------------------------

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

absl::Status CheckNotInterrupted(FileSystem& files, const std::string& directory, const Names& names) {
  const auto interrupted = ReadRestoreRecord(files, directory + kRestoring);
  if (!interrupted.ok() || !*interrupted) return interrupted.status();
  const std::string& backup = (*interrupted)->backup;
  const char* const without_backup = (*interrupted)->adopts ? "Adopt" : names.continue_alone;
  const std::string operation = backup.empty() ? without_backup : absl::StrCat(names.restore, " ", backup);
  return absl::FailedPreconditionError(absl::StrCat(directory, ": is incomplete; finish it by repeating ", operation));
}

absl::Status NotEmptyError(const StoppedNode& node) {
  return absl::AlreadyExistsError(absl::StrCat(node.directory, ": contains the data of a node, which ",
                                               node.names.restore, " never overwrites; use another directory"));
}

absl::Status CheckUnusedSinceRestore(const StoppedNode& node) {
  const auto finished = ReadRestoreRecord(node.files, RestoredPath(node.directory)).value_or(std::nullopt);
  const absl::StatusOr<DirectoryReport> report = InspectDataDirectory(node.files, node.directory);
  const bool is_unused = finished && report.ok() && report->base.index == finished->index && report->entries.empty();
  return is_unused ? absl::OkStatus() : NotEmptyError(node);
}

Index IndexOfRestoredBackup(FileSystem& files, const std::string& directory) {
  const auto finished = ReadRestoreRecord(files, RestoredPath(directory)).value_or(std::nullopt);
  return finished && !finished->backup.empty() ? finished->index : Index{};
}

Index IndexOfAdoption(FileSystem& files, const std::string& directory) {
  const auto finished = ReadRestoreRecord(files, RestoredPath(directory)).value_or(std::nullopt);
  return finished && finished->adopts ? finished->index : Index{};
}

std::string RestoredPath(const std::string& directory) { return directory + kRestored; }

absl::Status MarkRestored(FileSystem& files, const std::string& directory, const std::string& backup) {
  return files.ReplaceAtomically(RestoredPath(directory), EncodeRestoreRecord({.backup = backup}));
}

absl::StatusOr<SnapshotHeader> ReadBackupHeader(FileSystem& files, const std::string& path,
                                                const RawStateMachine::Format& format) {
  const auto bytes = files.ReadPart(path, 0, kMaxSnapshotFieldBytes + kMaxSnapshotBlockBytes);
  if (!bytes.ok()) return bytes.status();
  SnapshotDecoder decoder(path);
  if (absl::Status status = decoder.Feed(*bytes, [](std::string_view) { return absl::OkStatus(); }); !status.ok())
    return status;
  if (!decoder.has_header()) return decoder.Finish();
  if (absl::Status status = CheckLoadable(decoder.header(), format); !status.ok())
    return absl::FailedPreconditionError(absl::StrCat(path, ": ", status.message()));
  if (!decoder.header().has_state) return absl::DataLossError(path + ": holds no state; use a file from Node::Backup");
  return decoder.header();
}

absl::StatusOr<LogPosition> LoadBackup(FileSystem& files, const std::string& path, RawStateMachine& machine) {
  const absl::StatusOr<SnapshotHeader> header = ReadBackupHeader(files, path, machine.format());
  if (!header.ok()) return header.status();
  StateLoader loader(machine, machine.format(), header->last_included.index, path);
  while (true) {
    const absl::StatusOr<std::string> bytes = files.ReadPart(path, loader.size(), kCopyChunkBytes);
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) break;
    if (absl::Status status = loader.Feed(*bytes); !status.ok()) return status;
  }
  if (absl::Status status = loader.Finish().status(); !status.ok()) return status;
  return header->last_included;
}

}  // namespace offline
}  // namespace raftly
