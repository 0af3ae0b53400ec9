#include "chaos/sim/membership_change_plan.h"

#include "chaos/sim/settings.h"
#include "raft/membership/membership_steps.h"

namespace raftly {

absl::StatusOr<Members> Apply(const MembershipChangePlan& plan, Members now) {
  if (!plan.replace.empty()) return ReplaceMember(now, plan.replace, plan.replace, {});
  Configuration& configuration = now.configuration;
  for (const NodeId& node : plan.learn) {
    if (configuration.IsMember(node)) continue;
    configuration.learners.insert(node);
    now.nodes[node] = {};
  }
  for (const NodeId& node : configuration.learners) now.nodes[node].promote |= plan.promote;
  for (const NodeId& node : plan.vote) {
    configuration.learners.erase(node);
    configuration.voters.insert(node);
  }
  for (const NodeId& node : plan.leave) {
    configuration.learners.erase(node);
    configuration.voters.erase(node);
  }
  if (configuration.voters.empty()) return absl::FailedPreconditionError("the cluster would have no voters left");
  if (configuration.voters.size() + configuration.learners.size() > kMaxClusterSize) {
    return absl::FailedPreconditionError("the cluster would have too many members");
  }
  return BuildMembers(configuration, now.nodes);
}

}  // namespace raftly
