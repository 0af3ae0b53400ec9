#include "chaos/story/shrink.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json_writer.h"
#include "chaos/checkers/guarantee.h"
#include "chaos/story/plain_findings.h"
#include "chaos/trace/simplifications.h"
#include "chaos/trace/wording.h"
#include "raftly/sim/random.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr uint64_t kTraceBytesPerWork = 20;
constexpr int kUsualNodes = 3;
constexpr size_t kFewOperations = 4;
// A random run goes on for this long after its violation. Another timing may delay the violation, and the comparison
// run, with all protections on, needs time to show what happens instead.
constexpr Duration kTimeAfterViolation = 1s;
// Any change to a random run also changes the timing of everything that follows, and can hide the violation by chance.
// So a change is tried with several timings (Experiment::variant). Changes that remove much get more attempts.
constexpr int kFewTimings = 3;
constexpr int kManyTimings = 16;

// The facts that shrinking needs about a run with a violation.
struct Failure {
  std::string property;        // in a random run: the rule that is broken; see BrokenRuleOf
  bool names_a_write = false;  // the report is about a log entry that holds a client's write
  bool before_end = false;     // the violation occurs before the lab heals all faults
  RunSize size;
  std::vector<uint64_t> faults;  // the numbers of the random faults
  std::vector<PlannedOperation> operations;
};

std::vector<uint64_t> RandomFaultsOf(const TraceEvents& events) {
  std::vector<uint64_t> numbers;
  for (const TraceEvent& event : events) {
    if (event.type == EventType::kFault && event.Get(field::kNumber) > 0) numbers.push_back(event.Get(field::kNumber));
  }
  return numbers;
}

// An application tells its own checks apart only by their messages, whose details usually follow a colon.
std::string BrokenRuleOf(const Violation& violation) {
  if (violation.kind == Violation::kApplicationCheckFailed)
    return violation.detail.substr(0, violation.detail.find(':'));
  return std::string(violation.property().id);
}

// Returns nullopt if `checker` reports no violation.
std::optional<Failure> FailureOf(const Experiment& experiment, const LabResult& result, const std::string& checker) {
  const auto verdict = std::ranges::find(result.verdicts, checker, &LabVerdict::checker);
  if (verdict == result.verdicts.end() || verdict->holds()) return std::nullopt;
  const Finding& finding = verdict->finding;
  Failure failure;
  failure.faults = RandomFaultsOf(result.events);
  failure.size = {.nodes = experiment.nodes, .time = experiment.duration};
  const size_t last = finding.events.empty() ? SIZE_MAX : *std::ranges::max_element(finding.events);
  for (const TraceEvent& event : result.events) {
    if (IsRandomCall(event)) failure.operations.push_back({event.time / 1ms * 1ms, event.Get(field::kClient)});
    if (event.position > last) continue;
    if (event.position == last) failure.size.time = event.time;
    if (event.type == EventType::kCall && event.Get(field::kAttempt) == 1) ++failure.size.operations;
    if (event.type == EventType::kFault && event.Get(field::kNumber) > 0) ++failure.size.faults;
    if (event.type == EventType::kAction && !IsClientOperation(experiment.actions[event.Get(field::kAction)].what))
      ++failure.size.faults;
  }
  if (!experiment.swarm) return failure;
  if (checker == kRaftSafety.name && finding.violation) failure.property = BrokenRuleOf(*finding.violation);
  const std::optional<ViewEntry> entry = EntryNamedBy(finding, result.events);
  failure.names_a_write = entry && entry->is_write();
  failure.before_end = failure.size.time < experiment.duration;
  return failure;
}

// Whether `smaller` shows the same violation as `failure`, and shows it at least as clearly.
bool ShowsTheSame(const Failure& smaller, const Failure& failure) {
  return smaller.property == failure.property && (smaller.names_a_write || !failure.names_a_write) &&
         (smaller.before_end || !failure.before_end);
}

// With another timing, the violation may come later, after more faults and operations.
bool IsLarger(const RunSize& size, const RunSize& original) {
  return size.faults > original.faults || size.operations > original.operations;
}

// Offers half of the items to `take` at once, then smaller groups, and finally single items. `take` gets a group and
// the items that would remain without it. If `take` returns true, the group is gone.
template <class T, class Take>
void OfferInGroups(std::vector<T> items, Take take) {
  for (size_t size = std::max<size_t>(items.size() / 2, 1); size > 0; size /= 2) {
    for (size_t at = 0; at < items.size();) {
      const std::span<const T> group = std::span(items).subspan(at, std::min(size, items.size() - at));
      std::vector<T> rest = items;
      const auto first = rest.begin() + static_cast<std::ptrdiff_t>(at);
      rest.erase(first, first + static_cast<std::ptrdiff_t>(group.size()));
      if (take(group, rest)) {
        items = std::move(rest);
      } else {
        at += size;
      }
    }
  }
}

