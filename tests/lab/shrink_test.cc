// Tests the minimization of experiments: it removes everything that the violation does not need.
#include "chaos/story/shrink.h"

#include <gmock/gmock.h>

#include "lab/course/catalogue.h"
#include "lab/run/experiment_runner.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

// Returns a failing experiment with padding for Shrink() to remove: extra reads, extra nodes, extra time, and a safety
// rule that is disabled needlessly.
Experiment Inflated() {
  Experiment experiment = Unprotected(FindIncident("ack-before-quorum")->document);
  experiment.nodes = 5;
  experiment.seed = 7;
  experiment.duration = 9s;
  experiment.off.emplace_back("truncate_torn_tail");
  for (int i = 0; i < 30; ++i) {
    experiment.actions.push_back(
        {.at = 3s + i * 100ms, .what = Action::Type::kGet, .node = "n1", .key = "other", .time = 1s});
  }
  return experiment;
}

TEST(Shrink, RemovesEverythingThatTheViolationDoesNotNeed) {
  const auto shrunk = Shrink(Inflated(), RunExperiment);
  ASSERT_TRUE(shrunk.ok()) << shrunk.status();
  EXPECT_EQ(shrunk->checker, "durability");
  EXPECT_LE(shrunk->experiment.actions.size(), 3u) << ToJson(shrunk->experiment).dump();
  EXPECT_LT(shrunk->experiment.nodes, 5);
  EXPECT_LT(shrunk->experiment.duration, 3s);
  EXPECT_THAT(shrunk->experiment.off, Contains("quorum_commit"));
  EXPECT_THAT(shrunk->dropped, Contains(HasSubstr("switch truncate_torn_tail")));
  const LabResult result = RunExperiment(shrunk->experiment);
  EXPECT_TRUE(std::any_of(result.verdicts.begin(), result.verdicts.end(), [](const LabVerdict& verdict) {
    return !verdict.holds() && verdict.checker == "linearizability";
  }));
}

TEST(Shrink, EqualExperimentsGiveEqualResults) {
  EXPECT_EQ(Shrink(Inflated(), RunExperiment)->experiment, Shrink(Inflated(), RunExperiment)->experiment);
}

TEST(Shrink, StopsAtTheMaximumNumberOfRuns) {
  const auto shrunk = Shrink(Inflated(), RunExperiment, {.runs = 3});
  ASSERT_TRUE(shrunk.ok());
  EXPECT_LE(shrunk->runs, 3u);
}

TEST(Shrink, StopsWhenItsWorkIsUsedUp) {
  const auto shrunk = Shrink(Inflated(), RunExperiment, {.work = 1});
  ASSERT_TRUE(shrunk.ok());
  EXPECT_EQ(shrunk->runs, 1u);
  EXPECT_EQ(shrunk->experiment, Inflated());
}

TEST(Shrink, FailsIfTheExperimentViolatesNoGuarantee) {
  EXPECT_TRUE(absl::IsFailedPrecondition(
      Shrink(FindIncident("ack-before-quorum")->document.experiment, RunExperiment).status()));
}

// The "swarm" field makes the experiment generate random clients and faults instead of following a script.
TEST(Shrinking, ShortensARandomExperiment) {
  absl::StatusOr<Experiment> failing;
  for (int swarm = 1; swarm <= 200; ++swarm) {
    failing = ParseExperiment(R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 10000, "actions": [],)"
                              R"( "off": ["vote_persistence"], "swarm": )" +
                              std::to_string(swarm) + "}");
    ASSERT_TRUE(failing.ok()) << failing.status();
    if (RunExperiment(*failing).has_violation()) break;
  }
  const auto shrunk = Shrink(*failing, RunExperiment);
  ASSERT_TRUE(shrunk.ok()) << shrunk.status();
  EXPECT_EQ(shrunk->checker, "raft-safety");
  EXPECT_LT(shrunk->experiment.duration, failing->duration);
  EXPECT_EQ(shrunk->experiment.off, failing->off);
  EXPECT_TRUE(RunExperiment(shrunk->experiment).has_violation());
}

}  // namespace
}  // namespace raftly
