// Starts a node: loads the log and the newest snapshot from its data directory. If they are corrupt, first fetches the
// missing parts from peers (raft/repair/repair.h).
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// How long to wait before retrying the repair of a corrupt log when the disk is full.
constexpr Duration kFullDiskRetry = std::chrono::seconds(1);

}  // namespace

absl::Status RaftNode::Impl::Start() {
  start_report_.started_at = environment_.loop.Now();
  files_may_vanish_ = !absl::IsUnimplemented(environment_.files.Stat(config_.data_dir).status());
  snapshots_->SetCorruptionHandler(NewCorruptionHandler());
  absl::StatusOr<DirectoryContents> found = ReadDirectory();
  if (!found.ok()) return found.status();
  absl::StatusOr<AddressChanges> moved = ReadAddressChanges(environment_.files, config_.data_dir);
  if (!moved.ok()) return moved.status();
  address_changes_ = *std::move(moved);
  if (!found->damage) {
    if (absl::Status status = LoadDirectory(*std::move(found)); !status.ok()) return status;
    if (absl::Status started = StartTransport(); !started.ok()) {
      for (Item& item : inbox_.Close()) Reject(std::move(item));
      return started;
    }
    environment_.loop.Post([self = shared_from_this()] { self->StartParticipating(); });
    return absl::OkStatus();
  }
  if (config_.core.peers.empty() && found->damage->CountOtherMembers(config_.core.self) == 0)
    return found->damage->what;
  repairing_ = true;
  // Tell the application which members the damaged data directory lists, without waiting for the repair. Otherwise it
  // would meanwhile trust the peers from the startup settings, which may include removed nodes.
  const Members in_log =
      WithNewAddresses(BuildMembers(found->damage->configuration, found->damage->members), address_changes_);
  if (observer_ != nullptr && !in_log.nodes.empty()) observer_->OnMembersChanged(in_log);
  published_.Update(environment_.loop.Now(), std::nullopt, [&](NodeStatus& status) {
    status.id = config_.core.self;
    status.members = std::make_shared<const Members>(in_log);
    status.cluster_id = identity_.cluster_id();
    status.incarnation = identity_.incarnation();
    status.timings = config_.core.timings;
  });
  if (absl::Status started = StartTransport(); !started.ok()) return started;
  environment_.loop.Post([self = shared_from_this(), damage = std::make_shared<DirectoryDamage>(*std::move(
                                                         found->damage))] { self->BeginRepair(std::move(*damage)); });
  return absl::OkStatus();
}

absl::Status RaftNode::Impl::StartTransport() {
  environment_.transport.OnPeerFailureSuspected([self = weak_from_this()](const NodeId& peer) {
    if (auto node = self.lock()) node->Enqueue(Input(PeerFailureSuspected{peer}));
  });
  return environment_.transport.Start([self = weak_from_this()](Request&& request, ReplyFn&& reply) {
    const auto node = self.lock();
    if (node == nullptr) return;
    PeerRequest item{std::move(request), std::move(reply)};
    if (!node->repairing_) return node->Enqueue(std::move(item));
    node->environment_.loop.Post([node, item = std::move(item)]() mutable {
      if (node->repair_ == nullptr) return item.reply(RepairingError());
      node->repair_->Serve(item.request, std::move(item.reply));
    });
  });
}

// ---- Data directory ------------------------------------------------------------------------------------------------

absl::StatusOr<RaftNode::Impl::DirectoryContents> RaftNode::Impl::ReadDirectory() {
  const absl::StatusOr<bool> known = identity_.LoadFile();
  if (!known.ok()) return known.status();
  WalOptions wal = config_.wal;
  wal.must_exist = *known;
  auto opened = Wal::Open(environment_.files, config_.data_dir, wal);
  if (absl::IsDataLoss(opened.status())) return AssessDamage(opened.status(), wal);
  if (!opened.ok()) return opened.status();
  if (absl::Status status = identity_.CheckAgainstLog(*opened); !status.ok()) return status;
  absl::StatusOr<std::optional<Snapshots::Info>> snapshot = snapshots_->Open(opened->base);
  if (absl::IsDataLoss(snapshot.status())) {
    opened->log.reset();  // unlocks the directory
    return AssessDamage(snapshot.status(), wal);
  }
  if (!snapshot.ok()) return snapshot.status();
  return DirectoryContents{.opened = *std::move(opened), .snapshot = *std::move(snapshot), .damage = {}};
}

