#include "chaos/story/story.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "chaos/checkers/guarantee.h"
#include "chaos/story/narration.h"
#include "chaos/story/plain_findings.h"
#include "chaos/story/service_checks.h"
#include "chaos/story/shortening.h"
#include "chaos/story/spans.h"
#include "chaos/trace/beliefs.h"

namespace raftly {
namespace {

// ---- The state of the nodes ----------------------------------------------------------------------------------------

std::vector<ShownEntry> ShownEntries(const std::vector<ViewEntry>& entries, const Focus& focus) {
  std::vector<ShownEntry> shown;
  const auto show = [&](const ViewEntry& entry) {
    return ShownEntry{entry.index, entry.term, EntryLabel(entry), focus.Covers(entry),
                      entry.copy != ViewEntry::Copy::kOnDisk};
  };
  const auto first = entries.end() - static_cast<std::ptrdiff_t>(std::min(entries.size(), kMaxShownEntries));
  std::transform(first, entries.end(), std::back_inserter(shown), show);
  const auto focused = std::find_if(entries.begin(), first, [&](const ViewEntry& one) { return focus.Covers(one); });
  if (focused != first && !shown.front().focus) shown.front() = show(*focused);
  return shown;
}

// If a node loses more entries of one term than a step shows, and none is highlighted, a single entry gives their
// number.
std::vector<ShownEntry> ShownLosses(const std::vector<ViewEntry>& lost, const Focus& focus) {
  const auto stands_out = [&](const ViewEntry& entry) { return entry.term != lost.back().term || focus.Covers(entry); };
  if (lost.size() <= kMaxShownEntries || std::ranges::any_of(lost, stands_out)) return ShownEntries(lost, focus);
  return {ShownEntry{lost.back().index, lost.back().term, absl::StrCat(lost.size(), " entries")}};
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
  shown.member = among(node.voters) || among(node.outgoing) ? "voter" : among(node.learners) ? "learner" : "none";
  for (const NodeView& peer : view.nodes()) {
    if (peer.id != node.id && view.IsCut(node.id, peer.id)) shown.cut.push_back(peer.id);
    if (peer.id != node.id && view.IsCut(peer.id, node.id)) shown.deaf.push_back(peer.id);
  }
  const size_t peers = view.nodes().size() - 1;
  if (peers > 0 && shown.cut.size() == peers && shown.deaf.size() == peers) shown.faults.emplace_back("cut off");
  shown.faults.insert(shown.faults.end(), node.faults.begin(), node.faults.end());
  shown.base = node.base;
  shown.commit = node.commit;
  shown.last = node.last();
  shown.log = ShownEntries(node.log, focus);
  return shown;
}

void MarkBeliefs(ShownNode& node, const Beliefs& beliefs, size_t events) {
  for (ShownEntry& entry : node.log) {
    const auto belief = beliefs.find({entry.index, entry.term});
    entry.believed =
        entry.index <= node.commit && belief != beliefs.end() && events < belief->second.value_or(SIZE_MAX);
  }
}

// Turns the drafts into steps, and adds the state of the nodes at the end of each.
std::vector<StoryStep> FinishSteps(const Experiment& experiment, const LabResult& result, const Drafts& drafts,
                                   const Focus& focus) {
  std::vector<StoryStep> steps;
  std::map<std::string, int> ordinals;
  const std::vector<StepSpan> spans = SpansOf(drafts, experiment, result);
  const Beliefs beliefs = FindBeliefs(experiment, result.events);
  ReplayedCluster view(experiment);
  auto event = result.events.begin();
  for (size_t i = 0; i < drafts.size(); ++i) {
    const DraftStep& draft = drafts[i];
    for (; event != result.events.end() && event->position < spans[i].end; ++event) view.Apply(*event);
    Paragraph text = draft.text;
    if (draft.describe_end) draft.describe_end(view, text);
    StoryStep& step = steps.emplace_back();
    step.key = draft.key.empty() ? absl::StrCat(draft.kind, ":", ++ordinals[draft.kind]) : draft.key;
    step.kind = draft.kind;
    step.time = draft.time;
    step.number = i + 1;
    step.cause = spans[i].cause;
    step.end = spans[i].end;
    step.until = result.times[step.end - 1];
    step.text = text.text();
    step.fault = std::string(absl::StripSuffix(draft.fault.text(), ";"));
    step.bad = !draft.damage.empty();
    step.events = draft.events;
    for (const NodeView& node : view.nodes()) {
      step.nodes.push_back(ShownNodeOf(view, node, focus));
      MarkBeliefs(step.nodes.back(), beliefs, step.end);
      if (draft.removed.contains(node.id)) step.nodes.back().removed = ShownLosses(draft.removed.at(node.id), focus);
    }
  }
  return steps;
}

// ---- The outcome ---------------------------------------------------------------------------------------------------

// Returns the steps that show the events in `evidence`. Leaves out events after the end of the story.
std::vector<size_t> StepsOfEvidence(const Drafts& drafts, const TraceEvents& events,
                                    const std::vector<size_t>& evidence) {
  const auto closing = std::find_if(events.begin(), events.end(),
                                    [](const TraceEvent& event) { return event.type == EventType::kClosing; });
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
    if (focus == 0 || event.Get(field::kOp) != focus) continue;
    if (event.type == EventType::kCall) call = &event;
    confirmed = event.Get(field::kOutcome) == "ok";
  }
  if (call != nullptr && call->Get(field::kDo) != "get") {
    const std::string write = absl::StrCat("write ", CallLabel(*call));
    if (!confirmed) return absl::StrCat("The ", write, " was never confirmed, so no client was misled.");
    if (call->Get(field::kAttempt) > 1) {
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
    if (entry.unsynced) list.back()["unsynced"] = true;
    if (entry.believed) list.back()["believed"] = true;
  }
  return list;
}

}  // namespace

Story TellStory(const Experiment& experiment, const LabResult& result, const StoryOptions& options) {
  Story story;
  story.bad = result.has_violation();
  for (const LabVerdict& verdict : result.verdicts) {
    story.verdicts.push_back({verdict, {}});
    if (experiment.swarm) story.verdicts.back().verdict.finding = Explained(verdict, result.events);
  }
  // Sort violations first. Among them, the checker in `options` comes first. Raft's internal invariants come last,
  // because damage that clients see matters more.
  const auto rank = [&](const StoryVerdict& one) {
    const std::string& checker = one.verdict.checker;
    return std::tuple(one.verdict.holds(), checker != options.checker, checker == kRaftSafety.name);
  };
  std::stable_sort(story.verdicts.begin(), story.verdicts.end(),
                   [&](const StoryVerdict& a, const StoryVerdict& b) { return rank(a) < rank(b); });

  const Focus focus(result.events, options.focus);
  const LabVerdict& first = story.verdicts.front().verdict;
  Drafts drafts = Narrate(experiment, result.events, focus, first.finding.clues);
  std::multiset<std::string> omitted;
  for (const DraftStep& draft : drafts) omitted.insert(draft.text.text());
  drafts = experiment.swarm              ? ShortenRandomRun(std::move(drafts), experiment, result.events, first.finding)
           : IsForeignRun(result.events) ? ShortenForeignRun(std::move(drafts), result.events, first.finding)
                                         : Shorten(std::move(drafts), first.finding);
  // Clients notice nothing of a stalled leader, so no other step can show this violation.
  if (first.checker == kStalledLeader.name) EndWithViolation(drafts, result.events, first.finding);
  for (const DraftStep& draft : drafts) omitted.extract(draft.text.text());
  story.omitted.assign(omitted.begin(), omitted.end());
  story.steps = FinishSteps(experiment, result, drafts, focus);
  for (StoryVerdict& one : story.verdicts)
    one.steps = StepsOfEvidence(drafts, result.events, one.verdict.finding.events);
  if (story.bad) {
    ConcludeWithDamage(story, result, drafts);
  } else {
    story.outcome = GoodOutcome(result, experiment.swarm ? 0 : options.focus);
  }
  return story;
}

uint64_t FocusOf(const LabResult& result) {
  for (const LabVerdict& verdict : result.verdicts) {
    const bool is_random = std::ranges::any_of(result.events, IsRandomCall);
    if (verdict.checker != kDurability.name && verdict.checker != kLinearizability.name && !is_random) continue;
    const std::vector<size_t> evidence = (is_random ? Explained(verdict, result.events) : verdict.finding).events;
    uint64_t focus = 0;
    for (const TraceEvent& event : result.events) {
      const bool is_write = event.type == EventType::kCall && event.Get(field::kDo) != "get";
      if (is_write && std::count(evidence.begin(), evidence.end(), event.position) > 0) focus = event.Get(field::kOp);
    }
    if (focus > 0) return focus;
  }
  return 0;
}

double InMilliseconds(Duration time) { return static_cast<double>(time.count()) / 1e6; }

nlohmann::ordered_json ToJson(const StoryStep& step) {
  nlohmann::ordered_json json = {{"key", step.key},
                                 {"kind", step.kind},
                                 {"number", step.number},
                                 {"t", InMilliseconds(step.time)},
                                 {"cause", step.cause},
                                 {"end", step.end},
                                 {"until", InMilliseconds(step.until)},
                                 {"text", step.text}};
  if (step.bad) json["bad"] = true;
  if (!step.label.empty()) json["label"] = step.label;
  if (!step.fault.empty()) json["fault"] = step.fault;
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
                             {"last", node.last},
                             {"log", EntriesAsJson(node.log)}});
    if (!node.removed.empty()) json["nodes"].back()["removed"] = EntriesAsJson(node.removed);
  }
  return json;
}

}  // namespace raftly
