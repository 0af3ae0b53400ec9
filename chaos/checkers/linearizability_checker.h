// Checks whether a client history is linearizable: whether there is an order of the operations that agrees with their
// times and explains every response.
//
//   const LinearizabilityVerdict verdict = CheckLinearizable(application, history);
//   if (verdict.result == Linearizability::kViolated) std::cerr << verdict.explanation;
//
// The algorithm is the search of Wing and Gong with Lowe's memoization of visited states. It checks each key
// separately, because a system is linearizable exactly if each of its objects is (Herlihy and Wing, locality). Keys
// that occur in the same operation are checked together. A write of unknown outcome may take effect at any time after
// its call, or never. A read of unknown outcome is ignored.
//
// The search for each group of keys gives up after `steps_per_part` steps. There is no time limit, so equal histories
// always give equal verdicts. Concurrent writes and unknown outcomes can make the number of steps grow exponentially.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raftly/sim/any_application.h"

namespace raftly {

enum class Linearizability { kHolds, kViolated, kUnknown };

struct LinearizabilityVerdict {
  Linearizability result = Linearizability::kHolds;
  // If the result is kViolated, this names the affected keys and the operations that contradict each other. If it is
  // kUnknown, this names keys for which the search took too many steps and gave up.
  std::string explanation;
  std::string longest_order;  // continues the explanation of a violation with the operations that fit before it
  // Shows where a violation occurs: the last operations that the checker could put in a valid order, and then the one
  // that did not fit. The values are indexes into the history.
  std::vector<size_t> operations;
  uint64_t steps = 0;
  std::optional<std::string> expected_response;  // what the model expects for the unexplained operation
};

inline constexpr uint64_t kDefaultCheckerSteps = 5'000'000;

// The parts of an application that the search needs. include/raftly/sim/application.h explains the methods with similar
// names.
struct Specification {
  std::function<std::unique_ptr<sim::Model>()> new_model;
  std::function<std::vector<std::string>(const sim::Operation&)> keys_of;
  std::function<std::string(const sim::Operation&)> describe;
};

LinearizabilityVerdict CheckLinearizable(const Specification& specification, const sim::History& history,
                                         uint64_t steps_per_part = kDefaultCheckerSteps);
// Every history counts as linearizable if the application has no model.
LinearizabilityVerdict CheckLinearizable(sim::AnyApplication& application, const sim::History& history);

}  // namespace raftly
