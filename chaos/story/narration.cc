#include "chaos/story/narration.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/guarantee.h"
#include "chaos/checkers/violation.h"

namespace raftly {
namespace {

// Returns a plain sentence for the violations that the story would otherwise not show, and nullptr for the others.
const char* PlainViolation(const TraceEvent& finding) {
  const std::string property = finding.Get(field::kProperty);
  if (property == properties::kDisjointQuorums.id)
    return "Two groups with no node in common can now each form a majority.";
  if (property == properties::kExactlyOnce.id) return "The write is applied a second time.";
  if (property == properties::kEqualStates.id)
    return "The data of a node now differs from what the committed entries produce.";
  return finding.Get(field::kChecker) == kAgreement.name ? "Even much later, the cluster has not recovered." : nullptr;
}

void NarrateFinding(Narration& narration, const TraceEvent& event) {
  const char* plain = PlainViolation(event);
  if (plain == nullptr) return;
  DraftStep& step = narration.Continue("violation", event);
  step.damage = plain;
  step.text.Add(step.damage);
}

// Quotes the reports of the checkers if no step shows any damage.
void QuoteFindings(std::vector<DraftStep>& steps, const TraceEvents& events) {
  if (std::any_of(steps.begin(), steps.end(), [](const DraftStep& step) { return !step.damage.empty(); })) return;
  for (const TraceEvent& event : events) {
    if (event.type != EventType::kFinding) continue;
    const auto is_earlier = [&](const DraftStep& step) { return step.events.front() < event.position; };
    DraftStep& step = *steps.emplace(std::partition_point(steps.begin(), steps.end(), is_earlier));
    step.kind = "violation";
    step.time = event.time;
    step.Include(event);
    step.damage = absl::StrCat("A checker reports a violation: ", event.Get(field::kText), ".");
    step.text.Add(step.damage);
  }
}

void InsertClue(std::vector<DraftStep>& steps, const Clue& clue, size_t number) {
  // The clue replaces the general sentence about the same snapshot.
  std::erase_if(steps, [&](const DraftStep& step) {
    return step.kind == "snapshot" && step.events == std::vector{clue.moment.event};
  });
  const auto is_earlier = [&](const DraftStep& step) { return step.events.front() <= clue.moment.event; };
  DraftStep& step = *steps.emplace(std::partition_point(steps.begin(), steps.end(), is_earlier));
  step.kind = "clue";
  step.key = absl::StrCat("clue:", number);
  step.time = step.until = clue.moment.time;
  step.events = {clue.moment.event};
  step.pinned = true;
  step.text.Add(clue.text);
  if (clue.bad) step.damage = clue.text;
}

NodeChange ApplyToView(ReplayedCluster& view, const TraceEvent& event) {
  NodeChange change;
  if (event.Has(field::kNode)) {
    const NodeView& node = view.node(event.Get(field::kNode));
    change = {node.up, node.leads(), node.term, node.vote, node.voters, {}};
  }
  change.lost = view.Apply(event);
  return change;
}

}  // namespace

Focus::Focus(const TraceEvents& events, uint64_t op) : op_(op) {
  // Find the log entries of the write. Other clients may send the same command, so each attempt is matched only with
  // the first new entry that has this command.
  std::string awaited;
  std::set<ViewEntry> seen;
  for (const TraceEvent& event : events) {
    if (event.Get(field::kOp) == op) awaited = event.type == EventType::kCall ? event.Get(field::kText) : "";
    if (event.type != EventType::kLog) continue;
    for (const ViewEntry& entry : EntriesOf(event)) {
      if (!seen.insert(entry).second || entry.command != awaited) continue;
      positions_.emplace(entry.index, entry.term);
      awaited.clear();
    }
  }
}

DraftStep& Narration::Begin(const std::string& kind, const TraceEvent& event) {
  DraftStep& step = steps.emplace_back();
  step.kind = kind;
  step.time = event.time;
  step.Include(event);
  return step;
}

DraftStep& Narration::BeginAction(const std::string& kind, const std::string& key, const TraceEvent& event) {
  ++actions;
  snapshot_told = false;
  DraftStep& step = Begin(kind, event);
  step.key = key;
  step.action = step.pinned = true;
  return step;
}

DraftStep& Narration::Continue(const std::string& kind, const TraceEvent& event) {
  if (steps.empty()) return Begin(kind, event);
  DraftStep& last = steps.back();
  const bool consequence = last.action && last.time == event.time;
  const bool more_of_the_same = last.kind == kind && event.time - last.time <= 2 * experiment.timings.heartbeat;
  if (!consequence && !more_of_the_same) return Begin(kind, event);
  last.Include(event);
  return last;
}

std::span<const TraceEvent> Narration::After(const TraceEvent& event) const {
  return std::span(events).subspan(static_cast<size_t>(&event - events.data()) + 1);
}

std::string Narration::NameOfCommitted(const ViewEntry& entry) const {
  return absl::StrCat(committed.at(entry) ? "the confirmed write " : "the committed write ", EntryLabel(entry));
}

std::vector<DraftStep> Narrate(const Experiment& experiment, const TraceEvents& events, const Focus& focus,
                               const std::vector<Clue>& clues) {
  Narration narration{.experiment = experiment, .events = events, .focus = focus, .view = ReplayedCluster(experiment)};
  const std::vector<Narrator> narrators = {NarrateFaults, NarrateLogs, NewElectionNarrator(), NewClientNarrator()};
  for (const TraceEvent& event : events) {
    narration.change = ApplyToView(narration.view, event);
    if (event.type == EventType::kFinding && !experiment.swarm && !IsForeignRun(events))
      NarrateFinding(narration, event);
    for (const Narrator& narrator : narrators) narrator(narration, event);
  }
  std::vector<DraftStep> steps;
  for (DraftStep& step : narration.steps) {
    if (!step.text.empty()) steps.push_back(std::move(step));
  }
  for (size_t i = 0; i < clues.size(); ++i) InsertClue(steps, clues[i], i + 1);
  if (!experiment.swarm && !IsForeignRun(events)) QuoteFindings(steps, events);
  return steps;
}

}  // namespace raftly