std::string MillisecondsText(Duration time) { return absl::StrCat(time / 1us / 1000.0, " ms"); }

class Shrinker {
 public:
  Shrinker(const ShrinkLimits& limits, const OnShrinkProgress& on_progress, const RunFunction& run)
      : limits_(limits), on_progress_(on_progress), run_(run) {}

  absl::StatusOr<Shrunk> Run(const Experiment& experiment) {
    const LabResult result = Simulate(experiment);
    // Violations that clients can see take priority over violations of Raft's internal invariants.
    for (const LabVerdict& verdict : result.verdicts) {
      if (!verdict.holds() && (shrunk_.checker.empty() || shrunk_.checker == kRaftSafety.name))
        shrunk_.checker = verdict.checker;
    }
    if (shrunk_.checker.empty())
      return absl::FailedPreconditionError("the experiment violates no guarantee, so there is nothing to shrink");
    now() = experiment;
    failure_ = *FailureOf(experiment, result, shrunk_.checker);
    shrunk_.before = shrunk_.after = failure_.size;
    if (experiment.swarm) {
      ShrinkRandomRun();
    } else {
      ShrinkScript();
    }
    if (now().duration < experiment.duration)
      Note("time: ", MillisecondsText(now().duration), " instead of ", MillisecondsText(experiment.duration));
    if (now().operations != experiment.operations) Note("all but ", now().operations->size(), " random operations");
    return std::move(shrunk_);
  }

 private:
  using Pass = void (Shrinker::*)();

  // Some passes occur twice, because the passes in between can make more parts unnecessary.
  void ShrinkScript() {
    RunPasses({&Shrinker::RemoveActions, &Shrinker::RestoreProtections, &Shrinker::RemoveNodes,
               &Shrinker::EndAfterLastAction, &Shrinker::RemoveActions, &Shrinker::TryFirstSeed});
  }

  // The passes that make runs cheaper come first.
  void ShrinkRandomRun() {
    RunPasses({&Shrinker::RemoveQuietPhase, &Shrinker::SimplifyEverything, &Shrinker::EndAfterViolation,
               &Shrinker::RemoveNodes, &Shrinker::Simplify, &Shrinker::EndAfterViolation, &Shrinker::SkipFaults,
               &Shrinker::EndAfterViolation, &Shrinker::RemoveOperations, &Shrinker::RemoveActions,
               &Shrinker::SkipFaults, &Shrinker::RemoveNodes, &Shrinker::Simplify, &Shrinker::RemoveOperations,
               &Shrinker::TryNewOperations, &Shrinker::SkipFaults, &Shrinker::RestoreProtections,
               &Shrinker::EndAfterViolation, &Shrinker::SkipFaultsOfProtectedRun});
  }

  void RunPasses(const std::vector<Pass>& passes) {
    for (size_t i = 0; i < passes.size(); ++i) {
      passes_percent_ = 100 * i / passes.size();
      // In a random run, a single pass could use up all work, and keep the later passes from running.
      pass_work_limit_ = now().swarm ? work_ + (limits_.work - std::min(work_, limits_.work)) / 5 : limits_.work;
      (this->*passes[i])();
    }
  }

  Experiment& now() { return shrunk_.experiment; }
  template <class... Parts>
  void Note(const Parts&... parts) {
    shrunk_.dropped.push_back(absl::StrCat(parts...));
  }
  bool HasReachedLimit() const { return shrunk_.runs >= limits_.runs || work_ >= pass_work_limit_; }

  LabResult Simulate(Experiment experiment) {
    experiment.brief = experiment.swarm && experiment.actions.empty();
    LabResult result = run_(experiment, {});
    ++shrunk_.runs;
    work_ += result.simulator_events + result.trace.size() / kTraceBytesPerWork;
    return result;
  }

  // Runs `smaller`, with up to `timings` timings if it is a random run. If it still shows the violation, it replaces
  // the current experiment.
  bool Take(Experiment smaller, int timings = kFewTimings) {
    for (int attempt = 0; attempt < (smaller.swarm ? timings : 1) && !HasReachedLimit(); ++attempt) {
      if (attempt > 0) smaller.variant = shrunk_.runs;
      std::optional<Failure> failure = FailureOf(smaller, Simulate(smaller), shrunk_.checker);
      const bool shows = failure && ShowsTheSame(*failure, failure_) && !IsLarger(failure->size, shrunk_.before);
      if (shows) {
        now() = smaller;
        failure_ = *std::move(failure);
        shrunk_.after = failure_.size;
      }
      const uint64_t percent = std::max(passes_percent_, 100 * work_ / std::max<uint64_t>(limits_.work, 1));
      if (on_progress_) on_progress_(static_cast<int>(std::min<uint64_t>(percent, 99)), shrunk_);
      if (shows) return true;
    }
    return false;
  }

