#include "scenarios/scenario.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/harness/sim_harness.h"
#include "chaos/harness/thread_harness.h"
#include "lab/course/catalogue.h"
#include "raftly/advanced/check.h"
#include "raftly/advanced/protections.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Timings for runs on real threads. They are longer than the defaults, so that a busy machine does not cause elections.
constexpr Timings kRealTimings = {.election_timeout = 400ms, .heartbeat = 80ms};
// How many times a scenario is tried when it runs on real threads instead of in the simulator. It is tried again if it
// fails to set up the situation that it tests, for example because of an unexpected election.
constexpr int kRealAttempts = 4;
// Maximum number of violations to print for each guarantee. The others are only counted.
constexpr size_t kEvidenceShown = 3;

struct ScenarioResult {
  std::vector<std::pair<std::string, std::string>> summary;
  std::vector<std::string> unmet;
  std::vector<std::string> broken;
  std::vector<Anomaly> anomalies;
  Timeline timeline;
};

std::unique_ptr<ClusterHarness> NewHarness(const HarnessOptions& options, bool real, Timeline& timeline) {
  if (real) return std::make_unique<ThreadHarness>(options, timeline);
  return std::make_unique<SimHarness>(options, timeline);
}

// Runs the scenario's script once. Disables the safety mechanisms that are named in `off` or in `scenario.masks`.
ScenarioResult RunOnce(const Scenario& scenario, const std::vector<std::string>& off, const PerformOptions& options) {
  HarnessOptions setup{.nodes = scenario.nodes, .seed = options.seed, .timings = {}, .protections = {}};
  if (options.real) setup.timings = kRealTimings;
  for (const auto* names : {&scenario.masks, &off}) {
    for (const std::string& name : *names) {
      RAFTLY_CHECK(DisableProtection(name, setup.protections),
                   "a scenario switches off a protection that does not exist");
    }
  }

  ScenarioResult result;
  const auto harness = NewHarness(setup, options.real, result.timeline);
  Run run(*harness);
  scenario.script(run);
  if (run.unmet().empty()) run.Examine();
  result.summary = run.summary();
  if (!scenario.masks.empty()) result.summary.emplace_back("off_in_every_run", absl::StrJoin(scenario.masks, ", "));
  result.unmet = run.unmet();
  result.broken = run.broken();
  result.anomalies = run.anomalies();
  return result;
}

ScenarioResult RunWithRetries(const Scenario& scenario, const std::vector<std::string>& off,
                              const PerformOptions& options) {
  ScenarioResult result = RunOnce(scenario, off, options);
  for (int attempt = 1; options.real && attempt < kRealAttempts && !result.unmet.empty(); ++attempt) {
    result = RunOnce(scenario, off, options);
  }
  return result;
}

// ---- Verdicts and reports ------------------------------------------------------------------------------------------

bool NothingLost(const ScenarioResult& result) {
  return result.unmet.empty() && result.broken.empty() && result.anomalies.empty();
}

// Whether the run reproduced the failure that `incident` describes.
bool Shows(const ScenarioResult& result, const Incident& incident) {
  return result.unmet.empty() &&
         std::any_of(result.anomalies.begin(), result.anomalies.end(),
                     [&](const Anomaly& anomaly) { return anomaly.guarantee.name == incident.document.checker; });
}

std::string SummaryText(const ScenarioResult& result) {
  std::string text = "Summary:\n";
  for (const auto& [key, value] : result.summary) absl::StrAppend(&text, "  ", key, ": ", value, "\n");
  return text;
}

std::string AnomaliesText(const std::vector<Anomaly>& anomalies) {
  std::string text;
  for (const Anomaly& anomaly : anomalies) {
    absl::StrAppend(&text, "Violated: the guarantee that ", anomaly.guarantee.rule, "\n");
    const size_t shown = std::min(anomaly.evidence.size(), kEvidenceShown);
    for (size_t i = 0; i < shown; ++i) absl::StrAppend(&text, "  ", anomaly.evidence[i].text, "\n");
    if (shown < anomaly.evidence.size()) absl::StrAppend(&text, "  and ", anomaly.evidence.size() - shown, " more\n");
  }
  return text;
}

std::string UnmetText(const ScenarioResult& result) {
  std::string text;
  for (const std::string& what : result.unmet) absl::StrAppend(&text, "Precondition failed: ", what, "\n");
  return text;
}

std::string TraceText(const Timeline& timeline, bool wanted) {
  if (!wanted) return {};
  std::string text = "Trace:\n";
  for (const Observation& seen : timeline.observations()) {
    absl::StrAppendFormat(&text, "  %10.6fs  %s\n", static_cast<double>(seen.at.time_since_epoch().count()) / 1e9,
                          seen.what);
  }
  return text;
}

std::string ProtectedRunText(const Scenario& scenario, const ScenarioResult& result, bool passed, bool trace) {
  std::string text = absl::StrCat("=== ", scenario.test, " ===\n", passed ? "PASS" : "FAIL", "\n", SummaryText(result));
  for (const std::string& what : result.broken) absl::StrAppend(&text, "Expectation failed: ", what, "\n");
  return absl::StrCat(text, UnmetText(result), AnomaliesText(result.anomalies), TraceText(result.timeline, trace));
}

std::string UnprotectedRunText(const Scenario& scenario, const Incident& incident, const ScenarioResult& result,
                               bool passed, bool trace) {
  return absl::StrCat(
      "\n=== ", scenario.test, " without ", absl::StrJoin(incident.document.compare, ", "), " ===\n",
      passed ? "PASS: the expected violation was found\n"
             : absl::StrCat("FAIL: no violation found by the checker of ", incident.document.checker, "\n"),
      "Rule: ", incident.rule, "\n", UnmetText(result), AnomaliesText(result.anomalies), SummaryText(result),
      TraceText(result.timeline, trace), "Incident: ", incident.document.title, ". ", incident.happened,
      " (make lab: /lab/", incident.name, ")\n");
}

}  // namespace

Report Perform(const Scenario& scenario, const PerformOptions& options) {
  Report report;
  const ScenarioResult protected_run = RunWithRetries(scenario, {}, options);
  report.safe_with_protections = report.passed = NothingLost(protected_run);
  report.text = ProtectedRunText(scenario, protected_run, report.safe_with_protections, options.trace);
  for (const std::string& name : scenario.incidents) {
    const Incident* incident = FindIncident(name);
    RAFTLY_CHECK(incident != nullptr, "a scenario names an incident that is not in lab/incidents");
    const ScenarioResult result = RunWithRetries(scenario, incident->document.compare, options);
    const bool shown = Shows(result, *incident);
    report.violation_found.push_back(shown);
    report.passed = report.passed && shown;
    absl::StrAppend(&report.text, UnprotectedRunText(scenario, *incident, result, shown, options.trace));
  }
  if (!scenario.remark.empty()) absl::StrAppend(&report.text, "\n", scenario.remark, "\n");
  return report;
}

const std::vector<Scenario>& Scenarios() {
  static const auto& scenarios = *new std::vector<Scenario>{SplitBrain(), LeaderIsolation(), TornWrite(), StaleLog()};
  return scenarios;
}

const Scenario* FindScenario(std::string_view name) {
  for (const Scenario& scenario : Scenarios()) {
    if (scenario.name == name) return &scenario;
  }
  return nullptr;
}

}  // namespace raftly
