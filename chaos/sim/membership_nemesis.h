// Changes the members of a simulated cluster at random while other faults are active. It adds learners, promotes them,
// adds voters directly, removes nodes including the leader, and replaces several nodes at a time.
//
// A node that is added starts with an empty data directory. A removed node keeps running for a while, because it may
// not know that it was removed. Then it is shut down, and its name may be used again. Each change has a number and a
// random stream of its own, so that a run can be repeated without it (Settings::skipped_faults).
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "chaos/sim/membership_change_plan.h"
#include "chaos/sim/sim_cluster.h"

namespace raftly {

class MembershipNemesis {
 public:
  // Added to a membership change's number to form its id in Settings::skipped_faults, so that no fault has the same id.
  static constexpr uint64_t kFirst = 2'000'000;

  // Nothing happens until Begin is called. Random membership changes require Settings::spares > 0. If only
  // Settings::members_may_change is set, the nemesis just replaces members that lost their data directory.
  MembershipNemesis(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings, uint64_t seed);

  void Begin();
  // Ends the random changes. A change that was already requested may still complete. Reconcile continues to start new
  // members, and to replace members that lost their data directory.
  void Stop() { stopped_ = true; }
  // Does what an operator would do: starts new members, replaces members that lost their data directory, and shuts down
  // some of the removed nodes. After Stop, removed nodes keep running.
  void Reconcile();

 private:
  void ScheduleNext();
  void Replace(int node);
  void Change();
  MembershipChangePlan Draw(const Configuration& now, const NodeId& leader);

  std::set<NodeId> RandomSubset(std::vector<NodeId> candidates, size_t max_count);
  std::vector<NodeId> UnusedNodes() const;

  SimScheduler& scheduler_;
  SimCluster& cluster_;
  const Settings settings_;
  const uint64_t seed_;
  Random plan_;
  Random random_;  // draws the parameters of a change; seeded again for each change
  uint64_t changes_ = 0;
  bool stopped_ = false;
};

}  // namespace raftly
