#include "chaos/story/comparison.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

using Steps = std::vector<StoryStep>;

// Rates how well two steps of different runs match. Scripted actions and the first attempts of clients get by far the
// highest score, because they happen at the same time in both runs.
size_t MatchValue(const StoryStep& a, const StoryStep& b) {
  const auto is_anchor = [](const StoryStep& step) {
    return step.key.starts_with("action:") || (step.key.starts_with("op:") && !absl::StrContains(step.key, "."));
  };
  if (is_anchor(a) || is_anchor(b)) return a.key == b.key ? 4 * kMaxStorySteps : 0;
  if (a.text == b.text) return 3;
  if (a.key == b.key) return 2;
  return a.kind == b.kind && a.kind != "client" ? 1 : 0;
}

// Aligns the steps of two runs so that the sum of MatchValue is highest, like a longest common subsequence. Steps
// without a partner are ordered by time.
std::vector<ComparisonRow> AlignSteps(const Steps& on, const Steps& off) {
  std::vector<std::vector<size_t>> best(on.size() + 1, std::vector<size_t>(off.size() + 1));
  for (size_t i = on.size(); i-- > 0;) {
    for (size_t j = off.size(); j-- > 0;) {
      best[i][j] = std::max({best[i + 1][j], best[i][j + 1], best[i + 1][j + 1] + MatchValue(on[i], off[j])});
    }
  }
  std::vector<ComparisonRow> rows;
  for (size_t i = 0, j = 0; i < on.size() || j < off.size();) {
    const bool can_skip_on = i < on.size() && best[i + 1][j] == best[i][j];
    const bool can_skip_off = j < off.size() && best[i][j + 1] == best[i][j];
    const size_t value = i < on.size() && j < off.size() ? MatchValue(on[i], off[j]) : 0;
    ComparisonRow& row = rows.emplace_back();
    if (value > 0 && best[i + 1][j + 1] + value == best[i][j]) {
      row = {i, j, on[i].text == off[j].text};
    } else if (can_skip_on && (!can_skip_off || on[i].time <= off[j].time)) {
      row.on = i;
    } else {
      row.off = j;
    }
    if (row.on) ++i;
    if (row.off) ++j;
  }
  return rows;
}

// Whether the row shows something that does not happen in the other run. A step may lack a partner merely because the
// other story leaves that partner out.
bool ShowsDifference(const Comparison& comparison, const ComparisonRow& row) {
  const auto is_unique = [](std::optional<size_t> index, const Story& own, const Story& other) {
    if (!index || own.steps[*index].kind == "summary") return false;
    const auto is_same = [&](const std::string& text) { return own.steps[*index].text.starts_with(text); };
    return std::ranges::none_of(other.omitted, is_same);
  };
  return !row.same && (is_unique(row.on, comparison.on.story, comparison.off->story) ||
                       is_unique(row.off, comparison.off->story, comparison.on.story));
}

size_t RowOfStep(const Comparison& comparison, const ToldRun& run, size_t step) {
  const auto shows = [&](const ComparisonRow& row) { return (&run == &comparison.on ? row.on : row.off) == step; };
  return static_cast<size_t>(std::find_if(comparison.rows.begin(), comparison.rows.end(), shows) -
                             comparison.rows.begin());
}

bool HasOutcome(const ToldRun& run, const StoryStep& step, const std::string& outcome) {
  if (outcome.empty()) return true;
  if (outcome == "harm") return step.bad;
  for (const TraceEvent& event : run.result.events) {
    if (std::ranges::count(step.events, event.position) == 0) continue;
    // A client that finds no leader gives up by itself, so no node has refused its request.
    if (event.type == EventType::kCall && !event.Has(field::kNode)) return false;
    if (event.Get(field::kOutcome) == outcome) return true;
  }
  return false;
}

// Finds the step that the sentence `screen` describes, and returns its row in the table that compares both runs. Copies
// `screen.label` to that step. The other run's step in the row gets the label too, if both steps are harmful or both
// are harmless.
std::optional<size_t> PlaceScreen(Comparison& comparison, const Screen& screen) {
  if (!screen.with_protections && !comparison.off) return std::nullopt;
  const ToldRun& run = screen.with_protections ? comparison.on : *comparison.off;
  for (size_t i = 0; i < run.story.steps.size(); ++i) {
    const StoryStep& step = run.story.steps[i];
    if ((step.key != screen.step && step.kind != screen.step) || !HasOutcome(run, step, screen.outcome)) continue;
    const size_t row = RowOfStep(comparison, run, i);
    if (screen.label.empty()) return row;
    const auto label = [&](StoryStep& one) {
      if (one.bad == step.bad) one.label = screen.label;
    };
    if (const auto on = comparison.rows[row].on) label(comparison.on.story.steps[*on]);
    if (const auto off = comparison.rows[row].off) label(comparison.off->story.steps[*off]);
    return row;
  }
  return std::nullopt;
}

