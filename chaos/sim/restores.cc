#include "chaos/sim/restores.h"

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/state_files.h"
#include "chaos/sim/stray_node.h"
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

absl::StatusOr<SnapshotHeader> LoadNewestSnapshot(SimDisk& disk, const std::string& directory,
                                                  RawStateMachine& machine) {
  SnapshotStore store(disk, directory);
  if (absl::Status status = store.List(); !status.ok()) return status;
  if (store.indexes().empty()) return absl::NotFoundError("it has no snapshot");
  const Index index = store.indexes().back();
  StateLoader loader(machine, machine.format(), index, store.PathOf(index));
  const absl::Status status = store.ReadAllBytes(index, 0, [&](std::string_view bytes) { return loader.Feed(bytes); });
  if (!status.ok()) return status;
  return loader.Finish();
}

// A rejected vote and an IdentifyReply are harmless. A node that has no cluster id yet gives them to anybody.
bool IsAcceptance(const absl::StatusOr<Reply>& reply) {
  if (!reply.ok()) return false;
  if (const auto* join = std::get_if<JoinReply>(&*reply)) return join->refusal.empty();
  const auto* vote = std::get_if<VoteReply>(&*reply);
  return vote != nullptr ? vote->granted : !std::holds_alternative<IdentifyReply>(*reply);
}

}  // namespace

// ---- Backups -------------------------------------------------------------------------------------------------------

// Takes the same steps as GET /api/snapshot: a linearizable read, then a snapshot, then the download of its file.
void Restores::TakeBackup(int node) {
  if (!cluster_.up(node)) return;
  const std::string what = absl::StrCat("an operator asks ", cluster_.id(node), " for a backup");
  cluster_.LogTrace(what);
  if (SimObserver* observer = cluster_.observer()) observer->OnFault(0, what);
  const bool& alive = cluster_.alive(node);
  RaftNode& raft = cluster_.node(node);
  auto on_snapshot = [this, &alive, node,
                      committed = safety_checker_.highest_commit()](absl::StatusOr<SnapshotInfo> taken) {
    if (alive && taken.ok()) DownloadBackup(node, taken->last_included.index, committed);
  };
  raft.Read(cluster_.NowOn(node) + std::chrono::seconds(5), [&alive, &raft, on_snapshot](const absl::Status& status) {
    if (alive && status.ok()) raft.TakeSnapshot(on_snapshot);
  });
}

void Restores::DownloadBackup(int node, Index index, Index committed_before) {
  // The client verifies the checksums, and keeps its previous backup if the new one is corrupt.
  const SnapshotStore store(cluster_.disk(node), cluster_.ConfigOf(node).data_dir);
  if (!store.Read(index, [](std::string_view) { return absl::OkStatus(); }).ok()) return;
  absl::StatusOr<std::string> file = cluster_.disk(node).Read(store.PathOf(index));
  if (!file.ok()) return;
  cluster_.LogTrace(absl::StrCat(cluster_.id(node), " provides a backup at index ", index.value));
  if (index < committed_before) {
    return cluster_.ReportViolation({.kind = Violation::kBackupOutdated,
                                     .node = cluster_.id(node),
                                     .index = index,
                                     .other_index = committed_before});
  }
  if (const std::optional<uint64_t> digest = safety_checker_.StateHashAt(index))
    backup_ = {.file = *std::move(file), .index = index, .digest = *digest};
}

std::optional<Restores::Remains> Restores::remains() const {
  if (!backup_) return std::nullopt;
  Remains remains{.backup = *backup_, .highest_commit = safety_checker_.highest_commit(), .nodes = {}};
  for (int node = 0; node < cluster_.size(); ++node) {
    if (!cluster_.up(node) || cluster_.status(node).cluster_id.empty()) continue;
    remains.nodes[node] = {cluster_.ConfigOf(node), cluster_.disk(node).Contents(), cluster_.status(node).incarnation};
  }
  return remains;
}

// ---- Nodes of the old cluster --------------------------------------------------------------------------------------

// A node of the old cluster that nobody has stopped. It keeps its address until a node of the new cluster starts there.
// No request between the two clusters may be accepted, in either direction.
class Restores::OldNode final : public StrayNode {
 public:
  OldNode(Restores& restores, int node, const Remains::Node& remains, uint64_t seed)
      : StrayNode(restores.cluster_, node, remains.files, seed),
        restores_(restores),
        id_(cluster_.id(node)),
        incarnation_(remains.incarnation) {
    NodeConfig config = remains.config;
    config.fresh_ids.incarnation = UniqueId(0, seed);
    config.new_admission_key = [seed, keys = uint64_t{0}]() mutable { return UniqueId(seed, ++keys); };
    // The start fails if faults of the old cluster have damaged the node's files beyond repair.
    if (StartNode(std::move(config)).ok()) cluster_.LogTrace(absl::StrCat(id_, " of the old cluster is still running"));
  }

