#include "raftly/sim/runner.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <iostream>
#include <map>
#include <mutex>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/clock.h"
#include "base/terminal.h"
#include "chaos/runner/crash_notice.h"
#include "chaos/runner/report.h"
#include "chaos/runner/seed.h"

namespace raftly::sim {
namespace {

const char* NameOfKind(ExitCode kind) {
  if (kind == ExitCode::kUndecided) return "undecided";
  return kind == ExitCode::kSafety ? "safety" : kind == ExitCode::kLiveness ? "liveness" : "not deterministic";
}

int SeverityOf(ExitCode kind) {
  constexpr std::array kAscending = {ExitCode::kPassed, ExitCode::kUndecided, ExitCode::kLiveness,
                                     ExitCode::kNotDeterministic, ExitCode::kSafety};
  return static_cast<int>(std::ranges::find(kAscending, kind) - kAscending.begin());
}

double InSeconds(Duration duration) { return std::chrono::duration<double>(duration).count(); }

// Describes how two runs of one seed differ. Returns an empty string if the runs are equal.
std::string DifferenceOf(uint64_t seed, const SimulationResult& first, const SimulationResult& second) {
  std::string text;
  if (first.hash != second.hash) {
    text =
        absl::StrFormat("%016x after %d events, %016x after %d", first.hash, first.events, second.hash, second.events);
  } else if (first.state_hash != second.state_hash) {
    text = "the commands or the digests of the states are not the same";
  } else if (first.violation != second.violation) {
    text = "the violations are not the same";
  } else {
    return "";
  }
  const std::string& violation = first.violation.empty() ? second.violation : first.violation;
  return absl::StrCat("two runs of seed ", seed, " differ: ", text,
                      violation.empty() ? "" : "; one run fails with: ", violation);
}

class SeedRunner {
 public:
  SeedRunner(const ApplicationFactory& application, const RunOptions& options, std::ostream& out)
      : application_(application), options_(options), out_(out) {}

  SeedReport Run() {
    const uint64_t count = options_.threads > 0 ? options_.threads : std::max(1u, std::thread::hardware_concurrency());
    std::vector<std::thread> threads;
    for (uint64_t i = 0; i < count && i <= last_offset_; ++i) threads.emplace_back([this] { Work(); });
    for (std::thread& thread : threads) thread.join();
    Summarize();
    return report_;
  }

 private:
  struct Outcome {
    SimulationResult result;
    Duration simulated_again{};
    std::optional<SeedFailure> failure;
  };

  void Work() {
    const SignalStack signal_stack;
    std::unique_lock lock(mutex_);
    while (started_ <= last_offset_ && !IsLimit(failures_seen_) && !OutOfTime()) {
      const uint64_t seed = options_.first_seed + started_++;
      lock.unlock();
      Outcome outcome = RunSeed(seed);
      lock.lock();
      if (outcome.failure) ++failures_seen_;
      unreported_.emplace(seed, std::move(outcome));
      // Seeds are reported in order, so that the output does not depend on the number of threads.
      while (!IsLimit(report_.failures.size())) {
        auto next = unreported_.extract(options_.first_seed + report_.passed + report_.failures.size());
        if (next.empty()) break;
        Report(next.key(), next.mapped());
      }
    }
  }

  bool IsLimit(uint64_t failures) const { return options_.max_failures > 0 && failures >= options_.max_failures; }
  bool OutOfTime() const {
    const auto minutes = static_cast<uint64_t>((SteadyNow() - begin_) / std::chrono::minutes(1));
    return options_.minutes > 0 && minutes >= options_.minutes;
  }

  CrashNotice NoticeFor(uint64_t seed) const {
    return CrashNotice(
        absl::StrCat("FAILED seed ", seed, " (crash)\n  reproduce: ", ReplayCommand(seed, options_), "\n"));
  }

  Outcome RunSeed(uint64_t seed) const {
    const CrashNotice notice = NoticeFor(seed);
    const SlowRunNotice slow(std::chrono::seconds(options_.slow_seed_seconds), [&] {
      std::cerr << absl::StrCat(
          "seed ", seed, " is still running after ", options_.slow_seed_seconds,
          " s;\n  the application may be in an endless loop\n  reproduce: ", ReplayCommand(seed, options_), "\n");
    });
    SimulationOptions simulation = SimulationOf(seed, options_);
    simulation.trace = options_.trace;
    Outcome outcome{.result = RunSimulation(application_, simulation)};
    const SimulationResult& result = outcome.result;
    if (result.verdict != Verdict::kPassed) {
      outcome.failure = {seed, result.verdict == Verdict::kSafety ? ExitCode::kSafety : ExitCode::kLiveness,
                         result.violation, result.simulated};
    } else if (result.undecided) {
      outcome.failure = {seed, ExitCode::kUndecided, "linearizability: " + *result.undecided, result.simulated};
    }
    const uint64_t every = options_.verify_every;
    if (every > 0 && (seed % every == 0 || seed == options_.first_seed || outcome.failure)) {
      const SimulationResult again = RunSimulation(application_, SimulationOf(seed, options_));
      outcome.simulated_again = again.simulated;
      const std::string difference = DifferenceOf(seed, result, again);
      if (!difference.empty()) outcome.failure = {seed, ExitCode::kNotDeterministic, difference, result.simulated};
    }
    if (outcome.failure) outcome.failure->in_later_run = result.restored || result.has_extra_run;
    return outcome;
  }

