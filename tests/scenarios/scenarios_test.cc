// Runs every failure scenario with many seeds. The cluster must behave correctly if the rules that protect against the
// failure are enabled. If they are disabled, the scenario must find a violation.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "scenarios/command_line.h"
#include "scenarios/scenario.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr uint64_t kSeeds = 50;

void ExpectShownBothWays(const std::string& name) {
  const Scenario* scenario = FindScenario(name);
  ASSERT_NE(scenario, nullptr);
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Report report = Perform(*scenario, {.seed = seed, .story = false});
    EXPECT_TRUE(report.safe_with_protections) << "with the protection on, seed " << seed << "\n" << report.text;
    for (size_t i = 0; i < report.violation_found.size(); ++i) {
      EXPECT_TRUE(report.violation_found[i]) << "incident " << scenario->incidents[i] << ", seed " << seed << "\n"
                                             << report.text;
    }
    if (::testing::Test::HasFailure()) return;
  }
}

// Expects these keys in the result summary of the scenario `name`. The required keys are listed in scenarios/README.md.
void ExpectKeys(const std::string& name, const std::vector<std::string>& keys) {
  const std::string text = Perform(*FindScenario(name), {}).text;
  const std::string block = text.substr(text.rfind("\n\n"));
  for (const std::string& key : keys) EXPECT_THAT(block, HasSubstr("\n  " + key + ": "));
}

TEST(TestChaosSplitBrain, AcknowledgedWritesAreLostOnlyWithoutQuorumCommit) { ExpectShownBothWays("split-brain-2011"); }

TEST(TestChaosLeaderIsolation, StaleReadsAndFalseAcknowledgementsOccurOnlyWithAProtectionOff) {
  ExpectShownBothWays("leader-isolation-write-loss");
}

TEST(TestChaosTornWrite, ATornTailDoesHarmOnlyIfItIsReplayedOrKept) { ExpectShownBothWays("wal-torn-write"); }

TEST(TestChaosStaleElection, CommittedEntriesAreLostOnlyIfAStaleNodeCanBecomeLeader) {
  ExpectShownBothWays("stale-log-elected-leader");
}

TEST(TestChaosSplitBrain, SummaryHasTheRequiredKeys) {
  ExpectKeys("split-brain-2011", {"old_leader_term", "new_leader_term", "entries_overwritten", "observation"});
}

TEST(TestChaosLeaderIsolation, SummaryHasTheRequiredKeys) {
  ExpectKeys("leader-isolation-write-loss",
             {"baseline_commit", "isolated_attempts", "isolated_commits", "surviving_isolated_writes"});
}

TEST(TestChaosTornWrite, SummaryHasTheRequiredKeys) {
  ExpectKeys("wal-torn-write",
             {"committed-before-crash", "garbage_bytes_written", "log_index_after_recovery", "expected_log_index"});
}

TEST(TestChaosStaleElection, SummaryHasTheRequiredKeys) {
  ExpectKeys("stale-log-elected-leader", {"pre_partition_commit", "node3_stale_log_index", "advanced_commit",
                                          "node3_became_leader", "node3_final_commit"});
}

// ---- Reports -------------------------------------------------------------------------------------------------------

TEST(Scenarios, TheSameSeedGivesTheSameReport) {
  for (const Scenario& scenario : Scenarios()) {
    const PerformOptions options{.seed = 17, .trace = true};
    EXPECT_EQ(Perform(scenario, options).text, Perform(scenario, options).text) << scenario.name;
  }
}

TEST(Scenarios, DifferentSeedsGiveDifferentReports) {
  const Scenario& scenario = *FindScenario("split-brain-2011");
  EXPECT_NE(Perform(scenario, {.seed = 1, .trace = true}).text, Perform(scenario, {.seed = 2, .trace = true}).text);
}

