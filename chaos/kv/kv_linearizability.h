// Checks whether a history of operations on the key-value map is linearizable.
//
//   const LinearizabilityVerdict verdict = CheckLinearizable(history);
//   if (verdict.result == Linearizability::kViolated) std::cerr << verdict.explanation;
//
// This file connects MapModel to the search that serves all applications (chaos/checkers/linearizability_checker.h).
// The model needs only what clients saw, so it also works for clusters that do not run in the simulator. In the
// simulator, the search also leaves out the writes that were never committed.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "chaos/checkers/linearizability_checker.h"
#include "chaos/kv/history.h"
#include "raftly/sim/model.h"

namespace raftly {

// Returns the keys that the operation reads or writes, in sorted order.
std::vector<std::string> KeysOf(const Operation& operation);
// Returns the model of a map that holds the puts in `initial`. The operation with the number n must be history[n - 1].
// Both arguments must outlive the model.
std::unique_ptr<sim::Model> NewMapModel(const History& history, const History& initial);

LinearizabilityVerdict CheckLinearizable(const History& history, uint64_t steps_per_part = kDefaultCheckerSteps);

}  // namespace raftly