// Finds out which entries are missing, because the log or the snapshot before it is corrupt. If this node's intact data
// contains them, repairs the log immediately.
absl::StatusOr<RaftNode::Impl::DirectoryContents> RaftNode::Impl::AssessDamage(const absl::Status& what,
                                                                               const WalOptions& wal) {
  auto repair = LogRepair::Open(environment_.files, config_.data_dir, wal);
  if (!repair.ok()) return repair.status();
  const auto snapshot = snapshots_->Open(/*log_base=*/{});
  if (!snapshot.ok()) return snapshot.status();
  LogRepair& log = **repair;
  if (*snapshot) log.StartFromSnapshot((*snapshot)->last_included);
  DirectoryDamage damage{.what = what, .log = *std::move(repair)};
  damage.fragments = log.fragments();
  damage.snapshot = snapshot->value_or(Snapshots::Info{});
  for (const LogFragment& fragment : damage.fragments) damage.CollectClusterInfo(fragment.entries);
  CollectClusterInfoFromSnapshots(damage);
  if (log.may_have_forgotten()) {
    // This node may have lost votes or entries, so it must not vote until a membership change admits it again. The
    // other voters have to commit that change, so give up if they are too few to form a majority.
    const auto is_other = [this](const NodeId& voter) { return voter != config_.core.self; };
    const bool can_be_admitted =
        damage.members.empty() ? config_.core.peers.size() >= 2 : HasQuorum(damage.configuration, is_other);
    if (!config_.members_may_change || !can_be_admitted) return what;
    identity_.BeginNextIncarnation(log.hard_state());
  }
  if (!log.complete()) return DirectoryContents{.opened = {}, .snapshot = {}, .damage = std::move(damage)};
  if (observer_ != nullptr) {
    observer_->OnRepair(damage.Describe());
    observer_->OnRepair({.what = RepairEvent::Phase::kFetched, .peer = config_.core.self});
  }
  start_report_.log_repaired = true;
  if (log.replaced_from()) start_report_.truncation = LogTruncated{log.replaced_from(), log.replaced(), {}};
  return RepairLog(damage);
}

// Copies the cluster's members from the newest snapshot's header into `damage`. The repair of a corrupt data directory
// can then ask these members for the lost data.
void RaftNode::Impl::CollectClusterInfoFromSnapshots(DirectoryDamage& damage) const {
  const std::optional<SnapshotHeader> header = snapshots_->NewestHeader();
  if (!header) return;
  damage.CollectClusterInfo(
      Entry{header->last_included.index, header->last_included.term, EntryType::kConfig, Bytes(header->configuration)});
}

absl::Status RaftNode::Impl::LoadDirectory(DirectoryContents found) {
  Wal::OpenResult& opened = *found.opened;
  log_sizes_.Append(opened.entries);
  RecoveredState recovered{.hard_state = opened.hard_state, .base = opened.base, .entries = std::move(opened.entries)};
  if (found.snapshot) {
    const Snapshots::Info& snapshot = *found.snapshot;
    // Reset the log if it does not match the snapshot. This happens after a crash during a snapshot's installation.
    if (recovered.StartFromSnapshot(snapshot.last_included, snapshot.size)) {
      if (absl::Status status = opened.log->ResetTo(snapshot.last_included); !status.ok()) return status;
    }
    recovered.configuration = DecodeConfiguration({.type = EntryType::kConfig, .data = Bytes(snapshot.configuration)});
    const absl::StatusOr<bool> learned = identity_.OnSnapshot(snapshot.last_included.index, snapshot.configuration);
    if (!learned.ok()) return learned.status();
    // If the node has just learned its cluster id from the snapshot, save the id. A failed write is harmless, because
    // after a restart the node finds the id in the snapshot again.
    if (*learned) WriteIdentity(environment_.files, config_.data_dir, identity_.identity()).IgnoreError();
    log_sizes_.OnSnapshot(snapshot.last_included.index);
  }
  opened.base = recovered.base;
  opened.entries = std::move(recovered.entries);
  if (observer_ != nullptr) {
    if (start_report_.truncation)
      observer_->OnEvent(environment_.loop.Now(), *std::exchange(start_report_.truncation, std::nullopt));
    if (!identity_.file_damage().ok()) observer_->OnIdentityRebuilt(identity_.file_damage());
    observer_->OnRecovered(opened, environment_.loop.Now() - start_report_.started_at);
    if (found.snapshot) observer_->OnStateLoaded(found.snapshot->last_included);
  }
  recovered.entries = std::move(opened.entries);
  for (const Entry& entry : recovered.entries) RecordConfiguration(entry);
  core_.emplace(config_.core, std::move(recovered), environment_.seed, environment_.loop.Now());
  disk_ = std::make_shared<DiskWriter>(
      environment_, std::move(opened.log), config_.space_retry, observer_,
      DiskWriter::Callbacks{
          .done = [this](WriteId id) { Enqueue(Input(WriteDone{id})); },
          .space =
              [this](DiskSpace space) {
                if (space == DiskSpace::kAvailable) snapshots_->RestoreReserve();
                Enqueue(Input(SpaceChanged{space}));
              },
          .read = [this](LogReadDone read) { Enqueue(Input(std::move(read))); },
          .corrupt = NewCorruptionHandler(),
          .failed =
              [this](const absl::Status& why) {
                if (IsStorageLost(why)) published_.ShowStorageError(std::string(why.message()));
                environment_.loop.Post([self = shared_from_this(), why] { self->Halt(why); });
              },
      });
  if (found.snapshot) member_table_.Record(found.snapshot->last_included.index, found.snapshot->configuration);
  UpdateMembers();
  if (observer_ != nullptr) observer_->OnInputsHandled(*core_);
  Publish();
  published_.SetLog(disk_);
  inbox_.Open();
  return absl::OkStatus();
}

