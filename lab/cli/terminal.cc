#include "lab/cli/terminal.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/terminal.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/protections.h"

namespace raftly {
namespace {

constexpr size_t kTextColumn = 12;

// Draws `entries` as boxes. Two dots stand for entries that are left out.
std::string BoxesText(const std::vector<ShownEntry>& entries, uint64_t commit) {
  std::string text;
  uint64_t previous = 0;
  for (const ShownEntry& entry : entries) {
    const char* mark = entry.focus ? "*" : "";
    const std::string brackets = entry.believed ? "{}" : entry.index <= commit ? "[]" : "()";
    absl::StrAppend(&text, entry.index > previous + 1 ? ".." : "", brackets.substr(0, 1), entry.term,
                    entry.text.empty() ? "" : " ", mark, entry.text, mark, brackets.substr(1));
    previous = entry.index;
  }
  return text;
}

// Draws the node's role and log. If the line would be longer than `width`, drops the oldest entries, but keeps the
// highlighted write as long as the last entry fits beside it.
std::string LogLine(const ShownNode& node, size_t width) {
  const std::string name = absl::StrFormat("%s %-9s ", node.id, node.role == "follower" ? "" : node.role);
  if (node.log.empty()) return name + (node.base > 0 ? "snapshot" : "empty");
  std::vector<ShownEntry> entries = node.log;
  while (entries.size() > 1 && name.size() + BoxesText(entries, node.commit).size() > width) {
    entries.erase(entries.begin() + (entries.front().focus && entries.size() > 2 ? 1 : 0));
  }
  return name + BoxesText(entries, node.commit);
}

std::string LogsText(const StoryStep& step) {
  const std::string indent(kTextColumn + 2, ' ');
  std::string text;
  for (const ShownNode& node : step.nodes) {
    if (node.role != "absent") absl::StrAppend(&text, indent, LogLine(node, kTerminalWidth - indent.size()), "\n");
  }
  return text;
}

std::string RunText(const std::string& heading, const Story& story, size_t first_step) {
  std::string text = absl::StrCat("\n", Wrapped("---- ", heading), StepsText(story, first_step, story.steps.size()),
                                  "\n", Wrapped("  Outcome: ", story.outcome));
  for (const auto& [verdict, steps] : story.verdicts) {
    if (verdict.holds()) continue;
    absl::StrAppend(&text, Wrapped("  Violated: ", absl::StrCat("the guarantee that ", verdict.rule, ".")));
    if (verdict.finding.text != story.outcome) text += Wrapped("    Details: ", verdict.finding.text);
  }
  return text;
}

template <class Item>
std::string MenuText(const std::string& heading, const std::vector<Item>& menu) {
  size_t longest = 0;
  for (const Item& item : menu) longest = std::max(longest, item.name.size());
  std::string text = absl::StrCat("\n", Wrapped("", heading));
  for (const Item& item : menu) {
    text += Wrapped(absl::StrFormat("  %-*s  ", static_cast<int>(longest), item.name), item.text);
  }
  return text;
}

}  // namespace

std::string ProtectionWords(const std::vector<std::string>& names) {
  std::vector<std::string> words;
  for (const Protection& protection : AllProtections()) {
    if (std::count(names.begin(), names.end(), protection.name) > 0) words.emplace_back(protection.words);
  }
  return absl::StrJoin(words, ", ");
}

std::string LogLegend() {
  return Wrapped(
      "",
      "Logs: [2 k=v] is a committed entry from term 2, (2 k=v) is not committed yet, and {2 k=v} is only "
      "believed committed. [2] is a new leader's empty entry. *k=v* is the write to watch, and ! marks damage.");
}

std::string StepsText(const Story& story, size_t begin, size_t end) {
  std::string text;
  std::string logs;
  for (size_t i = begin; i < end; ++i) {
    const StoryStep& step = story.steps[i];
    const std::string prefix =
        absl::StrFormat("%6d ms %s ", step.time / std::chrono::milliseconds(1), step.bad ? "!" : " ");
    text += Wrapped(prefix, absl::StrCat(step.label, " ", step.text));
    if (std::string now = LogsText(step); now != logs) text += logs = now;
  }
  return text;
}

std::string Show(const Comparison& comparison) {
  const auto has_nodes = [](const StoryStep& step) { return !step.nodes.empty(); };
  std::string text = std::ranges::any_of(comparison.on.story.steps, has_nodes) ? LogLegend() : "";
  if (const std::string off = ProtectionWords(comparison.document.experiment.off); !off.empty()) {
    absl::StrAppend(&text, "\n", Wrapped("", absl::StrCat("Protections that are off throughout: ", off, ".")));
  }
  if (!comparison.off) return text + RunText("The run", comparison.on.story, 0);
  const size_t shared =
      static_cast<size_t>(std::ranges::find(comparison.rows, false, &ComparisonRow::same) - comparison.rows.begin());
  const std::string words = ProtectionWords(comparison.document.compare);
  if (shared > 0) absl::StrAppend(&text, "\n---- In both runs\n", StepsText(comparison.off->story, 0, shared));
  return absl::StrCat(text, RunText("Without the protection: " + words, comparison.off->story, shared),
                      RunText("With the protection: " + words, comparison.on.story, shared));
}

std::string Show(const Incident& incident) {
  std::string text = absl::StrCat(Wrapped("==== ", incident.headline), Wrapped("     ", incident.document.title), "\n",
                                  incident.is_real() ? "" : "A constructed example.\n", Wrapped("", incident.happened));
  for (const std::string& source : incident.sources) text += Wrapped("  ", source);
  absl::StrAppend(&text, "\n", Wrapped("", incident.differs), "\n");
  for (const Screen& screen : incident.document.screens)
    text += Wrapped("- ", absl::StrCat(screen.label, " ", screen.text));
  absl::StrAppend(&text, "\n", Wrapped("The rule: ", incident.rule),
                  Wrapped("          ", absl::StrCat("(", absl::StrJoin(incident.paper, ", "), ")")), "\n");
  if (const auto& forbidden = incident.forbidden) {
    absl::StrAppend(&text, "Without the protection, this step breaks Raftly's specification:\n",
                    Wrapped(absl::StrFormat("%6d ms ! ", static_cast<int>(forbidden->at_ms)),
                            absl::StrCat(forbidden->step, " The specification says: ", forbidden->rule)),
                    "\n");
  }
  return text + Show(CompareRuns(incident.document, RunExperiment));
}

std::string Show(const Exercise& exercise) {
  const std::string text = absl::StrCat(Wrapped("==== ", absl::StrCat(exercise.name, ": ", exercise.start.title)), "\n",
                                        Wrapped("", exercise.task));
  if (!exercise.protections.empty()) return text + MenuText("Choose one protection:", exercise.protections);
  const AllowedFaults& allow = exercise.allow;
  const std::string count = allow.count == 1 ? "one fault" : absl::StrCat("up to ", allow.count, " faults");
  return absl::StrCat(text, "\nChoose ", count, ". Write a fault as FAULT[:NODE[,OTHER]]@MOMENT.\n",
                      MenuText("FAULT", allow.faults), MenuText("NODE, OTHER", allow.nodes),
                      MenuText("MOMENT", allow.moments));
}

std::string Show(const Grade& grade) {
  const Comparison comparison = CompareRuns(grade.document, RunExperiment);
  const Story& story = grade.with_protections ? comparison.on.story : comparison.off->story;
  return absl::StrCat(LogLegend(), "\n", StepsText(story, 0, story.steps.size()), "\n", Wrapped("", grade.text));
}

std::string List() {
  size_t longest = 0;
  for (const Incident& incident : Incidents()) longest = std::max(longest, incident.name.size());
  std::string text;
  for (const Incident& incident : Incidents()) {
    text += Wrapped(absl::StrFormat("%-*s  ", static_cast<int>(longest), incident.name), incident.document.title);
  }
  return text;
}

}  // namespace raftly
