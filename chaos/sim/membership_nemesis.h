// Changes the members of a simulated cluster at random while other faults are active. It adds learners, promotes them,
// adds voters directly, removes nodes including the leader, and replaces several nodes at a time.
//
// A node that is added starts with an empty data directory. A removed node keeps running for a while, because it may
// not know that it was removed. Then it is shut down, and its name may be used again.
//
// Each change has its own random seed, so that a run can be repeated without it (see Settings::skipped_faults).
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "chaos/sim/membership_change_plan.h"
#include "chaos/sim/sim_cluster.h"

namespace raftly {

class MembershipNemesis {
 public:
  // The n-th scheduled membership change has the id kFirst + n, which is too high to clash with the id of a fault.
  // To repeat a run without that change, add its id to Settings::skipped_faults.
  static constexpr uint64_t kFirst = 2'000'000;

  // Nothing happens until Begin() is called. Then the settings decide what this class does:
  // - With spare nodes (`spares` > 0), it changes members at random and replaces members that lost their data.
  // - Without spare nodes, it only replaces members that lost their data, and only if `members_may_change` is set.
  MembershipNemesis(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings, uint64_t seed);

  void Begin();
  // Stops requesting random membership changes. A change in progress may still complete, and Reconcile() still works.
  void Stop() { stopped_ = true; }
  // Does what an operator would do: starts new members, and replaces members that lost their data directory. Until
  // Stop() is called, it also shuts down removed nodes at random.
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
  Random random_;  // picks the details of a membership change; reseeded for each change
  int waits_ = 0;
  uint64_t changes_ = 0;
  bool stopped_ = false;
};

}  // namespace raftly
