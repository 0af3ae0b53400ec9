// Runs an experiment in the simulator and checks which guarantees held.
//
//   const LabResult result = RunExperiment(*ParseExperiment(text));
//   if (result.has_violation()) std::cout << result.trace;
//
// Equal experiments give equal traces, byte for byte, on every machine.
#pragma once

#include "chaos/trace/result.h"

namespace raftly {

// The RunFunction of the key-value store.
LabResult RunExperiment(const Experiment& experiment, const OnProgress& on_progress = {});

}  // namespace raftly
