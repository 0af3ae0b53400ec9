// The command line of raftly-sim, and of the programs that test other applications.
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/unknown_name.h"
#include "raft/core/protections.h"
#include "raftly/sim/runner.h"

namespace raftly::sim {
namespace {

std::string Usage(const std::string& program, const RunOptions& defaults, const std::string& more_help) {
  return absl::StrFormat(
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
      "  --hashes          print a hash of each run's events, to compare two builds\n"
      "  --verify-every N  run the first seed, every N-th seed and each failing seed\n"
      "                    twice, and compare the runs (default: %d; 0: never)\n"
      "  --without P,Q     switch off protections (raft/core/protections.h), to see\n"
      "                    the failures that they prevent\n"
      "  --members always|never\n"
      "                    change members in all seeds, or in none (default: in some)\n"
      "  --bandwidth limited|unlimited\n"
      "                    limit the links in all seeds, or in none (default: in some)\n"
      "%s"
      "exit code: 0 all passed, 1 safety violated, 2 liveness violated,\n"
      "           3 not deterministic, 4 a history is undecided, 64 bad usage\n",
      program, defaults.first_seed, defaults.last_seed, defaults.max_failures,
      defaults.pages.empty() ? "no pages" : defaults.pages, defaults.verify_every, more_help);
}

absl::Status BadValue(const std::string& flag, const std::string& value, const std::string& wanted) {
  return absl::InvalidArgumentError(absl::StrCat("--", flag, ": \"", value, "\" is not ", wanted));
}

absl::Status ParseNumber(const std::string& flag, const std::string& value, uint64_t* number) {
  return absl::SimpleAtoi(value, number) ? absl::OkStatus() : BadValue(flag, value, "a whole number");
}

absl::Status ParseSeeds(const std::string& value, RunOptions& options) {
  const std::vector<std::string> ends = absl::StrSplit(value, '-');
  if (ends.size() != 2 || !absl::SimpleAtoi(ends[0], &options.first_seed) ||
      !absl::SimpleAtoi(ends[1], &options.last_seed) || options.first_seed > options.last_seed) {
    return BadValue("seeds", value, "a range like 1-1000");
  }
  return absl::OkStatus();
}

absl::Status ParseWithout(const std::string& value, Protections& protections) {
  const std::vector<std::string> names = absl::StrSplit(value, ',');
  for (const std::string& name : names) {
    if (DisableProtection(name, protections)) continue;
    std::vector<std::string> known;
    for (const Protection& protection : AllProtections()) known.emplace_back(protection.name);
    return absl::InvalidArgumentError("--without: " + cli::UnknownName("protection", name, known));
  }
  return absl::OkStatus();
}

absl::Status ParseChoice(const std::string& flag, const std::string& value, const char* yes, const char* no,
                         std::optional<bool>& choice) {
  if (value != yes && value != no) return BadValue(flag, value, absl::StrCat(yes, " or ", no));
  choice = value == yes;
  return absl::OkStatus();
}

absl::Status Set(const std::string& flag, const std::string& value, RunOptions& options) {
  if (flag == "seeds") return ParseSeeds(value, options);
  if (flag == "without") return ParseWithout(value, options.protections);
  if (flag == "members") return ParseChoice(flag, value, "always", "never", options.change_members);
  if (flag == "bandwidth") return ParseChoice(flag, value, "limited", "unlimited", options.limit_bandwidth);
  if (flag == "minutes") return ParseNumber(flag, value, &options.minutes);
  if (flag == "pages") {
    options.pages = value;
    return value.empty() ? BadValue(flag, value, "a directory") : absl::OkStatus();
  }
  if (flag == "threads") return ParseNumber(flag, value, &options.threads);
  if (flag == "verify-every") return ParseNumber(flag, value, &options.verify_every);
  if (flag == "max-failures") return ParseNumber(flag, value, &options.max_failures);
  absl::Status status = ParseNumber(flag, value, &options.first_seed);
  options.last_seed = options.first_seed;
  return status;
}

// Accepts `--flag value` and `--flag=value`, with one or two dashes. Sets `help` if the user asks for help.
absl::Status Parse(const std::vector<std::string>& arguments, RunOptions& options, bool& help) {
  const std::vector<std::string> flags = {"--seed",    "--seeds",        "--trace",        "--hashes",   "--minutes",
                                          "--threads", "--verify-every", "--without",      "--members",  "--bandwidth",
                                          "--pages",   "--help",         "--max-failures", "--no-shrink"};
  std::set<std::string> given;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    if (!argument.starts_with('-')) {
      return absl::InvalidArgumentError(absl::StrCat("\"", argument, "\" is not a flag"));
    }
    std::pair<std::string, std::string> flag = absl::StrSplit(argument, absl::MaxSplits('=', 1));
    flag.first.erase(0, flag.first.starts_with("--") ? 2 : 1);
    if (bool* const on = flag.first == "trace"                       ? &options.trace
                         : flag.first == "hashes"                    ? &options.hashes
                         : flag.first == "no-shrink"                 ? &options.shrink
                         : flag.first == "h" || flag.first == "help" ? &help
                                                                     : nullptr) {
      if (argument.find('=') != argument.npos) {
        return absl::InvalidArgumentError(absl::StrCat("--", flag.first, " takes no value"));
      }
      *on = flag.first != "no-shrink";
      continue;
    }
    if (std::ranges::count(flags, "--" + flag.first) == 0) {
      return absl::InvalidArgumentError(cli::UnknownName("flag", argument, flags));
    }
    if (argument.find('=') == argument.npos) {
      if (i + 1 == arguments.size()) return absl::InvalidArgumentError(absl::StrCat(argument, ": missing value"));
      flag.second = arguments[++i];
    }
    if (absl::Status status = Set(flag.first, flag.second, options); !status.ok()) return status;
    given.insert(flag.first);
  }
  if (given.contains("seed") && given.contains("seeds")) {
    return absl::InvalidArgumentError("use either --seed or --seeds, but not both");
  }
  // Seeds on the command line override a time limit that the program has set, so that a replay runs only its seed.
  if ((given.contains("seed") || given.contains("seeds")) && !given.contains("minutes")) options.minutes = 0;
  return absl::OkStatus();
}

}  // namespace

std::optional<ExitCode> ReadFlags(const std::string& program, const std::vector<std::string>& flags,
                                  RunOptions& options, const std::string& more_help) {
  const std::string usage = Usage(program, options, more_help);
  bool help = false;
  if (const absl::Status status = Parse(flags, options, help); !status.ok()) {
    std::cerr << program << ": " << status.message() << "\n";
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

std::string QuotedForShell(const std::string& word) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '/' || c == '.' || c == '_' || c == '-';
  };
  if (std::ranges::all_of(word, is_plain)) return word;
  return absl::StrCat("'", absl::StrReplaceAll(word, {{"'", "'\\''"}}), "'");
}

}  // namespace raftly::sim
