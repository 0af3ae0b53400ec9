// Tests the simulator as a whole: runs are repeatable, and a correct cluster passes. The tests in tests/mutations check
// the opposite case: that the simulator detects deliberate bugs.
#include "chaos/kv/kv_simulation.h"

#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "chaos/sim/liveness_checker.h"
#include "chaos/sim/membership_nemesis.h"
#include "raft/node/joiner.h"
#include "raftly/sim/gtest.h"

namespace raftly {
namespace {

TEST(Simulation, TheSameSeedGivesTheSameEvents) {
  for (const uint64_t seed : {1, 2, 3, 4, 5}) {
    const SimulationResult first = RunSimulation({.seed = seed, .protections = {}});
    const SimulationResult second = RunSimulation({.seed = seed, .protections = {}, .trace = true});
    EXPECT_EQ(first.hash, second.hash) << "seed " << seed;
    EXPECT_EQ(first.events, second.events) << "seed " << seed;
    EXPECT_EQ(first.violation, second.violation) << "seed " << seed;
  }
}

TEST(Simulation, DifferentSeedsGiveDifferentEvents) {
  EXPECT_NE(RunSimulation({.seed = 1, .protections = {}}).hash, RunSimulation({.seed = 2, .protections = {}}).hash);
}

::testing::AssertionResult KvSeedsPass(uint64_t first, uint64_t last, sim::SeedReport* report = nullptr) {
  return sim::SeedsPass(sim::FactoryOf<KvApplication>(Protections{}), {.first_seed = first, .last_seed = last}, report);
}

TEST(Simulation, Seeds1To100Pass) {
  sim::SeedReport report;
  EXPECT_TRUE(KvSeedsPass(1, 100, &report));
  // With too few client operations, the runs would pass without testing much.
  EXPECT_GE(report.operations, 10'000u);
  std::set<int> sizes;
  for (uint64_t seed = 1; seed <= 100; ++seed) sizes.insert(SettingsOf(seed).nodes);
  EXPECT_EQ(sizes, (std::set<int>{1, 2, 3, 4, 5, 7}));
}

TEST(Simulation, ClientsThatOnlyReadCauseNoLivenessViolation) {
  Settings settings;
  settings.read_permille = 1000;
  EXPECT_EQ(RunSimulation({}, settings).violation, "");
}

// Keeps a follower down until the faults end, while the others commit as much as half of a link's bandwidth allows.
class FarBehind : public SimObserver {
 public:
  void OnAttached(const SimScheduler&, SimCluster& cluster) override {
    using std::chrono::seconds;
    const auto at = [&](Duration time, Task task) {
      cluster.scheduler().At(Time(time), kEnvironment, std::move(task));
    };
    at(seconds(2), [&cluster] { cluster.Crash((cluster.leader() + 1) % 3, SimDisk::Crash::kProcess); });
    for (Duration time = seconds(3); time < cluster.settings().chaos_duration; time += seconds(1)) {
      at(time, [&cluster, command = PutCommand(std::to_string(time.count()), std::string(50'000, 'x'))] {
        cluster.Propose(cluster.leader(), command, seconds(5), [](const absl::StatusOr<Applied>&) {});
      });
    }
  }
  static Settings SlowLinks() {
    Settings settings;
    settings.bandwidth = {100 << 10};
    settings.limits.bytes_per_append = 50'000;
    settings.ordered_connections = settings.cut_leader_inbound = true;
    settings.clients = 0;
    settings.think = std::chrono::milliseconds(500);
    settings.client_timeout = std::chrono::seconds(3);
    settings.chaos_duration = std::chrono::seconds(50);
    return settings;
  }
};

TEST(Simulation, WaitsForASnapshotTransferThatOutlastsTheQuietPhase) {
  Settings settings;
  settings.clients = 0;
  settings.snapshots = {.log_bytes = 100'000, .chunk_bytes = 2000};
  settings.limits.snapshot_rate = 5000;
  FarBehind far_behind;
  const SimulationResult result = RunSimulation({.observer = &far_behind}, settings);
  EXPECT_EQ(result.violation, "");
  EXPECT_GT(result.simulated, settings.chaos_duration + 2 * settings.quiet_duration);
}

TEST(Simulation, AMemberGetsTheTimeToCatchUpOverASlowLink) {
  FarBehind script;
  EXPECT_EQ(RunSimulation({.observer = &script}, FarBehind::SlowLinks()).violation, "");
}

// Damages the long log of the leader, whose disk then needs half a minute to write the repaired log.
struct SlowRepair : SimObserver {
  void OnAttached(const SimScheduler&, SimCluster& cluster) override {
    const auto at = [&](int second, Task task) {
      cluster.scheduler().At(Time(std::chrono::seconds(second)), kEnvironment, std::move(task));
    };
    for (int second = 2; second < 62; ++second) {
      at(second, [&cluster, command = PutCommand("large" + std::to_string(second), std::string(50'000, 'x'))] {
        cluster.Propose(cluster.leader(), command, std::chrono::seconds(5), [](const absl::StatusOr<Applied>&) {});
      });
    }
    at(65, [this, &cluster] {
      const int node = cluster.leader();
      cluster.Crash(node, SimDisk::Crash::kProcess);
      ASSERT_TRUE(cluster.DamageText(node, SimDisk::Damage::kFlippedBit, "large10"));
      if (restarts) cluster.Start(node);
    });
  }
  std::string Run(int nodes, Duration chaos_duration) {
    Settings settings{.nodes = nodes, .clients = 1, .chaos_duration = chaos_duration};
    settings.disks.throughput = {100 << 10};
    settings.limits.entries_per_append = 2;  // so that the node cannot catch up without acknowledging entries
    return RunSimulation({.observer = this}, settings).violation;
  }
  bool restarts = false;  // otherwise, the node starts when the faults end
};

TEST(Simulation, AMemberGetsTheTimeToWriteItsRepairedLog) {
  SlowRepair script;
  EXPECT_EQ(script.Run(3, std::chrono::seconds(70)), "");
  EXPECT_EQ(script.Run(2, std::chrono::seconds(70)), "") << "the majority needs it after the faults";
  script.restarts = true;
  EXPECT_EQ(script.Run(2, std::chrono::seconds(120)), "") << "the majority needs it during the faults";
}

TEST(Simulation, AllFaultsEndOnDisksThatAreNotInUseToo) {
  const Settings settings{.spares = 1};
  SimScheduler scheduler(1);
  SafetyChecker checker(scheduler, SimCluster::Ids(4), 3);
  KvCluster cluster(scheduler, checker, settings, 1, nullptr);
  cluster.disk(3).SetFull(true);
  cluster.HealAll();
  EXPECT_TRUE(cluster.disk(3).IsHealthy(scheduler.now()));
}

// Loses everything that a joining node asks a follower, and so the answer that would name the leader.
class FollowersIgnoreJoiners : public SimObserver {
  void OnAttached(const SimScheduler& scheduler, SimCluster& cluster) override {
    for (int node = 0; node < cluster.size(); ++node) {
      for (int other = 0; other < cluster.size(); ++other)
        cluster.link(other, node).data_cut = cluster.IsJoining(node) && other != cluster.leader();
    }
    cluster.scheduler().At(scheduler.now() + std::chrono::milliseconds(1), kEnvironment,
                           [&] { OnAttached(scheduler, cluster); });
  }
};

TEST(Simulation, FailsIfAJoinerWaitsForever) {
  const Settings settings{.spares = 2, .join_contacts = 1, .chaos_duration = std::chrono::seconds(4)};
  bool found = false;
  for (uint64_t seed = 1; seed <= 50 && !found; ++seed) {
    ASSERT_EQ(RunSimulation(SimulationOptions{.seed = seed}, settings).violation, "");
    FollowersIgnoreJoiners fault;
    const std::optional<Violation> violation =
        RunSimulation(SimulationOptions{.seed = seed, .observer = &fault}, settings).first_violation;
    found = violation && violation->kind == Violation::kNodeNeverJoins;
  }
  EXPECT_TRUE(found);
}

// A cluster without faults, whose members the test changes.
struct Changing {
  explicit Changing(Settings given) : settings(std::move(given)) { cluster.HealAll(); }

  void Wait(Duration time = std::chrono::seconds(2)) { scheduler.RunUntil(scheduler.now() + time); }
  void Change(const MembershipChangePlan& plan) {
    for (const NodeId& id : plan.learn) cluster.Join(cluster.IndexOf(id));
    cluster.ChangeMembers(
        cluster.leader(), [plan](const Members& now) { return Apply(plan, now); }, std::chrono::seconds(2));
    Wait();
    for (const NodeId& id : plan.leave) cluster.Retire(cluster.IndexOf(id));
  }
  void Reconcile() {
    MembershipNemesis nemesis(scheduler, cluster, settings, 1);
    nemesis.Stop();
    nemesis.Reconcile();
  }

  const Settings settings;
  SimScheduler scheduler{1};
  SafetyChecker checker{scheduler, SimCluster::Ids(settings.nodes + settings.spares),
                        static_cast<size_t>(settings.nodes)};
  KvCluster cluster{scheduler, checker, settings, 1, nullptr};
};

// n2 has joined again without -peers, and its damaged log names only n3, which has left the cluster since.
TEST(Simulation, TheOperatorReplacesANodeThatKnowsNoMember) {
  Changing run({.nodes = 2, .spares = 1});
  KvCluster& cluster = run.cluster;
  run.Wait();
  run.Change({.learn = {"n3"}, .promote = true});
  run.Change({.leave = {"n1", "n2"}});
  cluster.Propose(2, PutCommand("damaged", "v"), std::chrono::seconds(1), [](const absl::StatusOr<Applied>&) {});
  run.Change({.learn = {"n2"}});
  cluster.Crash(1, SimDisk::Crash::kProcess);
  run.Change({.learn = {"n1"}});
  run.Change({.vote = {"n1"}, .leave = {"n3"}});
  ASSERT_TRUE(cluster.DamageText(1, SimDisk::Damage::kFlippedBit, "damaged"));
  cluster.Start(1);
  run.Wait();
  ASSERT_TRUE(cluster.status(1).repairing);
  MembershipNemesis(run.scheduler, cluster, run.settings, 1).Reconcile();
  EXPECT_TRUE(cluster.lost_directory(1));
}

// A follower has stopped before it got the first admission key, and both of its peers have left the cluster since.
TEST(Simulation, TheOperatorLetsANodeWithoutAKeyJoinAndItsVoteElectsALeader) {
  Changing run({.nodes = 3, .spares = 2});
  KvCluster& cluster = run.cluster;
  while (cluster.leader() < 0) run.Wait(std::chrono::microseconds(10));
  const int late = (cluster.leader() + 1) % 3;
  while (cluster.status(late).leader.empty()) run.Wait(std::chrono::microseconds(10));
  run.Reconcile();
  ASSERT_FALSE(cluster.IsJoining(late)) << "its peers can still give it the key";
  cluster.Crash(late, SimDisk::Crash::kProcess);
  run.Wait();
  run.Change({.learn = {"n4", "n5"}, .promote = true});
  run.Change({.leave = {cluster.id((late + 1) % 3), cluster.id((late + 2) % 3)}});
  cluster.Crash(4, SimDisk::Crash::kProcess);
  cluster.Start(late);
  run.Wait();
  ASSERT_TRUE(cluster.status(late).members->admission_keys.empty());
  ASSERT_EQ(cluster.leader(), -1);
  run.Reconcile();
  run.Wait(cluster.size() * Joiner::kCallTimeout);
  EXPECT_GE(cluster.leader(), 0);
  EXPECT_FALSE(cluster.lost_directory(late));
}

TEST(Simulation, ASlowOperatorStartsAddedMembersSoonAfterTheFaultsEnd) {
  const Settings settings{.nodes = 2, .spares = 1, .change_slowdown = 1000};
  SimScheduler scheduler(1);
  SafetyChecker checker(scheduler, SimCluster::Ids(3), 2);
  KvCluster cluster(scheduler, checker, settings, 1, nullptr);
  const auto wait = [&] { scheduler.RunUntil(scheduler.now() + 2 * settings.change_every); };
  MembershipNemesis nemesis(scheduler, cluster, settings, 1);
  cluster.HealAll();
  nemesis.Begin();
  wait();
  cluster.ChangeMembers(
      cluster.leader(), [](const Members& now) { return Apply({.learn = {"n3"}}, now); }, std::chrono::seconds(2));
  wait();
  ASSERT_TRUE(cluster.IsMember(2));
  ASSERT_FALSE(cluster.up(2));
  nemesis.Stop();
  wait();
  EXPECT_TRUE(cluster.up(2));
}

// Three nodes without clients, so that nothing is committed after the leader's first entry.
struct Idle {
  explicit Idle(Protections protections = {}) : settings(SettingsFor(protections)) {}
  static Settings SettingsFor(Protections protections) {
    Settings settings;
    settings.protections = protections;
    return settings;
  }
  // Calls `inject_fault` on a new cluster and simulates the cluster for a minute. Returns the violation that
  // LivenessChecker reports, or an empty string.
  std::string Verdict(const std::function<void(SimCluster&)>& inject_fault) {
    SimScheduler scheduler(1);
    SafetyChecker checkers(scheduler, SimCluster::Ids(3));
    KvCluster cluster(scheduler, checkers, settings, 1, nullptr);
    std::string reported;
    LivenessChecker progress(scheduler, cluster, settings,
                             [&](const Violation& violation) { reported = ToString(violation); });
    for (int node = 0; node < 3; ++node) cluster.Start(node);
    inject_fault(cluster);
    progress.Begin();
    scheduler.RunUntil(Time(std::chrono::minutes(1)));
    return reported;
  }
  const Settings settings;
};

TEST(LivenessChecker, ReportsAHealthyMajorityThatMakesNoProgress) {
  const std::string nothing_wrong = Idle().Verdict([](SimCluster&) {});
  EXPECT_NE(nothing_wrong.find("are a majority of healthy, connected nodes"), std::string::npos) << nothing_wrong;
  const std::string one_down = Idle().Verdict([](SimCluster& cluster) { cluster.Crash(0, SimDisk::Crash::kPower); });
  EXPECT_NE(one_down.find("n2, n3 are a majority"), std::string::npos) << one_down;
}

// The only majority needs a node whose snapshot takes longer than the checker's timeout.
TEST(LivenessChecker, ASlowSnapshotTransferIsProgress) {
  using std::chrono::seconds;
  Settings settings;
  settings.snapshots = {.log_bytes = 1000, .chunk_bytes = 500};
  settings.limits.snapshot_rate = 1000;
  SimScheduler scheduler(1);
  SafetyChecker checker(scheduler, SimCluster::Ids(3));
  KvCluster cluster(scheduler, checker, settings, 1, nullptr);
  const auto write_for_a_second = [&](const std::string& command) {
    if (cluster.leader() >= 0) cluster.Propose(cluster.leader(), command, seconds(1), [](const auto&) {});
    scheduler.RunUntil(scheduler.now() + seconds(1));
  };
  for (const int node : {0, 1}) cluster.Start(node);
  for (int key = 0; key < 25; ++key) write_for_a_second(PutCommand(std::to_string(key), std::string(1000, 'x')));
  cluster.Crash(1 - cluster.leader(), SimDisk::Crash::kProcess);
  cluster.Start(2);
  std::string reported;
  LivenessChecker progress(scheduler, cluster, settings, [&](const auto&) { reported = "no progress"; });
  progress.Begin();
  for (int i = 0; i < 40; ++i) write_for_a_second(PutCommand("k", "v"));
  EXPECT_EQ(reported, "");
  EXPECT_TRUE(cluster.status(2).snapshot_index);
}

TEST(LivenessChecker, ReportsNothingIfEveryMajorityHasAFault) {
  using std::chrono::milliseconds;
  const std::vector<std::function<void(SimCluster&, int)>> faults = {
      [](SimCluster& cluster, int node) { cluster.Crash(node, SimDisk::Crash::kProcess); },
      [](SimCluster& cluster, int node) { cluster.Pause(node); },
      [](SimCluster& cluster, int node) { cluster.disk(node).SetExtraLatency(milliseconds(1)); },
      [](SimCluster& cluster, int node) { cluster.disk(node).SetFull(true); },
      [](SimCluster& cluster, int node) { cluster.link(node, 2).loss_permille = 1; },
      [](SimCluster& cluster, int node) { cluster.link(node, 2).data_cut = true; },
      [](SimCluster& cluster, int node) {
        ASSERT_TRUE(cluster.rules(node).Install({.from_node = "n3", .to_node = cluster.id(node)}).ok());
      },
  };
  for (size_t i = 0; i < faults.size(); ++i) {
    // The liveness checker may demand progress only if two of the three nodes can work together. Disturb every pair, so
    // that it must stay silent: (0, 2) and (1, 2) with faults[i], and (0, 1) with message loss.
    const std::string reported = Idle().Verdict([&](SimCluster& cluster) {
      faults[i](cluster, 0);
      faults[i](cluster, 1);
      cluster.link(0, 1).loss_permille = 1;
    });
    EXPECT_EQ(reported, "") << "fault " << i;
  }
}

TEST(Simulation, TheLargestValueTakesAHundredthTo20HeartbeatIntervals) {
  for (uint64_t seed = 1; seed <= 1000; ++seed) {
    const Settings settings = SettingsOf(seed, MembershipChangeMode::kBySeed, BandwidthMode::kLimited);
    const Duration time = settings.bandwidth.TimeFor(settings.large_value_bytes);
    EXPECT_GE(settings.bandwidth.per_second, 100u << 10) << "seed " << seed;
    EXPECT_GE(time, settings.timings.heartbeat / 101) << "seed " << seed;
    EXPECT_LE(time, settings.timings.heartbeat * 20) << "seed " << seed;
  }
}

}  // namespace
}  // namespace raftly
