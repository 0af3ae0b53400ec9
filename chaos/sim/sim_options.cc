#include "chaos/sim/sim_options.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "chaos/sim/protection_names.h"
#include "cli/unknown_name.h"

namespace raftly {

const char* const kSimUsage =
    "usage: raftly-sim [--seed N | --seeds A-B] [--trace] [--hashes] [--minutes M] [--threads T] [--verify-every N]\n"
    "                  [--without PROTECTION,PROTECTION] [--members always|never] [--experiment] [--pages DIRECTORY]\n"
    "                  [--bandwidth limited|unlimited]\n"
    "  --seed N         run this seed\n"
    "  --seeds A-B      run these seeds (default: 1-100)\n"
    "  --trace          print a trace of each run\n"
    "  --hashes         print a hash of each run's events, to compare two builds\n"
    "  --minutes M      run as many seeds as possible in M minutes, from the first one on\n"
    "  --threads T      number of seeds to run in parallel (default: one per core)\n"
    "  --verify-every N  run every N-th seed twice and compare the runs (default: 16; 0: never)\n"
    "  --without P,Q    switch off protections (raft/core/config.h), to see the failures that they prevent\n"
    "  --members always  change members in all seeds, or in none (default: in some of them)\n"
    "  --bandwidth limited|unlimited  limit the links in all seeds, or in none (default: in some of them)\n"
    "  --experiment     print the seed as an experiment for raftly-lab, without running it\n"
    "  --pages D        for each seed that fails, write a minimal experiment as an HTML page to directory D\n"
    "exit code: 0 all passed, 1 safety violated, 2 liveness violated, 3 not deterministic, 64 bad usage\n";

namespace {

absl::Status BadValue(const std::string& flag, const std::string& value, const std::string& wanted) {
  return absl::InvalidArgumentError(absl::StrCat("--", flag, ": \"", value, "\" is not ", wanted));
}

absl::Status ParseNumber(const std::string& flag, const std::string& value, uint64_t* number) {
  return absl::SimpleAtoi(value, number) ? absl::OkStatus() : BadValue(flag, value, "a number");
}

absl::Status ParseSeeds(const std::string& value, SimOptions& options) {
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
    std::string known;
    for (const NamedProtection& protection : AllProtections()) absl::StrAppend(&known, " ", protection.name);
    return BadValue("without", name, absl::StrCat("one of:", known));
  }
  return absl::OkStatus();
}

absl::Status ParseMembers(const std::string& value, MembershipChangeMode& members) {
  if (value != "always" && value != "never") return BadValue("members", value, "always or never");
  members = value == "always" ? MembershipChangeMode::kAlways : MembershipChangeMode::kDisabled;
  return absl::OkStatus();
}

absl::Status ParseBandwidth(const std::string& value, BandwidthMode& bandwidth) {
  if (value != "limited" && value != "unlimited") return BadValue("bandwidth", value, "limited or unlimited");
  bandwidth = value == "limited" ? BandwidthMode::kLimited : BandwidthMode::kUnlimited;
  return absl::OkStatus();
}

absl::Status Set(const std::string& flag, const std::string& value, SimOptions& options) {
  if (flag == "seeds") return ParseSeeds(value, options);
  if (flag == "without") return ParseWithout(value, options.protections);
  if (flag == "members") return ParseMembers(value, options.members);
  if (flag == "bandwidth") return ParseBandwidth(value, options.bandwidth);
  if (flag == "minutes") return ParseNumber(flag, value, &options.minutes);
  if (flag == "pages") {
    options.pages = value;
    return value.empty() ? BadValue(flag, value, "a directory") : absl::OkStatus();
  }
  if (flag == "threads") return ParseNumber(flag, value, &options.threads);
  if (flag == "verify-every") return ParseNumber(flag, value, &options.verify_every);
  absl::Status status = ParseNumber(flag, value, &options.first_seed);
  options.last_seed = options.first_seed;
  return status;
}

}  // namespace

absl::StatusOr<SimOptions> ParseSimOptions(const std::vector<std::string>& arguments) {
  const std::vector<std::string> flags = {"--seed",       "--seeds",        "--trace",   "--hashes",  "--minutes",
                                          "--threads",    "--verify-every", "--without", "--members", "--bandwidth",
                                          "--experiment", "--pages",        "--help"};
  SimOptions options;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    if (!argument.starts_with('-')) {
      return absl::InvalidArgumentError(absl::StrCat("\"", argument, "\" is not a flag"));
    }
    std::pair<std::string, std::string> flag = absl::StrSplit(argument, absl::MaxSplits('=', 1));
    flag.first.erase(0, flag.first.starts_with("--") ? 2 : 1);
    if (bool* const on = flag.first == "trace"                       ? &options.trace
                         : flag.first == "hashes"                    ? &options.hashes
                         : flag.first == "experiment"                ? &options.experiment
                         : flag.first == "h" || flag.first == "help" ? &options.help
                                                                     : nullptr) {
      *on = true;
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
  }
  if (options.experiment && options.first_seed != options.last_seed) {
    return absl::InvalidArgumentError("--experiment needs a single seed (--seed N)");
  }
  return options;
}

}  // namespace raftly
