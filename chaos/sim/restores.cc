// Simulates backups and restores, and checks the promises of docs/operations/backup.md:
// - A backup contains every write that was committed before the request, whichever node provides it.
// - A restored cluster has the state of the backup, and repeats no log index of the old cluster.
// - After an interrupted restore, the node cannot start until the restore has been repeated.
// - Repeating a finished restore keeps the node's data.
// - The nodes of the old cluster cannot mix with the new one, even if they keep running at the same addresses.
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"
#include "raft/state/state_loader.h"
#include "raft/storage/snapshot_store.h"

namespace raftly {
namespace {

constexpr char kBackupPath[] = "backups/raftly.snap";

sim::RestoreRequest DrawRestoreRequest(const NodeConfig& node, Random& random) {
  constexpr int64_t kYear2027 = 1'798'761'600'000;
  const uint64_t ids = random.Next();
  return {.node = node.core.self,
          .directory = node.data_dir,
          .backup = kBackupPath,
          .incarnation = UniqueId(1, ids),
          .cluster_id = UniqueId(2, ids),
          // Some machines do not know the time.
          .wall_clock_ms = random.Chance(200) ? 0 : random.Between(kYear2027, 2 * kYear2027)};
}

absl::StatusOr<SnapshotHeader> LoadNewestSnapshot(SimDisk& disk, const std::string& directory, StateMachine& machine) {
  SnapshotStore store(disk, directory);
  if (absl::Status status = store.List(); !status.ok()) return status;
  if (store.indexes().empty()) return absl::NotFoundError("it has no snapshot");
  const Index index = store.indexes().back();
  StateLoader loader(machine, machine.format(), index, store.PathOf(index));
  const absl::Status status = store.ReadAllBytes(index, 0, [&](std::string_view bytes) { return loader.Feed(bytes); });
  if (!status.ok()) return status;
  return loader.Finish();
}

// A rejected vote is harmless. A node that has no cluster id yet gives this answer to anybody.
bool IsAcceptance(const absl::StatusOr<Reply>& reply) {
  const auto* vote = reply.ok() ? std::get_if<VoteReply>(&*reply) : nullptr;
  return reply.ok() && (vote == nullptr || vote->granted);
}

}  // namespace

// ---- Backups -------------------------------------------------------------------------------------------------------

// Takes the same steps as GET /api/snapshot: a linearizable read, then a snapshot, then the download of its file.
void SimCluster::TakeBackup(int node) {
  if (!up(node)) return;
  const std::string what = absl::StrCat("an operator asks ", id(node), " for a backup");
  LogTrace(what);
  if (observer_ != nullptr) observer_->OnFault(0, what);
  NodeRun& run = *machines_[node]->run;
  auto on_snapshot = [this, &run, committed = safety_checker_.highest_commit()](absl::StatusOr<SnapshotInfo> taken) {
    if (run.alive && taken.ok()) DownloadBackup(run.index, taken->last_included.index, committed);
  };
  run.node->Read(run.loop.Now() + std::chrono::seconds(5), [&run, on_snapshot](const absl::Status& status) {
    if (run.alive && status.ok()) run.node->TakeSnapshot(on_snapshot);
  });
}

void SimCluster::DownloadBackup(int node, Index index, Index committed_before) {
  // The client verifies the checksums, and keeps its previous backup if the new one is corrupt.
  const SnapshotStore store(disk(node), ConfigOf(node).data_dir);
  if (!store.Read(index, [](std::string_view) { return absl::OkStatus(); }).ok()) return;
  absl::StatusOr<std::string> file = disk(node).Read(store.PathOf(index));
  if (!file.ok()) return;
  LogTrace(absl::StrCat(id(node), " provides a backup at index ", index.value));
  if (index < committed_before) {
    return ReportViolation(absl::StrCat("backup: the backup from ", id(node), " ends at index ", index.value,
                                        ", but index ", committed_before.value, " was committed before the request"));
  }
  if (const std::optional<uint64_t> digest = safety_checker_.StateHashAt(index))
    backup_ = {.file = *std::move(file), .index = index, .digest = *digest};
}

std::optional<SimCluster::Remains> SimCluster::remains() const {
  if (!backup_) return std::nullopt;
  Remains remains{.backup = *backup_, .highest_commit = safety_checker_.highest_commit(), .nodes = {}};
  for (int node = 0; node < size(); ++node) {
    if (!up(node) || status(node).cluster_id.empty()) continue;
    remains.nodes[node] = {ConfigOf(node), machines_[node]->disk.Contents(), status(node).incarnation};
  }
  return remains;
}

// ---- Nodes of the old cluster --------------------------------------------------------------------------------------

// A node of the old cluster that nobody has stopped. It keeps its address until a node of the new cluster starts there.
// No request between the two clusters may be accepted, in either direction.
class SimCluster::OldNode : public Transport {
 public:
  OldNode(SimCluster& cluster, int node, const Remains::Node& remains, uint64_t seed)
      : cluster_(cluster),
        id_(cluster.id(node)),
        incarnation_(remains.incarnation),
        disk_({}, seed),
        loop_(cluster.scheduler_, NodeRun::ActorOf(node, 0), cluster.settings_.wakeup_latency, {}),
        machine_(cluster.application_.NewStateMachine()),
        transport_(cluster.endpoints_, id_, loop_) {
    for (const auto& [path, contents] : remains.files) disk_.Put(path, contents);
    NodeConfig config = remains.config;
    config.fresh_ids.incarnation = UniqueId(0, seed);
    config.new_admission_key = [seed, keys = uint64_t{0}]() mutable { return UniqueId(seed, ++keys); };
    node_ = std::make_unique<RaftNode>(std::move(config), Environment{loop_, loop_, loop_, loop_, disk_, *this, seed},
                                       *machine_, nullptr);
  }

