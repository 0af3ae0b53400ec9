#include "lab/cli/test_command.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/flags.h"
#include "base/json_writer.h"
#include "base/parse_number.h"
#include "base/terminal.h"
#include "chaos/story/page_file.h"
#include "chaos/trace/wording.h"
#include "lab/adapter/checks.h"
#include "lab/adapter/reduce.h"
#include "lab/adapter/run.h"
#include "lab/cli/commands.h"
#include "lab/cli/terminal.h"

namespace raftly {
namespace {

using foreign::FailedRun;
using foreign::Script;

constexpr const char* kTestUsage = R"(example: raftly-lab test -- python3 examples/adapters/plain_raft.py

usage: raftly-lab test [FLAG...] -- COMMAND [ARGUMENT...]

Tests another Raft library with crashes, partitions and late messages. COMMAND
starts its adapter; docs/other-libraries.md explains how to write one.

  --seeds FIRST[-LAST]   run these seeds until one fails (default: 1-200)
  --keep-going           run all seeds and group failures by kind
  --experiment FILE      replay a run saved by an earlier test
  --pages DIRECTORY      where to save a failing run (default: raftly-pages)
  --timeout SECONDS      wall-clock limit for each run (default: 60)
  --shrink-time SECONDS  how long to search for a shorter run (default: 60)

exit code: 0 no violation, 1 violation found, 2 adapter failure or bad usage
)";

constexpr const char* kAdapterMayBeWrong =
    "The cause may be in the library or in its adapter. Confirm it without the lab before you report it.";

struct TestOptions {
  std::optional<SeedRange> seeds;
  std::string experiment;
  std::string pages = "raftly-pages";
  Duration timeout = std::chrono::seconds(60);
  Duration shrink_time = std::chrono::seconds(60);
  std::vector<std::string> command;
  bool keep_going = false;
  bool help = false;
};

absl::StatusOr<TestOptions> ParseTestOptions(const std::vector<std::string>& arguments) {
  TestOptions options;
  const auto set_text = [](const std::string&, const std::string& value, std::string& out) {
    out = value;
    return absl::OkStatus();
  };
  const auto set_seeds = [](const std::string&, const std::string& value, std::optional<SeedRange>& out) {
    const absl::StatusOr<SeedRange> seeds = ParseSeedRange(value);
    if (seeds.ok()) out = *seeds;
    return seeds.status();
  };
  const auto set_seconds = [](const std::string&, const std::string& value, Duration& out) {
    out = std::chrono::seconds(ParseNumber<uint16_t>(value).value_or(0));
    return out > Duration() ? absl::OkStatus()
                            : absl::InvalidArgumentError("--timeout must be from 1 to 65535 seconds");
  };
  const auto set_shrink_time = [](const std::string&, const std::string& value, Duration& out) {
    const std::optional<uint16_t> seconds = ParseNumber<uint16_t>(value);
    out = std::chrono::seconds(seconds.value_or(0));
    return seconds ? absl::OkStatus() : absl::InvalidArgumentError("--shrink-time must be from 0 to 65535 seconds");
  };
  const FlagTable flags({{"seeds", ValueFlag(set_seeds, options.seeds)},
                         {"experiment", ValueFlag(set_text, options.experiment)},
                         {"pages", ValueFlag(set_text, options.pages)},
                         {"timeout", ValueFlag(set_seconds, options.timeout)},
                         {"shrink-time", ValueFlag(set_shrink_time, options.shrink_time)},
                         {"keep-going", SwitchFlag(options.keep_going)},
                         {"help", SwitchFlag(options.help)}});
  const auto separator = std::ranges::find(arguments, "--");
  const auto operands = flags.Parse({arguments.begin(), separator});
  if (!operands.ok()) return operands.status();
  if (separator != arguments.end()) options.command.assign(separator + 1, arguments.end());
  if (!options.help && (options.command.empty() || !operands->empty())) {
    return absl::InvalidArgumentError("the adapter's command must follow \"--\"; see test --help");
  }
  if (options.seeds && !options.experiment.empty()) {
    return absl::InvalidArgumentError("--seeds and --experiment cannot be combined");
  }
  return options;
}

std::string ShellWord(const std::string& word) {
  const bool plain = !word.empty() && word.find_first_of(" \t\n\"'\\$`&|;<>()[]{}*?!#~") == word.npos;
  return plain ? word : absl::StrCat("'", absl::StrReplaceAll(word, {{"'", "'\\''"}}), "'");
}

// Draws a bar on a terminal. An empty `task` erases it.
void ShowProgress(const std::string& task, double done = 0) {
  constexpr int kWidth = 30;
  if (isatty(STDERR_FILENO) == 0) return;
  const std::string bar =
      absl::StrFormat("[%-*s] %s", kWidth, std::string(static_cast<size_t>(done * kWidth), '#'), task);
  std::fprintf(stderr, "\r%s\x1b[K", task.empty() ? "" : bar.c_str());
}

// Returns words such as "3 seeds (4, 7, 9)".
std::string SeedsText(const std::vector<uint64_t>& seeds) {
  const auto end = seeds.begin() + std::min<std::ptrdiff_t>(std::ssize(seeds), 10);
  return absl::StrCat(seeds.size(), seeds.size() == 1 ? " seed (" : " seeds (", absl::StrJoin(seeds.begin(), end, ", "),
                      end == seeds.end() ? ")" : ", ...)");
}

Comparison ComparisonOf(const FailedRun& failure, const std::string& title = "") {
  LabDocument document{.title = title, .checker = failure.verdict().checker, .experiment = failure.script.experiment};
  for (const TraceEvent& event : failure.result.events) {
    if (event.position == failure.verdict().finding.events.front()) document.focus = event.Get(field::kOp);
  }
  return CompareRuns(document, [&](const Experiment&, const OnProgress&) { return failure.result; });
}

class LibraryTest {
 public:
  explicit LibraryTest(const TestOptions& options) : options_(options), adapter_(options.command, options.timeout) {}