void RaftNode::Impl::StartParticipating() {
  if (std::exchange(start_report_.log_repaired, false) && observer_ != nullptr)
    observer_->OnRepair({.what = RepairEvent::Phase::kDone});
  if (!halted_ && config_.scrub_interval > Duration(0) && config_.core.protections.scrubbing) {
    scrubber_ = std::make_shared<Scrubber>(environment_, config_.scrub_interval, disk_, snapshots_, observer_);
    scrubber_->Start();
  }
  StartStorageMonitor();
  for (const NodeId& peer : core_->configuration().OtherMembers(config_.core.self)) ProbePeerIdentity(peer);
  ProcessOutput();
}

// ---- Repair --------------------------------------------------------------------------------------------------------

void RaftNode::Impl::BeginRepair(DirectoryDamage damage) {
  if (halted_) return;
  // Prefer the peer addresses found in the log or a snapshot, because those in config_ may be outdated.
  std::map<NodeId, Member> known_members = config_.first_members;
  for (const NodeId& peer : config_.core.peers) known_members[peer];
  for (const auto& [node, member] : damage.members) known_members.insert_or_assign(node, member);
  environment_.transport.SetPeers(AddressesOf(known_members));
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
void RaftNode::Impl::OnFetched(const absl::Status& status, DirectoryDamage damage) {
  if (halted_) return;
  if (absl::IsAborted(status)) return RepairOldCopy(std::string(status.message()), std::move(damage));
  if (!status.ok()) return AbortStart(status);
  environment_.disk.Post([self = shared_from_this(), damage = std::make_shared<DirectoryDamage>(std::move(damage))] {
    absl::StatusOr<DirectoryContents> found = self->RepairLog(*damage);
    self->environment_.loop.Post(
        [self, damage, found = std::make_shared<absl::StatusOr<DirectoryContents>>(std::move(found))] {
          self->OnLogRepaired(std::move(*found), std::move(*damage));
        });
  });
}

// Writes a later incarnation to the identity file, and then continues the repair. When the log is opened afterwards, it
// is older than that file, so the node gives up its vote (NodeIdentity::CheckAgainstLog).
void RaftNode::Impl::RepairOldCopy(const std::string& evidence, DirectoryDamage damage) {
  if (observer_ != nullptr) observer_->OnOldCopy(evidence);
  identity_.AdvanceIncarnation(damage.log->hard_state().owner.incarnation);
  environment_.disk.Post([self = shared_from_this(), identity = identity_.identity(),
                          damage = std::make_shared<DirectoryDamage>(std::move(damage))] {
    const absl::Status written = WriteIdentity(self->environment_.files, self->config_.data_dir, identity);
    self->environment_.loop.Post([self, written, damage] {
      if (self->halted_) return;
      written.ok() ? self->BeginRepair(std::move(*damage)) : self->AbortStart(written);
    });
  });
}

absl::StatusOr<RaftNode::Impl::DirectoryContents> RaftNode::Impl::RepairLog(DirectoryDamage& damage) {
  if (damage.log->complete()) {
    if (absl::Status status = damage.log->Finish(); !status.ok()) return status;
  }
  // Unlock the data directory by clearing `damage`, which owns the lock. ReadDirectory() must take that lock itself.
  damage = {};
  return ReadDirectory();
}

void RaftNode::Impl::OnLogRepaired(absl::StatusOr<DirectoryContents> found, DirectoryDamage damage) {
  if (halted_) return;
  if (absl::IsResourceExhausted(found.status()) && damage.log != nullptr) {
    environment_.loop.PostAt(
        environment_.loop.Now() + kFullDiskRetry,
        [self = shared_from_this(), damage = std::make_shared<DirectoryDamage>(std::move(damage))] {
          self->OnFetched(absl::OkStatus(), std::move(*damage));
        });
    return;
  }
  if (!found.ok()) return AbortStart(found.status());
  if (found->damage) return BeginRepair(*std::move(found->damage));
  if (absl::Status status = LoadDirectory(*std::move(found)); !status.ok()) return AbortStart(status);
  repair_.reset();
  repairing_ = false;
  start_report_.log_repaired = true;
  StartParticipating();
}

void RaftNode::Impl::AbortStart(const absl::Status& why) {
  if (observer_ != nullptr) observer_->OnFatal(why);
  Halt(why);
}

}  // namespace raftly
