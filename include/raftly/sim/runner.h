// Runs many seeds of an application in the simulator, and explains the failures. docs/simulator.md is the tutorial.
//
//   int main(int argc, char** argv) { return raftly::sim::Main(raftly::sim::FactoryOf<BankTest>(), argc, argv); }
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "raftly/advanced/config.h"
#include "raftly/sim/any_application.h"

namespace raftly::sim {

// kUndecided means that the linearizability checker has given up, so the responses of a seed were not fully checked.
enum class ExitCode { kPassed = 0, kSafety = 1, kLiveness = 2, kNotDeterministic = 3, kUndecided = 4, kUsage = 64 };

struct SeedFailure {
  uint64_t seed = 0;
  ExitCode kind = ExitCode::kSafety;
  std::string violation = {};
  Duration time = {};         // the simulated time at which the run ended
  std::string replay = {};    // a shell command that runs this seed again
  std::string page = {};      // the path of the HTML page that explains the failure; empty if no page was written
  bool in_later_run = false;  // the failure occurred after the seed's first run; pages show only that one
};

struct RunOptions {
  uint64_t first_seed = 1;
  uint64_t last_seed = 100;
  uint64_t minutes = 0;       // A value above 0 replaces last_seed: new seeds start for this many minutes.
  uint64_t max_failures = 1;  // The runner stops after this many failing seeds. 0 means no limit.
  uint64_t threads = 0;       // how many seeds run in parallel; 0 means one per core
  // To check that the application is deterministic, the runner repeats the first seed, each failing seed, and each
  // multiple of this number. 0 turns the check off.
  uint64_t verify_every = 16;
  // A line on standard error names each seed that takes longer than this in real time. The seed goes on.
  uint64_t slow_seed_seconds = 60;
  bool trace = false;   // whether to print all events of each run
  bool hashes = false;  // whether to print a hash of the events of each run
  bool shrink = true;   // whether the report of a failing seed searches for a shorter run with the same failure
  // Each failing seed gets an HTML page in this directory. If the name is empty, no pages are written.
  std::string pages = "raftly-pages";
  std::optional<bool> change_members = {};   // whether the cluster's members change; by default, each seed decides
  std::optional<bool> limit_bandwidth = {};  // whether links are slow; by default, each seed decides
  Protections protections = {};
  // The pattern for SeedFailure::replay. "{flags}" stands for the flags other than --seed that shape a run.
  std::string replay = "--seed {seed}{flags}";
  // Replaces the default report of a failing seed. The function prints to the stream, and may set SeedFailure::page.
  std::function<void(const RunOptions&, SeedFailure&, std::ostream&)> explain = nullptr;
};

struct SeedReport {
  uint64_t passed = 0;
  std::vector<SeedFailure> failures;  // sorted by seed
  uint64_t restores = 0;              // the number of seeds that went on with a cluster restored from a backup
  uint64_t operations = 0;            // the number of client operations in all seeds
  ExitCode exit_code = ExitCode::kPassed;
};

// Runs the seeds in parallel, and prints each failure and a summary to `out`. Failures appear in the order of their
// seeds. If the application crashes the process, a line on standard error names the seed.
SeedReport RunSeeds(const ApplicationFactory& application, const RunOptions& options, std::ostream& out);

// Changes `options` according to command-line flags, and returns nullopt. After --help or a mistake, the function
// prints a message and returns the code with which the program should exit. --help also prints `more_help`.
std::optional<ExitCode> ReadFlags(const std::string& program, const std::vector<std::string>& flags,
                                  RunOptions& options, const std::string& more_help = "");

// The main function of a program that tests `application`. Flags on the command line override `options`.
int Main(const ApplicationFactory& application, int argc, char** argv, RunOptions options = {});

// Puts quotes around `word` if a shell would otherwise change it.
std::string QuotedForShell(const std::string& word);
// Returns the absolute path of the running program, or an empty string if it is unknown.
std::string ProgramPath();

}  // namespace raftly::sim
