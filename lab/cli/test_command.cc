#include "lab/cli/test_command.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/flags.h"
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

  --seeds FIRST[-LAST]  run these seeds until one fails (default: 1-200)
  --experiment FILE     repeat a run that an earlier test has saved
  --pages DIRECTORY     where to save a failing run (default: raftly-pages)
  --timeout SECONDS     the real time that one run may take (default: 60)

exit code: 0 no violation, 1 violation found, 2 the adapter has failed, or bad
usage
)";

constexpr const char* kAdapterMayBeWrong =
    "The cause may be in the library or in its adapter. Confirm it without the lab before you report it.";

struct TestOptions {
  std::optional<SeedRange> seeds;
  std::string experiment;
  std::string pages = "raftly-pages";
  Duration timeout = std::chrono::seconds(60);
  std::vector<std::string> command;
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
  const FlagTable flags({{"seeds", ValueFlag(set_seeds, options.seeds)},
                         {"experiment", ValueFlag(set_text, options.experiment)},
                         {"pages", ValueFlag(set_text, options.pages)},
                         {"timeout", ValueFlag(set_seconds, options.timeout)},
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
      const Script script = GenerateScript(seed, adapter_.greeting());
      const std::optional<LabResult> result = RunScript(adapter_, script);
      if (!result) return Undecided(absl::StrCat("Seed ", seed, " is undecided: it has neither passed nor failed."));
      if (result->has_violation()) return ExplainSeed(seed, {script, *result});
      writes += result->summary.acknowledged;
      // A log file gets a line now and then instead of the bar.
      if (const uint64_t done = seed - seeds.first + 1; isatty(STDERR_FILENO) == 0 && done % 100 == 0 && done < count) {
        std::fputs(absl::StrCat(done, " of ", count, " seeds have passed.\n").c_str(), stderr);
      }
    }
    ShowProgress("");
    Say(absl::StrCat("No violation in ", count, count == 1 ? " seed" : " seeds", ", with ", writes,
                     " confirmed writes. ", "This proves nothing: the seeds try only a few of all possible runs."));
    PrintOutput(Limitations());
    return kExitOk;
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
    Tell({*script, *result}, name, absl::StrCat("Why ", name, " fails"),
         CommandWith("--experiment", options_.experiment));
    return kExitViolation;
  }

  int ExplainSeed(uint64_t seed, FailedRun failure) {
    ShowProgress("");
    Say(absl::StrCat("Seed ", seed, " violates the guarantee that ", failure.verdict().rule,
                     ". Searching for a shorter run ..."));
    const size_t actions = failure.script.experiment.actions.size();
    const std::optional<LabResult> again = RunScript(adapter_, failure.script);
    const bool differs = again && again->trace != failure.result.trace;
    failure = Reduce(adapter_, std::move(failure), [](int percent) { ShowProgress("shrinking", percent / 100.0); });
    ShowProgress("");
    if (!adapter_.ok()) PrintOutput(absl::StrCat("\nThe search has ended early.\n", adapter_.error(), "\n"));
    Say(absl::StrCat("The shortest run found needs ", failure.script.experiment.actions.size(), " of the seed's ",
                     actions, " writes, faults and repairs.",
                     differs
                         ? " Two runs of the seed differ, so the library or its adapter is not "
                           "deterministic. The story tells a recorded run, which may take several attempts to repeat."
                         : ""));
    const std::string name = absl::StrCat("seed-", seed);
    Tell(failure, name, absl::StrCat("Why seed ", seed, " fails"), CommandWith("--seeds", absl::StrCat(seed)));
    if (const auto path = Save(name + ".json", ToJson(failure.script).dump(1) + "\n")) {
      PrintOutput(absl::StrCat("To repeat this run:\n  ", CommandWith("--experiment", *path, " \\\n    "), "\n"));
    }
    return kExitViolation;
  }

  // Prints the story, and saves it as a page.
  void Tell(const FailedRun& failure, const std::string& name, const std::string& title, const std::string& replay) {
    LabDocument document{.title = title, .checker = failure.verdict().checker, .experiment = failure.script.experiment};
    for (const TraceEvent& event : failure.result.events) {
      if (event.position == failure.verdict().finding.events.front()) document.focus = event.Get(field::kOp);
    }
    Comparison comparison = CompareRuns(document, [&](const Experiment&, const OnProgress&) { return failure.result; });
    std::vector<std::string> advice = {kAdapterMayBeWrong};
    const bool has_logs = adapter_.greeting().reports_log;
    if (!has_logs) advice.emplace_back("The adapter does not report logs, so this page shows them as empty.");
    const nlohmann::ordered_json none = nlohmann::ordered_json::array();
    const std::string page = RenderPageFile(
        comparison,
        {.report = {{"replay", replay}, {"states", {{"columns", none}, {"rows", none}}}, {"advice", advice}}});
    for (StoryStep& step : comparison.on.story.steps) {
      if (!has_logs) step.nodes.clear();
    }
    PrintOutput(absl::StrCat(has_logs ? "\n" : "", Show(comparison), Limitations(), "\n"));
    Say(kAdapterMayBeWrong);
    if (const auto path = Save(name + ".html", page))
      PrintOutput(absl::StrCat("\nTo watch this run, open ", *path, "\n"));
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
