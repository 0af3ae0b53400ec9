// raftly-lab: runs, shows and minimizes experiments.
#include <sys/resource.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <iterator>
#include <new>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "cli/unknown_name.h"
#include "lab/catalogue.h"
#include "lab/experiment_runner.h"
#include "lab/page.h"
#include "lab/perfetto.h"
#include "lab/serve.h"
#include "lab/shrink.h"
#include "lab/terminal.h"

namespace raftly {
namespace {

constexpr ShrinkLimits kForAPage = {.time = std::chrono::seconds(10)};
constexpr int kExitOk = 0, kExitViolation = 1, kExitBadDocument = 2, kExitOutOfMemory = 3;

constexpr const char* kUsage =
    "usage: raftly-lab run [FILE]     run an experiment and print its trace; without FILE or with -: standard input\n"
    "       raftly-lab run --perfetto [FILE]   print the trace in Chrome's trace format, for ui.perfetto.dev\n"
    "       raftly-lab shrink [FILE]  print the smallest experiment that still violates the same guarantee\n"
    "       raftly-lab list           list the incidents\n"
    "       raftly-lab show NAME      run one of them, with and without its protection\n"
    "       raftly-lab page [--shrink] NAME or FILE   print the runs as an HTML file that needs no "
    "network\n"
    "       raftly-lab serve [ADDRESS]    serve the lab's page without a cluster (default: localhost:8000)\n"
    "       raftly-lab catalogue [NAME]   print all incidents, or one, as JSON\n"
    "       raftly-lab protections       print the protections that can be switched off, as JSON\n"
    "       raftly-lab --seconds N --mib N ...   limit processor time and memory\n"
    "       raftly-lab --background ...   run at the lowest priority, and be killed first if memory runs out\n"
    "exit code: 0 no violation, 1 violation found, 2 invalid document or bad usage,\n"
    "3 out of memory\n";

int PrintError(const std::string& what) {
  std::fprintf(stderr, "raftly-lab: %s\n", what.c_str());
  return kExitBadDocument;
}

// Reads the experiment in a file, or from standard input for "-". Prints an error and returns nullopt if it is invalid.
std::optional<Experiment> Read(const std::string& path) {
  std::string text;
  if (path == "-") {
    text.assign(std::istreambuf_iterator<char>(std::cin), {});
  } else {
    std::ifstream file(path, std::ios::binary);
    if (!file) {
      PrintError(path + ": cannot read the file");
      return std::nullopt;
    }
    text.assign(std::istreambuf_iterator<char>(file), {});
  }
  auto experiment = ParseExperiment(text);
  if (experiment.ok()) return *std::move(experiment);
  PrintError((path == "-" ? "" : path + ": ") + std::string(experiment.status().message()));
  return std::nullopt;
}

int Run(const std::string& path, bool perfetto) {
  const std::optional<Experiment> experiment = Read(path);
  if (!experiment) return kExitBadDocument;
  const LabResult result = RunExperiment(*experiment);
  const std::string out = perfetto ? ToPerfetto(result.trace) : result.trace;
  std::fwrite(out.data(), 1, out.size(), stdout);
  return result.has_violation() ? kExitViolation : kExitOk;
}

// Prints the parts that were removed to minimize an experiment. Uses stderr, because the result goes to stdout.
void PrintRemoved(const Shrunk& shrunk, const Experiment& before) {
  for (const std::string& line : shrunk.dropped) std::fprintf(stderr, "removed: %s\n", line.c_str());
  std::fprintf(stderr, "%zu of %zu actions remain after %lu runs; %s is still violated\n",
               shrunk.experiment.actions.size(), before.actions.size(), shrunk.runs, shrunk.checker.c_str());
}

int ShrinkOne(const std::string& path) {
  const std::optional<Experiment> experiment = Read(path);
  if (!experiment) return kExitBadDocument;
  const auto shrunk = Shrink(*experiment);
  if (!shrunk.ok()) {
    std::fprintf(stderr, "raftly-lab: %s\n", std::string(shrunk.status().message()).c_str());
    return kExitOk;
  }
  PrintRemoved(*shrunk, *experiment);
  std::printf("%s\n", ToJson(shrunk->experiment).dump(1).c_str());
  return kExitViolation;
}

int ShowOne(const std::string& name) {
  const Incident* incident = FindIncident(name);
  if (incident == nullptr) return PrintError("there is no incident \"" + name + "\"; the incidents are:\n" + List());
  std::printf("%s", Show(*incident).c_str());
  return kExitOk;
}

int PrintPage(const std::string& name, bool shrink) {
  const Incident* incident = FindIncident(name);
  if (incident != nullptr && !incident->runs()) {
    return PrintError("\"" + name + "\" cannot be run yet: it requires " + incident->waits_for);
  }
  std::optional<Experiment> experiment = incident != nullptr ? Unprotected(*incident) : Read(name);
  if (!experiment) return kExitBadDocument;
  if (shrink) {
    const auto shrunk = Shrink(*experiment, kForAPage);
    if (shrunk.ok()) PrintRemoved(*shrunk, *experiment);
    if (!shrunk.ok()) std::fprintf(stderr, "raftly-lab: %s\n", std::string(shrunk.status().message()).c_str());
    if (shrunk.ok()) experiment = shrunk->experiment;
  }
  const std::string page = RenderPage(*experiment);
  std::fwrite(page.data(), 1, page.size(), stdout);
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
  LabServer server(*address, LabProgram());
  if (const absl::Status status = server.Start(); !status.ok()) return PrintError(std::string(status.message()));
  std::printf("the lab is at http://%s:%d/\n", address->host.empty() ? "localhost" : address->host.c_str(),
              server.port());
  std::fflush(stdout);
  int signal = 0;
  sigwait(&stop, &signal);
  return kExitOk;
}

int PrintCatalogue(const std::string& name) {
  const Incident* incident = name.empty() ? nullptr : FindIncident(name);
  if (!name.empty() && incident == nullptr) return PrintError("there is no incident \"" + name + "\"");
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const Incident& one : Incidents()) all.push_back(ToJson(one));
  std::printf("%s\n", (incident == nullptr ? all : ToJson(*incident)).dump().c_str());
  return kExitOk;
}

// Handles a resource limit such as `--seconds 10`. If `arguments` starts with `option`, removes the option and its
// value, and applies the limit to this process. Returns false if the value is invalid or cannot be applied.
bool TakeLimit(std::vector<std::string>& arguments, const std::string& option, decltype(RLIMIT_CPU) resource,
               rlim_t unit) {
  if (arguments.empty() || arguments[0] != option) return true;
  uint32_t limit = 0;
  if (arguments.size() < 2) return false;
  const std::string& text = arguments[1];
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), limit);
  if (error != std::errc() || end != text.data() + text.size() || limit == 0) return false;
  const rlimit bound{.rlim_cur = limit * unit, .rlim_max = limit * unit};
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  // Skip the address space limit in sanitizer builds, because sanitizers reserve huge amounts of address space.
  const bool applies = resource != RLIMIT_AS;
