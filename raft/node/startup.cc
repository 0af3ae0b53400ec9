#include "raft/node/startup.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/repair/offline.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// How long to wait before retrying the repair of a corrupt log when the disk is full.
constexpr Duration kFullDiskRetry = std::chrono::seconds(1);

// Returns the newest members in the log if no entry there names more than one, and otherwise nullopt.
std::optional<Members> MembersIfAlwaysAlone(const Wal::OpenResult& log) {
  Members newest;
  for (const Entry& entry : log.entries) {
    auto members = entry.type == EntryType::kConfig ? DecodeMembers(entry.data.view()) : std::nullopt;
    if (members) newest = *std::move(members);
    if (newest.nodes.size() > 1) return std::nullopt;
  }
  return newest;
}

// The members in the log take precedence over the configured ones. So a node that began a cluster alone would go on
// serving it beside that of its peers. A cluster that has shrunk may keep its old peers, and a compacted log may hide
// that it has.
absl::Status CheckNotBootstrappedAlone(const NodeConfig& config, FileSystem& files, const Wal::OpenResult& log) {
  const bool names_others = config.first_members.size() > 1 || config.core.joins;
  const std::optional<Members> alone = names_others ? MembersIfAlwaysAlone(log) : std::nullopt;
  if (!alone) return absl::OkStatus();

  const bool is_initial_member = log.base.index ? log.base.index == offline::IndexOfAdoption(files, config.data_dir)
                                                : !alone->nodes.empty() && alone->nodes.begin()->second.incarnation ==
                                                                               log.hard_state.owner.incarnation;
  if (is_initial_member) {
    return absl::FailedPreconditionError(
        config.data_dir +
        ": holds a cluster that this node has bootstrapped alone, but now the node is given peers or told to join; to "
        "be in one cluster with the others, move the directory away; to keep its data instead, stop and empty all "
        "other nodes, start this node without peers and without joining, and let the others join it "
        "(docs/operations/recovery.md#several-clusters)");
  }
  if (!log.base.index || log.base.index != offline::IndexOfRestoredBackup(files, config.data_dir))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      config.data_dir +
      ": was restored as a cluster of one node, but now the node is given peers or told to join; restore one node, and "
      "let the others join (docs/operations/backup.md#restore-a-cluster); start only that one node without peers and "
      "without -join");
}

}  // namespace

absl::Status CheckStateAheadOfLog(const NodeConfig& config, const RecoveredState& recovered) {
  if (recovered.applied.index <= recovered.last().index || !recovered.hard_state.may_vote) return absl::OkStatus();
  std::optional<Configuration> newest = recovered.configuration;
  for (const Entry& entry : recovered.entries) {
    if (auto found = DecodeConfiguration(entry)) newest = std::move(found);
  }
  const bool is_only_voter = newest ? newest->voters == std::set{config.core.self} && newest->outgoing.empty()
                                    : config.core.peers.empty() && !config.core.joins;
  if (!is_only_voter) return absl::OkStatus();
  return absl::DataLossError(absl::StrCat("the state machine's files in ", config.data_dir,
                                          " contain the entries up to index ", recovered.applied.index.value,
                                          ", but the log ends at index ", recovered.last().index.value,
                                          "; bring the newer log back, or keep this state with RecoverAlone"));
}

absl::StatusOr<DirectoryContents> Startup::ReadDirectory() {
  const absl::StatusOr<bool> known = identity_.LoadFile();
  if (!known.ok()) return known.status();
  if (absl::Status status = *known ? CheckClusterOfState() : CheckStateHasLog(); !status.ok()) return status;
  WalOptions wal = config_.wal;
  wal.must_exist = *known;
  auto opened = Wal::Open(environment_.files, config_.data_dir, wal);
  if (absl::IsDataLoss(opened.status())) return AssessDamage(opened.status(), wal);
  if (!opened.ok()) return opened.status();
  if (absl::Status status = identity_.CheckAgainstLog(*opened, snapshots_->application()); !status.ok()) return status;
  if (absl::Status status = CheckNotBootstrappedAlone(config_, environment_.files, *opened); !status.ok())
    return status;
  absl::StatusOr<std::optional<Snapshots::Info>> snapshot = snapshots_->Open(opened->base);
  if (absl::IsDataLoss(snapshot.status())) {
    opened->log.reset();  // unlocks the directory
    return AssessDamage(snapshot.status(), wal);
  }
  if (!snapshot.ok()) return snapshot.status();
  return DirectoryContents{.opened = *std::move(opened), .snapshot = *std::move(snapshot), .damage = {}};
}

