// Checks that a majority of healthy, connected nodes keeps committing entries, whatever faults the other nodes have.
//
//   LivenessChecker progress(scheduler, cluster, settings, [](Violation violation) { ... });
//   progress.Begin();
//
// A node is healthy if it is running, may vote, and has a working disk with free space. Nodes are connected if all
// links between them work. Such a majority must elect a leader and commit entries even if a removed node or a partly
// reachable leader disturbs it (thesis §6.2 and §9.6). The check needs clients that keep writing; see Workload.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/checkers/violation.h"
#include "chaos/sim/sim_cluster.h"

namespace raftly {

class LivenessChecker {
 public:
  // Calls `report_violation` at most once, with a description in one sentence. `scheduler` and `cluster` must outlive
  // the checker.
  LivenessChecker(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings, OnViolation report_violation);

  void Begin() { Check(); }
  void End() { ended_ = true; }

  // Returns every smallest majority whose nodes are healthy and connected right now. Works without Begin().
  std::vector<std::vector<int>> HealthyMajorities();

 private:
  // A set of nodes that is just large enough to commit entries. During a membership change, it must be a quorum in both
  // the old and the new configurations.
  struct Majority {
    NodeSet set = 0;
    std::vector<int> nodes;
    Time since{};
    // The highest result of ProgressOf() for this majority. Reset to 0 if one of its nodes is unhealthy or cut off.
    uint64_t progress = 0;
    // How far snapshots for these nodes have got since that progress. A transfer that begins again does not count.
    uint64_t transferred = 0;
  };

  void Check();
  void FindMajorities();
  void Check(Majority& majority);
  bool IsComplete(const Majority& majority) const;
  uint64_t ProgressOf(const Majority& majority) const;
  void SampleNodes();

  SimScheduler& scheduler_;
  SimCluster& cluster_;
  const Duration timeout_;
  const OnViolation report_violation_;
  std::vector<QuorumConfig> active_configs_;
  std::vector<Majority> majorities_;
  // connected_to_[i] is the set of healthy nodes that can exchange messages with node i in both directions, including
  // node i itself. The set is empty if node i is not healthy.
  std::vector<NodeSet> connected_to_;
  struct Reached {
    uint64_t commit = 0;
    uint64_t last = 0;
    uint64_t snapshot_bytes = 0;  // of a snapshot that the node is receiving
  };
  std::vector<Reached> reached_;
  bool ended_ = false;
};

}  // namespace raftly