  int Run() {
    if (!adapter_.ok()) return Undecided("Nothing was tested.");
    return options_.experiment.empty() ? RunSeeds(options_.seeds.value_or(SeedRange{1, 200})) : RunFile();
  }

 private:
  int RunSeeds(SeedRange seeds) {
    const uint64_t count = seeds.last - seeds.first + 1;
    uint64_t writes = 0;
    for (uint64_t seed = seeds.first; seed <= seeds.last; ++seed) {
      ShowProgress(absl::StrCat("seed ", seed), static_cast<double>(seed - seeds.first) / static_cast<double>(count));
      writes += RunSeed(seed);
      if (ExitCode() != kExitOk && !options_.keep_going) return ExitCode();
      // A log file gets a line now and then instead of the bar.
      if (const uint64_t done = seed - seeds.first + 1; isatty(STDERR_FILENO) == 0 && done % 100 == 0 && done < count) {
        std::fputs(absl::StrCat(done, " of ", count, " seeds have run.\n").c_str(), stderr);
      }
    }
    ShowProgress("");
    if (ExitCode() != kExitOk) {
      PrintFailuresByKind();
      return ExitCode();
    }
    Say(absl::StrCat("No violation in ", count, count == 1 ? " seed" : " seeds", ", with ", writes,
                     " confirmed writes. ", "This proves nothing: the seeds try only a few of all possible runs."));
    PrintOutput(Limitations());
    return kExitOk;
  }

  // Explains the first failure of each kind. Returns the number of confirmed writes.
  uint64_t RunSeed(uint64_t seed) {
    const Script script = GenerateScript(seed, greeting_);
    if (!adapter_.ok()) adapter_.Restart();
    const std::optional<LabResult> result = RunScript(adapter_, script);
    if (!result) {
      if (undecided_.empty())
        Undecided(absl::StrCat("Seed ", seed, " is undecided: it has neither passed nor failed."));
      undecided_.push_back(seed);
      return 0;
    }
    if (result->has_violation()) {
      FailedRun failure{script, *result, adapter_.ErrorOutputOfRun()};
      std::vector<uint64_t>& seeds = violations_[failure.verdict().checker];
      seeds.push_back(seed);
      if (seeds.size() == 1) ExplainSeed(seed, std::move(failure));
    }
    return result->summary.acknowledged;
  }

  int ExitCode() const {
    if (!violations_.empty()) return kExitViolation;
    return undecided_.empty() ? kExitOk : kExitBadDocument;
  }

