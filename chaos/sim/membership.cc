// Membership of a simulated cluster: nodes that join, are removed, or lose their data directories.
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"

namespace raftly {

void SimCluster::WipeDataDirectory(int node) {
  Machine& machine = *machines_[node];
  machine.disk.Wipe();
  machine.old_copy.reset();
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
  if (up(node)) machine.run->stopping = true;
  Crash(node, SimDisk::Crash::kProcess);
  LogTrace(absl::StrCat(ids_[node], " is shut down permanently"));
  machine.disk.Wipe();
  machine.old_copy.reset();
  machine.is_deployed = machine.damaged = machine.lost_directory = false;
  safety_checker_.OnRetired(node);
}

void SimCluster::CheckAdmission(int node) {
  if (!up(node) || StableConfiguration() == nullptr) return;
  const NodeStatus target = status(node);
  const bool knows_all_removals =
      target.members_index &&
      &safety_checker_.members().CommittedAt(target.members_index) == &safety_checker_.members().committed() &&
      target.members->configuration == *StableConfiguration() && target.members->key_changed_by.empty();
  if (!knows_all_removals) return;
  for (int intruder = 0; intruder < size(); ++intruder) {
    if (IsMember(intruder)) continue;
    VoteRequest request{.term = target.term + 1,
                        .candidate = ids_[intruder],
                        .pre_vote = true,
                        .header = {.cluster_id = target.cluster_id}};
    if (up(intruder)) request.header.admission_keys = status(intruder).members->admission_keys;
    endpoints_.Inject(
        ids_[node], request, [this, node, intruder, members = target.members](absl::StatusOr<Reply> reply) {
          // The node must reject a non-member: it must return an error or a reply with term 0. Skip the check if the
          // node has stopped or its member list has changed since the request was sent.
          if (!reply.ok() || !std::get<VoteReply>(*reply).term || !up(node) || status(node).members != members) return;
          ReportViolation(absl::StrCat("admission: ", ids_[node], " accepted a request from ", ids_[intruder],
                                       ", which is not a member"));
        });
  }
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
