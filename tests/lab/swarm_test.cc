// Tests that the lab finds the same violations as the simulator. For this, the lab runs the random clients and faults
// that the simulator generates from the same seed.
#include <gmock/gmock.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "chaos/kv/kv_simulation.h"
#include "lab/run/experiment_runner.h"
#include "tests/support/process.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::UnorderedElementsAre;

Experiment SwarmOf(uint64_t seed, int nodes, std::vector<std::string> off = {}) {
  Experiment experiment;
  experiment.swarm = seed;
  experiment.nodes = nodes;
  experiment.duration = std::chrono::seconds(10);
  experiment.off = std::move(off);
  return experiment;
}

TEST(Swarm, FindsTheSameViolationsAsTheSimulator) {
  int found = 0;
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    Protections protections;
    protections.vote_persistence = false;
    Settings settings = SettingsOf(seed);
    const SimulationResult simulated = RunSimulation({.seed = seed, .protections = protections}, settings);
    Experiment experiment = SwarmOf(seed, settings.nodes, {"vote_persistence"});
    experiment.duration = settings.chaos_duration;
    const LabResult here = RunExperiment(experiment);
    // Compare only safety violations that occur while faults are being injected. After that phase, the simulator and
    // the lab behave differently.
    if (simulated.verdict != Verdict::kSafety || simulated.simulated >= settings.chaos_duration) continue;
    ++found;
    const auto promises = std::find_if(here.verdicts.begin(), here.verdicts.end(),
                                       [](const LabVerdict& verdict) { return verdict.checker == "raft-safety"; });
    EXPECT_EQ(promises->finding.text, simulated.violation) << "seed " << seed;
  }
  EXPECT_GT(found, 3);
}

TEST(Swarm, ViolatesNoGuaranteeAndIsRepeatable) {
  uint64_t acknowledged = 0;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const LabResult result = RunExperiment(SwarmOf(seed, 3));
    EXPECT_FALSE(result.has_violation()) << "seed " << seed;
    acknowledged += result.summary.acknowledged;
    EXPECT_EQ(RunExperiment(SwarmOf(seed, 3)).trace, result.trace);
  }
  EXPECT_GT(acknowledged, 100u);
}

TEST(Swarm, ASkippedFaultIsNotInjected) {
  Experiment experiment = SwarmOf(4, 5);
  const LabResult all = RunExperiment(experiment);
  ASSERT_GT(all.faults, 1u);
  EXPECT_THAT(all.trace, HasSubstr("\"number\":1}"));
  experiment.skipped_faults = {1};
  const LabResult without = RunExperiment(experiment);
  EXPECT_THAT(without.trace, Not(HasSubstr("\"e\":\"fault\",\"what\":\"crash\",\"number\":1}")));
  EXPECT_EQ(without.faults, all.faults) << "the number includes skipped faults";
}

TEST(Swarm, CanBeCombinedWithActions) {
  Experiment experiment = SwarmOf(8, 3);
  experiment.actions.push_back({.at = std::chrono::seconds(2), .what = Action::Type::kCrash, .node = "n1"});
  const LabResult result = RunExperiment(experiment);
  EXPECT_FALSE(result.has_violation());
  EXPECT_THAT(result.trace, HasSubstr("\"do\":\"crash\",\"nodes\":[\"n1\"]"));
}

TEST(Swarm, SimulatorPrintsASeedAsAnExperiment) {
  const test::RunResult printed = test::RunToEnd({absl::StrCat(RAFTLY_BIN_DIR, "/raftly-sim"), "--seed", "4",
                                                  "--without", "match_proposal_term,pre_vote", "--experiment"},
                                                 std::chrono::minutes(1));
  EXPECT_EQ(printed.exit, 0) << printed.err;
  const auto experiment = ParseExperiment(printed.out);
  ASSERT_TRUE(experiment.ok()) << experiment.status();
  EXPECT_EQ(experiment->swarm, 4u);
  EXPECT_EQ(experiment->nodes, SettingsOf(4).nodes);
  EXPECT_THAT(experiment->off, UnorderedElementsAre("match_proposal_term", "pre_vote"));
}

TEST(Swarm, EverySeedIsAValidExperimentThatLastsUntilItsFailure) {
  int long_seeds = 0;
  for (uint64_t seed = 1; seed <= 1000; ++seed) {
    const Settings settings = SettingsOf(seed);
    long_seeds += settings.chaos_duration > kMaxExperimentDuration;
    for (const Duration failure : {Duration(), settings.chaos_duration + settings.quiet_duration}) {
      const auto experiment = ParseExperiment(ToJson(ExperimentOf({.seed = seed}, failure)).dump());
      ASSERT_TRUE(experiment.ok()) << "seed " << seed << ": " << experiment.status();
      ASSERT_GT(experiment->duration, failure) << "seed " << seed;
    }
  }
  EXPECT_GT(long_seeds, 0);
}

// Normally the seed decides whether a simulator run includes membership changes. `--members always` forces them.
TEST(Swarm, WithMembershipChangesFindsTheSameViolationsAsTheSimulator) {
  const test::RunResult printed =
      test::RunToEnd({absl::StrCat(RAFTLY_BIN_DIR, "/raftly-sim"), "--seed", "4", "--members", "always", "--without",
                      "joint_consensus", "--experiment"},
                     std::chrono::minutes(1));
  EXPECT_EQ(printed.exit, 0) << printed.err;
  const auto experiment = ParseExperiment(printed.out);
  ASSERT_TRUE(experiment.ok()) << experiment.status();
  EXPECT_EQ(experiment->members, MembershipChangeMode::kAlways);
  int found = 0;
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    Protections protections;
    protections.joint_consensus = false;
    const Settings settings = SettingsOf(seed, MembershipChangeMode::kAlways);
    const SimulationResult simulated = RunSimulation({.seed = seed, .protections = protections}, settings);
    if (simulated.verdict != Verdict::kSafety || simulated.simulated >= settings.chaos_duration) continue;
    Experiment here = SwarmOf(seed, settings.nodes, {"joint_consensus"});
    here.members = MembershipChangeMode::kAlways;
    here.duration = settings.chaos_duration;
    const LabResult result = RunExperiment(here);
    EXPECT_EQ(result.verdicts.front().finding.text, simulated.violation) << "seed " << seed;
    ++found;
  }
  EXPECT_GT(found, 1);
}

TEST(Swarm, SimulatorWritesAPageForAFailingSeed) {
  const std::string directory = absl::StrCat(::testing::TempDir(), "raftly-pages-", getpid());
  const test::RunResult failed =
      test::RunToEnd({absl::StrCat(RAFTLY_BIN_DIR, "/raftly-sim"), "--seed", "5", "--verify-every", "0", "--without",
                      "vote_persistence", "--pages", directory},
                     std::chrono::minutes(3));
  EXPECT_EQ(failed.exit, 1);
  EXPECT_THAT(failed.out, HasSubstr(absl::StrCat("page: ", directory, "/seed-5.html")));
  std::ifstream page(absl::StrCat(directory, "/seed-5.html"));
  const std::string text((std::istreambuf_iterator<char>(page)), {});
  EXPECT_THAT(text, HasSubstr("restarted in term"));
  EXPECT_THAT(text, HasSubstr("\"swarm\":5"));
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace raftly