#else
  constexpr bool applies = true;
#endif
  if (applies && setrlimit(resource, &bound) != 0) return false;
  arguments.erase(arguments.begin(), arguments.begin() + 2);
  return true;
}

// Gives this process the lowest CPU priority, and makes it the first that the kernel kills when memory runs out. The
// program also runs if a sandbox forbids these changes.
void YieldToOtherProcesses() {
  setpriority(PRIO_PROCESS, 0, PRIO_MAX - 1);
  std::ofstream("/proc/self/oom_score_adj") << 1000;
}

// The flags and commands of raftly-lab, as its help text lists them.
struct Vocabulary {
  Vocabulary() {
    absl::string_view previous;
    for (const absl::string_view word : absl::StrSplit(kUsage, absl::ByAnyChar(" \n[](),;:|"), absl::SkipEmpty())) {
      const bool is_flag = word.substr(0, 2) == "--";
      if (is_flag || previous == "raftly-lab") (is_flag ? flags : commands).emplace_back(word);
      previous = word;
    }
  }

  std::vector<std::string> flags = {"--help", "-h"};
  std::vector<std::string> commands;
};

int Main(std::vector<std::string> arguments) {
  const Vocabulary known;
  for (const std::string& word : arguments) {
    const bool is_unknown = word.size() > 1 && word[0] == '-' && std::ranges::count(known.flags, word) == 0;
    if (is_unknown) return PrintError(cli::UnknownName("flag", word, known.flags));
  }
  if (!arguments.empty() && arguments[0] == "--background") {
    YieldToOtherProcesses();
    arguments.erase(arguments.begin());
  }
  const bool bounded =
      TakeLimit(arguments, "--seconds", RLIMIT_CPU, 1) && TakeLimit(arguments, "--mib", RLIMIT_AS, rlim_t{1} << 20);
  if (!bounded) return PrintError("--seconds and --mib need a positive whole number");
  if (std::ranges::count(arguments, "--help") + std::ranges::count(arguments, "-h") > 0) {
    std::printf("%s", kUsage);
    return kExitOk;
  }
  const std::string verb = arguments.empty() ? "" : arguments[0];
  if (verb == "run") {
    const bool perfetto = arguments.size() > 1 && arguments[1] == "--perfetto";
    const size_t file = perfetto ? 2 : 1;
    if (arguments.size() <= file + 1) return Run(arguments.size() > file ? arguments[file] : "-", perfetto);
  }
  if (verb == "shrink" && arguments.size() <= 2) return ShrinkOne(arguments.size() == 2 ? arguments[1] : "-");
  if (verb == "show" && arguments.size() == 2) return ShowOne(arguments[1]);
  if (verb == "page" && arguments.size() == 2) return PrintPage(arguments[1], false);
  if (verb == "page" && arguments.size() == 3 && arguments[1] == "--shrink") return PrintPage(arguments[2], true);
  if (verb == "protections" && arguments.size() == 1) {
    std::printf("%s\n", ProtectionsAsJson().dump().c_str());
    return kExitOk;
  }
  if (verb == "serve" && arguments.size() <= 2) return Serve(arguments.size() == 2 ? arguments[1] : "localhost:8000");
  if (verb == "catalogue" && arguments.size() <= 2) return PrintCatalogue(arguments.size() == 2 ? arguments[1] : "");
  if (verb == "list" && arguments.size() == 1) {
    std::printf("%s", List().c_str());
    return kExitOk;
  }
  if (std::ranges::count(known.commands, verb) > 0)
    return PrintError("wrong arguments for \"" + verb + "\"; see --help");
  if (!verb.empty()) return PrintError(cli::UnknownName("command", verb, known.commands));
  std::fprintf(stderr, "%s", kUsage);
  return kExitBadDocument;
}

}  // namespace
}  // namespace raftly

int main(int argc, char** argv) {
  try {
    return raftly::Main(std::vector<std::string>(argv + 1, argv + argc));
  } catch (const std::bad_alloc&) {
    std::fputs("raftly-lab: the experiment exceeds the memory limit\n", stderr);
    return raftly::kExitOutOfMemory;
  }
}