TEST(Scenarios, ReportsShowTheRunsWithAndWithoutTheProtection) {
  const std::string text = Perform(*FindScenario("split-brain-2011"), {}).text;
  EXPECT_THAT(text, HasSubstr("\n\n=== TestChaosSplitBrain ===\nPASS\nSummary:\n  old_leader_term: "));
  EXPECT_THAT(text, HasSubstr("check quorum, is off in every run. It would"));
  const size_t without = text.find("---- Without the protection");
  ASSERT_NE(without, std::string::npos);
  const std::string first =
      absl::StrJoin(absl::StrSplit(text.substr(0, without), absl::ByAnyChar(" \n"), absl::SkipEmpty()), " ");
  const std::string second =
      absl::StrJoin(absl::StrSplit(text.substr(without), absl::ByAnyChar(" \n"), absl::SkipEmpty()), " ");
  EXPECT_THAT(first, HasSubstr("(1 *a1=v*)"));
  EXPECT_THAT(first, HasSubstr("That is harmless"));
  EXPECT_THAT(first, HasSubstr("sends the write a1=v again"));
  EXPECT_THAT(text, HasSubstr("entries_overwritten: 5"));
  EXPECT_THAT(second, HasSubstr("{1 *a1=v*}"));
  EXPECT_THAT(second, HasSubstr("The confirmed write a1=v is gone."));
  EXPECT_THAT(second, HasSubstr("5 violations of the guarantee that an acknowledged write is in every log"));
}

// Returns the last logs that the story of a run draws.
std::vector<std::string> FinalLogs(const std::string& story, size_t nodes) {
  std::vector<std::string> lines = absl::StrSplit(story, '\n');
  std::erase_if(lines, [](const std::string& line) { return !line.starts_with(std::string(14, ' ') + "n"); });
  if (lines.size() > nodes) lines.erase(lines.begin(), lines.end() - static_cast<ptrdiff_t>(nodes));
  return lines;
}

TEST(Scenarios, EveryRunWithoutAProtectionEndsWithAWrongAnswerAndOtherLogs) {
  for (const Scenario& scenario : Scenarios()) {
    const std::vector<std::string> parts = absl::StrSplit(Perform(scenario, {}).text, "\n---- With");
    ASSERT_EQ(parts.size(), 2 + scenario.incidents.size());
    const auto nodes = static_cast<size_t>(scenario.nodes);
    for (size_t i = 2; i < parts.size(); ++i) {
      EXPECT_NE(FinalLogs(parts[i], nodes), FinalLogs(parts[1], nodes)) << parts[i];
      EXPECT_THAT(parts[i], ::testing::ContainsRegex("although[ \n]+the[ \n]+confirmed[ \n]+value"));
    }
  }
}

TEST(Scenarios, TheVerdictComesLastAndFitsOnAScreen) {
  for (const Scenario& scenario : Scenarios()) {
    const Report report = Perform(scenario, {.trace = true});
    EXPECT_THAT(report.verdict, StartsWith("=== " + scenario.test + " ===\nPASS\nSummary:\n"));
    EXPECT_THAT(report.text, ::testing::EndsWith("\n\n" + report.verdict));
    EXPECT_LT(std::ranges::count(report.verdict, '\n'), 24);
  }
}

TEST(Scenarios, EveryRunWithoutAProtectionWatchesTheWriteThatAReadMisses) {
  for (const Scenario& scenario : Scenarios()) {
    const std::vector<std::string> parts = absl::StrSplit(Perform(scenario, {}).text, "\n---- Without");
    for (size_t i = 1; i < parts.size(); ++i) {
      const std::string story = absl::StrJoin(absl::StrSplit(parts[i], absl::ByAnyChar(" \n"), absl::SkipEmpty()), " ");
      // The marked write may appear only in the beginning that this run shares with the first one.
      const bool shares = story.find("starts like the first one") != std::string::npos;
      const std::string told = shares ? story + parts[0].substr(parts[0].find("---- With")) : story;
      const size_t mark = told.find('*');
      ASSERT_NE(mark, std::string::npos) << parts[i];
      const std::string key = told.substr(mark + 1, told.find('=', mark) - mark - 1);
      EXPECT_THAT(story, ::testing::ContainsRegex("for " + key + "[.] [^.]*although the confirmed value"));
      EXPECT_EQ(story.find('\0'), std::string::npos) << "a damaged value is shown with escapes";
    }
  }
}

