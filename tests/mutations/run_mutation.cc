#include <sys/resource.h>

#include <csignal>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "tests/mutations/mutations.h"
#include "tests/support/mutation.h"
#include "tests/support/process.h"

namespace raftly {
namespace {

// Time limit for running one test or one simulator seed. It is long enough for builds with sanitizers.
constexpr std::chrono::minutes kLimit{3};

test::RunResult Run(const NamedTest& detector, const std::string& off) {
  // Unset GTEST_OUTPUT, because the expected failures must not appear in the test report. Unset the variables
  // of this shard, because the child would otherwise skip a test that belongs to another shard.
  return test::RunToEnd({"/usr/bin/env", "-u", "GTEST_OUTPUT", "-u", "GTEST_TOTAL_SHARDS", "-u", "GTEST_SHARD_INDEX",
                         absl::StrCat(kMutationVariable, "=", off), absl::StrCat(RAFTLY_BIN_DIR, "/", detector.binary),
                         absl::StrCat("--gtest_filter=", detector.test)},
                        kLimit);
}

std::string Ended(const test::RunResult& result) {
  if (!result.exit) return "ran out of time";
  return *result.exit < 0 ? absl::StrCat("died of signal ", -*result.exit) : absl::StrCat("exit code ", *result.exit);
}

bool FailedAsExpected(const NamedTest& detector, const test::RunResult& result) {
  if (detector.aborts) return result.exit == -SIGABRT && absl::StrContains(result.err, "invariant violated");
  return result.exit == 1 && absl::StrContains(result.out, absl::StrCat("[  FAILED  ] ", detector.test));
}

MutationResult HuntWith(const NamedTest& detector, const std::string& off) {
  MutationResult result{.by = absl::StrCat(detector.binary, ":", detector.test)};
  const test::RunResult intact = Run(detector, "");
  if (!absl::StrContains(intact.out, "Running 1 test ")) {
    result.why = "the name does not match exactly one test";
  } else if (intact.exit != 0) {
    result.why = absl::StrCat("the test fails with all protections on: ", Ended(intact));
  } else {
    const test::RunResult mutated = Run(detector, off);
    result.caught = FailedAsExpected(detector, mutated);
    if (!result.caught) result.why = absl::StrCat("the test did not fail as expected: ", Ended(mutated));
  }
  return result;
}

// Returns the CPU time of all child processes that have ended.
double ChildCpuSeconds() {
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  const auto seconds = [](timeval time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

test::RunResult Run(uint64_t seed, const std::string& off) {
  std::vector<std::string> arguments = {absl::StrCat(RAFTLY_BIN_DIR, "/raftly-sim"), "--verify-every", "0", "--seed",
                                        absl::StrCat(seed)};
  if (!off.empty()) arguments.insert(arguments.end(), {"--without", off});
  return test::RunToEnd(arguments, kLimit);
}

// Disables the safety mechanisms named in `off`, and simulates one seed after another until a run violates
// `detector.property`.
MutationResult HuntWith(const Simulator& detector, const std::string& off) {
  MutationResult result{.by = detector.property};
  const double cpu_before = ChildCpuSeconds();
  for (result.seeds = 1; result.seeds <= detector.seeds; ++result.seeds) {
    const test::RunResult mutated = Run(result.seeds, off);
    result.cpu_seconds = ChildCpuSeconds() - cpu_before;
    if (!absl::StrContains(mutated.out, absl::StrCat("FAILED seed ", result.seeds, " ")) ||
        !absl::StrContains(mutated.out, absl::StrCat("\n  ", detector.property, ":"))) {
      continue;
    }
    const test::RunResult intact = Run(result.seeds, "");
    result.caught = intact.exit == 0;
    if (!result.caught) result.why = absl::StrCat("seed ", result.seeds, " fails with all protections on");
    return result;
  }
  result.seeds = detector.seeds;
  result.why = absl::StrCat("not violated within ", detector.seeds, " seeds");
  return result;
}

}  // namespace

MutationResult RunMutation(const Mutation& mutation) {
  return std::visit([&](const auto& detector) { return HuntWith(detector, mutation.off); }, mutation.detector);
}

}  // namespace raftly
