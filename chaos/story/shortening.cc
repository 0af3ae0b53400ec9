#include "chaos/story/shortening.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "chaos/story/story.h"
#include "chaos/trace/simplifications.h"

namespace raftly {
namespace {

constexpr size_t kMinFoldedSteps = 3;
// The story of a random run with more operations than this tells only the operations that prove a violation.
constexpr int kMaxToldOperations = 6;

// Returns the words with which a summary counts a step. For most steps, these words are in DraftStep::tally.
Tally TallyOf(const DraftStep& step) {
  if (step.tally.one != nullptr) return step.tally;
  if (step.kind == "fault" || step.kind == "crash") return {"a fault occurs", "$ faults occur"};
  return {};
}

// Returns a sentence that counts steps after an introduction: "Clients write: 4 writes are confirmed."
std::string CountsSentence(const std::vector<std::pair<Tally, int>>& counts, const char* introduction) {
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [tally, count] : counts) {
    parts.push_back(count == 1 ? tally.one : absl::StrReplaceAll(tally.many, {{"$", absl::StrCat(count)}}));
  }
  return absl::StrCat(introduction, parts.empty() ? "" : ": ", JoinWithAnd(parts), ".");
}

// Returns a sentence that counts the repetitions of earlier steps: "4 more writes are confirmed."
std::string RepetitionsSentence(const std::vector<std::pair<Tally, int>>& counts) {
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [tally, count] : counts) {
    parts.push_back(count == 1 ? absl::StrCat(tally.one, " once more")
                               : absl::StrReplaceAll(tally.many, {{"$", absl::StrCat(count, " more")}}));
  }
  return AsSentence(parts.empty() ? "the same happens again" : JoinWithAnd(parts));
}

// Without an `introduction`, the summary says that its steps are repetitions.
DraftStep SummaryOf(Drafts::const_iterator begin, Drafts::const_iterator end, const char* introduction) {
  DraftStep summary;
  const auto add = [&](const Tally& tally, int steps) {
    const auto same = [&](const auto& count) { return std::string_view(count.first.one) == tally.one; };
    const auto count = std::find_if(summary.counts.begin(), summary.counts.end(), same);
    (count == summary.counts.end() ? summary.counts.emplace_back(tally, 0) : *count).second += steps;
  };
  for (auto step = begin; step != end; ++step) {
    for (const auto& [tally, steps] : step->counts) add(tally, steps);
    // A request that is sent and answered within the summary must not be counted twice.
    const auto answers = [&](const DraftStep& later) {
      return later.key.starts_with("answer:") && later.key.substr(later.key.find(':')) == step->key.substr(2);
    };
    if (step->variant == kOpenCall && std::any_of(step, end, answers)) continue;
    if (const Tally tally = TallyOf(*step); tally.one != nullptr) add(tally, 1);
  }
  summary.kind = "summary";
  summary.time = begin->time;
  summary.until = (end - 1)->until;
  summary.events = {begin->events.front(), (end - 1)->events.back()};
  summary.text.Add(introduction == nullptr ? RepetitionsSentence(summary.counts)
                                           : CountsSentence(summary.counts, introduction));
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
  return Fold(steps, repeats, /*introduction=*/nullptr);
}

// Replaces the oldest steps with summaries until at most `limit` steps remain. Keeps all clues, and the latest steps
// with evidence.
Drafts LimitLength(const Drafts& steps, const std::vector<size_t>& evidence, size_t limit) {
  if (steps.size() <= limit) return steps;
  // Keep only a few steps with evidence. The steps between two kept steps also remain if they are too few for a
  // summary.
  std::set<size_t> kept;
  for (const size_t event : evidence) kept.insert(StepOfEvent(steps, event));
  while (kept.size() >= limit / 2 / kMinFoldedSteps) kept.erase(kept.begin());
  for (size_t recent = limit - 1;; --recent) {
    std::vector<bool> foldable(steps.size() - recent, true);
    foldable.resize(steps.size(), false);
    for (const size_t step : kept) foldable[step] = false;
    for (size_t step = 0; step < steps.size(); ++step) foldable[step] = foldable[step] && steps[step].kind != "clue";
    Drafts folded = Fold(steps, foldable, "Some steps are left out");
    if (folded.size() <= limit || recent == 1) return folded;
  }
}

