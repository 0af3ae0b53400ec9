// The command line of raftly-sim, and of the programs that test other applications.
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/flags.h"
#include "base/os/os.h"
#include "base/terminal.h"
#include "base/unknown_name.h"
#include "raftly/advanced/protections.h"
#include "raftly/sim/runner.h"

namespace raftly::sim {
namespace {

std::string Usage(const std::string& program, const RunOptions& defaults, const std::string& more_help) {
  return absl::StrFormat(
      "example: %s --seeds 1-20\n\n"
      "usage: %s [--seed N | --seeds A-B] [FLAG...]\n"
      "  --seed N          run this seed\n"
      "  --seeds A-B       run these seeds (default: %d-%d)\n"
      "  --minutes M       run as many seeds as possible in M minutes\n"
      "  --max-failures N  stop after N failing seeds (default: %d; 0: never)\n"
      "  --threads T       number of seeds to run in parallel (default: one per core)\n"
      "  --pages D         explain each failing seed with an HTML page in directory D\n"
      "                    (default: %s)\n"
      "  --no-shrink       do not search for a shorter run with the same failure\n"
      "  --trace           print a trace of each run\n"
      "  --hashes          print hashes of each seed's runs, for comparing builds\n"
      "  --verify-every N  run the first seed, every N-th seed and each failing seed\n"
      "                    twice and compare the runs (default: %d; 0: never)\n"
      "  --without P,Q     switch off protections to see the failures they\n"
      "                    prevent (include/raftly/advanced/protections.h)\n"
      "  --members always|never\n"
      "                    change members in all seeds, or in none (default: in some)\n"
      "  --bandwidth limited|unlimited\n"
      "                    limit bandwidth in all seeds, or in none (default: in some)\n"
      "%s"
      "exit code: 0 all passed, 1 safety violated, 2 liveness violated,\n"
      "           3 not deterministic, 4 a history is undecided, 64 bad usage\n",
      program, program, defaults.first_seed, defaults.last_seed, defaults.max_failures,
      defaults.pages.empty() ? "no pages" : defaults.pages, defaults.verify_every, more_help);
}

absl::Status BadValue(const std::string& flag, const std::string& value, const std::string& wanted) {
  return absl::InvalidArgumentError(absl::StrCat("--", flag, ": \"", value, "\" is not ", wanted));
}

absl::Status ParseCount(const std::string& flag, const std::string& value, uint64_t& number) {
  return absl::SimpleAtoi(value, &number) ? absl::OkStatus() : BadValue(flag, value, "a whole number");
}

absl::Status ParseOptionalCount(const std::string& flag, const std::string& value, std::optional<uint64_t>& number) {
  return ParseCount(flag, value, number.emplace());
}

absl::Status ParseSeeds(const std::string& flag, const std::string& value,
                        std::optional<std::pair<uint64_t, uint64_t>>& seeds) {
  const std::vector<std::string> ends = absl::StrSplit(value, '-');
  auto& [first, last] = seeds.emplace();
  const bool good = ends.size() == 2 && absl::SimpleAtoi(ends[0], &first) && absl::SimpleAtoi(ends[1], &last);
  return good && first <= last ? absl::OkStatus() : BadValue(flag, value, "a range like 1-1000");
}

absl::Status ParseWithout(const std::string& flag, const std::string& value, Protections& protections) {
  const std::vector<std::string> names = absl::StrSplit(value, ',');
  for (const std::string& name : names) {
    if (DisableProtection(name, protections)) continue;
    std::vector<std::string> known;
    for (const Protection& protection : AllProtections()) known.emplace_back(protection.name);
    return absl::InvalidArgumentError("--" + flag + ": " + UnknownName("protection", name, known));
  }
  return absl::OkStatus();
}

absl::Status ParseChoice(const std::string& flag, const std::string& value, std::optional<bool>& choice,
                         const char* yes, const char* no) {
  if (value != yes && value != no) return BadValue(flag, value, absl::StrCat(yes, " or ", no));
  choice = value == yes;
  return absl::OkStatus();
}

absl::Status ParseDirectory(const std::string& flag, const std::string& value, std::string& directory) {
  directory = value;
  return value.empty() ? BadValue(flag, value, "a directory") : absl::OkStatus();
}

// Sets `help` if the user asks for help.
absl::Status Parse(const std::vector<std::string>& arguments, RunOptions& options, bool& help) {
  std::optional<uint64_t> seed, minutes;
  std::optional<std::pair<uint64_t, uint64_t>> seeds;
  const FlagTable flags({
      {"seed", ValueFlag(ParseOptionalCount, seed)},
      {"seeds", ValueFlag(ParseSeeds, seeds)},
      {"minutes", ValueFlag(ParseOptionalCount, minutes)},
      {"max-failures", ValueFlag(ParseCount, options.max_failures)},
      {"threads", ValueFlag(ParseCount, options.threads)},
      {"pages", ValueFlag(ParseDirectory, options.pages)},
      {"no-shrink", SwitchFlag(options.shrink, false)},
      {"trace", SwitchFlag(options.trace)},
      {"hashes", SwitchFlag(options.hashes)},
      {"verify-every", ValueFlag(ParseCount, options.verify_every)},
      {"without", ValueFlag(ParseWithout, options.protections)},
      {"members", ValueFlag(ParseChoice, options.change_members, "always", "never")},
      {"bandwidth", ValueFlag(ParseChoice, options.limit_bandwidth, "limited", "unlimited")},
      {"help", SwitchFlag(help)},
  });
  const auto operands = flags.Parse(arguments);
  if (!operands.ok()) return operands.status();
  if (!operands->empty()) return absl::InvalidArgumentError(absl::StrCat("\"", operands->front(), "\" is not a flag"));
  if (seed && seeds) return absl::InvalidArgumentError("use either --seed or --seeds, but not both");
  if (seed) seeds = {*seed, *seed};
  if (seeds) std::tie(options.first_seed, options.last_seed) = *seeds;
  // Seeds on the command line override a time limit that the program has set, so that a replay runs only its seed.
  if (seeds || minutes) options.minutes = minutes.value_or(0);
  return absl::OkStatus();
}

}  // namespace

std::optional<ExitCode> ReadFlags(const std::string& program, const std::vector<std::string>& flags,
                                  RunOptions& options, const std::string& more_help) {
  const std::string usage = Usage(program, options, more_help);
  bool help = false;
  if (const absl::Status status = Parse(flags, options, help); !status.ok()) {
    PrintMessages(stderr, absl::StrCat(program, ": ", status.message(), "\n"));
    return ExitCode::kUsage;
  }
  if (!help) return std::nullopt;
  std::cout << usage;
  return ExitCode::kPassed;
}

int Main(const ApplicationFactory& application, int argc, char** argv, RunOptions options) {
  options.replay = QuotedForShell(argv[0]) + " --seed {seed}{flags}";
  const auto early_exit = ReadFlags(std::filesystem::path(argv[0]).filename(), {argv + 1, argv + argc}, options);
  return static_cast<int>(early_exit ? *early_exit : RunSeeds(application, options, std::cout).exit_code);
}

std::string ProgramPath() { return os::ProgramPath(); }

std::string QuotedForShell(const std::string& word) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '/' || c == '.' || c == '_' || c == '-';
  };
  if (std::ranges::all_of(word, is_plain)) return word;
  return absl::StrCat("'", absl::StrReplaceAll(word, {{"'", "'\\''"}}), "'");
}

}  // namespace raftly::sim
