// Runs an experiment in the simulator and checks which guarantees held.
//
//   const LabResult result = RunExperiment(*ParseExperiment(text));
//   if (result.has_violation()) std::cout << result.trace;
//
// Equal experiments give equal traces, byte for byte, on every machine.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "chaos/guarantees.h"
#include "chaos/sim/simulation.h"
#include "lab/experiment.h"
#include "lab/trace.h"

namespace raftly {

// The guarantee that replaces the checks of availability in runs with random faults.
inline constexpr Guarantee kProgress{"progress", "a majority of healthy, connected nodes keeps committing"};

struct Finding {
  std::string text;            // describes a violation; empty if there is none
  std::vector<size_t> events;  // positions of the events in the trace that prove the violation
  std::string headline = {};   // the damage in one plain sentence; may be empty
  std::vector<Clue> clues = {};
};

struct LabVerdict {
  std::string checker;  // name of the check, such as "linearizability"
  std::string rule;     // the guarantee, in one sentence
  Finding finding;

  bool holds() const { return finding.text.empty(); }
};
nlohmann::ordered_json ToJson(const LabVerdict& verdict);

struct LabResult {
  std::string trace;   // the complete trace document (lab/trace.h)
  TraceEvents events;  // see Trace::notable_events()
  std::vector<LabVerdict> verdicts;
  TraceSummary summary;
  uint64_t faults = 0;  // number of random faults, including skipped ones; 0 unless Experiment::swarm is set
  uint64_t simulator_events = 0;

  bool has_violation() const;
};

// Returns the JSON document that lab/trace.h describes. `cast` maps aliases such as "L" to the ids of nodes.
std::string TraceDocument(const Experiment& experiment, const Trace& trace, const LabResult& result,
                          const Trace::Fields& cast = Trace::Fields::object());

Settings SettingsOf(const Experiment& experiment);
// Returns the experiment that replays a seed of the simulator until its random faults end. If the simulator ran for
// longer than that (`simulated`), the experiment also covers the quiet phase.
Experiment ExperimentOf(const SimulationOptions& options, Duration simulated = {});
// Returns the ids of all nodes: first the initial members, then Experiment::non_members, then Experiment::spares.
std::vector<NodeId> IdsOf(const Experiment& experiment);

// Receives how much of a long task is done, in percent. The numbers never decrease.
using OnProgress = std::function<void(int percent)>;

LabResult RunExperiment(const Experiment& experiment, const OnProgress& on_progress = {});
// Runs an experiment with one particular application. RunExperiment() is the RunFunction of the key-value store.
using RunFunction = std::function<LabResult(const Experiment&, const OnProgress&)>;

}  // namespace raftly
