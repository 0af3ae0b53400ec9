#include "lab/cli/commands.h"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/flags.h"
#include "base/json_writer.h"
#include "base/terminal.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/kv/kv_simulation.h"
#include "chaos/story/comparison.h"
#include "lab/course/catalogue.h"
#include "lab/course/grading.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/protections.h"

namespace raftly {
namespace {

template <class T>
std::optional<T> ParseFile(const std::string& path, absl::StatusOr<T> (*parse)(std::string_view)) {
  const std::optional<std::string> text = ReadWholeFile(path);
  absl::StatusOr<T> parsed = text ? parse(*text) : absl::NotFoundError("cannot read the file");
  if (parsed.ok()) return *std::move(parsed);
  PrintError((path == "-" ? "" : path + ": ") + std::string(parsed.status().message()));
  return std::nullopt;
}

void PrintPercent(int percent) { std::fprintf(stderr, "progress: %d%%\n", percent); }

int PrintTrace(const Experiment& experiment, const OnProgress& on_progress) {
  const LabResult result = RunExperiment(experiment, on_progress);
  PrintOutput(result.trace);
  return result.has_violation() ? kExitViolation : kExitOk;
}

int PrintStory(const LabDocument& document, const OnProgress& on_progress) {
  const Comparison comparison = CompareRuns(document, RunExperiment, on_progress);
  PrintOutput(ToJsonText(comparison));
  return comparison.has_violation() ? kExitViolation : kExitOk;
}

nlohmann::ordered_json SizeAsJson(const RunSize& size) {
  return {{"nodes", size.nodes},
          {"faults", size.faults},
          {"operations", size.operations},
          {"ms", size.time / std::chrono::milliseconds(1)}};
}

void PrintShrinkProgress(int percent, const Shrunk& so_far) {
  const nlohmann::ordered_json details = {
      {"runs", so_far.runs}, {"before", SizeAsJson(so_far.before)}, {"after", SizeAsJson(so_far.after)}};
  std::fprintf(stderr, "progress: %d%% %s\n", percent, Dump(details).c_str());
}

int PrintShrunk(const Experiment& experiment, bool with_progress) {
  const auto shrunk = Shrink(experiment, RunExperiment, {}, with_progress ? PrintShrinkProgress : OnShrinkProgress());
  if (!shrunk.ok()) {
    PrintError(std::string(shrunk.status().message()));
    return kExitOk;
  }
  PrintRemoved(*shrunk, experiment);
  PrintOutput(Dump(ToJson(shrunk->experiment), 1) + "\n");
  return kExitViolation;
}

int PrintJson(const nlohmann::ordered_json& json) {
  PrintOutput(Dump(json) + "\n");
  return kExitOk;
}

// Runs one seed, prints its result as a line of JSON, and returns whether the seed has passed.
bool RunSeed(SimulationOptions options) {
  // A failure that is provoked on purpose must have an experiment, and an extra run has none.
  options.extra_runs = options.protections == Protections{};
  const SimulationResult result = RunSimulation(options);
  const bool passed = result.verdict == Verdict::kPassed;
  nlohmann::ordered_json json = {{"seed", options.seed},
                                 {"passed", passed},
                                 {"ms", result.simulated / std::chrono::milliseconds(1)},
                                 {"faults", result.faults},
                                 {"operations", result.operations},
                                 {"events", result.events},
                                 {"hash", absl::StrCat(absl::Hex(result.hash, absl::kZeroPad16))}};
  if (result.undecided) json["undecided"] = true;
  if (!passed) {
    json["violation"] = Printable(result.violation);
    json["experiment"] = ToJson(ExperimentOf(options, result.simulated));
  }
  PrintJson(json);
  std::fflush(stdout);
  return passed;
}

int RunSeeds(const std::string& range, const std::string& without) {
  const absl::StatusOr<SeedRange> seeds = ParseSeedRange(range);
  if (!seeds.ok()) return PrintError(std::string(seeds.status().message()));
  SimulationOptions options;
  for (const std::string& name : std::vector<std::string>(absl::StrSplit(without, ',', absl::SkipEmpty()))) {
    if (!DisableProtection(name, options.protections))
      return PrintError("there is no protection \"" + name + "\"; `raftly-lab protections` lists them");
  }
  bool all_passed = true;
  for (options.seed = seeds->first; options.seed <= seeds->last; ++options.seed) {
    all_passed = RunSeed(options) && all_passed;
  }
  return all_passed ? kExitOk : kExitViolation;
}

int PrintCatalogue(const std::string& name) {
  if (!name.empty()) {
    const Incident* incident = FindIncident(name);
    return incident != nullptr ? PrintJson(ToJson(*incident)) : PrintError("there is no incident \"" + name + "\"");
  }
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const Incident& incident : Incidents()) all.push_back(ToJson(incident));
  return PrintJson(all);
}

int PrintGradeAsJson(const std::string& path, const std::string& exercise_name, const Attempt& attempt) {
  const std::optional<Lesson> lesson = ReadLessonFile(path);
  const Exercise* exercise = lesson ? FindExercise(*lesson, exercise_name) : nullptr;
  if (exercise == nullptr) return kExitBadDocument;
  const absl::StatusOr<Grade> grade = GradeAttempt(*exercise, attempt);
  if (!grade.ok()) return PrintError(std::string(grade.status().message()));
  PrintOutput(Dump(ToJson(*grade)) + "\n");
  return grade->solved ? kExitOk : kExitNotSolved;
}

}  // namespace