  // Like Take(), for the current experiment with one change.
  bool TakeChanged(absl::FunctionRef<void(Experiment&)> change, int timings = kFewTimings) {
    if (HasReachedLimit()) return false;
    Experiment smaller = now();
    change(smaller);
    return Take(std::move(smaller), timings);
  }

  // ---- Passes for all experiments

  void RemoveActions() {
    OfferInGroups(now().actions, [&](std::span<const Action> group, const std::vector<Action>& rest) {
      if (!TakeChanged([&](Experiment& smaller) { smaller.actions = rest; })) return false;
      for (const Action& action : group) Note("action ", Dump(ToJson(action)));
      return true;
    });
  }

  void RestoreProtections() {
    for (const std::string& name : std::vector(now().off)) {
      if (TakeChanged([&](Experiment& smaller) { std::erase(smaller.off, name); }, 1))
        Note("switch ", name, ": the violation also occurs with this protection on");
    }
  }

  // A random run keeps at least three nodes, because a majority of a smaller cluster consists of all its nodes.
  void RemoveNodes() {
    const auto take = [&](int Experiment::*nodes, int count) {
      Experiment smaller = now();
      smaller.*nodes = count;
      return ParseExperiment(Dump(ToJson(smaller))).ok() && Take(std::move(smaller), kManyTimings / 2);
    };
    const int before = now().nodes;
    while (now().spares > 0 && take(&Experiment::spares, now().spares - 1)) Note("a spare");
    if (now().swarm && now().nodes > kUsualNodes + 1) take(&Experiment::nodes, kUsualNodes);
    while (now().nodes > (now().swarm ? kUsualNodes : 1) && take(&Experiment::nodes, now().nodes - 1)) {
    }
    for (int node = before; node > now().nodes; --node) Note("node n", node);
  }

  // ---- Passes for scripted experiments

  void EndAfterLastAction() {
    const Duration last = now().actions.empty() ? Duration(1ms) : now().actions.back().at;
    for (const Duration more : {Duration(0), Duration(10ms), Duration(100ms), Duration(1s)}) {
      const Duration end = std::max(last + more, Duration(1ms));
      if (end < now().duration && TakeChanged([&](Experiment& smaller) { smaller.duration = end; })) return;
    }
  }

  void TryFirstSeed() {
    const uint64_t before = now().seed;
    if (before != 1 && TakeChanged([](Experiment& smaller) { smaller.seed = 1; }))
      Note("seed ", before, ": seed 1 shows the same violation");
  }

  // ---- Passes for random runs

  static void EndAt(Experiment& experiment, Duration end) {
    if (!experiment.actions.empty()) end = std::max(end, experiment.actions.back().at);
    experiment.duration = end;
    if (experiment.faults_end >= end) experiment.faults_end.reset();
    if (experiment.operations) std::erase_if(*experiment.operations, [&](const auto& one) { return one.at > end; });
  }

  void RemoveQuietPhase() {
    if (now().faults_end) TakeChanged([](Experiment& smaller) { EndAt(smaller, *smaller.faults_end); }, 1);
  }

  void EndAfterViolation() {
    const Duration end = failure_.size.time / 1ms * 1ms + kTimeAfterViolation;
    if (end < now().duration) TakeChanged([&](Experiment& smaller) { EndAt(smaller, end); }, 1);
  }

  // Returns the names of the simplifications that would still change the current experiment.
  std::vector<std::string> OpenSimplifications() {
    const Settings settings = SettingsOf(now());
    std::vector<std::string> names;
    for (const Simplification& simplification : AllSimplifications()) {
      if (Settings copy = settings; simplification.apply(copy)) names.emplace_back(simplification.name);
    }
    return names;
  }

  bool TakeSimplified(std::span<const std::string> names, int timings) {
    const auto simplify = [&](Experiment& smaller) {
      smaller.simplified.insert(smaller.simplified.end(), names.begin(), names.end());
    };
    if (names.empty() || !TakeChanged(simplify, timings)) return false;
    Note("features of the seed: now ", absl::StrJoin(names, ", "));
    return true;
  }

  void SimplifyEverything() { TakeSimplified(OpenSimplifications(), kManyTimings / 2); }

  void Simplify() {
    OfferInGroups(OpenSimplifications(),
                  [&](std::span<const std::string> group, const auto&) { return TakeSimplified(group, kFewTimings); });
  }

