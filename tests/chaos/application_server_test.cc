// Tests the simulator with applications that have server code around their state machine, or whose commands are not
// unique. The simulator must raise no false alarm for them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/sim/simulation.h"
#include "raft/node/raft_node.h"
#include "tests/chaos/tally_application.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

template <class App, class... Arguments>
SimulationResult RunWith(const Settings& settings, Arguments... arguments) {
  return RunSimulation(sim::FactoryOf<App>(arguments...), {.seed = 1, .protections = {}}, settings);
}

Settings ShortRun() {
  Settings settings;
  settings.chaos_duration = 2s;
  settings.quiet_duration = 4s;
  return settings;
}

// Many writes of these runs have an unknown outcome.
Settings RunWithCrashes() {
  Settings settings = ShortRun();
  settings.faults = {Fault::kCrashLeader, Fault::kIsolateLeader};
  settings.chaos_duration = 15s;
  settings.fault_interval = settings.fault_duration = 400ms;
  settings.client_timeout = 200ms;
  settings.links.loss_permille = 50;
  settings.clients = 6;
  return settings;
}

// The leader regularly proposes the command "a0", which changes nothing.
struct TickingTally : test::TallyApplication {
  explicit TickingTally(Duration every) : interval(every) {}

  std::shared_ptr<void> StartBackgroundWork(test::Tally&, RaftNode& node, EventLoop& loop) override {
    const auto work = std::make_shared<int>();
    Tick(work, node, loop);
    return work;
  }
  void Tick(const std::weak_ptr<int>& work, RaftNode& node, EventLoop& loop) {
    loop.PostAt(loop.Now() + interval, [this, work, &node, &loop] {
      if (node.status().role == Role::kLeader)
        node.Propose("a0", loop.Now() + 1s, [this, work](const auto&) { OnTickDone(work); });
      Tick(work, node, loop);
    });
  }
  virtual void OnTickDone(const std::weak_ptr<int>&) {}

  const Duration interval;
};

TEST(BackgroundWork, MayCommitFasterThanFollowersLearnOfCommits) {
  Settings settings = ShortRun();
  settings.links.latency_low = settings.links.latency_high = 30ms;
  settings.timings.election_timeout = 500ms;
  EXPECT_EQ(RunWith<TickingTally>(settings, Duration(25ms)).violation, "");
}

TEST(BackgroundWork, MayProposeTheSameCommandAsAClient) {
  struct SameCommand : TickingTally {
    using TickingTally::TickingTally;
    sim::Request NextRequest(Random& random, const sim::Client&) override {
      return sim::Request::Write(random.Chance(500) ? "a0" : "a1");
    }
  };
  EXPECT_EQ(RunWith<SameCommand>(RunWithCrashes(), Duration(200ms)).violation, "");
}

TEST(BackgroundWork, OutlivesTheCallbacksOfItsProposals) {
  struct Counting : TickingTally {
    explicit Counting(int* late) : TickingTally(50ms), late_callbacks(late) {}
    void OnTickDone(const std::weak_ptr<int>& work) override { *late_callbacks += work.expired() ? 1 : 0; }
    int* const late_callbacks;
  };
  int late_callbacks = 0;
  EXPECT_EQ(RunWith<Counting>(RunWithCrashes(), &late_callbacks).violation, "");
  EXPECT_EQ(late_callbacks, 0);
}

TEST(BeforePropose, TheLogRevealsTheOutcomeOfAChangedCommand) {
  struct Stamping : test::TallyApplication {
    sim::Proposal BeforePropose(const test::Tally&, std::string command) override {
      return {command + " at " + std::to_string(++time)};
    }
    absl::Status CheckFinalState(const test::Tally& tally, const sim::History& history) override {
      int64_t total = 0;
      int unknown = 0;
      for (const sim::Operation& operation : history) {
        if (operation.request.is_read || operation.outcome == sim::Operation::Outcome::kFailed) continue;
        if (!operation.index) return absl::InternalError("a write has no index");
        if (*operation.index) total += operation.request.command[1] - '0';
        unknown += operation.outcome == sim::Operation::Outcome::kUnknown ? 1 : 0;
      }
      EXPECT_GT(unknown, 10);
      return total == tally.state.total ? absl::OkStatus() : absl::InternalError("an index is wrong");
    }
    int time = 0;
  };
  const SimulationResult result = RunWith<Stamping>(RunWithCrashes());
  EXPECT_EQ(result.violation, "");
  EXPECT_FALSE(result.undecided);
}

TEST(BeforePropose, AnEmptyCommandIsReported) {
  struct Erasing : test::TallyApplication {
    sim::Proposal BeforePropose(const test::Tally&, std::string) override { return {}; }
  };
  EXPECT_THAT(RunWith<Erasing>(ShortRun()).violation, ::testing::HasSubstr("BeforePropose returned an empty command"));
}

TEST(BeforePropose, ALocalResponseDoesNotProveThatTheClusterRecovered) {
  struct Local : TickingTally {
    using TickingTally::TickingTally;
    sim::Proposal BeforePropose(const test::Tally&, std::string) override { return {.command = "", .response = "no"}; }
    std::unique_ptr<sim::Model> NewModel() override { return nullptr; }
  };
  EXPECT_THAT(RunWith<Local>(ShortRun(), Duration(500ms)).violation,
              ::testing::StartsWith("liveness: no write succeeded"));
}

}  // namespace
}  // namespace raftly