  void PrintFailuresByKind() const {
    PrintOutput("\nThe failures by kind. The first seed of each kind is explained above.\n");
    for (const auto& [rule, guarantee, missing] : ChecksFor(greeting_)) {
      const auto found = violations_.find(guarantee.name);
      if (found == violations_.end()) continue;
      PrintOutput(Wrapped(
          "  - ", absl::StrCat(SeedsText(found->second), " violated the guarantee that ", guarantee.rule, ".")));
    }
    if (!undecided_.empty()) {
      PrintOutput(Wrapped("  - ", SeedsText(undecided_) + " remained undecided, because the adapter failed."));
    }
  }

  int RunFile() {
    const std::optional<std::string> text = ReadWholeFile(options_.experiment);
    const auto script = text ? ParseScript(*text, adapter_.greeting()) : absl::NotFoundError("cannot read the file");
    if (!script.ok()) return PrintError(absl::StrCat(options_.experiment, ": ", script.status().message()));
    const std::optional<LabResult> result = RunScript(adapter_, *script);
    if (!result) return Undecided("The experiment is undecided: it has neither passed nor failed.");
    if (!result->has_violation()) {
      PrintOutput("No violation in this experiment.\n" + Limitations());
      return kExitOk;
    }
    const std::string name = std::filesystem::path(options_.experiment).stem();
    const FailedRun failure{*script, *result, adapter_.ErrorOutputOfRun()};
    Tell(failure);
    PrintOutput(
        SaveRun(failure, name, absl::StrCat("Why ", name, " fails"), CommandWith("--experiment", options_.experiment)));
    return kExitViolation;
  }

  void ExplainSeed(uint64_t seed, FailedRun failure) {
    ShowProgress("");
    if (violations_.size() > 1 || !undecided_.empty()) PrintOutput("\n");
    Say(absl::StrCat("Seed ", seed, " violates the guarantee that ", failure.verdict().rule, "."));
    if (options_.shrink_time > Duration()) {
      // The user may interrupt the search, and must not lose the failure.
      Say(failure.verdict().finding.text);
      PrintOutput(SaveSeed(seed, failure) + "\n");
      failure = SearchShorterRun(std::move(failure));
    }
    Tell(failure);
    PrintOutput(SaveSeed(seed, failure));
    std::fflush(stdout);
  }

  FailedRun SearchShorterRun(FailedRun failure) {
    Say(absl::StrCat("Searching for a shorter run, for up to ", options_.shrink_time / std::chrono::seconds(1),
                     " s ..."));
    const Duration deadline = adapter_.TimeUsed() + options_.shrink_time;
    const auto time_is_up = [&] { return adapter_.TimeUsed() >= deadline; };
    const size_t actions = failure.script.experiment.actions.size();
    const std::optional<LabResult> again = RunScript(adapter_, failure.script);
    const bool differs = again && again->trace != failure.result.trace;
    const auto on_progress = [](int percent) { ShowProgress("shrinking", percent / 100.0); };
    failure = Reduce(adapter_, std::move(failure), on_progress, time_is_up);
    ShowProgress("");
    if (!adapter_.ok()) {
      PrintOutput(absl::StrCat("\nThe search has ended early.\n", adapter_.error(), "\n"));
    } else if (time_is_up()) {
      Say("The search has used up its time. To allow more, use --shrink-time SECONDS.");
    }
    Say(absl::StrCat("The shortest run found needs ", failure.script.experiment.actions.size(), " of the seed's ",
                     actions, " writes, faults and repairs.",
                     differs
                         ? " Two runs of the seed differ, so the library or its adapter is not "
                           "deterministic. The story tells a recorded run, which may take several attempts to repeat."
                         : ""));
    return failure;
  }

  void Tell(const FailedRun& failure) const {
    Comparison comparison = ComparisonOf(failure);
    for (StoryStep& step : comparison.on.story.steps) {
      if (!greeting_.reports_log) step.nodes.clear();
    }
    PrintOutput(absl::StrCat(greeting_.reports_log ? "\n" : "", Show(comparison), Limitations(), "\n"));
    Say(kAdapterMayBeWrong);
  }

