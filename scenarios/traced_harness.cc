#include "scenarios/traced_harness.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/kv/guarantees.h"
#include "server/kv/store/command.h"

namespace raftly {
namespace {

Trace::Fields AnswerOf(const KvTrace& trace, Operation operation, const absl::Status& status) {
  // Reads are classified like writes, so that the story can tell a refusal from a missing answer.
  operation.outcome = OutcomeOf(Operation::Kind::kPut, status);
  Trace::Fields answer = trace.AnswerOf(static_cast<uint64_t>(operation.client), operation);
  if (!status.ok()) answer.Set(field::kWhy, std::string(status.message()));
  return answer;
}

bool IsFault(const StoryStep& step) { return step.kind == "fault" || step.kind == "crash"; }

// Ends the story with its last damage, if there is any.
void DropAftermath(std::vector<StoryStep>& steps) {
  auto end = std::find_if(steps.rbegin(), steps.rend(), std::mem_fn(&StoryStep::bad)).base();
  if (end == steps.begin()) return;
  if (end != steps.end() && end->kind == "summary") ++end;
  steps.erase(end, steps.end());
}

// Keeps the logs only where they matter: at the highlighted write, at damage, before a fault, and at the end.
void DropRoutineLogs(std::vector<StoryStep>& steps, uint64_t focus) {
  for (size_t i = 0; i + 1 < steps.size(); ++i) {
    const bool ends_phase = IsFault(steps[i + 1]) && !IsFault(steps[i]);
    if (!steps[i].bad && !ends_phase && steps[i].key != absl::StrCat("op:", focus)) steps[i].nodes.clear();
  }
}

}  // namespace

TracedHarness::TracedHarness(const HarnessOptions& options, Timeline& timeline, KvTrace& trace)
    : SimHarness(options, timeline), trace_(trace) {
  cluster().SetObserver(&trace_);
}

void TracedHarness::Crash(int node) {
  trace_.OnFault(++crashes_, "");  // begins a step of the story, which the crash then describes
  SimHarness::Crash(node);
}

void TracedHarness::Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) {
  const Command put = DecodeCommand(command);
  Writer& writer = writers_[command];
  if (++writer.attempts == 1) writer.client = ++clients_;
  const Operation operation{.client = writer.client, .kind = Operation::Kind::kPut, .key = put.key, .value = put.value};
  trace_.Add(EventType::kCall, trace_.CallOf(static_cast<uint64_t>(writer.client), writer.attempts, node, operation));
  SimHarness::Propose(node, command, timeout,
                      [&trace = trace_, operation, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
                        Trace::Fields answer = AnswerOf(trace, operation, applied.status());
                        if (applied.ok()) {
                          answer.Set(field::kIndex, applied->at.index.value);
                          answer.Set(field::kTerm, applied->at.term.value);
                        }
                        trace.Add(EventType::kAnswer, answer);
                        done(std::move(applied));
                      });
}

void TracedHarness::Read(int node, const std::string& key, Duration timeout, ReadCallback done) {
  Operation operation{.client = ++clients_, .kind = Operation::Kind::kGet, .key = key};
  trace_.Add(EventType::kCall, trace_.CallOf(static_cast<uint64_t>(clients_), 1, node, operation));
  SimHarness::Read(
      node, key, timeout,
      [&trace = trace_, operation, done = std::move(done)](absl::StatusOr<std::optional<std::string>> value) mutable {
        if (value.ok()) operation.value = *value;
        trace.Add(EventType::kAnswer, AnswerOf(trace, operation, value.status()));
        done(std::move(value));
      });
}

Story StoryOf(const Trace& trace, const Experiment& experiment, const std::string& watched_key) {
  // The scenario reports the violations itself, but a story needs at least one verdict.
  const LabResult result{.events = trace.notable_events(), .times = trace.times(), .verdicts = {LabVerdict{}}};
  const auto fault = std::ranges::find(result.events, EventType::kFault, &TraceEvent::type);
  if (fault == result.events.end()) return {};
  const auto call = std::find_if(fault, result.events.end(), [&](const TraceEvent& event) {
    return event.type == EventType::kCall && event.Get(field::kKey) == watched_key;
  });
  const uint64_t focus = call == result.events.end() ? 0 : call->Get(field::kOp);
  Story story = TellStory(experiment, result, {.focus = focus});
  std::erase_if(story.steps, [&](const StoryStep& step) { return step.events.back() < fault->position; });
  DropAftermath(story.steps);
  DropRoutineLogs(story.steps, focus);
  return story;
}

}  // namespace raftly
