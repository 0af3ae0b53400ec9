// Tests the search for a bug from end to end: seeds fail, the failure shrinks, and its story is short and plain.
#include <gmock/gmock.h>

#include <algorithm>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "chaos/kv/kv_simulation.h"
#include "chaos/story/comparison.h"
#include "chaos/story/plain_findings.h"
#include "chaos/story/shrink.h"
#include "lab/course/catalogue.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/protections.h"
#include "tests/support/process.h"

namespace raftly {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

struct FailingSeed {
  SimulationResult result;
  Experiment experiment;
};

std::optional<FailingSeed> FirstFailingSeed(const std::vector<std::string>& off, uint64_t seeds,
                                            Verdict ignored = Verdict::kPassed, std::string_view report = "") {
  SimulationOptions options;
  for (const std::string& name : off) EXPECT_TRUE(DisableProtection(name, options.protections)) << name;
  for (; options.seed <= seeds; ++options.seed) {
    const SimulationResult result = RunSimulation(options);
    if (result.verdict != Verdict::kPassed && result.verdict != ignored && result.violation.starts_with(report))
      return FailingSeed{result, ExperimentOf(options, result.simulated)};
  }
  return std::nullopt;
}

// Looks for a violation of safety. A stale read needs check_quorum to be off, which by itself stalls some seeds.
Experiment FailingExperiment(const std::vector<std::string>& off, std::string_view report = "") {
  return FirstFailingSeed(off, 150, Verdict::kLiveness, report).value().experiment;
}

// The page "Find a bug" shows these figures, and the story of the first failing seed.
TEST(ExhaustiveQuickBugs, AreFoundWithinTheStatedNumberOfSeedsAndToldInPlainWords) {
  const auto bugs = nlohmann::json::parse(std::ifstream(RAFTLY_TEST_SOURCE_DIR "/../../lab/quick_bugs.json"));
  ASSERT_GT(bugs.size(), 20u);
  for (const auto& bug : bugs) {
    SCOPED_TRACE(absl::StrCat("correct lab/quick_bugs.json: ", bug.dump()));
    const std::optional<FailingSeed> seed = FirstFailingSeed(bug.at("off"), bug.at("within"));
    ASSERT_TRUE(seed);
    const auto shrunk = Shrink(seed->experiment, RunExperiment);
    ASSERT_TRUE(shrunk.ok()) << shrunk.status();
    EXPECT_LE(shrunk->after.faults, shrunk->before.faults);
    EXPECT_LE(shrunk->after.operations, shrunk->before.operations);
    EXPECT_THAT(TellStory(shrunk->experiment, RunExperiment(shrunk->experiment)).outcome,
                Not(HasSubstr("A checker reports")));
  }
}

struct ExpectedStory {
  std::vector<std::string> off;
  const char* ending;
  uint64_t max_operations;
  const char* report = "";  // how the checker's report begins, if the protection prevents several kinds of violation
};

class ShrunkSeed : public ::testing::TestWithParam<ExpectedStory> {};

TEST_P(ShrunkSeed, HasAShortStoryThatEndsWithWhatWentWrong) {
  const auto shrunk = Shrink(FailingExperiment(GetParam().off, GetParam().report), RunExperiment);
  ASSERT_TRUE(shrunk.ok()) << shrunk.status();
  EXPECT_LE(shrunk->after.faults, 3u);
  EXPECT_LE(shrunk->after.operations, GetParam().max_operations);

  // A link to the story contains the experiment as JSON.
  const auto experiment = ParseExperiment(ToJson(shrunk->experiment).dump());
  ASSERT_TRUE(experiment.ok()) << experiment.status();
  EXPECT_EQ(*experiment, shrunk->experiment);

  const Comparison runs = CompareRuns(DocumentOf(*experiment), RunExperiment);
  EXPECT_FALSE(runs.on.story.bad) << runs.on.story.outcome;
  EXPECT_LE(runs.on.story.steps.size(), kMaxShrunkStorySteps);
  const Story& story = runs.off->story;
  EXPECT_LE(story.steps.size(), kMaxShrunkStorySteps);
  EXPECT_TRUE(story.steps.back().bad);
  EXPECT_THAT(story.steps.back().text, HasSubstr(GetParam().ending));
  EXPECT_EQ(story.outcome, story.steps.back().text);
  for (const StoryStep& step : story.steps) {
    EXPECT_THAT(step.text, AllOf(Not(HasSubstr("left out")), Not(HasSubstr("{")), Not(HasSubstr("lineariz"))));
  }
}

INSTANTIATE_TEST_SUITE_P(Protections, ShrunkSeed,
                         ::testing::Values(ExpectedStory{{"election_restriction"}, "has become leader without", 4},
                                           ExpectedStory{{"one_vote_per_term"}, "has voted twice", 4},
                                           ExpectedStory{{"vote_persistence"}, "then restarted and forgot", 0},
                                           ExpectedStory{{"quorum_commit"}, "Without a majority", 0},
                                           ExpectedStory{{"joint_consensus"}, "Two lists of members", 0, "disjoint"},
                                           ExpectedStory{{"deduplication"}, "twice", 4}),
                         [](const auto& test) { return test.param.off.front(); });
INSTANTIATE_TEST_SUITE_P(Exhaustive, ShrunkSeed,
                         ::testing::Values(ExpectedStory{
                             {"read_confirmation", "check_quorum"}, "based on outdated data", 4}),
                         [](const auto& test) { return test.param.off.front(); });

TEST(RandomShrinking, IsRepeatableAndReportsItsProgress) {
  const Experiment experiment = FailingExperiment({"vote_persistence"});
  std::vector<int> percents;
  const auto shrunk =
      Shrink(experiment, RunExperiment, {}, [&](int percent, const Shrunk&) { percents.push_back(percent); });
  ASSERT_TRUE(shrunk.ok()) << shrunk.status();
  EXPECT_GT(percents.size(), 5u);
  EXPECT_TRUE(std::ranges::is_sorted(percents));
  EXPECT_LT(shrunk->after.operations, shrunk->before.operations);
  EXPECT_EQ(Shrink(experiment, RunExperiment)->experiment, shrunk->experiment);
}

TEST(RandomRun, ABriefTraceDoesNotChangeTheRun) {
  Experiment experiment = FailingExperiment({"election_restriction"});
  const LabResult full = RunExperiment(experiment);
  experiment.brief = true;
  const LabResult brief = RunExperiment(experiment);
  EXPECT_EQ(brief.simulator_events, full.simulator_events);
  EXPECT_EQ(brief.verdicts.front().finding.text, full.verdicts.front().finding.text);
  EXPECT_LT(brief.trace.size(), full.trace.size() / 4);
}

TEST(RandomRun, ReplaysAFailureOfTheQuietPhase) {
  const FailingSeed seed = FirstFailingSeed({"check_quorum"}, 100).value();
  ASSERT_EQ(seed.result.verdict, Verdict::kLiveness);
  Experiment experiment = seed.experiment;
  experiment.brief = true;
  EXPECT_TRUE(RunExperiment(experiment).has_violation());
}

TEST(RandomRun, APlannedOperationDoesNotDependOnTheOthers) {
  const auto calls = [](const char* plan) {
    const auto experiment = ParseExperiment(absl::StrCat(
        R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 3000, "swarm": 2, "actions": [], "operations": [)", plan,
        "]}"));
    std::vector<std::string> texts;
    for (const TraceEvent& event : RunExperiment(experiment.value()).events) {
      if (IsRandomCall(event))
        texts.push_back(
            absl::StrCat(event.time.count(), event.Get(field::kDo), event.Get(field::kKey), event.Get(field::kNode)));
    }
    return texts;
  };
  const auto both = calls(R"({"at_ms": 900, "client": 0}, {"at_ms": 2900, "client": 0})");
  ASSERT_EQ(both.size(), 2u);
  EXPECT_EQ(calls(R"({"at_ms": 2900, "client": 0})"), std::vector{both.back()});
}

TEST(PlainFindings, AnUnknownReportIsQuoted) {
  EXPECT_EQ(Explained({.checker = "raft-safety", .rule = "", .finding = {"gravity: n1 floats", {}}}, {}).headline,
            "A checker reports a violation: gravity: n1 floats.");
}

// Explains a history in which a read finds no value after the write k=v1. `between` is the verb of another operation,
// which begins between the two and gets no answer.
std::string ExplainEmptyRead(const char* between) {
  TraceEvents events;
  const auto add = [&](EventType type, const TraceFields& fields) {
    events.push_back({fields, events.size(), {}, type});
  };
  add(EventType::kCall, {{field::kOp, 11},
                         {field::kClient, 0},
                         {field::kDo, "put"},
                         {field::kKey, "k"},
                         {field::kText, "put k=v1"},
                         {field::kLabel, "k=v1"}});
  add(EventType::kAnswer, {{field::kOp, 11}, {field::kOutcome, "ok"}, {field::kVersion, 5}});
  add(EventType::kCall, {{field::kOp, 12}, {field::kClient, 1}, {field::kKey, "k"}, {field::kDo, between}});
  add(EventType::kCall, {{field::kOp, 13}, {field::kClient, 2}, {field::kDo, "get"}, {field::kKey, "k"}});
  add(EventType::kAnswer, {{field::kOp, 13}, {field::kOutcome, "ok"}, {field::kVersion, 0}});
  return Explained({.checker = "linearizability", .rule = "", .finding = {"no order", {3, 4}}}, events).headline;
}

TEST(PlainFindings, AReadIsCalledOutdatedOnlyIfNoDeletionCanExplainIt) {
  EXPECT_THAT(ExplainEmptyRead("get"), HasSubstr("The answer ignores the write k=v1"));
  EXPECT_THAT(ExplainEmptyRead("delete"), HasSubstr("Client 2 got an impossible answer to the read of k."));
}

test::RunResult RunProgram(const char* name, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), absl::StrCat(RAFTLY_BIN_DIR, "/", name));
  return test::RunToEnd(arguments, std::chrono::minutes(3));
}