 private:
  absl::Status Start(Handler handler) override {
    return transport_.Start([this, handler = std::move(handler)](Request&& request, ReplyFn&& reply) {
      const NodeId from = SenderOf(request);
      const auto old = restores_.old_nodes_.find(from);
      if (old == restores_.old_nodes_.end() ||
          !IsSameDirectory(old->second->incarnation_, HeaderOf(request).incarnation))
        reply = ExpectRejection(id_ + " of the old cluster", from + " of the new one", std::move(reply));
      handler(std::move(request), std::move(reply));
    });
  }
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override {
    if (const int node = cluster_.IndexOf(to); node >= 0 && cluster_.up(node))
      done = ExpectRejection(to + " of the new cluster", id_ + " of the old one", std::move(done));
    transport_.Call(to, std::move(request), timeout, std::move(done));
  }
  void Stop() override { transport_.Stop(); }

  ReplyFn ExpectRejection(const std::string& receiver, const std::string& sender, ReplyFn done) {
    return [this, receiver, sender, done = std::move(done)](absl::StatusOr<Reply>&& reply) mutable {
      if (IsAcceptance(reply))
        cluster_.ReportViolation({.kind = Violation::kOtherClusterAdmitted, .node = receiver, .other = sender});
      done(std::move(reply));
    };
  }

  const Restores& restores_;
  const NodeId id_;
  const std::string incarnation_;
};

void Restores::EndOldNode(int node) {
  if (const auto old = old_nodes_.find(cluster_.id(node)); old != old_nodes_.end()) old->second->End();
}

// ---- Restores ------------------------------------------------------------------------------------------------------

Restores::Restores(SimCluster& cluster, SafetyChecker& safety_checker, uint64_t seed)
    : cluster_(cluster), safety_checker_(safety_checker), seed_(seed) {}
Restores::~Restores() = default;

bool Restores::Restore(const Remains& remains) {
  Random random(Mix64(seed_ ^ 0x2e5702e));
  cluster_.ContinueRunsFrom(random.Next() / 2);
  cluster_.LogTrace(absl::StrCat(cluster_.id(0), " restores the backup at index ", remains.backup.index.value));
  cluster_.disk(0).Put(kBackupPath, remains.backup.file);
  absl::Status status = RunRestore(random);
  // Faults of this disk must not strike the backup instead of the node's files.
  status.Update(cluster_.disk(0).Remove(kBackupPath));
  status.Update(cluster_.disk(0).SyncDirectory(request_->directory));
  if (status.ok()) status = CheckRestoredState(remains);
  if (!status.ok()) {
    cluster_.ReportViolation({.kind = Violation::kRestoreFailed, .detail = std::string(status.message())});
    return false;
  }
  for (const auto& [node, files] : remains.nodes) {
    if (node == 0 || !random.Chance(800)) continue;
    old_nodes_[cluster_.id(node)] = std::make_unique<OldNode>(*this, node, files, random.Next());
  }
  return true;
}

// Interrupts the restore up to three times. The operator repeats it only if it has left no file, or if the node refuses
// to start. Even a complete restore is followed by a crash.
absl::Status Restores::RunRestore(Random& random) {
  constexpr uint64_t kSyncsOfARestore = 20;
  for (uint64_t interruptions = random.Below(4);; --interruptions) {
    request_ = DrawRestoreRequest(cluster_.ConfigOf(0), random);
    if (interruptions > 0) cluster_.disk(0).BeginCrash(random.Below(kSyncsOfARestore));
    absl::Status status = cluster_.application().Restore(*cluster_.disk(0).OpenForProcess(), *request_);
    cluster_.disk(0).Fail(random.Chance(700) ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess);
    absl::Status may_start = cluster_.application().CheckMayStart(cluster_.disk(0), request_->directory);
    if (status.ok()) return may_start;
    if (interruptions == 0) return status;
    cluster_.LogTrace(absl::StrCat("the restore is interrupted: ", status.message()));
    if (may_start.ok() && !cluster_.disk(0).List(request_->directory)->empty()) return may_start;
  }
}

// Checks the state with which the first node will start, and makes it the starting point for all other checks.
absl::Status Restores::CheckRestoredState(const Remains& remains) {
  const std::unique_ptr<RawStateMachine> machine = NewScratchMachine(cluster_.application());
  const absl::StatusOr<SnapshotHeader> header = LoadNewestSnapshot(cluster_.disk(0), request_->directory, *machine);
  if (!header.ok())
    return absl::DataLossError(absl::StrCat(cluster_.id(0), " may start, but ", header.status().message()));
  const auto [term, index] = header->last_included;
  if (index <= remains.highest_commit) {
    return absl::DataLossError(absl::StrCat("the log continues after index ", index.value,
                                            ", but the old cluster had reached ", remains.highest_commit.value));
  }
  const uint64_t digest = cluster_.application().DigestAfterRestore(remains.backup.digest, index);
  if (cluster_.application().Digest(*machine) != digest) {
    return absl::DataLossError(
        absl::StrCat("the state differs from that of the old cluster at index ", remains.backup.index.value));
  }
  safety_checker_.OnRestored({index, term, EntryType::kConfig, Bytes(header->configuration)}, digest);
  cluster_.application().OnRestored(*machine, index);
  return absl::OkStatus();
}

void Restores::Repeat(int node) {
  if (request_ && node == 0) cluster_.application().Restore(cluster_.disk(node), *request_).IgnoreError();
}

}  // namespace raftly
