// Shrinks a failing experiment to a smaller one that violates the same guarantee. It removes scripted actions, random
// faults and the operations of random clients by delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating
// Failure-Inducing Input", 2002). It also tries fewer disabled protections, fewer nodes, simpler settings and a shorter
// run. Equal experiments and limits give equal results on every machine.
//
//   const absl::StatusOr<Shrunk> shrunk = Shrink(experiment, run_experiment);
//   if (shrunk.ok()) std::cout << ToJson(shrunk->experiment);
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/trace/experiment.h"
#include "chaos/trace/result.h"

namespace raftly {

// The size of a run up to its violation. The counts include both scripted and random faults and operations.
struct RunSize {
  int nodes = 0;
  uint64_t faults = 0;
  uint64_t operations = 0;
  Duration time{};
};

struct Shrunk {
  Experiment experiment;
  std::string checker;  // the checker that reports the violation, in the original and in the smaller experiment
  std::vector<std::string> dropped;  // describes each part that was removed from the experiment
  uint64_t runs = 0;
  RunSize before;
  RunSize after;
};

// Shrinking starts no further run once it has reached one of these limits.
struct ShrinkLimits {
  uint64_t runs = 2000;
  // One unit of work is an event of the simulator, or 20 bytes of a trace. Both take about the same CPU time.
  uint64_t work = 3'000'000;
};

// Receives the result so far after each run, and an estimate of how much is done. The percentages never decrease.
using OnShrinkProgress = std::function<void(int percent, const Shrunk& so_far)>;

// Searches, within `limits`, for the smallest version of `experiment` that still violates the same guarantee. Returns
// FailedPrecondition if `experiment` violates no guarantee.
absl::StatusOr<Shrunk> Shrink(const Experiment& experiment, const RunFunction& run, const ShrinkLimits& limits = {},
                              const OnShrinkProgress& on_progress = {});

}  // namespace raftly
