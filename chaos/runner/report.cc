#include "chaos/runner/report.h"

#include <algorithm>
#include <cmath>
#include <ostream>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/terminal.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/runner/recorder.h"
#include "chaos/runner/seed.h"
#include "chaos/story/comparison.h"
#include "chaos/story/page_file.h"
#include "chaos/story/shrink.h"

namespace raftly::sim {
namespace {

constexpr const char* kAdviceOnDeterminism =
    "A seed must always give the same run. Look for clocks, random numbers that do not come from the simulator, "
    "addresses, uninitialized memory, global or static variables, threads, and loops over hash tables.";

// Returns the smallest experiment that the shrinker finds with the same violation.
Experiment ShrunkExperiment(const ApplicationFactory& application, const Experiment& experiment) {
  // Most attempts pass, and a run without a trace is many times faster than one with a trace.
  const auto run = [&](const Experiment& attempt, const OnProgress&) {
    const SimulationResult result = Simulate(application, attempt);
    if (result.verdict == Verdict::kSafety) return Record(application, attempt).result;
    return LabResult{.simulator_events = result.events};
  };
  const absl::StatusOr<Shrunk> shrunk = Shrink(experiment, run);
  return shrunk.ok() ? shrunk->experiment : experiment;
}

Comparison TellRun(const Experiment& experiment, const LabResult& result) {
  const LabVerdict& verdict = result.verdicts.front();
  LabDocument document{.title = absl::StrCat("Why seed ", *experiment.swarm, " fails"),
                       .checker = verdict.checker,
                       .experiment = experiment};
  for (const Clue& clue : verdict.finding.clues) {
    const std::string key = absl::StrCat("clue:", document.screens.size() + 1);
    document.screens.push_back({.text = clue.text, .with_protections = true, .step = key});
  }
  return CompareRuns(document, [&](const Experiment&, const OnProgress&) { return result; });
}

// A state may have thousands of values, so a large table keeps only some of the rows that show a difference.
StateTable Condensed(StateTable table) {
  constexpr size_t kMaxRows = 12;
  if (table.rows.size() <= kMaxRows) return table;
  std::erase_if(table.rows, [](const auto& row) { return row.second.front() == row.second.back(); });
  while (table.rows.size() > kMaxRows) table.rows.erase(std::prev(table.rows.end()));
  return table;
}

// Shows each value on a line of its own, for values that are too long for a table.
std::string ListText(const StateTable& table) {
  std::string text;
  for (const auto& [name, cells] : table.rows) {
    absl::StrAppend(&text, "    ", Printable(name), cells.front() == cells.back() ? "\n" : " !\n");
    for (size_t i = 0; i < cells.size(); ++i)
      text += Wrapped(absl::StrFormat("      %-24s", table.columns[i] + ": "), cells[i]);
  }
  return text + "\n";
}

std::string TableText(const StateTable& table) {
  if (table.rows.empty()) return "";
  const auto line = [](const std::string& name, const std::vector<std::string>& cells, const char* mark) {
    return absl::StrFormat("    %-16s %24s %20s%s\n", name, cells.front(), cells.back(), mark);
  };
  const auto fits = [](const auto& row) {
    return row.first.size() <= 16 && row.second.front().size() <= 24 && row.second.back().size() <= 20;
  };
  if (!std::ranges::all_of(table.rows, fits)) return ListText(table);
  std::string text = line("", table.columns, "");
  for (const auto& [name, cells] : table.rows)
    text += line(Printable(name), cells, cells.front() == cells.back() ? "" : " !");
  return text + "\n";
}

std::string StoryText(const Story& story) {
  std::string text;
  for (const StoryStep& step : story.steps) {
    text += Wrapped(absl::StrFormat("%8d ms %s ", std::llround(InMilliseconds(step.time)), step.bad ? "!" : " "),
                    step.text);
  }
  return text + "\n";
}

// The type Report in web/src/api/story.ts describes this JSON.
nlohmann::ordered_json ReportAsJson(const SeedFailure& failure, const Diagnosis& diagnosis) {
  auto rows = nlohmann::ordered_json::array();
  for (const auto& [name, values] : diagnosis.states.rows) rows.push_back({{"name", name}, {"values", values}});
  return {{"replay", failure.replay},
          {"states", {{"columns", diagnosis.states.columns}, {"rows", rows}}},
          {"advice", diagnosis.advice}};
}

}  // namespace

void ExplainFailure(const ApplicationFactory& application, const RunOptions& options, SeedFailure& failure,
                    const std::optional<Violation>& violation, std::ostream& out) {
  // The story replaces the checker's list of the operations that precede a violation of linearizability.
  std::string text = failure.violation;
  if (violation && violation->kind == Violation::kNotLinearizable && failure.kind == ExitCode::kSafety)
    text.resize(text.size() - violation->context.size());
  text = Printable(text);
  for (const auto line : absl::StrSplit(text, '\n')) {
    out << Wrapped(absl::StartsWith(line, "    ") ? "    " : "  ", std::string(line));
  }
  out << "  reproduce: " << failure.replay << "\n" << std::endl;
  if (failure.kind == ExitCode::kNotDeterministic) {
    out << Wrapped("  ", kAdviceOnDeterminism) << "\n";
    return;
  }
  if (failure.kind == ExitCode::kUndecided) {
    out << Wrapped("  ",
                   "The search for an order of the operations has reached its step limit, so the responses are not "
                   "fully checked. KeysOf() and Model::Hash() make the search shorter.")
        << "\n";
    return;
  }
  if (failure.in_later_run) return;
  // The simulator rejects some applications before any node has started, so there is no run to show.
  if (failure.time == Duration(0)) return;
  // Runs without progress are not shrunk, because a run with too few operations would also make no progress.
  Experiment experiment = ExperimentOf(SimulationOf(failure.seed, options), failure.time);
  const bool shrinks = options.shrink && failure.kind == ExitCode::kSafety;
  if (shrinks) {
    out << "  Searching for a shorter run with this failure (--no-shrink skips this) ..." << std::endl;
    experiment = ShrunkExperiment(application, experiment);
  }
  RecordedRun run = Record(application, experiment);
  if (!run.result.has_violation()) {
    out << Wrapped("  ", absl::StrCat("The failure did not occur again. ", kAdviceOnDeterminism)) << "\n";
    return;
  }
  run.diagnosis.states = Condensed(std::move(run.diagnosis.states));
  const Comparison comparison = TellRun(experiment, run.result);
  out << (shrinks ? "  The shortest run found. Its numbers may differ from those above.\n" : "  The run:\n")
      << StoryText(comparison.on.story) << TableText(run.diagnosis.states);
  for (const std::string& paragraph : run.diagnosis.advice) out << Wrapped("  ", paragraph) << "\n";
  if (options.pages.empty()) return;
  out << WritePage(RenderPageFile(comparison, {.report = ReportAsJson(failure, run.diagnosis)}), options, failure);
}

}  // namespace raftly::sim