absl::Status Startup::CheckClusterOfState() const {
  const std::string& ours = identity_.cluster_id();
  if (stored_.cluster_id.empty() || ours.empty() || stored_.cluster_id == ours) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the state machine's files in ", config_.data_dir, " belong to cluster ", stored_.cluster_id,
                   ", but this node belongs to ", ours, "; move them away, and the node fetches the right state"));
}

// A new log would give the indexes of the stored entries to new commands, which the node would then skip.
absl::Status Startup::CheckStateHasLog() const {
  if (!stored_.position.index) return absl::OkStatus();
  const auto names = environment_.files.List(config_.data_dir);
  if (names.ok() && std::ranges::any_of(*names, [](const std::string& name) { return name.starts_with("raft"); }))
    return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "the state machine's files in ", config_.data_dir, " contain the entries up to index ",
      stored_.position.index.value, ", but the log is missing; bring it back, or join with an empty directory"));
}

// Finds out which entries are missing, because the log or the snapshot before it is corrupt. If this node's intact data
// contains them, repairs the log immediately.
absl::StatusOr<DirectoryContents> Startup::AssessDamage(const absl::Status& what, const WalOptions& wal) {
  auto repair = LogRepair::Open(environment_.files, config_.data_dir, wal);
  if (!repair.ok()) return repair.status();
  const auto snapshot = snapshots_->Open(/*log_base=*/{});
  if (!snapshot.ok()) return snapshot.status();
  LogRepair& log = **repair;
  if (*snapshot) log.StartFromSnapshot((*snapshot)->last_included);
  DirectoryDamage damage{.what = what, .log = *std::move(repair)};
  damage.snapshot = snapshot->value_or(Snapshots::Info{});
  for (const LogFragment& fragment : log.fragments()) damage.CollectClusterInfo(fragment.entries);
  if (const std::optional<SnapshotHeader> header = snapshots_->NewestHeader()) {
    const auto [term, index] = header->last_included;
    damage.CollectClusterInfo(Entry{index, term, EntryType::kConfig, Bytes(header->configuration)});
  }
  for (const LogFragment& fragment : log.searched()) {
    for (const Entry& entry : fragment.entries) damage.CollectSearchedClusterInfo(entry);
  }
  if (log.may_have_forgotten()) {
    // This node may have lost votes or entries, so it must not vote until a membership change admits it again. The
    // other voters have to commit that change, so give up if they are too few to form a majority.
    const auto is_other = [this](const NodeId& voter) { return voter != config_.core.self; };
    const bool can_be_admitted =
        damage.members.empty() ? config_.core.peers.size() >= 2 : HasQuorum(damage.configuration, is_other);
    if (!config_.members_may_change || !can_be_admitted) return what;
    identity_.BeginNextIncarnation(log.hard_state());
  }
  // Without peers, nobody can have a better copy than the searched one.
  const bool is_alone = config_.core.peers.empty() && damage.CountOtherMembers(config_.core.self) == 0;
  while (is_alone && !log.complete() && log.UseSearchedEntries(/*peers_lack_from=*/{})) continue;
  if (!log.complete()) return DirectoryContents{.opened = {}, .snapshot = {}, .damage = std::move(damage)};
  observer_.OnEvent(damage.Describe());
  observer_.OnEvent(RepairEvent{.what = RepairEvent::Phase::kFetched, .peer = config_.core.self});
  repaired_ = true;
  if (log.replaced_from()) truncation_ = LogTruncated{log.replaced_from(), log.replaced(), {}};
  return WriteRepairedLog(damage);
}

// ---- Repair from peers ----------------------------------------------------------------------------------------------

void Startup::RepairFromPeers(DirectoryDamage damage, Done done) {
  done_ = std::move(done);
  Fetch(std::move(damage));
}

void Startup::Serve(const Request& request, ReplyFn reply) {
  if (repair_ == nullptr) return reply(RefusalDuringRepair(request));
  repair_->Serve(request, std::move(reply));
}

