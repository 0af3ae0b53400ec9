#include "chaos/story/spans.h"

#include <algorithm>
#include <span>

namespace raftly {
namespace {

constexpr size_t kShownRetries = 2;

// Returns the notable events whose positions are in [begin, end).
std::span<const TraceEvent> EventsIn(const LabResult& result, size_t begin, size_t end) {
  const auto at = [&](size_t position) {
    return std::ranges::lower_bound(result.events, position, {}, &TraceEvent::position);
  };
  return {at(begin), at(std::max(begin, end))};
}

// Returns the campaigns in [begin, end) of the node with which `step` begins.
std::vector<Duration> CampaignsIn(const LabResult& result, const DraftStep& step, size_t begin, size_t end) {
  const NodeId node = EventsIn(result, step.events.front(), SIZE_MAX).front().Get(field::kNode);
  std::vector<Duration> times;
  for (const TraceEvent& event : EventsIn(result, begin, end)) {
    if (event.type == EventType::kCampaign && event.Get(field::kNode) == node) times.push_back(event.time);
  }
  return times;
}

// A step begins with the campaign that its leader has won, or with the request whose arrival or reply has caused it.
size_t CauseOf(const DraftStep& step, const LabResult& result) {
  const size_t first = step.events.front();
  Duration time = step.time;
  if (step.kind == "election") {
    const std::vector<Duration> campaigns = CampaignsIn(result, step, 0, first);
    if (!campaigns.empty()) time = campaigns.back();
  }
  for (const char* reaction : {"step_down", "truncate", "copy", "commit", "vote"}) {
    if (step.kind == reaction) time = EventsIn(result, first, SIZE_MAX).front().request_time.value_or(time);
  }
  return static_cast<size_t>(std::ranges::lower_bound(result.times, time) - result.times.begin());
}

// A step about failed elections also shows that they are repeated. If an election follows, the last failure belongs to
// that step, because it explains who wins.
Duration LastTimeOf(const DraftStep& step, const LabResult& result, size_t next_cause, bool election_follows) {
  if (step.kind != "campaign") return step.until;
  std::vector<Duration> retries = CampaignsIn(result, step, step.events.front() + 1, next_cause);
  if (election_follows && !retries.empty()) retries.pop_back();
  return retries.empty() ? step.until : std::max(step.until, retries[std::min(retries.size(), kShownRetries) - 1]);
}

}  // namespace

std::vector<StepSpan> SpansOf(const Drafts& steps, const Experiment& experiment, const LabResult& result) {
  std::vector<StepSpan> spans;
  for (const DraftStep& step : steps) spans.push_back({.cause = CauseOf(step, result)});
  const auto closing = std::ranges::find(result.events, EventType::kClosing, &TraceEvent::type);
  size_t since = 0;
  for (size_t i = 0; i < steps.size(); ++i) {
    const DraftStep* next = i + 1 < steps.size() ? &steps[i + 1] : nullptr;
    const size_t last = std::ranges::max(steps[i].events);
    size_t limit = next != nullptr ? next->events.front() : result.times.size();
    if (closing != result.events.end() && closing->position > last) limit = std::min(limit, closing->position);
    // The step includes what happens together with its last event, such as the links that an action cuts. That event
    // may also be the first of the next step, such as a violation.
    size_t end = std::min(last, limit) + 1;
    for (const TraceEvent& event : EventsIn(result, end, limit)) {
      if (event.time > steps[i].until) break;
      end = event.position + 1;
    }
    const size_t next_cause = next != nullptr ? spans[i + 1].cause : SIZE_MAX;
    const Duration settled = LastTimeOf(steps[i], result, next_cause, next != nullptr && next->kind == "election") +
                             experiment.timings.heartbeat * 3 / 2;
    const auto until_settled =
        static_cast<size_t>(std::ranges::upper_bound(result.times, settled) - result.times.begin());
    spans[i].end = std::max({since, end, std::min({until_settled, next_cause, limit})});
    spans[i].cause = std::clamp(spans[i].cause, since, spans[i].end);
    since = spans[i].end;
  }
  return spans;
}

}  // namespace raftly
