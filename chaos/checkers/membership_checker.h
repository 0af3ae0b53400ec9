// Checks membership changes (§6), using the configurations in the nodes' logs.
//
//   MembershipChecker members(ids, first, [](Violation violation) { ... });
//   members.OnAppended(entry, "n1", before, held);   // when an entry first appears in any log
//   members.OnCommitted(entry.position());
//
// The main check: if two configurations can be in use at the same time, their quorums must overlap. This applies to the
// last committed configuration and to all later ones that could still commit.
//
// Each configuration must also be a valid successor of the one before it in the log.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "chaos/checkers/quorum_config.h"
#include "chaos/checkers/violation.h"
#include "raftly/types.h"

namespace raftly {

// Returns a configuration as violations show it, such as "{n1,n2,n3}".
std::string InBraces(const Configuration& configuration);

class MembershipChecker {
 public:
  using Held = absl::FunctionRef<bool(LogPosition)>;
  struct Known {
    Configuration configuration;
    QuorumConfig quorum_config;
  };

  MembershipChecker(std::vector<NodeId> ids, const Configuration& first, OnViolation report_violation);

  // Checks that the membership change in `entry` is safe. Call it the first time that any node appends this entry.
  // `before` is the configuration that `node` used until then.
  // The callback `held` must return whether any node, even a stopped one, has the entry at a given log position.
  void OnAppended(const Entry& entry, const NodeId& node, const Configuration& before, Held held);
  // Call this for every committed entry, in log order.
  void OnCommitted(LogPosition position);

  const std::vector<NodeId>& ids() const { return ids_; }
  // Returns the configuration in the entry at `position`, or nullptr if it contains none.
  const Known* At(LogPosition position) const;
  // Returns the last committed configuration up to `index`. Before the first change, this is the initial configuration.
  const Known& CommittedAt(Index index) const;
  const Known& committed() const { return committed_.rbegin()->second; }
  size_t committed_changes() const { return committed_.size() - 1; }
  // Returns the configurations that may be in use: the last committed one, and each later one that is still in the log
  // of some node.
  std::vector<const Known*> ActiveConfigurations(Held held) const;

 private:
  void CheckOverlap(LogPosition position, const Known& known, const NodeId& node, Held held);

  const std::vector<NodeId> ids_;
  const OnViolation report_violation_;
  std::map<LogPosition, Known> appended_;
  LogPosition last_committed_;
  std::map<Index, Known> committed_;  // contains at least the initial configuration, at index 0
};

}  // namespace raftly
