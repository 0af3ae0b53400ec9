// Checks that a majority of healthy, connected nodes keeps committing entries, whatever faults the other nodes have.
//
//   LivenessChecker progress(scheduler, cluster, settings, [](std::string violation) { ... });
//   progress.Begin();
//
// The nodes of a healthy majority are running, may vote, and have working disks with free space. All links between them
// work. No other node may prevent them from electing a leader and committing entries, not even a removed node or a
// leader that only some of the nodes can reach (thesis §6.2 and §9.6). This check needs a constant supply of writes;
// see Workload.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "chaos/sim/sim_cluster.h"

namespace raftly {

class LivenessChecker {
 public:
  // Calls `report_violation` at most once, with a description in one sentence. `scheduler` and `cluster` must outlive
  // the checker.
  LivenessChecker(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings,
                  std::function<void(std::string violation)> report_violation);

  void Begin() { Check(); }
  void End() { ended_ = true; }

 private:
  // A minimal set of nodes that is a quorum in all active configurations (MembershipChecker::ActiveConfigurations).
  struct Majority {
    NodeSet set = 0;
    std::vector<int> nodes;
    Time since{};
    uint64_t progress = 0;  // the highest value of ProgressOf since all these nodes became healthy and connected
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
  const std::function<void(std::string)> report_violation_;
  std::vector<QuorumConfig> active_configs_;
  std::vector<Majority> majorities_;
  // For each node: the healthy nodes to which it has working links in both directions, including itself. Empty for a
  // node that is not healthy.
  std::vector<NodeSet> connected_to_;
  struct Reached {
    uint64_t commit = 0;
    uint64_t last = 0;
  };
  std::vector<Reached> reached_;
  bool ended_ = false;
};

}  // namespace raftly
