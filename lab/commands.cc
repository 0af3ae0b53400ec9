#include "lab/commands.h"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "lab/catalogue.h"
#include "lab/comparison.h"
#include "lab/experiment_runner.h"
#include "lab/grading.h"

namespace raftly {
namespace {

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
  const Comparison comparison = CompareRuns(document, on_progress);
  PrintOutput(ToJsonText(comparison));
  return comparison.has_violation() ? kExitViolation : kExitOk;
}

int PrintShrunk(const Experiment& experiment, const OnProgress& on_progress) {
  const auto shrunk = Shrink(experiment, {}, on_progress);
  if (!shrunk.ok()) {
    PrintError(std::string(shrunk.status().message()));
    return kExitOk;
  }
  PrintRemoved(*shrunk, experiment);
  PrintOutput(ToJson(shrunk->experiment).dump(1) + "\n");
  return kExitViolation;
}

int PrintJson(const nlohmann::ordered_json& json) {
  PrintOutput(json.dump() + "\n");
  return kExitOk;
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
  PrintOutput(ToJson(*grade).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
  return grade->solved ? kExitOk : kExitNotSolved;
}

}  // namespace

std::optional<int> RunPortableCommand(std::vector<std::string> arguments) {
  const OnProgress on_progress = std::erase(arguments, "--progress") > 0 ? PrintPercent : OnProgress();
  if (arguments.size() >= 4 && arguments[0] == "grade" && arguments[1] == "--json") {
    return PrintGradeAsJson(arguments[2], arguments[3], {arguments.begin() + 4, arguments.end()});
  }
  if (arguments.empty() || arguments.size() > 2) return std::nullopt;
  const std::string& verb = arguments[0];
  const std::string operand = arguments.size() == 2 ? arguments[1] : "";
  if (operand.starts_with("--")) return std::nullopt;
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
  return verb == "run" ? PrintTrace(*experiment, on_progress) : PrintShrunk(*experiment, on_progress);
}

void ExitWhenMemoryRunsOut() {
  std::set_new_handler([] {
    std::fputs("raftly-lab: the experiment needs more memory than is available\n", stderr);
    std::_Exit(kExitOutOfMemory);
  });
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
  std::fprintf(stderr, "raftly-lab: %s\n", what.c_str());
  return kExitBadDocument;
}

void PrintRemoved(const Shrunk& shrunk, const Experiment& before) {
  std::string report;
  for (const std::string& part : shrunk.dropped) absl::StrAppend(&report, "removed: ", part, "\n");
  absl::StrAppend(&report, shrunk.experiment.actions.size(), " of ", before.actions.size(), " actions remain after ",
                  shrunk.runs, " runs; ", shrunk.checker, " is still violated\n");
  std::fputs(report.c_str(), stderr);
}

}  // namespace raftly
