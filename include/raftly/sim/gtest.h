// Runs seeds of the simulator in a test of GoogleTest. Only programs that include this header need GoogleTest.
//
//   TEST(Bank, SurvivesFaults) { EXPECT_TRUE(sim::SeedsPass(sim::FactoryOf<BankTest>(), {.last_seed = 50})); }
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>
#include <iterator>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "raftly/sim/runner.h"

namespace raftly::sim {

// Succeeds if all seeds pass. Reports go to standard output. The message of a failure contains the command that runs
// the failing seed again. Flags in the environment variable RAFTLY_SIM, such as "--seeds 1-10000", override `options`.
// Call this function inside a test.
inline testing::AssertionResult SeedsPass(const ApplicationFactory& application, RunOptions options = {},
                                          SeedReport* report = nullptr) {
  const testing::TestInfo& test = *testing::UnitTest::GetInstance()->current_test_info();
  const std::string name = std::string(test.test_suite_name()) + "." + test.name();
  options.replay =
      "RAFTLY_SIM='--seed {seed}{flags}' " + QuotedForShell(ProgramPath()) + " --gtest_filter=" + QuotedForShell(name);
  if (name.find("DISABLED_") != name.npos) options.replay += " --gtest_also_run_disabled_tests";
  if (!options.pages.empty()) options.pages += "/" + name;

  const char* variable = std::getenv("RAFTLY_SIM");  // NOLINT(concurrency-mt-unsafe)
  std::istringstream words(variable == nullptr ? "" : variable);
  if (ReadFlags("RAFTLY_SIM", {std::istream_iterator<std::string>(words), {}}, options)) {
    return testing::AssertionFailure() << "no seed has run, because of the flags in RAFTLY_SIM";
  }
  const SeedReport result = RunSeeds(application, options, std::cout);
  if (report != nullptr) *report = result;
  if (result.exit_code == ExitCode::kPassed) return testing::AssertionSuccess();
  testing::AssertionResult failed = testing::AssertionFailure() << "see the simulator's report above";
  for (const SeedFailure& failure : result.failures) {
    failed << "\nseed " << failure.seed << ": " << failure.violation.substr(0, failure.violation.find('\n'))
           << "\n  reproduce: " << failure.replay;
  }
  return failed;
}

}  // namespace raftly::sim