// Removes the final phase, in which the lab heals all faults and reads all keys, from the story. A step of that phase
// stays if it contains an event of `evidence`, or if it shows damage while no step before the phase does.
void DropRoutineEnding(Drafts& steps, const std::vector<size_t>& evidence) {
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

Drafts ShortenTo(Drafts steps, const std::vector<size_t>& evidence, size_t limit) {
  DropRoutineEnding(steps, evidence);
  for (DraftStep& step : steps) step.pinned = step.pinned || ContainsAny(step, evidence);
  return LimitLength(FoldRepetitions(steps), evidence, limit);
}

void DescribeLateMessage(Paragraph& text, const TraceEvent& arrival, bool meanwhile) {
  const auto sent_ms = static_cast<int64_t>(arrival.Get(field::kMs));
  const std::string message =
      absl::StrCat(arrival.Get(field::kWhat) == "duplicate" ? "a duplicate of \"" : "\"", arrival.Get(field::kKind),
                   "\" from ", arrival.Get(field::kFrom), " (sent at ", sent_ms, " ms)");
  const std::string receiver = absl::StrCat(meanwhile ? "Meanwhile, " : "", arrival.Get(field::kTo));
  text.Add(message, receiver + " acts on a late message: $.", receiver + " acts on late messages: $.");
}

// Tells each late message in the step that it causes, or during which it arrives. The other late messages between two
// steps share one new step.
Drafts WithLateMessages(Drafts steps, const TraceEvents& events) {
  Drafts told;
  auto event = events.begin();
  for (DraftStep& step : steps) {
    DraftStep between;
    Paragraph cause;
    for (; event != events.end() && event->position < step.events.front(); ++event) {
      if (event->type != EventType::kArrived) continue;
      if (event->time == step.time) {
        DescribeLateMessage(cause, *event, false);
      } else if (!told.empty() && event->time <= told.back().until) {
        DescribeLateMessage(told.back().text, *event, true);
      } else {
        if (between.events.empty()) between.time = event->time;
        between.Include(*event);
        DescribeLateMessage(between.text, *event, false);
      }
    }
    between.kind = "fault";
    between.tally = {"late messages arrive", "late messages arrive $ times"};
    if (!between.events.empty()) told.push_back(std::move(between));
    cause.Add(step.text.text());
    step.text = std::move(cause);
    told.push_back(std::move(step));
  }
  return told;
}

}  // namespace

size_t StepOfEvent(const Drafts& steps, size_t position) {
  size_t found = 0;
  for (size_t i = 0; i < steps.size() && steps[i].events.front() <= position; ++i) found = i;
  for (size_t i = 0; i < found; ++i) {
    if (std::count(steps[i].events.begin(), steps[i].events.end(), position) > 0) return i;
  }
  return found;
}

bool ContainsAny(const DraftStep& step, const std::vector<size_t>& events) {
  return std::ranges::find_first_of(step.events, events) != step.events.end();
}

Drafts Shorten(Drafts steps, const Finding& finding) {
  return ShortenTo(std::move(steps), finding.events, kMaxStorySteps);
}

void EndWithViolation(Drafts& steps, const TraceEvents& events, const Finding& finding) {
  if (finding.events.empty()) return;
  const auto last = std::ranges::find(events, std::ranges::max(finding.events), &TraceEvent::position);
  if (last == events.end()) return;
  std::erase_if(steps, [&](const DraftStep& step) { return step.time > last->time; });
  DraftStep violation;
  violation.kind = "violation";
  violation.time = last->time;
  violation.Include(*last);
  violation.damage = finding.headline;
  violation.text.Add(finding.headline);
  steps.push_back(std::move(violation));
}

Drafts ShortenForeignRun(Drafts steps, const TraceEvents& events, const Finding& finding) {
  EndWithViolation(steps, events, finding);
  std::vector<bool> routine;
  for (DraftStep& step : steps) {
    step.pinned = step.pinned || ContainsAny(step, finding.events);
    routine.push_back(step.kind == "client" && !step.pinned && !IsDamaging(step));
  }
  steps = WithLateMessages(FoldRepetitions(Fold(steps, routine, "Clients write")), events);
  return LimitLength(steps, finding.events, kMaxStorySteps);
}

Drafts ShortenRandomRun(Drafts steps, const Experiment& experiment, const TraceEvents& events, const Finding& finding) {
  const bool is_shrunk = experiment.operations || !experiment.simplified.empty() || !experiment.skipped_faults.empty();
  const bool has_faults = std::ranges::any_of(steps, [](const DraftStep& step) {
    return step.kind == "crash" || (step.action && step.kind != "repair" && step.kind != "closing");
  });
  EndWithViolation(steps, events, finding);
  DraftStep introduction;
  introduction.kind = "summary";
  introduction.events = {0};
  if (const std::string conditions = DescribeConditions(SettingsOf(experiment)); !conditions.empty())
    introduction.text.Add(conditions);
  if (!has_faults && !is_shrunk && finding.text.empty())
    introduction.text.Add("With this seed, no random fault strikes before the run ends.");
  if (std::ranges::count_if(events, IsRandomCall) > kMaxToldOperations) {
    introduction.text.Add("Clients read and write throughout the run. The story omits most of their requests.");
    std::set<size_t> routine;
    for (const TraceEvent& event : events) {
      if (IsRandomCall(event) || event.Has(field::kBy)) routine.insert(event.position);
    }
    std::erase_if(steps, [&](const DraftStep& step) {
      return step.kind == "client" && routine.contains(step.events.front()) && !ContainsAny(step, finding.events);
    });
  }
  for (DraftStep& step : steps) step.pinned = step.pinned || step.kind == "violation";
  const size_t limit = is_shrunk ? kMaxShrunkStorySteps : kMaxStorySteps;
  std::vector<size_t> evidence = finding.events;
  if (!steps.empty() && steps.back().kind == "violation") evidence.push_back(steps.back().events.back());
  steps = ShortenTo(std::move(steps), evidence, introduction.text.empty() ? limit : limit - 1);
  if (!introduction.text.empty()) steps.insert(steps.begin(), std::move(introduction));
  return steps;
}

}  // namespace raftly
