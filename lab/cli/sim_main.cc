// raftly-sim tests the key-value store with raftly::simulator. Its pages can be edited in a browser, because the lab's
// engine contains the key-value store.
#include <algorithm>
#include <iostream>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "base/json_writer.h"
#include "base/terminal.h"
#include "chaos/kv/restorable_kv_application.h"
#include "chaos/runner/seed.h"
#include "chaos/sim/simulation.h"
#include "chaos/story/shrink.h"
#include "lab/cli/page.h"
#include "lab/course/catalogue.h"
#include "lab/run/experiment_runner.h"
#include "raftly/sim/runner.h"

namespace raftly::sim {
namespace {

constexpr size_t kLinesOfAFailure = 40;

ApplicationFactory ApplicationFor(const RunOptions& options) {
  return FactoryOf<RestorableKvApplication>(options.protections);
}

void ExplainToRaftDevelopers(const RunOptions& options, SeedFailure& failure, std::ostream& out) {
  SimulationOptions simulation = SimulationOf(failure.seed, options);
  const Settings settings = SettingsOf(failure.seed, simulation.members, simulation.bandwidth);
  for (const auto line : absl::StrSplit(failure.violation, '\n')) out << Wrapped("  ", std::string(line), 4);
  out << Wrapped("  settings: ", ToString(settings))
      << Wrapped("  workload: ", KvApplication(ProfileOf(settings), options.protections).DescribeWorkload())
      << "  reproduce: " << failure.replay << std::endl;
  if (failure.kind == ExitCode::kNotDeterministic || failure.kind == ExitCode::kUndecided) return;
  if (!options.trace) {
    simulation.trace = true;
    const std::vector<std::string> trace = RunSimulation(ApplicationFor(options), simulation).trace;
    out << "  the last events:\n";
    for (const std::string& line : std::span(trace).last(std::min(kLinesOfAFailure, trace.size()))) {
      out << "  " << line << "\n";
    }
  }
  if (options.pages.empty() || failure.in_later_run) return;
  Experiment experiment = ExperimentOf(simulation, failure.time);
  if (options.shrink) {
    if (const auto shrunk = Shrink(experiment, RunExperiment); shrunk.ok()) experiment = shrunk->experiment;
  }
  out << WritePage(RenderPage(DocumentOf(experiment)), options, failure);
}

ExitCode RunKeyValueStore(std::vector<std::string> flags) {
  RunOptions options{.max_failures = 0,
                     .pages = "",
                     .replay = "raftly-sim --seed {seed} --trace{flags}",
                     .explain = ExplainToRaftDevelopers};
  const bool experiment = std::erase(flags, "--experiment") + std::erase(flags, "-experiment") > 0;
  const auto early_exit = ReadFlags("raftly-sim", flags, options,
                                    "  --experiment      print the seed as an experiment for raftly-lab, and exit\n");
  if (early_exit) return *early_exit;
  if (!experiment) return RunSeeds(ApplicationFor(options), options, std::cout).exit_code;
  if (options.first_seed != options.last_seed) {
    std::cerr << "raftly-sim: --experiment needs a single seed (--seed N)\n";
    return ExitCode::kUsage;
  }
  std::cout << Dump(ToJson(ExperimentOf(SimulationOf(options.first_seed, options))), 1) << "\n";
  return ExitCode::kPassed;
}

}  // namespace
}  // namespace raftly::sim

int main(int argc, char** argv) { return static_cast<int>(raftly::sim::RunKeyValueStore({argv + 1, argv + argc})); }
