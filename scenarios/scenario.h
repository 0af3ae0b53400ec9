// A scenario is a script that causes a well-known failure on a test cluster. It shows why a protection (a safety
// mechanism, such as checksums) is needed: the script does no harm with the protection on, but does with it off.
//
//   const Report report = Perform(*FindScenario("split-brain-2011"), {.seed = 7});
//   std::cout << report.text;
//
// To add a scenario, write a function that returns a Scenario, in a file of its own, and add it to Scenarios().
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "chaos/harness/cluster_harness.h"
#include "scenarios/run.h"

namespace raftly {

struct Scenario {
  std::string name;  // name on the command line, such as "split-brain-2011"
  std::string test;  // heading in the report, such as "TestChaosSplitBrain"
  // Names of the failures (see lab/incidents) that this scenario must reproduce. For each failure, the scenario runs
  // once more, without the safety mechanisms that normally prevent that failure.
  std::vector<std::string> incidents;
  // For each of `incidents`, the key of a write that the failure loses or hides. The story of that run highlights the
  // write, and the story of the protected run highlights the first of them.
  std::vector<std::string> watched_keys;
  // Safety mechanisms that are off in every run of this scenario, because they would hide the failure to be shown.
  std::vector<std::string> masks = {};
  std::string why_masked = {};  // how `masks` would hide the failure, in a sentence
  std::string premise;          // what the script does, in a sentence or two
  std::string origin;           // which parts have really happened, and which are constructed
  std::string source;           // the address of the primary source for `origin`
  std::function<void(Run&)> script;
  int nodes = 3;
};

// Returns all scenarios, in display order.
const std::vector<Scenario>& Scenarios();
// Returns nullptr if there is no scenario of this name.
const Scenario* FindScenario(std::string_view name);

struct PerformOptions {
  uint64_t seed = 1;
  bool real = false;   // uses real threads and files instead of the simulator
  bool story = true;   // adds the story of every run to Report::text; only simulated runs have one
  bool trace = false;  // adds the events of every run to Report::text
};

struct Report {
  bool passed = false;
  bool safe_with_protections = false;  // whether the run with the safety mechanisms on passed all checks
  std::vector<bool> violation_found;   // element i is true if Scenario::incidents[i] was reproduced
  std::string verdict;                 // PASS or FAIL, and a summary of the protected run
  std::string text;                    // a section for each run, followed by the verdict
};
Report Perform(const Scenario& scenario, const PerformOptions& options);

Scenario SplitBrain();
Scenario LeaderIsolation();
Scenario TornWrite();
Scenario StaleLog();

}  // namespace raftly
