#include "lab/shrink.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "lab/experiment_runner.h"
#include "raft/env/clock.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class Shrinker {
 public:
  Shrinker(Shrunk& shrunk, uint64_t faults, const ShrinkLimits& limits)
      : shrunk_(shrunk), faults_(faults), limits_(limits) {}

  void Run(const OnProgress& on_progress) {
    // If the run has random faults, shorten it first. LeaveOutFaults() then has fewer faults to try.
    if (now().swarm) HalveTime();
    // Faults and actions are tried twice, because the passes in between can make more of them unnecessary.
    const std::array passes = {&Shrinker::LeaveOutFaults,
                               &Shrinker::RemoveActions,
                               &Shrinker::LeaveOutSwitches,
                               &Shrinker::LeaveOutNodes,
                               now().swarm ? &Shrinker::HalveTime : &Shrinker::Shorten,
                               &Shrinker::LeaveOutFaults,
                               &Shrinker::RemoveActions,
                               &Shrinker::TrySeed};
    for (size_t i = 0; i < passes.size(); ++i) {
      if (on_progress) on_progress(static_cast<int>(100 * (i + 1) / (passes.size() + 1)));
      (this->*passes[i])();
    }
  }

 private:
  Experiment& now() { return shrunk_.experiment; }
  std::string Milliseconds(Duration time) const { return absl::StrCat(time / 1us / 1000.0, " ms"); }

  bool OutOfTime() const { return shrunk_.runs >= limits_.runs || SteadyNow() - begun_ >= limits_.time; }

  // Runs the experiment `smaller`. If it still violates the same guarantee, it replaces the current experiment.
  bool Take(Experiment smaller) {
    if (OutOfTime()) return false;
    ++shrunk_.runs;
    const LabResult result = RunExperiment(smaller);
    const bool shows = std::any_of(result.verdicts.begin(), result.verdicts.end(), [&](const LabVerdict& verdict) {
      return !verdict.holds() && verdict.checker == shrunk_.checker;
    });
    if (shows) now() = std::move(smaller);
    if (shows) faults_ = result.faults;
    return shows;
  }

  // Tries to remove half of the random faults at once, then smaller groups, and finally single faults.
  void LeaveOutFaults() {
    std::vector<uint64_t> remaining;
    for (uint64_t number = 1; number <= faults_; ++number) {
      const std::vector<uint64_t>& skipped_faults = now().skipped_faults;
      if (std::find(skipped_faults.begin(), skipped_faults.end(), number) == skipped_faults.end())
        remaining.push_back(number);
    }
    for (size_t chunk = std::max<size_t>(remaining.size() / 2, 1); !remaining.empty(); chunk /= 2) {
      for (size_t at = 0; at < remaining.size();) {
        const auto begin = remaining.begin() + static_cast<std::ptrdiff_t>(at);
        const auto end = remaining.begin() + static_cast<std::ptrdiff_t>(std::min(at + chunk, remaining.size()));
        Experiment smaller = now();
        smaller.skipped_faults.insert(smaller.skipped_faults.end(), begin, end);
        std::sort(smaller.skipped_faults.begin(), smaller.skipped_faults.end());
        if (!Take(std::move(smaller))) {
          at += chunk;
          continue;
        }
        shrunk_.dropped.push_back(absl::StrCat("faults ", absl::StrJoin(begin, end, ", ")));
        remaining.erase(begin, end);
      }
      if (chunk <= 1) return;
    }
  }

  void HalveTime() {
    const Duration before = now().duration;
    for (Duration step = before / 2; step >= 10ms && !OutOfTime(); step /= 2) {
      Experiment smaller = now();
      const Duration last = smaller.actions.empty() ? Duration(0) : smaller.actions.back().at;
      smaller.duration -= step;
      if (smaller.duration > last) Take(std::move(smaller));
    }
    if (now().duration < before) {
      shrunk_.dropped.push_back(
          absl::StrCat("time: ", Milliseconds(now().duration), " instead of ", Milliseconds(before)));
    }
  }

  // Tries to remove half of the actions at once, then smaller groups, and finally single actions.
  void RemoveActions() {
    for (size_t chunk = std::max<size_t>(now().actions.size() / 2, 1);; chunk /= 2) {
      for (size_t at = 0; at < now().actions.size();) {
        const auto begin = now().actions.begin() + static_cast<std::ptrdiff_t>(at);
        const auto end =
            now().actions.begin() + static_cast<std::ptrdiff_t>(std::min(at + chunk, now().actions.size()));
        const std::vector<Action> gone(begin, end);
        Experiment smaller = now();
        smaller.actions.erase(smaller.actions.begin() + static_cast<std::ptrdiff_t>(at),
                              smaller.actions.begin() + static_cast<std::ptrdiff_t>(at + gone.size()));
        if (!Take(std::move(smaller))) {
          at += chunk;
          continue;
        }
        for (const Action& action : gone) shrunk_.dropped.push_back(absl::StrCat("action ", ToJson(action).dump()));
      }
      if (chunk <= 1) return;
    }
  }

  void LeaveOutSwitches() {
    for (size_t at = 0; at < now().off.size();) {
      const std::string name = now().off[at];
      Experiment smaller = now();
      smaller.off.erase(smaller.off.begin() + static_cast<std::ptrdiff_t>(at));
      if (Take(std::move(smaller))) {
        shrunk_.dropped.push_back(absl::StrCat("switch ", name, ": the violation also occurs with this protection on"));
      } else {
        ++at;
      }
    }
  }

  // Removes nodes from the experiment one by one, as long as it stays valid and still fails.
  void LeaveOutNodes() {
    while (now().spares > 0 && TakeWithoutOneOf(&Experiment::spares)) shrunk_.dropped.emplace_back("a spare");
    while (now().nodes > 1 && TakeWithoutOneOf(&Experiment::nodes)) {
      shrunk_.dropped.push_back(absl::StrCat("node n", now().nodes + 1));
    }
  }

  bool TakeWithoutOneOf(int Experiment::*nodes) {
    Experiment smaller = now();
    --(smaller.*nodes);
    return ParseExperiment(ToJson(smaller).dump()).ok() && Take(std::move(smaller));
  }

  // Tries to shorten the experiment, so that it ends soon after its last scripted action.
  void Shorten() {
    const Duration before = now().duration;
    const Duration last = now().actions.empty() ? Duration(1ms) : now().actions.back().at;
    for (const Duration more : {Duration(0), Duration(10ms), Duration(100ms), Duration(1s)}) {
      Experiment smaller = now();
      smaller.duration = std::max(last + more, Duration(1ms));
      if (smaller.duration >= before || !Take(std::move(smaller))) continue;
      shrunk_.dropped.push_back(
          absl::StrCat("time: ", Milliseconds(now().duration), " instead of ", Milliseconds(before)));
      return;
    }
  }

  void TrySeed() {
    if (now().seed == 1 || now().swarm) return;
    Experiment smaller = now();
    smaller.seed = 1;
    const uint64_t before = now().seed;
    if (Take(std::move(smaller)))
      shrunk_.dropped.push_back(absl::StrCat("seed ", before, ": seed 1 shows the same violation"));
  }

  Shrunk& shrunk_;
  uint64_t faults_;  // number of random faults in the smallest failing run so far
  const ShrinkLimits limits_;
  const Time begun_ = SteadyNow();
};

}  // namespace

absl::StatusOr<Shrunk> Shrink(const Experiment& experiment, const ShrinkLimits& limits, const OnProgress& on_progress) {
  const LabResult result = RunExperiment(experiment);
  // Choose the violation that the shrunk experiment must still show. Violations that clients can see take priority over
  // violations of Raft's internal invariants.
  const LabVerdict* broken = nullptr;
  for (const LabVerdict& verdict : result.verdicts) {
    if (!verdict.holds() && (broken == nullptr || broken->checker == "raft-safety")) broken = &verdict;
  }
  if (broken == nullptr)
    return absl::FailedPreconditionError("the experiment violates no guarantee, so there is nothing to shrink");
  Shrunk shrunk{.experiment = experiment, .checker = broken->checker, .dropped = {}, .runs = 1};
  Shrinker(shrunk, result.faults, limits).Run(on_progress);
  return shrunk;
}

}  // namespace raftly
