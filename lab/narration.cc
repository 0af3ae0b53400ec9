#include "lab/narration.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

// Adds the report of a checker, unless the latest step already shows the violation in plainer words.
void NarrateFinding(Narration& narration, const TraceEvent& event) {
  if (!narration.steps.empty()) {
    DraftStep& last = narration.steps.back();
    const bool explained = !last.damage.empty() && last.until == event.time;
    const bool answer_follows =
        last.kind == "client" && event.time - last.until < narration.experiment.timings.heartbeat;
    if (explained) return last.Include(event);
    if (answer_follows && event.Text("text").starts_with("durable on a quorum")) return;
  }
  DraftStep& step = narration.Begin("violation", event);
  step.damage = absl::StrCat("A checker reports a violation: ", event.Text("text"), ".");
  step.text.Add(step.damage);
}

NodeChange ApplyToView(ClusterView& view, const TraceEvent& event) {
  NodeChange change;
  if (event.fields.contains("node")) {
    const NodeView& node = view.node(event.Text("node"));
    change = {node.up, node.leads(), node.term, node.vote, node.voters, {}};
  }
  change.lost = view.Apply(event);
  return change;
}

}  // namespace

Focus::Focus(const TraceEvents& events, uint64_t op) : op_(op) {
  std::string command;
  for (const TraceEvent& event : events) {
    if (event.type == "call" && event.Number("op") == op) command = event.Text("text");
    if (event.type != "log" || command.empty()) continue;
    for (const ViewEntry& entry : EntriesOf(event)) {
      if (entry.command == command) positions_.emplace(entry.index, entry.term);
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

DraftStep& Narration::Continue(const std::string& kind, const TraceEvent& event) {
  if (steps.empty()) return Begin(kind, event);
  DraftStep& last = steps.back();
  const bool consequence = last.action && last.time == event.time;
  const bool more_of_the_same = last.kind == kind && event.time - last.time <= 2 * experiment.timings.heartbeat;
  if (!consequence && !more_of_the_same) return Begin(kind, event);
  last.Include(event);
  return last;
}

std::string Narration::NameOfCommitted(const ViewEntry& entry) const {
  return absl::StrCat(committed.at(entry) ? "the confirmed write " : "the committed write ", EntryLabel(entry.command));
}

std::vector<DraftStep> Narrate(const Experiment& experiment, const TraceEvents& events, const Focus& focus) {
  Narration narration{.experiment = experiment, .events = events, .focus = focus, .view = ClusterView(experiment)};
  const std::vector<Narrator> narrators = {NarrateFaults, NarrateLogs, NewElectionNarrator(), NewClientNarrator()};
  for (const TraceEvent& event : events) {
    narration.change = ApplyToView(narration.view, event);
    if (event.type == "finding") NarrateFinding(narration, event);
    for (const Narrator& narrator : narrators) narrator(narration, event);
  }
  std::erase_if(narration.steps, [](const DraftStep& step) { return step.text.empty(); });
  return {std::make_move_iterator(narration.steps.begin()), std::make_move_iterator(narration.steps.end())};
}

}  // namespace raftly
