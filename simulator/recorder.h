// Runs a seed of a user's application as an experiment of the lab.
#pragma once

#include "chaos/sim/simulation.h"
#include "lab/experiment_runner.h"
#include "simulator/any_application.h"
#include "simulator/diagnosis.h"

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
