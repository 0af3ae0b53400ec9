// Membership of a simulated cluster: nodes that join, are removed, or lose their data directories.
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"

namespace raftly {

void SimCluster::WipeDataDirectory(int node) {
  Machine& machine = *machines_[node];
  machine.disk.Wipe();
  machine.damaged = machine.repair_failed = false;
  machine.lost_directory = true;
  safety_checker_.OnDirectoryLost(node);
}

void SimCluster::Join(int node) {
  Machine& machine = *machines_[node];
  machine.is_deployed = machine.joins = true;
  LogTrace(absl::StrCat(ids_[node], " joins as a new node"));
  Start(node);
}

void SimCluster::LoseDirectory(int node) {
  LogTrace(absl::StrCat(ids_[node], " loses its data directory"));
  WipeDataDirectory(node);
  NotifyProcessEvent(node, SimObserver::Process::kLostDirectory);
}

void SimCluster::Retire(int node) {
  Machine& machine = *machines_[node];
  if (up(node)) Crash(node, SimDisk::Crash::kProcess);
  LogTrace(absl::StrCat(ids_[node], " is shut down permanently"));
  machine.disk.Wipe();
  machine.is_deployed = machine.damaged = machine.lost_directory = false;
  safety_checker_.OnRetired(node);
}

void SimCluster::ChangeMembers(int node, RaftNode::MembersChange change, Duration timeout, Changed done) {
  NodeRun& run = *machines_[node]->run;
  auto on_response = [this, &run, node, done = std::move(done)](const absl::StatusOr<Applied>& begun) {
    if (!run.alive) return;
    if (begun.ok()) LogTrace(absl::StrCat("the membership change requested from ", ids_[node], " has begun"));
    if (done) done(begun);
  };
  run.node->ChangeMembers(std::move(change), run.loop.Now() + timeout, std::move(on_response));
}

}  // namespace raftly