  // Saves the page and the adapter's standard error. Returns the lines that tell the user where they are.
  std::string SaveRun(const FailedRun& failure, const std::string& name, const std::string& title,
                      const std::string& replay) const {
    std::vector<std::string> advice = {kAdapterMayBeWrong};
    if (!greeting_.reports_log)
      advice.emplace_back("The adapter does not report logs, so this page shows them as empty.");
    const nlohmann::ordered_json none = nlohmann::ordered_json::array();
    const std::string page = RenderPageFile(
        ComparisonOf(failure, title),
        {.report = {{"replay", replay}, {"states", {{"columns", none}, {"rows", none}}}, {"advice", advice}}});
    std::string text = "\n";
    if (const auto path = Save(name + ".html", page)) absl::StrAppend(&text, "To watch this run, open ", *path, "\n");
    if (const auto path = Save(name + ".log", failure.error_output); path && !failure.error_output.empty()) {
      absl::StrAppend(&text, "The adapter's standard error is in ", *path, "\n");
    }
    return text;
  }

  // Like SaveRun(), and also saves the script.
  std::string SaveSeed(uint64_t seed, const FailedRun& failure) const {
    const std::string name = absl::StrCat("seed-", seed);
    std::string text =
        SaveRun(failure, name, absl::StrCat("Why seed ", seed, " fails"), CommandWith("--seeds", absl::StrCat(seed)));
    if (const auto path = Save(name + ".json", Dump(ToJson(failure.script), 1) + "\n")) {
      absl::StrAppend(&text, "To repeat this run:\n  ", CommandWith("--experiment", *path, " \\\n    "), "\n");
    }
    return text;
  }

  // Says what the adapter has kept the lab from testing.
  std::string Limitations() const {
    const foreign::Greeting& greeting = adapter_.greeting();
    std::string text;
    for (const auto& [rule, guarantee, missing] : ChecksFor(greeting)) {
      if (!missing.empty()) text += Wrapped("  - ", absl::StrCat(guarantee.rule, " (needs ", missing, ")"));
    }
    text = text.empty() ? "\nAll checks could run.\n"
                        : "\nThese checks could not run, because the adapter reports too little:\n" + text;
    std::vector<std::string> untested;
    if (!greeting.can_restart) untested.emplace_back("crashes");
    if (!greeting.can_snapshot) untested.emplace_back("snapshots");
    if (!greeting.can_duplicate) untested.emplace_back("duplicated messages");
    if (greeting.connections) untested.emplace_back("links that are cut in one direction");
    if (greeting.connections) untested.emplace_back("messages that overtake others");
    return untested.empty() ? text
                            : text + Wrapped("", absl::StrCat("The adapter excludes ", JoinWithAnd(untested), "."));
  }

  // Returns the path of the file, or prints an error.
  std::optional<std::string> Save(const std::string& name, const std::string& contents) const {
    const std::string path = std::filesystem::path(options_.pages) / name;
    std::error_code ignored;
    std::filesystem::create_directories(options_.pages, ignored);
    if (std::ofstream(path) << contents << std::flush) return path;
    PrintError(absl::StrCat("cannot write ", path, "; choose another directory with --pages"));
    return std::nullopt;
  }

  std::string CommandWith(const char* flag, const std::string& value, const char* gap = " ") const {
    std::string text = absl::StrCat("raftly-lab test ", flag, " ", ShellWord(value), gap, "--");
    for (const std::string& word : options_.command) absl::StrAppend(&text, " ", ShellWord(word));
    return text;
  }

  int Undecided(const std::string& consequence) const {
    ShowProgress("");
    std::fprintf(stderr, "%s\n%s\n", adapter_.error().c_str(), consequence.c_str());
    return kExitBadDocument;
  }

  static void Say(const std::string& text) {
    PrintOutput(Wrapped("", text));
    std::fflush(stdout);
  }

  const TestOptions& options_;
  foreign::AdapterClient adapter_;
  const foreign::Greeting greeting_ = adapter_.greeting();   // stays valid if a restart of the adapter fails
  std::map<std::string, std::vector<uint64_t>> violations_;  // the seeds, by the name of the check
  std::vector<uint64_t> undecided_;
};

}  // namespace

int RunTestCommand(const std::vector<std::string>& arguments) {
  const absl::StatusOr<TestOptions> options = ParseTestOptions(arguments);
  if (!options.ok()) return PrintError(std::string(options.status().message()));
  if (!options->help) return LibraryTest(*options).Run();
  PrintOutput(kTestUsage);
  return kExitOk;
}

}  // namespace raftly
