// An operator starts, stops, wipes and adds nodes at random, always with the ordinary list of peers and never with
// `join`. Meanwhile links are slow or cut. The run checks the rule of raft/membership/bootstrap_rule.h:
//
// - No empty node helps to bootstrap a cluster while a member of another has been able to answer it since its start.
// - None does so after such a member has spoken to it, until that member has lost its data too.
// - At the end, the operator wipes one node after the other. Once all are empty, they elect a leader.
//
// If empty nodes elect a leader although they have kept the rule, and another node has a log, the run ends without a
// violation (docs/faults.md). It needs a cluster of its own, because the checkers of SimCluster know only one history.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "chaos/checkers/violation.h"
#include "raftly/advanced/messages.h"
#include "raftly/sim/any_application.h"

namespace raftly {

struct BootstrapResult {
  std::optional<Violation> violation;
  bool ended_early = false;
  uint64_t hash = 0;  // of all events
  std::vector<std::string> trace;
};

// `tamper` may change each answer to a vote request or an IdentifyRequest. Tests use it to see the checks fail.
BootstrapResult RunBootstrap(sim::AnyApplication& application, uint64_t seed,
                             const std::function<void(Reply&)>& tamper = nullptr);

}  // namespace raftly