TEST(SeedsCommand, ReportsTheSameRunsAsTheSimulator) {
  const test::RunResult lab = RunProgram("raftly-lab", {"seeds", "1-4", "election_restriction"});
  const test::RunResult simulator =
      RunProgram("raftly-sim", {"--seeds", "1-4", "--hashes", "--without", "election_restriction"});
  EXPECT_EQ(lab.exit, simulator.exit);
  const std::vector<std::string> lines = absl::StrSplit(lab.out, '\n', absl::SkipEmpty());
  ASSERT_EQ(lines.size(), 4u);
  const std::string unwrapped = absl::StrReplaceAll(simulator.out, {{"\n    ", " "}});
  for (const std::string& line : lines) {
    const auto seed = nlohmann::json::parse(line);
    EXPECT_THAT(simulator.out,
                HasSubstr(absl::StrCat("seed ", seed.at("seed").dump(), ": hash ", seed.value("hash", ""), " of ",
                                       seed.at("events").dump(), " events")));
    EXPECT_THAT(unwrapped, HasSubstr(seed.value("violation", "")));
  }
}

TEST(SeedsCommand, RejectsABadRangeOrProtection) {
  EXPECT_THAT(RunProgram("raftly-lab", {"seeds", "9-1"}).err, HasSubstr("nor a range of seeds"));
  EXPECT_THAT(RunProgram("raftly-lab", {"seeds", "1", "luck"}).err, HasSubstr("there is no protection \"luck\""));
}

}  // namespace
}  // namespace raftly
