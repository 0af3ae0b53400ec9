// Sums up a run for a beginner whose attempt at an exercise has caused no failure.
#pragma once

#include <cstdint>
#include <string>

#include "lab/run/experiment_runner.h"

namespace raftly {

// Returns a few plain sentences that say which nodes led, and what the clients saw. If `focus` is the number of a
// client's write, the sentences also say which nodes have that write. If `focus` is 0, they count all writes.
std::string ReportRun(const Experiment& experiment, const LabResult& result, uint64_t focus);

}  // namespace raftly
