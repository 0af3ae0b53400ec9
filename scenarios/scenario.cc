#include "scenarios/scenario.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/terminal.h"
#include "chaos/harness/sim_harness.h"
#include "chaos/harness/thread_harness.h"
#include "lab/cli/terminal.h"
#include "lab/course/catalogue.h"
#include "raftly/advanced/check.h"
#include "raftly/advanced/protections.h"
#include "scenarios/traced_harness.h"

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
// A story repeats the beginning of an earlier one if that is shorter than this.
constexpr size_t kMinSkippedSteps = 3;
constexpr const char* kWhatPassMeans =
    "The scenario passes if Raftly is unharmed with its protections on, and harmed with one switched off.";

struct ScenarioResult {
  std::vector<std::pair<std::string, std::string>> summary;
  std::vector<std::string> unmet;
  std::vector<std::string> broken;
  std::vector<Anomaly> anomalies;
  size_t confirmed = 0;  // the number of writes that were acknowledged
  Timeline timeline;
  Story story;
};

// Runs the scenario's script once. Disables the safety mechanisms that are named in `off` or in `scenario.masks`.
ScenarioResult RunOnce(const Scenario& scenario, const std::vector<std::string>& off, const std::string& watched_key,
                       const PerformOptions& options) {
  Experiment experiment{.nodes = scenario.nodes, .timings = options.real ? kRealTimings : Timings{}, .off = off};
  experiment.off.insert(experiment.off.end(), scenario.masks.begin(), scenario.masks.end());
  HarnessOptions setup{.nodes = scenario.nodes, .seed = options.seed, .timings = experiment.timings, .protections = {}};
  for (const std::string& name : experiment.off) {
    RAFTLY_CHECK(DisableProtection(name, setup.protections),
                 "a scenario switches off a protection that does not exist");
  }

  ScenarioResult result;
  KvTrace trace(IdsOf(experiment));
  const bool traced = options.story && !options.real;
  std::unique_ptr<ClusterHarness> harness;
  if (traced) {
    harness = std::make_unique<TracedHarness>(setup, result.timeline, trace);
  } else if (options.real) {
    harness = std::make_unique<ThreadHarness>(setup, result.timeline);
  } else {
    harness = std::make_unique<SimHarness>(setup, result.timeline);
  }
  Run run(*harness, traced ? [&trace](const std::string& clause) { trace.OnFault(0, clause); } : Run::OnTell());
  scenario.script(run);
  if (traced) trace.Add(EventType::kClosing, {});
  if (run.unmet().empty()) run.Examine();
  if (traced) result.story = StoryOf(trace, experiment, watched_key);
  result.summary = run.summary();
  result.unmet = run.unmet();
  result.broken = run.broken();
  result.anomalies = run.anomalies();
  result.confirmed = run.clients.acknowledged().size();
  return result;
}