  void Report(uint64_t seed, Outcome& outcome) {
    const SimulationResult& result = outcome.result;
    simulated_ += result.simulated + outcome.simulated_again;
    events_ += result.events;
    if (result.restored) ++report_.restores;
    report_.operations += result.operations;
    if (result.too_few_copies) ++too_few_copies_;
    if (result.outside_fault_model) ++outside_fault_model_;
    ShowProgress("");
    if (options_.hashes) {
      out_ << absl::StrFormat("seed %d: hash %016x of %d events, %016x of states\n", seed, result.hash, result.events,
                              result.state_hash);
    }
    for (const std::string& line : result.trace) out_ << "  " << line << "\n";
    if (outcome.failure) {
      Explain(report_.failures.emplace_back(std::move(*outcome.failure)), result.first_violation);
    } else {
      ++report_.passed;
    }
    out_.flush();
    ShowProgress(absl::StrFormat("%d passed, %d failed, %.0f simulated s ", report_.passed, report_.failures.size(),
                                 InSeconds(simulated_)));
  }

  void Explain(SeedFailure& failure, const std::optional<Violation>& violation) {
    const CrashNotice notice = NoticeFor(failure.seed);
    failure.replay = ReplayCommand(failure.seed, options_);
    if (SeverityOf(failure.kind) > SeverityOf(report_.exit_code)) report_.exit_code = failure.kind;
    out_ << "FAILED seed " << failure.seed << " (" << NameOfKind(failure.kind) << ")" << std::endl;
    options_.explain ? options_.explain(options_, failure, out_)
                     : ExplainFailure(application_, options_, failure, violation, out_);
  }

  void ShowProgress(const std::string& text) const {
    if (on_terminal_) std::cerr << absl::StrFormat("\r%60s\r%s", "", text);
  }

  void Summarize() {
    ShowProgress("");
    const double processor = std::max(static_cast<double>(std::clock() - processor_begin_) / CLOCKS_PER_SEC, 1e-6);
    out_ << absl::StrFormat(
        "%.0f simulated seconds and %d events\nTime: %.1f s, or %.0f simulated seconds per second of one core\n",
        InSeconds(simulated_), events_, InSeconds(SteadyNow() - begin_), InSeconds(simulated_) / processor);
    if (too_few_copies_ + outside_fault_model_ > 0) {
      out_ << Wrapped("", absl::StrCat("Seeds with severe disk damage: ", too_few_copies_,
                                       " stopped safely with too few copies, and ", outside_fault_model_,
                                       " left the fault model and ended early."));
    }
    if (report_.restores > 0) out_ << "Seeds that restored a backup: " << report_.restores << "\n";
    out_ << report_.passed << " passed, " << report_.failures.size() << " failed" << std::endl;
  }

  const ApplicationFactory& application_;
  const RunOptions& options_;
  const uint64_t last_offset_ = options_.minutes > 0 ? UINT64_MAX : options_.last_seed - options_.first_seed;
  const Time begin_ = SteadyNow();
  const std::clock_t processor_begin_ = std::clock();
  const bool on_terminal_ = isatty(STDERR_FILENO) == 1;

  std::mutex mutex_;
  std::ostream& out_;
  uint64_t started_ = 0;
  uint64_t failures_seen_ = 0;
  std::map<uint64_t, Outcome> unreported_;  // finished seeds that wait for the report of an earlier seed
  SeedReport report_;
  uint64_t too_few_copies_ = 0;
  uint64_t outside_fault_model_ = 0;
  uint64_t events_ = 0;
  Duration simulated_{};
};

}  // namespace

SeedReport RunSeeds(const ApplicationFactory& application, const RunOptions& options, std::ostream& out) {
  if (options.minutes == 0 && options.first_seed > options.last_seed) {
    out << "no seed has run: first_seed " << options.first_seed << " is above last_seed " << options.last_seed << "\n";
    return {.exit_code = ExitCode::kUsage};
  }
  return SeedRunner(application, options, out).Run();
}

}  // namespace raftly::sim