  // The start fails if faults of the old cluster have damaged the node's files beyond repair.
  void Run() {
    if (node_->Start().ok()) cluster_.LogTrace(absl::StrCat(id_, " of the old cluster is still running"));
  }
  void End() {
    const std::unique_ptr<RaftNode> ending = std::move(node_);
    if (ending == nullptr) return;
    loop_.Die();
    ending->Stop([] {});
    while (loop_.RunPendingTask()) {
    }
    loop_.Discard();
  }

 private:
  absl::Status Start(Handler handler) override {
    return transport_.Start([this, handler = std::move(handler)](Request&& request, ReplyFn&& reply) {
      const NodeId from = SenderOf(request);
      const OldNode* old = cluster_.machines_[cluster_.IndexOf(from)]->old_node.get();
      if (old == nullptr || !IsSameDirectory(old->incarnation_, HeaderOf(request).incarnation))
        reply = ExpectRejection(id_ + " of the old cluster", from + " of the new one", std::move(reply));
      handler(std::move(request), std::move(reply));
    });
  }
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override {
    if (const int node = cluster_.IndexOf(to); node >= 0 && cluster_.up(node))
      done = ExpectRejection(to + " of the new cluster", id_ + " of the old one", std::move(done));
    transport_.Call(to, std::move(request), timeout, std::move(done));
  }
  void OnPeerFailureSuspected(PeerFailureFn) override {}
  void Stop() override { transport_.Stop(); }

  ReplyFn ExpectRejection(const std::string& receiver, const std::string& sender, ReplyFn done) {
    return [this, receiver, sender, done = std::move(done)](absl::StatusOr<Reply>&& reply) mutable {
      if (IsAcceptance(reply))
        cluster_.ReportViolation(absl::StrCat("restore: ", receiver, " accepted a request from ", sender));
      done(std::move(reply));
    };
  }