ScenarioResult RunWithRetries(const Scenario& scenario, const std::vector<std::string>& off,
                              const std::string& watched_key, const PerformOptions& options) {
  ScenarioResult result = RunOnce(scenario, off, watched_key, options);
  for (int attempt = 1; options.real && attempt < kRealAttempts && !result.unmet.empty(); ++attempt) {
    result = RunOnce(scenario, off, watched_key, options);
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
  for (const auto& [key, value] : result.summary) text += Wrapped("  " + key + ": ", value);
  return text;
}

std::string AnomaliesText(const std::vector<Anomaly>& anomalies) {
  std::string text;
  for (const Anomaly& anomaly : anomalies) {
    text += Wrapped("Violated: ", absl::StrCat("the guarantee that ", anomaly.guarantee.rule));
    const size_t shown = std::min(anomaly.evidence.size(), kEvidenceShown);
    for (size_t i = 0; i < shown; ++i) text += Wrapped("  ", anomaly.evidence[i].text, 4);
    if (shown < anomaly.evidence.size()) absl::StrAppend(&text, "  and ", anomaly.evidence.size() - shown, " more\n");
  }
  return text;
}

std::string UnmetText(const ScenarioResult& result) {
  std::string text;
  for (const std::string& what : result.unmet) text += Wrapped("Precondition failed: ", what);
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

// The block that scripts read: the verdict, the results of the protected run, and what has gone wrong in that run.
std::string VerdictText(const Scenario& scenario, const ScenarioResult& result, bool passed) {
  std::string text = absl::StrCat("=== ", scenario.test, " ===\n", passed ? "PASS" : "FAIL", "\n", SummaryText(result));
  for (const std::string& what : result.broken) text += Wrapped("Expectation failed: ", what);
  return absl::StrCat(text, UnmetText(result), AnomaliesText(result.anomalies));
}

std::string IntroductionText(const Scenario& scenario) {
  std::string text = Wrapped("", absl::StrCat(scenario.premise, " ", kWhatPassMeans));
  if (scenario.masks.empty()) return text;
  return absl::StrCat(text, "\n",
                      Wrapped("", absl::StrCat("Another protection, ", ProtectionWords(scenario.masks),
                                               ", is off in every run. ", scenario.why_masked)));
}

std::string Heading(const std::string& title) { return absl::StrCat("\n", Wrapped("---- ", title), "\n"); }

// Tells `story`, except for the steps with which `told` begins too.
std::string StoryText(const Story& story, const Story& told = {}) {
  if (story.steps.empty()) return {};
  const auto first = std::ranges::mismatch(story.steps, told.steps, {}, &StoryStep::text, &StoryStep::text).in1;
  const auto shared = static_cast<size_t>(first - story.steps.begin());
  if (shared < kMinSkippedSteps) return StepsText(story, 0, story.steps.size()) + "\n";
  return absl::StrCat("            This run starts like the first one.\n", StepsText(story, shared, story.steps.size()),
                      "\n");
}

std::string ProtectedRunText(const std::vector<std::string>& protections, const ScenarioResult& result) {
  const std::string outcome =
      NothingLost(result) ? absl::StrCat("All ", result.confirmed,
                                         " confirmed writes are in every log, and no client got a wrong answer.")
                          : "The run failed; the reasons follow the summary.";
  return absl::StrCat(Heading((protections.size() == 1 ? "With the protection: " : "With the protections: ") +
                              ProtectionWords(protections)),
                      StoryText(result.story), Wrapped("  Outcome: ", outcome));
}

std::string UnprotectedRunText(const Incident& incident, const ScenarioResult& result, const Story& told) {
  std::string text =
      Heading("Without the protection: " + ProtectionWords(incident.document.compare)) + StoryText(result.story, told);
  if (!Shows(result, incident)) {
    return absl::StrCat(text, "FAIL: no violation found by the checker of ", incident.document.checker, "\n",
                        UnmetText(result));
  }
  const auto& [guarantee, evidence] = result.anomalies.front();
  return absl::StrCat(text,
                      Wrapped("  Outcome: ", absl::StrCat("As expected, the checkers find ", evidence.size(),
                                                          evidence.size() == 1 ? " violation" : " violations",
                                                          " of the guarantee that ", guarantee.rule, ".")),
                      result.story.steps.empty() ? Wrapped("  Example: ", evidence.front().text) : "",
                      Wrapped("  The missing rule: ", incident.rule, 4));
}

}  // namespace

Report Perform(const Scenario& scenario, const PerformOptions& options) {
  RAFTLY_CHECK(scenario.watched_keys.size() == scenario.incidents.size(), "each incident needs a key to watch");
  Report report;
  const ScenarioResult protected_run = RunWithRetries(scenario, {}, scenario.watched_keys.front(), options);
  report.safe_with_protections = report.passed = NothingLost(protected_run);
  std::vector<std::string> protections;
  std::string unprotected_runs;
  for (size_t i = 0; i < scenario.incidents.size(); ++i) {
    const Incident* incident = FindIncident(scenario.incidents[i]);
    RAFTLY_CHECK(incident != nullptr, "a scenario names an incident that is not in lab/incidents");
    const std::vector<std::string>& off = incident->document.compare;
    protections.insert(protections.end(), off.begin(), off.end());
    const ScenarioResult result = RunWithRetries(scenario, off, scenario.watched_keys[i], options);
    report.violation_found.push_back(Shows(result, *incident));
    report.passed = report.passed && report.violation_found.back();
    absl::StrAppend(&unprotected_runs, UnprotectedRunText(*incident, result, protected_run.story),
                    TraceText(result.timeline, options.trace));
  }
  report.verdict = VerdictText(scenario, protected_run, report.passed);
  report.text =
      absl::StrCat(IntroductionText(scenario), protected_run.story.steps.empty() ? "" : "\n" + LogLegend(),
                   ProtectedRunText(protections, protected_run), TraceText(protected_run.timeline, options.trace),
                   unprotected_runs, Heading("Did this really happen?"), Wrapped("", scenario.origin),
                   "\nSource: ", scenario.source, "\n\n", report.verdict);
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
