// An operator starts, stops, wipes and adds nodes at random, always with the ordinary list of peers and never with
// `join`. Meanwhile links are slow or cut, identity files get lost, and a client writes. The run checks the rule of
// raft/membership/bootstrap_rule.h:
//
// - No empty node helps to bootstrap a cluster while a member of another has been able to answer it since its start.
// - None does so after such a member has spoken to it, until that member has lost its data too.
// - A node that has a command knows its cluster, even without its identity file.
// - At the end, the operator wipes one node after the other. Once all are empty, they elect a leader.
//
// Most runs use InitialClusterState::kAuto, and check more:
//
// - A node that a member has spoken to while it was empty votes for nobody until it is admitted, even after a restart.
// - A node without peers does not bootstrap a cluster while the leader of its earlier one can reach it.
// - Unless the addresses are loopback, every leader has each acknowledged write that any node still has.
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
#include "raftly/advanced/protections.h"

namespace raftly {

struct BootstrapResult {
  std::optional<Violation> violation;
  bool ended_early = false;
  uint64_t hash = 0;  // of all events
  std::vector<std::string> trace;
};

// Whether all protections are on, apart from those of the bootstrap. The checks of this run rely on the others.
bool SuitsBootstrapRun(Protections protections);

// `tamper` may change each answer to a vote request or an IdentifyRequest. Tests use it to see the checks fail.
BootstrapResult RunBootstrap(uint64_t seed, const Protections& protections,
                             const std::function<void(Reply&)>& tamper = nullptr);

}  // namespace raftly
