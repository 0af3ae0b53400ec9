// Shrinks a failing experiment to a smaller one that violates the same guarantee. It removes scripted actions and
// random faults by delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
// It also tries fewer disabled safety mechanisms, fewer nodes, a shorter run and the default seed.
//
//   const Shrunk shrunk = Shrink(experiment);
//   std::cout << ToJson(shrunk.experiment);
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "lab/experiment.h"
#include "lab/experiment_runner.h"

namespace raftly {

struct Shrunk {
  Experiment experiment;
  std::string checker;  // the checker that reports the violation, in the original and in the smaller experiment
  std::vector<std::string> dropped;  // describes each part that was removed from the experiment
  uint64_t runs = 0;
};

struct ShrinkLimits {
  uint64_t runs = 2000;
  std::chrono::seconds time{20};  // wall-clock limit for shrinking; a run in progress is not interrupted
};

// Searches, within `limits`, for the smallest version of `experiment` that still violates the same guarantee. Returns
// FailedPrecondition if `experiment` violates no guarantee.
absl::StatusOr<Shrunk> Shrink(const Experiment& experiment, const ShrinkLimits& limits = {},
                              const OnProgress& on_progress = {});

}  // namespace raftly
