// The part of the health assessment that tells a lost directory and a wrong stored address from a broken network, and
// chooses the command that solves them. Silence alone yields no command, because it may be a partition.
#pragma once

#include <map>
#include <optional>

#include "server/api/health/cluster_problems.h"

namespace raftly {

class MemberProblems {
 public:
  // `leader` is the report of `leader_id`, or null. `seen` and `reports` must outlive this object.
  MemberProblems(const ClusterObservation& seen, const Reports& reports, NodeId leader_id, const NodeReport* leader);

  // Returns why a member that has sent a report does not answer a leader, or nullopt if the report does not show that.
  std::optional<HealthProblem> ExplainSilence(const NodeId& id) const;

  // If `problem` is about a connection, adds the stored address to it, and a command if the member itself names another
  // one.
  void NameAddresses(HealthProblem& problem) const;

 private:
  std::optional<Member> BetterAddressesOf(const NodeId& id) const;
  std::string CommandToReplace(const NodeId& id, const Member& addresses) const;

  const ClusterObservation& seen_;
  const Reports& reports_;
  const NodeId leader_id_;
  const NodeReport* const leader_;
  Members stored_;
};

}  // namespace raftly