TEST(Scenarios, TellingTheStoryDoesNotChangeTheRun) {
  for (const Scenario& scenario : Scenarios())
    EXPECT_EQ(Perform(scenario, {}).verdict, Perform(scenario, {.story = false}).verdict);
}

// A scenario must show that a safety mechanism is needed. So it fails if the cluster stays safe without that mechanism.
TEST(Scenarios, AScenarioFailsIfTheRunWithoutTheProtectionViolatesNothing) {
  Scenario harmless = *FindScenario("split-brain-2011");
  harmless.script = [](raftly::Run& run) { run.Assemble(); };
  const Report report = Perform(harmless, {});
  EXPECT_TRUE(report.safe_with_protections);
  EXPECT_FALSE(report.passed);
  EXPECT_THAT(report.text, HasSubstr("FAIL: no violation found by the checker of durability"));
}

TEST(Scenarios, AScenarioFailsIfTheRunWithTheProtectionViolatesAGuarantee) {
  Scenario unprotected = *FindScenario("split-brain-2011");
  unprotected.masks.emplace_back("quorum_commit");
  const Report report = Perform(unprotected, {});
  EXPECT_FALSE(report.safe_with_protections);
  EXPECT_THAT(report.verdict, StartsWith("=== TestChaosSplitBrain ===\nFAIL\n"));
}

TEST(Scenarios, AScenarioFailsIfAPreconditionIsNotMet) {
  Scenario broken = *FindScenario("split-brain-2011");
  broken.script = [](raftly::Run& run) { run.Need(false, "there is a leader"); };
  const Report report = Perform(broken, {});
  EXPECT_FALSE(report.passed);
  EXPECT_THAT(report.text, HasSubstr("Precondition failed: there is a leader"));
}

// ---- The command line ----------------------------------------------------------------------------------------------

struct Ran {
  int exit = 0;
  std::string out;
  std::string err;
};
Ran RunCommand(const std::vector<std::string>& arguments) {
  std::ostringstream out, err;
  const int exit = ScenariosMain(arguments, out, err);
  return {exit, out.str(), err.str()};
}

TEST(ScenariosCommand, AnUnknownOrMissingNameListsAllScenarios) {
  for (const std::vector<std::string>& arguments : {std::vector<std::string>{"split-brain-1066"}, {}}) {
    const Ran ran = RunCommand(arguments);
    EXPECT_EQ(ran.exit, 1);
    EXPECT_EQ(ran.out, "");
    for (const Scenario& scenario : Scenarios()) EXPECT_THAT(ran.err, HasSubstr(scenario.name));
  }
}

TEST(ScenariosCommand, ErrorsNameTheInvalidArgument) {
  EXPECT_THAT(RunCommand({"--seed", "many", "--all"}).err, HasSubstr("--seed: not a number: \"many\""));
  EXPECT_THAT(RunCommand({"--al"}).err, HasSubstr("did you mean --all?"));
  EXPECT_EQ(RunCommand({"--seed"}).exit, 1);
}

TEST(ScenariosCommand, AllPrintsATableAndTheNumberOfPassedScenarios) {
  const Ran ran = RunCommand({"--all", "--seed", "3"});
  EXPECT_EQ(ran.exit, 0);
  EXPECT_THAT(ran.out, HasSubstr("wal-torn-write               PASS"));
  EXPECT_THAT(ran.out, ::testing::EndsWith("\n4 passed, 0 failed\n"));
}

TEST(ScenariosCommand, TraceAddsTheTimeline) {
  EXPECT_THAT(RunCommand({"wal-torn-write", "--trace"}).out, HasSubstr("fault: torn write of "));
  EXPECT_EQ(RunCommand({"wal-torn-write"}).out.find("Trace:"), std::string::npos);
}

// The scenario demonstrates that nodes do not vote for a candidate with an outdated log.
TEST(ScenariosCommand, TheTraceOfAStaleCandidateShowsTheRejectedVote) {
  EXPECT_THAT(RunCommand({"stale-log-elected-leader", "--trace"}).out,
              ::testing::ContainsRegex("denies n3 its vote in term [0-9]+: .* [(]the log ends at index 10 of term "
                                       "[0-9]+ on the candidate and at index 20 of term"));
}

}  // namespace
}  // namespace raftly
