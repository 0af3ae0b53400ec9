// raftly-lab: runs, shows and minimizes experiments.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/unknown_name.h"
#include "chaos/story/shrink.h"
#include "lab/cli/commands.h"
#include "lab/cli/page.h"
#include "lab/cli/serve.h"
#include "lab/cli/terminal.h"
#include "lab/cli/test_command.h"
#include "lab/course/catalogue.h"
#include "lab/course/grading.h"
#include "lab/run/experiment_runner.h"

namespace raftly {
namespace {

constexpr const char* kUsage = R"(example: raftly-lab show ack-before-quorum

usage: raftly-lab COMMAND

  list                       list the incidents
  show NAME|FILE             show what happens with and without the protection
  serve [ADDRESS]            serve the lab (default: localhost:8000)
  page [--shrink] NAME|FILE  print an HTML file that runs the lab offline
  story [--progress] [NAME|FILE]
                             print the steps and traces of both runs as JSON
  run [--progress] [FILE]    run an experiment and print its trace
  shrink [--progress] [FILE]
                             print the smallest experiment that still violates
                             the same guarantee
  seeds FIRST[-LAST] [PROTECTION,...]
                             run simulator seeds without these protections;
                             print one line of JSON per seed
  test [FLAG...] -- COMMAND  test another Raft library; see test --help
  check [FILE]               validate a document and print it with defaults
  catalogue [NAME]           print all incidents, or one, as JSON
  protections                print the protections as JSON
  grade LESSON [EXERCISE]    show a lesson file's exercises, or one of them
  grade [--json] LESSON EXERCISE CHOICE...
                             run and grade an attempt at an exercise

Without FILE, or with -, the experiment is read from standard input.
--progress reports progress on standard error.

exit code: 0 no violation, 1 violation found, 2 invalid document or bad usage,
3 out of memory; for an attempt: 0 solved, 1 not solved, 2 not allowed
)";

int ShowOne(const std::string& name) {
  if (const Incident* incident = FindIncident(name)) {
    PrintOutput(Show(*incident));
    return kExitOk;
  }
  if (std::error_code error; name != "-" && !std::filesystem::exists(name, error)) {
    return PrintError("there is no incident or file \"" + name + "\"; the incidents are:\n" + List());
  }
  const std::optional<LabDocument> document = FindDocument(name);
  if (!document) return kExitBadDocument;
  PrintOutput(Show(CompareRuns(*document, RunExperiment)));
  return kExitOk;
}

// `operands` are the path of a lesson, optionally the name of an exercise, and optionally the choices of an attempt.
int PrintExercisesOrGrade(const std::vector<std::string>& operands) {
  const std::optional<Lesson> lesson = ReadLessonFile(operands[0]);
  if (!lesson) return kExitBadDocument;
  if (operands.size() == 1) {
    for (const Exercise& exercise : lesson->exercises) PrintOutput(Show(exercise) + "\n");
    return kExitOk;
  }
  const Exercise* exercise = FindExercise(*lesson, operands[1]);
  if (exercise == nullptr) return kExitBadDocument;
  if (operands.size() == 2) {
    PrintOutput(Show(*exercise));
    return kExitOk;
  }
  const absl::StatusOr<Grade> grade = GradeAttempt(*exercise, {operands.begin() + 2, operands.end()});
  if (!grade.ok()) return PrintError(std::string(grade.status().message()));
  PrintOutput(Show(*grade));
  return grade->solved ? kExitOk : kExitNotSolved;
}

int PrintPage(const std::string& name, bool shrink) {
  std::optional<LabDocument> document = FindDocument(name);
  if (!document) return kExitBadDocument;
  if (shrink) {
    const Experiment experiment = Unprotected(*document);
    const auto shrunk = Shrink(experiment, RunExperiment);
    if (shrunk.ok()) PrintRemoved(*shrunk, experiment);
    if (!shrunk.ok()) PrintError(std::string(shrunk.status().message()));
    if (shrunk.ok()) document = DocumentOf(shrunk->experiment);
  }
  PrintOutput(RenderPage(*document));
  return kExitOk;
}

int Serve(const std::string& where) {
  const auto address = ParseAddress(where);
  if (!address.ok()) return PrintError(std::string(address.status().message()));
  sigset_t stop;
  sigemptyset(&stop);
  sigaddset(&stop, SIGINT);
  sigaddset(&stop, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stop, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  LabServer server(*address);
  if (const absl::Status status = server.Start(); !status.ok()) return PrintError(std::string(status.message()));
  std::printf("the lab is at http://%s:%d/\n", address->host.empty() ? "localhost" : address->host.c_str(),
              server.port());
  std::fflush(stdout);
  int signal = 0;
  sigwait(&stop, &signal);
  return kExitOk;
}

int Main(const std::vector<std::string>& arguments) {
  if (!arguments.empty() && arguments[0] == "test") return RunTestCommand({arguments.begin() + 1, arguments.end()});
  const std::optional<LabCommandLine> line = ParseLabCommandLine(arguments);
  if (!line) return kExitBadDocument;
  if (line->help) {
    PrintOutput(kUsage);
    return kExitOk;
  }
  if (const std::optional<int> exit_code = RunPortableCommand(*line)) return *exit_code;
  const std::vector<std::string>& words = line->words;
  const std::string verb = words.empty() ? "" : words[0];
  if (verb == "page" && words.size() == 2 && !line->progress && !line->json) return PrintPage(words[1], line->shrink);
  if (words.size() == arguments.size()) {  // The remaining commands have no flags.
    if (verb == "show" && words.size() == 2) return ShowOne(words[1]);
    if (verb == "grade" && words.size() >= 2) return PrintExercisesOrGrade({words.begin() + 1, words.end()});
    if (verb == "serve" && words.size() <= 2) return Serve(words.size() == 2 ? words[1] : "localhost:8000");
    if (verb == "list" && words.size() == 1) {
      PrintOutput(List());
      return kExitOk;
    }
  }
  const std::vector<std::string> commands = {"list",  "show", "serve", "page",      "story",       "run",  "shrink",
                                             "seeds", "test", "check", "catalogue", "protections", "grade"};
  if (std::ranges::count(commands, verb) > 0) return PrintError("wrong arguments for \"" + verb + "\"; see --help");
  if (!verb.empty()) return PrintError(UnknownName("command", verb, commands));
  std::fprintf(stderr, "%s", kUsage);
  return kExitBadDocument;
}

}  // namespace
}  // namespace raftly

int main(int argc, char** argv) {
  raftly::ExitWhenMemoryRunsOut();
  return raftly::Main(std::vector<std::string>(argv + 1, argv + argc));
}
