#include "scenarios/command_line.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/flags.h"
#include "base/terminal.h"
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

constexpr std::string_view kUsage = R"(example: raftly-scenarios split-brain-2011

usage: raftly-scenarios NAME [--seed N] [--real] [--trace]
       raftly-scenarios --all [--seed N] [--real] [--trace]

Runs a failure with and without the protection that prevents it, and shows what
happens.

  --all     run all scenarios and print only their summaries and a table
  --seed N  use different election timeouts and latencies (default 1)
  --real    run on real threads and files (no story is printed)
  --trace   print every event of every run

)";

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

std::string ScenarioList() {
  std::string text = "Scenarios:\n";
  for (const Scenario& scenario : Scenarios())
    text += Wrapped(absl::StrFormat("  %-29s", scenario.name), scenario.premise);
  return text;
}

int ListKnown(const std::string& error, std::ostream& err) {
  err << Wrapped("", error) << ScenarioList();
  return 1;
}

constexpr char kRowFormat[] = "%-28s %-7s %-9s %s\n";

std::string TableRows(const Scenario& scenario, const Report& report) {
  std::string rows;
  for (size_t i = 0; i < report.violation_found.size(); ++i) {
    const std::string off = absl::StrCat(absl::StrJoin(FindIncident(scenario.incidents[i])->document.compare, ", "),
                                         report.violation_found[i] ? ": harmed" : ": NO HARM");
    rows += i > 0 ? absl::StrFormat(kRowFormat, "", "", "", off)
                  : absl::StrFormat(kRowFormat, scenario.name, report.passed ? "PASS" : "FAIL",
                                    report.safe_with_protections ? "safe" : "BROKEN", off);
  }
  return rows;
}

int PerformAll(const PerformOptions& options, std::ostream& out) {
  std::string table = absl::StrFormat(kRowFormat, "scenario", "verdict", "protected", "without the protection");
  int passed = 0, failed = 0;
  for (const Scenario& scenario : Scenarios()) {
    const Report report = Perform(scenario, options);
    out << (report.passed && !options.trace ? report.verdict : report.text) << "\n" << std::flush;
    table += TableRows(scenario, report);
    ++(report.passed ? passed : failed);
  }
  out << table << passed << " passed, " << failed << " failed\n";
  return failed == 0 ? 0 : 1;
}

}  // namespace

int ScenariosMain(const std::vector<std::string>& arguments, std::ostream& out, std::ostream& err) {
  Options options;
  if (const absl::Status status = Parse(arguments, options); !status.ok()) {
    err << Wrapped("raftly-scenarios: ", std::string(status.message()), 2);
    return 1;
  }
  if (options.help) {
    out << kUsage << ScenarioList();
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
