#include "scenarios/command_line.h"

#include <optional>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/unknown_name.h"
#include "lab/course/catalogue.h"
#include "scenarios/scenario.h"

namespace raftly {
namespace {

struct Options {
  std::string name;
  bool all = false;
  bool help = false;
  PerformOptions perform;
};

constexpr std::string_view kUsage =
    "usage: raftly-scenarios NAME [--seed N] [--real] [--trace]\n"
    "       raftly-scenarios --all [--seed N] [--real] [--trace]\n";

// Returns an error message if the arguments are invalid.
std::optional<std::string> Parse(const std::vector<std::string>& arguments, Options& options) {
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    if (argument == "--all") {
      options.all = true;
    } else if (argument == "--real") {
      options.perform.real = true;
    } else if (argument == "--trace") {
      options.perform.trace = true;
    } else if (argument == "--seed") {
      const std::string value = ++i < arguments.size() ? arguments[i] : "";
      if (!absl::SimpleAtoi(value, &options.perform.seed)) return absl::StrCat("--seed: not a number: \"", value, "\"");
    } else if (argument == "--help" || argument == "-h") {
      options.help = true;
    } else if (argument.starts_with('-')) {
      return cli::UnknownName("flag", argument, {"--all", "--real", "--trace", "--seed", "--help"});
    } else if (!options.name.empty()) {
      return absl::StrCat("unexpected argument \"", argument, "\": name one scenario, or use --all");
    } else {
      options.name = argument;
    }
  }
  return std::nullopt;
}

int ListKnown(const std::string& error, std::ostream& err) {
  err << error << "\nKnown scenarios:\n";
  for (const Scenario& scenario : Scenarios()) {
    err << absl::StrFormat("  %-29s %s\n", scenario.name, FindIncident(scenario.incidents.front())->document.title);
  }
  return 1;
}

std::string TableRow(const Scenario& scenario, const Report& report) {
  std::vector<std::string> shown;
  for (size_t i = 0; i < report.violation_found.size(); ++i) {
    const std::string off = absl::StrJoin(FindIncident(scenario.incidents[i])->document.compare, ", ");
    shown.push_back(absl::StrCat(off, report.violation_found[i] ? ": violation found" : ": NO VIOLATION"));
  }
  return absl::StrFormat("%-29s %-8s %-8s %s\n", scenario.name, report.passed ? "PASS" : "FAIL",
                         report.safe_with_protections ? "safe" : "BROKEN", absl::StrJoin(shown, ", "));
}

int PerformAll(const PerformOptions& options, std::ostream& out) {
  std::string table = absl::StrFormat("%-29s %-8s %-8s %s\n", "scenario", "verdict", "on", "off");
  int passed = 0, failed = 0;
  for (const Scenario& scenario : Scenarios()) {
    const Report report = Perform(scenario, options);
    out << report.text << "\n" << std::flush;
    table += TableRow(scenario, report);
    ++(report.passed ? passed : failed);
  }
  out << table << passed << " passed, " << failed << " failed\n";
  return failed == 0 ? 0 : 1;
}

}  // namespace

int ScenariosMain(const std::vector<std::string>& arguments, std::ostream& out, std::ostream& err) {
  Options options;
  if (const auto error = Parse(arguments, options)) {
    err << "raftly-scenarios: " << *error << "\n";
    return 1;
  }
  if (options.help) {
    out << kUsage;
    return 0;
  }
  if (options.all) return PerformAll(options.perform, out);
  if (options.name.empty()) return ListKnown("NAME is missing", err);
  const Scenario* scenario = FindScenario(options.name);
  if (scenario == nullptr) return ListKnown(absl::StrCat("unknown scenario: ", options.name), err);
  const Report report = Perform(*scenario, options.perform);
  out << report.text;
  return report.passed ? 0 : 1;
}

}  // namespace raftly
