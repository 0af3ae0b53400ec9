// Simulates two operator mistakes: replacing a node's data directory with an older copy, and starting a second process
// from a copy of a running node's directory.
#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"
#include "raft/repair/directory_report.h"

namespace raftly {
namespace {

void FillDisk(SimDisk& disk, const SimCluster::DirectoryCopy& copy) {
  disk.Wipe();
  for (const auto& [path, contents] : copy.files) disk.Put(path, contents);
}

}  // namespace

std::optional<SimCluster::DirectoryCopy> SimCluster::CopyDirectory(int node) {
  if (!IsHealthy(node)) return std::nullopt;
  const std::string directory = ConfigOf(node).data_dir;
  const auto report = InspectDataDirectory(disk(node), directory);
  if (!report.ok() || !report->log_status.ok() || !report->members_in_log) return std::nullopt;
  DirectoryCopy copy{.files = disk(node).Contents(),
                     .incarnation = report->hard_state.owner.incarnation,
                     .configuration = report->members_in_log->configuration,
                     .last = report->entries.empty() ? report->base : report->entries.back().position()};
  for (const SnapshotReport& snapshot : report->snapshots) {
    if (!snapshot.status.ok()) return std::nullopt;
    copy.last = std::max(copy.last, snapshot.last_included);
  }
  return copy;
}

// ---- Old copies ----------------------------------------------------------------------------------------------------

bool SimCluster::IsRecognizablyOld(int node, const DirectoryCopy& copy) const {
  if (leader() < 0) return false;
  const NodeStatus now = status(leader());
  const auto has_members = [&](const PeerStatus& peer) { return peer.match >= now.members_index; };
  if (now.members_index > now.commit_index || !std::all_of(now.peers.begin(), now.peers.end(), has_members))
    return false;
  const auto member = now.members->nodes.find(id(node));
  return member != now.members->nodes.end() && IsSameDirectory(member->second.incarnation, copy.incarnation) &&
         copy.last < member->second.held;
}

void SimCluster::RestoreCopy(int node, const DirectoryCopy& copy) {
  RAFTLY_CHECK(!up(node), "the data directory of a running node cannot be replaced");
  LogTrace(absl::StrCat(id(node), " is set back to a copy whose log ends at index ", copy.last.index.value));
  FillDisk(disk(node), copy);
  machines_[node]->old_copy = copy;
  safety_checker_.OnDirectoryLost(node);
}

// Whether the node is running on an old copy of its data directory and has not yet detected that the data is outdated.
bool SimCluster::ActsAsOldCopy(int node) const {
  return has_old_copy(node) && up(node) && status(node).incarnation == machines_[node]->old_copy->incarnation;
}

// ---- Clones --------------------------------------------------------------------------------------------------------

// A second process that runs with a copy of a node's data directory. It sends requests over that node's network links
// and receives the replies. Requests from other nodes still go to the original node.
class SimCluster::Clone : public NodeObserver, public Transport {
 public:
  Clone(SimCluster& cluster, int original, const DirectoryCopy& copy, uint64_t seed)
      : cluster_(cluster),
        name_("a clone of " + cluster.id(original)),
        disk_({}, seed),
        loop_(cluster.scheduler_, NodeRun::ActorOf(original, 0), cluster.settings_.wakeup_latency, {}),
        machine_(cluster.application_.NewStateMachine()),
        transport_(cluster.endpoints_, cluster.id(original), loop_),
        proxy_(transport_, cluster.id(original), cluster.rules(original), loop_, seed) {
    FillDisk(disk_, copy);
    node_ = std::make_unique<RaftNode>(cluster.ConfigOf(original),
                                       Environment{loop_, loop_, loop_, loop_, disk_, *this, seed}, *machine_, this);
  }

  void Run() {
    cluster_.LogTrace(name_ + " starts");
    const absl::Status started = node_->Start();
    if (!started.ok())
      cluster_.ReportViolation(absl::StrCat("recovery: ", name_, " cannot start: ", started.message()));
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
  void OnStep(Time, const RaftCore& core) override {
    if (node_ != nullptr && core.role() == Role::kLeader) cluster_.ReportViolation("clone: " + name_ + " was elected");
  }
  void OnFatal(const absl::Status& why) override {
    cluster_.LogTrace(absl::StrCat(name_, " stops: ", why.message()));
    if (absl::IsAlreadyExists(why)) ++cluster_.clones_stopped_;
  }

  void OnPeerFailureSuspected(PeerFailureFn) override {}
  absl::Status Start(Handler) override { return absl::OkStatus(); }
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override {
    if (cluster_.observer_ != nullptr) cluster_.sending_ = {.content = request};
    proxy_.Call(to, std::move(request), timeout, std::move(done));
    cluster_.sending_.reset();
  }
  void Stop() override { proxy_.Stop(); }

  SimCluster& cluster_;
  const std::string name_;
  SimDisk disk_;
  SimExecutor loop_;
  const std::unique_ptr<StateMachine> machine_;
  InMemTransport transport_;
  NetworkProxy proxy_;
  std::unique_ptr<RaftNode> node_;  // null once the process has ended
};

void SimCluster::StartClone(int node, const DirectoryCopy& copy) {
  machines_[node]->clones.push_back(std::make_shared<Clone>(*this, node, copy, Mix64(seed_ + ++runs_)));
  machines_[node]->clones.back()->Run();
}

void SimCluster::EndClones(int node) {
  for (const auto& clone : machines_[node]->clones) clone->End();
}

}  // namespace raftly