  static void Skip(Experiment& experiment, std::span<const uint64_t> faults) {
    experiment.skipped_faults.insert(experiment.skipped_faults.end(), faults.begin(), faults.end());
    std::sort(experiment.skipped_faults.begin(), experiment.skipped_faults.end());
  }

  void SkipFaults() {
    OfferInGroups(failure_.faults, [&](std::span<const uint64_t> group, const auto&) {
      if (!TakeChanged([&](Experiment& smaller) { Skip(smaller, group); }, TimingsForPart())) return false;
      Note("faults ", absl::StrJoin(group, ", "));
      return true;
    });
  }

  // Runs with few operations are cheap, so they can have more attempts.
  int TimingsForPart() const { return failure_.operations.size() <= 20 ? kManyTimings / 2 : kFewTimings; }

  // Replaces the clients' random pauses with a plan of operations, and removes operations from that plan.
  void RemoveOperations() {
    // A cluster can only fail to make progress while its clients keep writing.
    if (shrunk_.checker == kProgress.name) return;
    const auto take = [&](const std::vector<PlannedOperation>& plan, int timings) {
      return TakeChanged([&](Experiment& smaller) { smaller.operations = plan; }, timings);
    };
    if (failure_.operations.empty() || take({}, kFewTimings)) return;
    // The latest operations before the violation usually matter most, and runs without the others are cheap.
    const auto take_latest = [&](size_t count) {
      std::vector<PlannedOperation> latest = failure_.operations;
      std::erase_if(latest, [&](const PlannedOperation& one) { return one.at > failure_.size.time; });
      if (latest.size() <= count) return false;
      latest.erase(latest.begin(), latest.end() - static_cast<std::ptrdiff_t>(count));
      return take(latest, kManyTimings / 4);
    };
    const bool has_plan = take_latest(8) || take_latest(32) || take_latest(128) || now().operations;
    const std::vector<PlannedOperation> plan = failure_.operations;
    if (!has_plan && !take(plan, kManyTimings)) return;
    OfferInGroups(plan, [&](auto, const std::vector<PlannedOperation>& rest) { return take(rest, TimingsForPart()); });
  }

  // Some violations disappear whenever an operation is removed. If many operations remain, tries to replace them all
  // with a few new ones, at their times or at random times in the last second before the violation. Such runs are
  // cheap.
  void TryNewOperations() {
    if (shrunk_.checker == kProgress.name) return;
    // Leave a little for the later passes.
    pass_work_limit_ = limits_.work - limits_.work / 20;
    const uint64_t last_run = limits_.runs - limits_.runs / 20;
    Random random(*now().swarm);
    while (std::min<uint64_t>(failure_.size.operations, failure_.operations.size()) > kFewOperations &&
           shrunk_.runs < last_run && !HasReachedLimit()) {
      const Duration end = failure_.size.time;
      std::vector<PlannedOperation> plan(kFewOperations);
      for (PlannedOperation& one : plan) {
        one = failure_.operations[random.Below(failure_.operations.size())];
        if (shrunk_.runs % 2 == 0) one.at = random.Between(std::max<Duration>(end - 1s, 0s), end) / 1ms * 1ms;
      }
      std::ranges::stable_sort(plan, {}, &PlannedOperation::at);
      const auto change = [&](Experiment& smaller) {
        smaller.operations = plan;
        smaller.variant = shrunk_.runs;
      };
      if (TakeChanged(change, 1)) RemoveOperations();
    }
  }

  // Removes the faults that occur only when all protections are on. Such a run has no violation to end it, so it
  // reaches faults that the failing run does not.
  void SkipFaultsOfProtectedRun() {
    if (now().off.empty() || HasReachedLimit()) return;
    Experiment safe = now();
    safe.off.clear();
    std::vector<uint64_t> extra = RandomFaultsOf(Simulate(safe).events);
    std::erase_if(extra, [&](uint64_t number) { return std::ranges::count(failure_.faults, number) > 0; });
    if (!extra.empty()) TakeChanged([&](Experiment& smaller) { Skip(smaller, extra); }, 1);
  }

  const ShrinkLimits limits_;
  const OnShrinkProgress& on_progress_;
  const RunFunction& run_;
  Shrunk shrunk_;
  Failure failure_;  // of the smallest failing run so far
  uint64_t work_ = 0;
  uint64_t pass_work_limit_ = 0;  // the current pass ends when `work_` reaches this value
  uint64_t passes_percent_ = 0;
};

}  // namespace

absl::StatusOr<Shrunk> Shrink(const Experiment& experiment, const RunFunction& run, const ShrinkLimits& limits,
                              const OnShrinkProgress& on_progress) {
  return Shrinker(limits, on_progress, run).Run(experiment);
}

}  // namespace raftly
