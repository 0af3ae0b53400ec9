#include "lab/story.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "chaos/guarantees.h"
#include "lab/narration.h"

namespace raftly {
namespace {

using Drafts = std::vector<DraftStep>;

constexpr size_t kMinFoldedSteps = 3;

// ---- Shortening ----------------------------------------------------------------------------------------------------

// Returns the step that contains the event at `position`, or else the last step that begins before that event.
size_t StepOfEvent(const Drafts& steps, size_t position) {
  size_t found = 0;
  for (size_t i = 0; i < steps.size() && steps[i].events.front() <= position; ++i) found = i;
  for (size_t i = 0; i < found; ++i) {
    if (std::count(steps[i].events.begin(), steps[i].events.end(), position) > 0) return i;
  }
  return found;
}

DraftStep SummaryOf(Drafts::const_iterator begin, Drafts::const_iterator end, const char* introduction) {
  const bool has_answers =
      std::any_of(begin, end, [](const DraftStep& step) { return step.key.starts_with("answer:"); });
  std::vector<std::pair<Tally, int>> counts;
  for (auto step = begin; step != end; ++step) {
    // A request that is sent and answered within the summary must not be counted twice.
    if (step->tally.one == nullptr || (step->variant == kOpenCall && has_answers)) continue;
    const auto same = [&](const auto& count) { return std::string_view(count.first.one) == step->tally.one; };
    const auto count = std::find_if(counts.begin(), counts.end(), same);
    ++(count == counts.end() ? counts.emplace_back(step->tally, 0) : *count).second;
  }
  std::vector<std::string> parts;
  for (const auto& [tally, count] : counts) {
    parts.push_back(count == 1 ? tally.one : absl::StrReplaceAll(tally.many, {{"$", absl::StrCat(count)}}));
  }
  DraftStep summary;
  summary.kind = "summary";
  summary.time = begin->time;
  summary.until = (end - 1)->until;
  summary.events = {begin->events.front(), (end - 1)->events.back()};
  summary.text.Add(absl::StrCat(introduction, parts.empty() ? "" : ": ", JoinWithAnd(parts), "."));
  return summary;
}

// Replaces each sequence of at least kMinFoldedSteps steps that are marked in `foldable` with one summary.
Drafts Fold(const Drafts& steps, const std::vector<bool>& foldable, const char* introduction) {
  Drafts folded;
  for (size_t begin = 0, end = 0; begin < steps.size(); begin = end) {
    for (end = begin + 1; end < steps.size() && foldable[begin] && foldable[end];) ++end;
    const auto first = steps.begin() + static_cast<std::ptrdiff_t>(begin);
    const auto last = steps.begin() + static_cast<std::ptrdiff_t>(end);
    if (end - begin >= kMinFoldedSteps) {
      folded.push_back(SummaryOf(first, last, introduction));
    } else {
      folded.insert(folded.end(), first, last);
    }
  }
  return folded;
}

// Replaces repeated steps with summaries. A step is a repetition if a similar one has occurred since the latest action.
Drafts FoldRepetitions(const Drafts& steps) {
  std::set<std::tuple<std::string, std::string, bool>> seen;
  std::vector<bool> repeats;
  for (const DraftStep& step : steps) {
    if (step.action) seen.clear();
    repeats.push_back(!seen.emplace(step.kind, step.variant, step.damage.empty()).second && !step.pinned);
  }
  return Fold(steps, repeats, "This goes on");
}

// Shortens a long story by replacing its oldest steps with summaries. Keeps the latest steps that contain evidence.
Drafts LimitLength(const Drafts& steps, const std::set<size_t>& evidence) {
  if (steps.size() <= kMaxStorySteps) return steps;
  std::vector<bool> foldable(steps.size() - kMaxStorySteps / 2, true);
  foldable.resize(steps.size(), false);
  size_t kept = 0;
  for (auto event = evidence.rbegin(); event != evidence.rend(); ++event) {
    // Keep few evidence steps: each may also keep its neighbors, if they are too few to be summarized.
    const size_t step = StepOfEvent(steps, *event);
    if (foldable[step] && ++kept < kMaxStorySteps / 2 / kMinFoldedSteps) foldable[step] = false;
  }
  return Fold(steps, foldable, "Many steps are left out");
}

bool IsDamaging(const DraftStep& step) { return !step.damage.empty(); }

bool ContainsAny(const DraftStep& step, const std::set<size_t>& events) {
  return std::any_of(step.events.begin(), step.events.end(), [&](size_t event) { return events.contains(event); });
}

// Removes the final phase, in which the lab heals all faults and reads all keys, from the story. A step of that phase
// stays if it contains an event of `evidence`, or if it shows damage while no step before the phase does.
void DropRoutineEnding(Drafts& steps, const std::set<size_t>& evidence) {
  const auto closing =
      std::find_if(steps.begin(), steps.end(), [](const DraftStep& step) { return step.kind == "closing"; });
  if (closing == steps.end()) return;
  const bool damage_shown = std::any_of(steps.begin(), closing, IsDamaging);
  const auto is_routine = [&](const DraftStep& step) {
    return !ContainsAny(step, evidence) && (damage_shown || !IsDamaging(step));
  };
  steps.erase(std::remove_if(closing + 1, steps.end(), is_routine), steps.end());
  if (steps.back().kind == "closing" && !IsDamaging(steps.back())) steps.pop_back();
}

// `evidence` lists the events that prove the first verdict.
Drafts Shorten(Drafts steps, const std::set<size_t>& evidence) {
  DropRoutineEnding(steps, evidence);
  for (DraftStep& step : steps) step.pinned = step.pinned || ContainsAny(step, evidence);
  return LimitLength(FoldRepetitions(steps), evidence);
}

// ---- The state of the nodes ----------------------------------------------------------------------------------------

std::vector<ShownEntry> ShownEntries(const std::vector<ViewEntry>& entries, const Focus& focus) {
  std::vector<ShownEntry> shown;
  const auto show = [&](const ViewEntry& entry) {
    return ShownEntry{entry.index, entry.term, EntryLabel(entry.command), focus.Covers(entry)};
  };
  const auto first = entries.end() - static_cast<std::ptrdiff_t>(std::min(entries.size(), kMaxShownEntries));
  std::transform(first, entries.end(), std::back_inserter(shown), show);
  const auto focused = std::find_if(entries.begin(), first, [&](const ViewEntry& one) { return focus.Covers(one); });
  if (focused != first && !shown.front().focus) shown.front() = show(*focused);
  return shown;
}

std::string ShownRole(const NodeView& node) {
  if (!node.up) return node.has_started ? "down" : "absent";
  if (node.paused) return "paused";
  return node.role == Role::kLeader ? "leader" : node.role == Role::kCandidate ? "candidate" : "follower";
}

ShownNode ShownNodeOf(const ReplayedCluster& view, const NodeView& node, const Focus& focus) {
  const auto among = [&](const std::vector<NodeId>& ids) { return std::count(ids.begin(), ids.end(), node.id) > 0; };
  ShownNode shown;
  shown.id = node.id;
  shown.role = ShownRole(node);
  shown.term = node.term;
  shown.vote = node.vote;
  shown.member = among(node.voters) ? "voter" : among(node.learners) ? "learner" : "none";
  for (const NodeView& peer : view.nodes()) {
    if (peer.id != node.id && view.IsCut(node.id, peer.id)) shown.cut.push_back(peer.id);
    if (peer.id != node.id && view.IsCut(peer.id, node.id)) shown.deaf.push_back(peer.id);
  }
  const size_t peers = view.nodes().size() - 1;
  if (peers > 0 && shown.cut.size() == peers && shown.deaf.size() == peers) shown.faults.emplace_back("cut off");
  shown.faults.insert(shown.faults.end(), node.faults.begin(), node.faults.end());
  shown.base = node.base;
  shown.commit = node.commit;
  shown.durable = node.durable;
  shown.last = node.last();
  shown.log = ShownEntries(node.log, focus);
  return shown;
}

// Turns the drafts into steps, and adds the state of the nodes. The state is taken 1.5 heartbeat intervals after a
// step, so that followers have seen its effects. If the next step begins earlier, the state is taken just before it.
std::vector<StoryStep> FinishSteps(const Experiment& experiment, const TraceEvents& events, const Drafts& drafts,
                                   const Focus& focus) {
  std::vector<StoryStep> steps;
  std::map<std::string, int> ordinals;
  ReplayedCluster view(experiment);
  auto event = events.begin();
  for (size_t i = 0; i < drafts.size(); ++i) {
    const DraftStep& draft = drafts[i];
    const size_t next = i + 1 < drafts.size() ? drafts[i + 1].events.front() : SIZE_MAX;
    const Duration settled = draft.until + experiment.timings.heartbeat * 3 / 2;
    for (; event != events.end() && event->position < next && event->time <= settled; ++event) {
      if (event->type == "closing" && event->position > draft.events.back()) break;
      view.Apply(*event);
    }
    StoryStep& step = steps.emplace_back();
    step.key = draft.key.empty() ? absl::StrCat(draft.kind, ":", ++ordinals[draft.kind]) : draft.key;
    step.kind = draft.kind;
    step.time = draft.time;
    step.until = draft.until;
    step.text = draft.text.text();
    step.bad = !draft.damage.empty();
    step.events = draft.events;
    for (const NodeView& node : view.nodes()) {
      step.nodes.push_back(ShownNodeOf(view, node, focus));
      if (draft.removed.contains(node.id)) step.nodes.back().removed = ShownEntries(draft.removed.at(node.id), focus);
    }
  }
  return steps;
}

// ---- The outcome ---------------------------------------------------------------------------------------------------

// Returns the steps that show the events in `evidence`. Leaves out events after the end of the story.
std::vector<size_t> StepsOfEvidence(const Drafts& drafts, const TraceEvents& events,
                                    const std::vector<size_t>& evidence) {
  const auto closing =
      std::find_if(events.begin(), events.end(), [](const TraceEvent& event) { return event.type == "closing"; });
  std::vector<size_t> steps;
  for (size_t i = 0; i < evidence.size() && !drafts.empty(); ++i) {
    const size_t step = StepOfEvent(drafts, evidence[i]);
    const bool dropped =
        closing != events.end() && evidence[i] > closing->position && !ContainsAny(drafts[step], {evidence[i]});
    if (!dropped && std::count(steps.begin(), steps.end(), step) == 0) steps.push_back(step);
  }
  return steps;
}

// Writes the sentence that sums up a run with a violation, and marks the step that best shows the main violation.
void ConcludeWithDamage(Story& story, const LabResult& result, const Drafts& drafts) {
  StoryVerdict& first = story.verdicts.front();
  // The evidence of these two checkers is only the first broken invariant or the end of the run. The last harmful step
  // explains the failure better, so make that step the main evidence.
  if (first.verdict.checker == kRaftSafety.name || first.verdict.checker == kAgreement.name) {
    const auto is_closing = [](const DraftStep& step) { return step.kind == "closing"; };
    const auto closing = std::make_reverse_iterator(std::find_if(drafts.begin(), drafts.end(), is_closing));
    if (const auto last = std::find_if(closing, drafts.rend(), IsDamaging); last != drafts.rend()) {
      const auto step = static_cast<size_t>(drafts.rend() - last - 1);
      std::erase(first.steps, step);
      first.steps.push_back(step);
    }
  }
  story.outcome = first.verdict.finding.headline;
  if (story.outcome.empty() && !first.steps.empty()) story.outcome = drafts[first.steps.back()].damage;
  if (story.outcome.empty()) story.outcome = absl::StrCat("This guarantee is violated: ", first.verdict.rule, ".");
  if (!first.steps.empty()) story.steps[first.steps.back()].bad = true;
  for (const LabVerdict& verdict : result.verdicts) {
    if (verdict.checker == kDurability.name && result.summary.lost > 0u) story.outcome = verdict.finding.headline;
  }
}

std::string GoodOutcome(const LabResult& result, uint64_t focus) {
  const TraceEvent* call = nullptr;
  bool confirmed = false;
  for (const TraceEvent& event : result.events) {
    if (focus == 0 || event.Number("op") != focus) continue;
    if (event.type == "call") call = &event;
    confirmed = event.Text("outcome") == "ok";
  }
  if (call != nullptr && call->Text("do") != "get") {
    const std::string write = absl::StrCat("write ", EntryLabel(call->Text("text")));
    if (!confirmed) return absl::StrCat("The ", write, " was never confirmed, so no client was misled.");
    if (call->Number("attempt") > 1) {
      return absl::StrCat("The ", write, " was not confirmed at first; the client retried and succeeded.");
    }
    return absl::StrCat("The confirmed ", write, " is safe, and no client gets a wrong answer.");
  }
  const TraceSummary& summary = result.summary;
  const uint64_t writes = summary.acknowledged + summary.failed + summary.unknown;
  if (writes == 0) return "No guarantee is violated.";
  return absl::StrCat("No guarantee is violated, and clients get an OK for ", summary.acknowledged, " of ", writes,
                      writes == 1 ? " write." : " writes.");
}

nlohmann::ordered_json EntriesAsJson(const std::vector<ShownEntry>& entries) {
  auto list = nlohmann::ordered_json::array();
  for (const ShownEntry& entry : entries) {
    list.push_back({{"index", entry.index}, {"term", entry.term}, {"text", entry.text}});
    if (entry.focus) list.back()["focus"] = true;
  }
  return list;
}

}  // namespace

Story TellStory(const Experiment& experiment, const LabResult& result, const StoryOptions& options) {
  Story story;
  story.bad = result.has_violation();
  for (const LabVerdict& verdict : result.verdicts) story.verdicts.push_back({verdict, {}});
  // Sort violations first. Among them, the checker in `options` comes first. Raft's internal invariants come last,
  // because damage that clients see matters more.
  const auto rank = [&](const StoryVerdict& one) {
    const std::string& checker = one.verdict.checker;
    return std::tuple(one.verdict.holds(), checker != options.checker, checker == kRaftSafety.name);
  };
  std::stable_sort(story.verdicts.begin(), story.verdicts.end(),
                   [&](const StoryVerdict& a, const StoryVerdict& b) { return rank(a) < rank(b); });

  const Focus focus(result.events, options.focus);
  const std::vector<size_t>& evidence = story.verdicts.front().verdict.finding.events;
  const Drafts drafts = Shorten(Narrate(experiment, result.events, focus), {evidence.begin(), evidence.end()});
  story.steps = FinishSteps(experiment, result.events, drafts, focus);
  for (StoryVerdict& one : story.verdicts)
    one.steps = StepsOfEvidence(drafts, result.events, one.verdict.finding.events);
  if (story.bad) {
    ConcludeWithDamage(story, result, drafts);
  } else {
    story.outcome = GoodOutcome(result, options.focus);
  }
  return story;
}

uint64_t FocusOf(const LabResult& result) {
  for (const LabVerdict& verdict : result.verdicts) {
    if (verdict.checker != kDurability.name && verdict.checker != kLinearizability.name) continue;
    uint64_t focus = 0;
    for (const TraceEvent& event : result.events) {
      const std::vector<size_t>& evidence = verdict.finding.events;
      const bool is_write = event.type == "call" && event.Text("do") != "get";
      if (is_write && std::count(evidence.begin(), evidence.end(), event.position) > 0) focus = event.Number("op");
    }
    if (focus > 0) return focus;
  }
  return 0;
}

double InMilliseconds(Duration time) { return static_cast<double>(time.count()) / 1e6; }

nlohmann::ordered_json ToJson(const StoryStep& step) {
  nlohmann::ordered_json json = {{"key", step.key},
                                 {"kind", step.kind},
                                 {"t", InMilliseconds(step.time)},
                                 {"until", InMilliseconds(step.until)},
                                 {"text", step.text}};
  if (step.bad) json["bad"] = true;
  if (!step.label.empty()) json["label"] = step.label;
  json["events"] = step.events;
  for (const ShownNode& node : step.nodes) {
    json["nodes"].push_back({{"id", node.id},
                             {"role", node.role},
                             {"term", node.term},
                             {"vote", node.vote},
                             {"member", node.member},
                             {"cut", node.cut},
                             {"deaf", node.deaf},
                             {"faults", node.faults},
                             {"base", node.base},
                             {"commit", node.commit},
                             {"durable", node.durable},
                             {"last", node.last},
                             {"log", EntriesAsJson(node.log)}});
    if (!node.removed.empty()) json["nodes"].back()["removed"] = EntriesAsJson(node.removed);
  }
  return json;
}

}  // namespace raftly
