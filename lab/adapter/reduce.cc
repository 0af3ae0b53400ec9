#include "lab/adapter/reduce.h"

#include <algorithm>
#include <utility>

#include "chaos/story/shrink.h"
#include "chaos/story/story.h"
#include "lab/adapter/run.h"
#include "raftly/sim/random.h"

namespace raftly::foreign {
namespace {

// The search tries variations while the story has more steps than this.
constexpr size_t kShortStorySteps = 12;
constexpr int kMaxVariations = 400;

// Makes the experiment end soon after the violation, if that occurs before the final phase.
void EndAfterViolation(FailedRun& run) {
  Experiment& experiment = run.script.experiment;
  const Duration failed_at = run.result.events.back().time;
  std::erase_if(experiment.actions, [&](const Action& action) { return action.at > failed_at; });
  experiment.duration = std::min(experiment.duration, failed_at + experiment.timings.election_timeout);
}

// Removing an action changes the timing of all that follows, and can hide the violation by chance. So a variation has
// another seed, and omits some actions: the first ones, and a few others.
Script VariationOf(Script script, Random& random) {
  Experiment& experiment = script.experiment;
  std::vector<Action>& actions = experiment.actions;
  experiment.seed = random.Below(1'000'000);
  const Duration begin = experiment.timings.election_timeout * 5 / 2;
  actions.erase(actions.begin(), actions.begin() + random.Between(0, std::ssize(actions)));
  const Duration first = actions.empty() ? experiment.duration - experiment.timings.election_timeout : actions[0].at;
  const Duration saved = std::max(first - begin, Duration());
  for (Action& action : actions) action.at -= saved;
  experiment.duration -= saved;
  std::erase_if(actions, [&](const Action&) { return random.Chance(100); });
  // Late messages make a story longer, and many violations do not need them.
  if (random.Chance(500)) script.late_percent = script.duplicate_percent = 0;
  return script;
}

class Reducer {
 public:
  Reducer(AdapterClient& adapter, FailedRun failure, const OnProgress& on_progress,
          const std::function<bool()>& time_is_up)
      : adapter_(adapter),
        on_progress_(on_progress),
        time_is_up_(time_is_up),
        checker_(failure.verdict().checker),
        // Runs are much shorter without the final phase, so only a violation in that phase keeps it.
        until_(failure.result.events.back().time < failure.script.experiment.duration ? RunUntil::kEndOfScript
                                                                                      : RunUntil::kRecovered) {
    Take(std::move(failure));
  }

  FailedRun Run() {
    RemoveParts();
    Random random(1);
    for (; variations_ < kMaxVariations && best_steps_ > kShortStorySteps && adapter_.ok(); ++variations_) {
      on_progress_(kFirstShare + (100 - kFirstShare) * variations_ / kMaxVariations);
      const size_t before = best_steps_;
      Try(VariationOf(best_.script, random));
      if (best_steps_ < before) RemoveParts();
    }
    return best_;
  }

 private:
  static constexpr int kFirstShare = 40;  // the share of the progress bar for the first call of RemoveParts()

  void RemoveParts() {
    if (Script simpler = latest_.script; std::exchange(simpler.snapshot_every, 0) > 0) Try(simpler);
    if (Script simpler = latest_.script; std::exchange(simpler.late_percent, 0) > 0) Try(simpler);
    if (Script simpler = latest_.script; std::exchange(simpler.duplicate_percent, 0) > 0) Try(simpler);
    const auto run = [&](const Experiment& experiment, const OnProgress&) {
      if (experiment == latest_.script.experiment) return latest_.result;
      Script script = latest_.script;
      script.experiment = experiment;
      return Try(std::move(script));
    };
    const auto on_progress = [&](int percent, const Shrunk&) {
      if (variations_ == 0) on_progress_(kFirstShare * percent / 100);
    };
    Shrink(Experiment(latest_.script.experiment), run, {}, on_progress).IgnoreError();
  }

  LabResult Try(Script script) {
    if (script.experiment.nodes < kMinNodes || time_is_up_()) return {};
    LabResult result = RunScript(adapter_, script, until_).value_or(LabResult());
    if (FailedRun run{std::move(script), result, adapter_.ErrorOutputOfRun()};
        result.has_violation() && run.verdict().checker == checker_) {
      Take(std::move(run));
    }
    return result;
  }

  void Take(FailedRun run) {
    EndAfterViolation(run);
    const size_t steps = TellStory(run.script.experiment, run.result, {.checker = checker_}).steps.size();
    latest_ = std::move(run);
    if (steps > best_steps_) return;
    best_ = latest_;
    best_steps_ = steps;
  }

  AdapterClient& adapter_;
  const OnProgress& on_progress_;
  const std::function<bool()>& time_is_up_;
  const std::string checker_;
  const RunUntil until_;
  FailedRun latest_;
  FailedRun best_;  // Fewer actions do not always give a shorter story.
  size_t best_steps_ = SIZE_MAX;
  int variations_ = 0;
};

}  // namespace

const LabVerdict& FailedRun::verdict() const { return *std::ranges::find_if_not(result.verdicts, &LabVerdict::holds); }

FailedRun Reduce(AdapterClient& adapter, FailedRun failure, const OnProgress& on_progress,
                 const std::function<bool()>& time_is_up) {
  return Reducer(adapter, std::move(failure), on_progress, time_is_up).Run();
}

}  // namespace raftly::foreign
