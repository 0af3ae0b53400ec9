#include "scenarios/command_line.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/flags.h"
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

absl::Status ParseSeed(const std::string& flag, const std::string& value, uint64_t& seed) {
  if (absl::SimpleAtoi(value, &seed)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("--", flag, ": not a number: \"", value, "\""));
}

absl::Status Parse(const std::vector<std::string>& arguments, Options& options) {
  const FlagTable flags({{"all", SwitchFlag(options.all)},
                         {"real", SwitchFlag(options.perform.real)},
                         {"trace", SwitchFlag(options.perform.trace)},
                         {"seed", ValueFlag(ParseSeed, options.perform.seed)},
                         {"help", SwitchFlag(options.help)}});
  const auto names = flags.Parse(arguments);
  if (!names.ok() || names->empty()) return names.status();
  options.name = names->front();
  if (names->size() == 1) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("unexpected argument \"", (*names)[1], "\": name one scenario, or use --all"));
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
  if (const absl::Status status = Parse(arguments, options); !status.ok()) {
    err << "raftly-scenarios: " << status.message() << "\n";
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