DecisiveMoment FindDecisiveMoment(const Comparison& comparison) {
  const Duration margin = comparison.document.experiment.timings.election_timeout;
  const auto around = [&](size_t row, Duration first, Duration last) {
    // A run without a violation may end much earlier than the other. The period shows something of both.
    const auto& steps = comparison.on.story.steps;
    if (!steps.empty() && first > comparison.on.result.times.back()) first = steps.back().time;
    return DecisiveMoment{row, std::max(first - margin, Duration()), last + margin};
  };
  const ToldRun& run = comparison.off && comparison.off->story.bad ? *comparison.off : comparison.on;
  const Steps& steps = run.story.steps;
  for (const StoryVerdict& verdict : run.story.verdicts) {
    if (verdict.steps.empty()) continue;
    const StoryStep& first = steps[*std::min_element(verdict.steps.begin(), verdict.steps.end())];
    const StoryStep& decisive = steps[verdict.steps.back()];
    return around(RowOfStep(comparison, run, verdict.steps.back()), first.time, decisive.until);
  }
  const size_t index = comparison.first_difference.value_or(comparison.rows.size() - 1);
  const ComparisonRow& row = comparison.rows[index];
  const StoryStep& step = row.off ? comparison.off->story.steps[*row.off] : comparison.on.story.steps[*row.on];
  return around(index, step.time, step.until);
}

std::string RunAsJsonText(const ToldRun& run) {
  nlohmann::ordered_json json = {{"outcome", {{"text", run.story.outcome}, {"bad", run.story.bad}}},
                                 {"verdicts", nlohmann::ordered_json::array()},
                                 {"steps", nlohmann::ordered_json::array()}};
  for (const auto& [verdict, steps] : run.story.verdicts) {
    json["verdicts"].push_back(ToJson(verdict));
    if (!verdict.holds()) json["verdicts"].back()["steps"] = steps;
  }
  for (const StoryStep& step : run.story.steps) json["steps"].push_back(ToJson(step));
  return JoinObjects(ObjectWith("trace", run.result.trace), Dump(json));
}

}  // namespace

Comparison CompareRuns(const LabDocument& document, const RunFunction& run_experiment, const OnProgress& on_progress) {
  const int runs = document.compare.empty() ? 1 : 2;
  const auto run = [&](const Experiment& experiment, int finished_runs) {
    return run_experiment(experiment, [&](int percent) {
      if (on_progress && percent % runs == 0) on_progress((100 * finished_runs + percent) / runs);
    });
  };
  Comparison comparison;
  comparison.document = document;
  comparison.on.result = run(document.experiment, 0);
  const Experiment unprotected = Unprotected(document);
  if (!document.compare.empty()) comparison.off = ToldRun{run(unprotected, 1), {}};

  StoryOptions options{.checker = document.checker, .focus = document.focus};
  if (options.focus == 0 && comparison.off) options.focus = FocusOf(comparison.off->result);
  if (options.focus == 0) options.focus = FocusOf(comparison.on.result);
  comparison.on.story = TellStory(document.experiment, comparison.on.result, options);
  const Steps& steps = comparison.on.story.steps;
  if (comparison.off) {
    comparison.off->story = TellStory(unprotected, comparison.off->result, options);
    comparison.rows = AlignSteps(steps, comparison.off->story.steps);
  } else {
    for (size_t i = 0; i < steps.size(); ++i) comparison.rows.push_back({i, std::nullopt, true});
  }

  for (size_t row = comparison.rows.size(); row-- > 0;) {
    if (ShowsDifference(comparison, comparison.rows[row])) comparison.first_difference = row;
    if (const auto on = comparison.rows[row].on) comparison.on.story.steps[*on].number = row + 1;
    if (const auto off = comparison.rows[row].off) comparison.off->story.steps[*off].number = row + 1;
  }
  for (const Screen& screen : document.screens) comparison.screen_rows.push_back(PlaceScreen(comparison, screen));
  if (!comparison.rows.empty()) comparison.decisive = FindDecisiveMoment(comparison);
  return comparison;
}

std::string ToJsonText(const Comparison& comparison) {
  using nlohmann::ordered_json;
  ordered_json json = {
      {"document", ToJson(comparison.document)}, {"rows", ordered_json::array()}, {"screens", ordered_json::array()}};
  for (const ComparisonRow& row : comparison.rows) {
    ordered_json& cells = json["rows"].emplace_back();
    if (row.on) cells["on"] = *row.on;
    if (row.off) cells["off"] = *row.off;
    cells["same"] = row.same;
  }
  for (size_t i = 0; i < comparison.screen_rows.size(); ++i) {
    const Screen& screen = comparison.document.screens[i];
    json["screens"].push_back({{"run", screen.with_protections ? "on" : "off"}, {"text", screen.text}});
    if (comparison.screen_rows[i]) json["screens"].back()["row"] = *comparison.screen_rows[i];
  }
  if (comparison.first_difference) json["first_difference"] = *comparison.first_difference;
  if (const auto& moment = comparison.decisive) {
    json["decisive"] = {
        {"row", moment->row}, {"from", InMilliseconds(moment->from)}, {"to", InMilliseconds(moment->to)}};
  }
  std::string text = Dump(json);
  text.pop_back();
  absl::StrAppend(&text, ",\n\"on\":", RunAsJsonText(comparison.on));
  if (comparison.off) absl::StrAppend(&text, ",\n\"off\":", RunAsJsonText(*comparison.off));
  return text + "}\n";
}

}  // namespace raftly
