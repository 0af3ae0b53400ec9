// The result of running an experiment: its trace, and a verdict for each guarantee.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "chaos/checkers/guarantee.h"
#include "chaos/sim/simulation.h"
#include "chaos/trace/experiment.h"
#include "chaos/trace/trace.h"

namespace raftly {

struct Finding {
  std::string text;            // describes a violation; empty if there is none
  std::vector<size_t> events;  // positions of the events in the trace that prove the violation
  std::string headline = {};   // the damage in one plain sentence; may be empty
  std::vector<Clue> clues = {};
  std::optional<Violation> violation = {};  // set if a checker of the simulator has reported the violation
};

struct LabVerdict {
  std::string checker;  // name of the check, such as "linearizability"
  std::string rule;     // the guarantee, in one sentence
  Finding finding;

  bool holds() const { return finding.text.empty(); }
};
nlohmann::ordered_json ToJson(const LabVerdict& verdict);

struct LabResult {
  std::string trace;            // the complete trace document (chaos/trace/trace.h)
  TraceEvents events;           // see Trace::notable_events()
  std::vector<Duration> times;  // see Trace::times()
  std::vector<LabVerdict> verdicts;
  TraceSummary summary;
  uint64_t faults = 0;  // number of random faults, including skipped ones; 0 unless Experiment::swarm is set
  uint64_t simulator_events = 0;

  bool has_violation() const;
};

// Returns the JSON document that chaos/trace/trace.h describes. `cast` maps aliases such as "L" to the ids of nodes.
std::string TraceDocument(const Experiment& experiment, const Trace& trace, const LabResult& result,
                          const nlohmann::ordered_json& cast = nlohmann::ordered_json::object());

Settings SettingsOf(const Experiment& experiment);
// Returns the experiment that replays a seed of the simulator until its random faults end. If the simulator ran for
// longer than that (`simulated`), the experiment also covers the quiet phase.
Experiment ExperimentOf(const SimulationOptions& options, Duration simulated = {});
// Returns the ids of all nodes: first the initial members, then Experiment::non_members, then Experiment::spares.
std::vector<NodeId> IdsOf(const Experiment& experiment);

// Receives how much of a long task is done, in percent. The numbers never decrease.
using OnProgress = std::function<void(int percent)>;

// Runs an experiment with one particular application.
using RunFunction = std::function<LabResult(const Experiment&, const OnProgress&)>;

}  // namespace raftly
