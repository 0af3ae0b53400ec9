// Uses the runner's options to build the simulator's input and the replay command for one seed, and to write its page.
#pragma once

#include <cstdint>
#include <string>

#include "chaos/sim/simulation.h"
#include "raftly/sim/runner.h"

namespace raftly::sim {

SimulationOptions SimulationOf(uint64_t seed, const RunOptions& options);
// Returns the shell command that runs the seed again.
std::string ReplayCommand(uint64_t seed, const RunOptions& options);
// Writes `html` to the directory options.pages, sets failure.page, and returns the line that reports the result.
std::string WritePage(const std::string& html, const RunOptions& options, SeedFailure& failure);

}  // namespace raftly::sim