  SimCluster& cluster_;
  const NodeId id_;
  const std::string incarnation_;
  SimDisk disk_;
  SimExecutor loop_;
  const std::unique_ptr<StateMachine> machine_;
  InMemTransport transport_;
  std::unique_ptr<RaftNode> node_;  // null once the process has ended
};

void SimCluster::EndOldNode(int node) {
  if (machines_[node]->old_node != nullptr) machines_[node]->old_node->End();
}

// ---- Restores ------------------------------------------------------------------------------------------------------

bool SimCluster::Restore(const Remains& remains) {
  Random random(Mix64(seed_ ^ 0x2e5702e));
  // The ids of data directories are derived from this counter, and must differ from those of the old cluster.
  runs_ = random.Next() / 2;
  LogTrace(absl::StrCat(id(0), " restores the backup at index ", remains.backup.index.value));
  disk(0).Put(kBackupPath, remains.backup.file);
  absl::Status status = RunRestore(random);
  // Faults of this disk must not strike the backup instead of the node's files.
  status.Update(disk(0).Remove(kBackupPath));
  status.Update(disk(0).SyncDirectory(restore_request_->directory));
  if (status.ok()) status = CheckRestoredState(remains);
  if (!status.ok()) {
    ReportViolation(absl::StrCat("restore: ", status.message()));
    return false;
  }
  for (const auto& [node, files] : remains.nodes) {
    if (node == 0 || !random.Chance(800)) continue;
    machines_[node]->old_node = std::make_shared<OldNode>(*this, node, files, random.Next());
    machines_[node]->old_node->Run();
  }
  return true;
}

// Interrupts the restore up to three times. The operator repeats it only if it has left no file, or if the node refuses
// to start. Even a complete restore is followed by a crash.
absl::Status SimCluster::RunRestore(Random& random) {
  constexpr uint64_t kSyncsOfARestore = 20;
  for (uint64_t interruptions = random.Below(4);; --interruptions) {
    restore_request_ = DrawRestoreRequest(ConfigOf(0), random);
    if (interruptions > 0) disk(0).BeginCrash(random.Below(kSyncsOfARestore));
    absl::Status status = application_.Restore(*disk(0).OpenForProcess(), *restore_request_);
    disk(0).Fail(random.Chance(700) ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess);
    const absl::Status may_start = application_.CheckMayStart(disk(0), restore_request_->directory);
    if (status.ok()) return may_start;
    if (interruptions == 0) return status;
    LogTrace(absl::StrCat("the restore is interrupted: ", status.message()));
    if (may_start.ok() && !disk(0).List(restore_request_->directory)->empty()) return may_start;
  }
}

// Checks the state with which the first node will start, and makes it the starting point for all other checks.
absl::Status SimCluster::CheckRestoredState(const Remains& remains) {
  const std::unique_ptr<StateMachine> machine = application_.NewStateMachine();
  const absl::StatusOr<SnapshotHeader> header = LoadNewestSnapshot(disk(0), restore_request_->directory, *machine);
  if (!header.ok()) return absl::DataLossError(absl::StrCat(id(0), " may start, but ", header.status().message()));
  const auto [term, index] = header->last_included;
  if (index <= remains.highest_commit) {
    return absl::DataLossError(absl::StrCat("the log continues after index ", index.value,
                                            ", but the old cluster had reached ", remains.highest_commit.value));
  }
  const uint64_t digest = application_.DigestAfterRestore(remains.backup.digest, index);
  if (application_.Digest(*machine) != digest) {
    return absl::DataLossError(
        absl::StrCat("the state differs from that of the old cluster at index ", remains.backup.index.value));
  }
  safety_checker_.OnRestored({index, term, EntryType::kConfig, Bytes(header->configuration)}, digest);
  application_.OnRestored(*machine, index);
  return absl::OkStatus();
}

// The operator forgets to remove -restore from the flags of the first node. If that changed the data directory,
// the safety checker would miss the node's entries and votes.
void SimCluster::RepeatRestore(int node) {
  const Machine& machine = *machines_[node];
  if (!restore_request_ || node != 0 || machine.joins || machine.lost_directory) return;
  application_.Restore(disk(node), *restore_request_).IgnoreError();
}

}  // namespace raftly
