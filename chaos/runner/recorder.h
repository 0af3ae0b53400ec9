// Runs a seed of a user's application as an experiment of the lab.
#pragma once

#include "chaos/runner/diagnosis.h"
#include "chaos/sim/simulation.h"
#include "chaos/trace/result.h"
#include "raftly/sim/any_application.h"

namespace raftly::sim {

// Runs `experiment` without recording a trace. Requires: experiment.swarm is set.
SimulationResult Simulate(const ApplicationFactory& application, const Experiment& experiment,
                          SimObserver* observer = nullptr);

struct RecordedRun {
  LabResult result;  // contains verdicts only for violated guarantees
  Diagnosis diagnosis;
};

// Runs `experiment`, records its trace, and diagnoses a violation. Requires: experiment.swarm is set.
RecordedRun Record(const ApplicationFactory& application, const Experiment& experiment);

}  // namespace raftly::sim