void Startup::Stop() {
  stopped_ = true;
  if (repair_ != nullptr) repair_->Stop();
}

void Startup::Fetch(DirectoryDamage damage) {
  if (stopped_) return;
  // Prefer the peer addresses found in the log or a snapshot, because those in config_ may be outdated.
  std::map<NodeId, Member> known_members = config_.first_members;
  for (const NodeId& peer : config_.core.peers) known_members[peer];
  for (const auto& [node, member] : damage.members) known_members.insert_or_assign(node, member);
  environment_.transport.SetPeers(members_.PeerAddresses(known_members, config_.core.self));
  if (repair_ == nullptr) {
    repair_ =
        std::make_shared<Repair>(environment_,
                                 Repair::Config{.self = config_.core.self,
                                                .peers = config_.core.peers,
                                                .call_timeout = config_.call_timeout,
                                                .timeout = config_.repair_timeout,
                                                .chunk_bytes = config_.snapshots.chunk_bytes,
                                                .detects_old_copies = config_.core.protections.old_copy_detection},
                                 identity_, snapshots_, observer_,
                                 [weak = weak_from_this()](const absl::Status& status, DirectoryDamage repaired) {
                                   if (const auto self = weak.lock()) self->OnFetched(status, std::move(repaired));
                                 });
  }
  repair_->Begin(std::move(damage));
}

// Continues the startup after the node has tried to fetch its lost data from peers. On success, writes the repaired log
// to disk and reads the data directory again. On failure, aborts the startup.
void Startup::OnFetched(const absl::Status& status, DirectoryDamage damage) {
  if (stopped_) return;
  if (absl::IsAborted(status)) return RepairOldCopy(std::string(status.message()), std::move(damage));
  if (!status.ok()) return done_(status);
  environment_.disk.Post([self = shared_from_this(), damage = std::make_shared<DirectoryDamage>(std::move(damage))] {
    absl::StatusOr<DirectoryContents> found = self->WriteRepairedLog(*damage);
    self->environment_.loop.Post(
        [self, damage, found = std::make_shared<absl::StatusOr<DirectoryContents>>(std::move(found))] {
          self->OnLogWritten(std::move(*found), std::move(*damage));
        });
  });
}

// Writes a later incarnation to the identity file, and then continues the repair. When the log is opened afterwards, it
// is older than that file, so the node gives up its vote (NodeIdentity::CheckAgainstLog).
void Startup::RepairOldCopy(const std::string& evidence, DirectoryDamage damage) {
  observer_.OnEvent(OldCopyFound{evidence});
  identity_.AdvanceIncarnation(damage.log->hard_state().owner.incarnation);
  environment_.disk.Post([self = shared_from_this(), identity = identity_.identity(),
                          damage = std::make_shared<DirectoryDamage>(std::move(damage))] {
    const absl::Status written = WriteIdentity(self->environment_.files, self->config_.data_dir, identity);
    self->environment_.loop.Post([self, written, damage] {
      if (self->stopped_) return;
      written.ok() ? self->Fetch(std::move(*damage)) : self->done_(written);
    });
  });
}

absl::StatusOr<DirectoryContents> Startup::WriteRepairedLog(DirectoryDamage& damage) {
  if (damage.log->complete()) {
    if (absl::Status status = damage.log->Finish(); !status.ok()) return status;
  }
  // Unlock the data directory by clearing `damage`, which owns the lock. ReadDirectory() must take that lock itself.
  damage = {};
  return ReadDirectory();
}

void Startup::OnLogWritten(absl::StatusOr<DirectoryContents> found, DirectoryDamage damage) {
  if (stopped_) return;
  if (absl::IsResourceExhausted(found.status()) && damage.log != nullptr) {
    environment_.loop.PostAt(
        environment_.loop.Now() + kFullDiskRetry,
        [self = shared_from_this(), damage = std::make_shared<DirectoryDamage>(std::move(damage))] {
          self->OnFetched(absl::OkStatus(), std::move(*damage));
        });
    return;
  }
  if (!found.ok()) return done_(found.status());
  if (found->damage) return Fetch(*std::move(found->damage));
  repair_.reset();
  repaired_ = true;
  done_(std::move(found));
}

}  // namespace raftly