std::optional<LabCommandLine> ParseLabCommandLine(const std::vector<std::string>& arguments) {
  LabCommandLine line;
  const FlagTable flags({{"shrink", SwitchFlag(line.shrink)},
                         {"progress", SwitchFlag(line.progress)},
                         {"json", SwitchFlag(line.json)},
                         {"help", SwitchFlag(line.help)}});
  auto words = flags.Parse(arguments);
  if (!words.ok()) {
    PrintError(std::string(words.status().message()));
    return std::nullopt;
  }
  line.words = *std::move(words);
  return line;
}

std::optional<int> RunPortableCommand(const LabCommandLine& line) {
  const std::vector<std::string>& words = line.words;
  if (words.empty() || line.shrink || line.help) return std::nullopt;
  const std::string& verb = words[0];
  if (line.json) {
    if (verb != "grade" || words.size() < 3) return std::nullopt;
    return PrintGradeAsJson(words[1], words[2], {words.begin() + 3, words.end()});
  }
  if (verb == "seeds" && (words.size() == 2 || words.size() == 3))
    return RunSeeds(words[1], words.size() == 3 ? words[2] : "");
  if (words.size() > 2) return std::nullopt;
  const OnProgress on_progress = line.progress ? PrintPercent : OnProgress();
  const std::string operand = words.size() == 2 ? words[1] : "";
  if (verb == "catalogue") return PrintCatalogue(operand);
  if (verb == "protections" && operand.empty()) return PrintJson(ProtectionsAsJson());
  const std::string source = operand.empty() ? "-" : operand;
  if (verb == "story" || verb == "check") {
    const std::optional<LabDocument> document = FindDocument(source);
    if (!document) return kExitBadDocument;
    return verb == "check" ? PrintJson(ToJson(*document)) : PrintStory(*document, on_progress);
  }
  if (verb != "run" && verb != "shrink") return std::nullopt;
  const std::optional<Experiment> experiment = ReadExperimentFile(source);
  if (!experiment) return kExitBadDocument;
  return verb == "run" ? PrintTrace(*experiment, on_progress) : PrintShrunk(*experiment, line.progress);
}

void ExitWhenMemoryRunsOut() {
  std::set_new_handler([] {
    std::fputs("raftly-lab: the experiment needs more memory than is available\n", stderr);
    std::_Exit(kExitOutOfMemory);
  });
}

absl::StatusOr<SeedRange> ParseSeedRange(const std::string& range) {
  constexpr uint64_t kMaxSeed = uint64_t{1} << 53;
  const std::vector<std::string> ends = absl::StrSplit(range, '-');
  SeedRange seeds;
  if (ends.size() > 2 || !absl::SimpleAtoi(ends.front(), &seeds.first) || !absl::SimpleAtoi(ends.back(), &seeds.last) ||
      seeds.last < seeds.first || seeds.last > kMaxSeed) {
    return absl::InvalidArgumentError("\"" + range +
                                      "\" is neither a seed, such as 17, nor a range of seeds, such as 1-100");
  }
  return seeds;
}

// Uses C's stdio, because iostreams would make the WebAssembly module much larger.
std::optional<std::string> ReadWholeFile(const std::string& path) {
  std::FILE* file = path == "-" ? stdin : std::fopen(path.c_str(), "rb");
  if (file == nullptr) return std::nullopt;
  std::string text;
  std::array<char, 4096> buffer{};
  while (const size_t size = std::fread(buffer.data(), 1, buffer.size(), file)) text.append(buffer.data(), size);
  const bool failed = std::ferror(file) != 0;
  if (file != stdin) std::fclose(file);
  if (failed) return std::nullopt;
  return text;
}

std::optional<Experiment> ReadExperimentFile(const std::string& path) { return ParseFile(path, ParseExperiment); }

std::optional<LabDocument> FindDocument(const std::string& name_or_path) {
  const Incident* incident = FindIncident(name_or_path);
  return incident != nullptr ? incident->document : ParseFile(name_or_path, ParseLabDocument);
}

std::optional<Lesson> ReadLessonFile(const std::string& path) { return ParseFile(path, ParseLesson); }

const Exercise* FindExercise(const Lesson& lesson, const std::string& name) {
  std::vector<std::string> names;
  for (const Exercise& exercise : lesson.exercises) {
    if (exercise.name == name) return &exercise;
    names.push_back(exercise.name);
  }
  PrintError(absl::StrCat("the lesson has no exercise \"", name, "\"; choose ", absl::StrJoin(names, ", ")));
  return nullptr;
}

void PrintOutput(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stdout); }

int PrintError(const std::string& what) {
  PrintMessages(stderr, "raftly-lab: " + what + "\n");
  return kExitBadDocument;
}

void PrintRemoved(const Shrunk& shrunk, const Experiment& before) {
  std::string report;
  for (const std::string& part : shrunk.dropped) absl::StrAppend(&report, "removed: ", part, "\n");
  if (before.swarm) {
    absl::StrAppend(&report, shrunk.after.faults, " of ", shrunk.before.faults, " faults and ", shrunk.after.operations,
                    " of ", shrunk.before.operations, " operations");
  } else {
    absl::StrAppend(&report, shrunk.experiment.actions.size(), " of ", before.actions.size(), " actions");
  }
  absl::StrAppend(&report, " remain after ", shrunk.runs, " runs; ", shrunk.checker, " is still violated\n");
  PrintMessages(stderr, report);
}

}  // namespace raftly
