// The simulator with a DiskStateMachine: its files, its crashes, and the node's way of resuming.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "chaos/checkers/surviving_data.h"
#include "chaos/sim/settings.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/simulation.h"
#include "chaos/sim/stream_run.h"
#include "raft/storage/snapshot_store.h"
#include "tests/support/disk_counter.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::HasSubstr;

struct CountModel {
  std::string Execute(const sim::Request& request) { return std::to_string(request.is_read ? count : ++count); }
  bool operator==(const CountModel&) const = default;
  uint64_t count = 0;
};

template <class Machine>
class CounterOnDisk : public sim::Application<Machine> {
 public:
  std::unique_ptr<Machine> NewStateMachine() override { return std::make_unique<Machine>(); }
  uint64_t Digest(const Machine& counter) override { return counter.count; }
  sim::Request NextRequest(Random& random, const sim::Client& client) override {
    if (random.Chance(200)) return sim::Request::Read("count");
    return {.command = "increment", .retry = client.id == 0};
  }
  std::string Read(const Machine& counter, std::string_view) override { return std::to_string(counter.count); }
  std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(CountModel{}); }
  size_t ExpectedSnapshotBytes() override { return 4000; }
};

// Stands for a large database: its exports are long, and no two are equal. Load ignores the padding as a torn end.
struct LargeCounter : DiskCounter {
  static constexpr size_t kPaddingBytes = 30'000;

  absl::StatusOr<Exporter> Save() override {
    std::string all;
    (*DiskCounter::Save())(0, all).IgnoreError();
    all += std::string(16, '\0') + std::string(kPaddingBytes, static_cast<char>(++exports));
    return Exporter([all, offset = size_t{0}](size_t, std::string& out) mutable -> absl::StatusOr<bool> {
      constexpr size_t kPartBytes = 1000;
      out.append(all, std::exchange(offset, offset + kPartBytes), kPartBytes);
      return offset < all.size();
    });
  }
  int exports = 0;
};

// Five nodes with a LargeCounter. The two in `late_` are down, and the others have compacted the entries that they
// lack.
class LatePeers : public ::testing::Test {
 protected:
  static constexpr uint64_t kNoRoomForACopy = LargeCounter::kPaddingBytes / 3;

  void Begin(uint64_t free_margin_bytes = kSimFreeMarginBytes) {
    settings_.nodes = 5;
    settings_.snapshots = {
        .log_bytes = 100, .chunk_bytes = 700, .retry = 500ms, .free_margin_bytes = free_margin_bytes};
    settings_.segment_bytes = 200;
    settings_.chaos_duration = {};  // no crashes in the state machine
    application_ = sim::FactoryOf<CounterOnDisk<LargeCounter>>()(ProfileOf(settings_));
    cluster_.emplace(scheduler_, checker_, *application_, settings_, 1, nullptr);
    cluster_->HealAll();
    scheduler_.RunUntil(Time(2s));
    leader_ = cluster_->leader();
    late_ = {(leader_ + 1) % 5, (leader_ + 2) % 5};
    std::ranges::sort(late_);
    for (const int node : late_) cluster_->Crash(node, SimDisk::Crash::kProcess);
    WriteFor(10s);
    missed_ = cluster_->status(leader_).commit_index;
  }
  void WriteFor(Duration time) {
    for (int64_t writes = time / 50ms; writes > 0; --writes) {
      cluster_->Propose(leader_, "increment", 1s, [](const absl::StatusOr<Applied>&) {});
      scheduler_.RunUntil(scheduler_.now() + 50ms);
    }
  }
  void StartLatePeersAndWrite() {
    for (const int node : late_) cluster_->Start(node);
    WriteFor(10s);
  }
  bool HasCaughtUp(int node) { return cluster_->up(node) && cluster_->status(node).last_applied > missed_; }

  Settings settings_;
  SimScheduler scheduler_{1};
  SafetyChecker checker_{scheduler_, SimCluster::Ids(5)};
  std::unique_ptr<sim::AnyApplication> application_;
  std::optional<SimCluster> cluster_;
  int leader_ = 0;
  std::array<int, 2> late_{};
  Index missed_;
};

template <class Machine>
SimulationResult FirstFailure() {
  SimulationResult result;
  for (uint64_t seed = 1; seed <= 100 && result.verdict == Verdict::kPassed; ++seed)
    result = RunSimulation(sim::FactoryOf<CounterOnDisk<Machine>>(), {.seed = seed});
  return result;
}

// RAFTLY_SEEDS chooses a longer run.
TEST(DiskApplication, SurvivesCrashesInEachMethod) {
  const char* wanted = std::getenv("RAFTLY_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  const uint64_t seeds = wanted != nullptr ? std::stoull(wanted) : 20;
  std::set<std::string> spared = {"crashes in Apply", "crashes in Sync", "crashes in Load"};
  // A crash in Load is rare, so the test goes on until it has seen one.
  for (uint64_t seed = 1; seed <= seeds || (!spared.empty() && seed <= 200); ++seed) {
    const SimulationResult result =
        RunSimulation(sim::FactoryOf<CounterOnDisk<DiskCounter>>(), {.seed = seed, .trace = !spared.empty()});
    EXPECT_EQ(result.violation, "") << "seed " << seed;
    for (const std::string& line : result.trace)
      std::erase_if(spared, [&](const std::string& crash) { return line.find(crash) != line.npos; });
  }
  EXPECT_THAT(spared, ::testing::IsEmpty());
}

// Each chunk takes longer than SnapshotPolicy::keep_unused, after which a peer deletes a full snapshot that nobody
// uses.
TEST(DiskApplication, RepairFinishesTheDownloadOfASnapshotOverASlowLink) {
  Settings settings;
  settings.snapshots = {.log_bytes = 100, .chunk_bytes = 50};
  settings.segment_bytes = 200;
  settings.chaos_duration = {};  // no crashes in the state machine
  SimScheduler scheduler(1);
  SafetyChecker checker(scheduler, SimCluster::Ids(3));
  const auto application = sim::FactoryOf<CounterOnDisk<DiskCounter>>()(ProfileOf(settings));
  SimCluster cluster(scheduler, checker, *application, settings, 1, nullptr);
  const auto run_for = [&](Duration time) { scheduler.RunUntil(scheduler.now() + time); };
  cluster.HealAll();
  run_for(2s);
  const int leader = cluster.leader(), damaged = (leader + 1) % 3;
  for (int i = 0; i < 20; ++i) {
    cluster.Propose(leader, "increment", 1s, [](const absl::StatusOr<Applied>&) {});
    run_for(100ms);
  }
  cluster.Crash(damaged, SimDisk::Crash::kProcess);
  for (const auto& [path, contents] : cluster.disk(damaged).Contents()) {
    if (path.ends_with(".snap")) cluster.DamageFile(damaged, SimDisk::Damage::kDeleted, path, 0);
  }
  for (int peer = 0; peer < 3; ++peer) cluster.link(peer, damaged) = {.latency_low = 1500ms, .latency_high = 1500ms};

  cluster.Start(damaged);
  run_for(1s);
  ASSERT_TRUE(cluster.status(damaged).repairing);
  run_for(60s);

  EXPECT_FALSE(cluster.status(damaged).repairing);
  EXPECT_EQ(checker.violation(), "");
}

TEST(DiskApplication, LargeStateSurvivesAllFaults) {
  const char* wanted = std::getenv("RAFTLY_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  for (uint64_t seed = 1; seed <= (wanted != nullptr ? std::stoull(wanted) : 20); ++seed)
    EXPECT_EQ(RunSimulation(sim::FactoryOf<CounterOnDisk<LargeCounter>>(), {.seed = seed}).violation, "") << seed;
}

// About one seed in 300 finds this, and any change to the node alters which ones do.
TEST(DiskApplication, RandomFaultsFindSnapshotsThatFillTheDisk) {
  std::string violation;
  for (uint64_t seed = 1; seed <= 4000 && violation.empty(); ++seed) {
    Settings settings = SettingsOf(seed);
    if (settings.snapshots.log_bytes == 0 || std::ranges::count(settings.faults, Fault::kDiskFull) == 0) continue;
    settings.snapshots.free_margin_bytes = 0;
    violation = RunSimulation(sim::FactoryOf<CounterOnDisk<LargeCounter>>(), {.seed = seed}, settings).violation;
  }
  EXPECT_THAT(violation, HasSubstr("no space for the state machine"));
}

TEST_F(LatePeers, CatchUpFromALeaderWithoutRoomForACopy) {
  Begin();
  cluster_->LimitSpaceForCopies(leader_, kNoRoomForACopy);
  StartLatePeersAndWrite();
  for (const int node : late_) EXPECT_TRUE(HasCaughtUp(node));
  EXPECT_EQ(cluster_->leader(), leader_);
  EXPECT_EQ(checker_.violation(), "");
}

TEST_F(LatePeers, CatchUpFromALeaderBelowItsMargin) {
  Begin();
  cluster_->disk(leader_).SetFreeSpace([] { return kSimFreeMarginBytes - 1; });
  StartLatePeersAndWrite();
  for (const int node : late_) EXPECT_TRUE(HasCaughtUp(node));
  EXPECT_EQ(checker_.violation(), "");
}

TEST_F(LatePeers, OneWithoutRoomKeepsRunningAndDelaysNobody) {
  Begin();
  cluster_->LimitSpaceForCopies(late_[0], kNoRoomForACopy);
  StartLatePeersAndWrite();
  EXPECT_TRUE(cluster_->up(late_[0]));
  EXPECT_FALSE(HasCaughtUp(late_[0]));
  EXPECT_TRUE(HasCaughtUp(late_[1]));
  EXPECT_GT(cluster_->status(leader_).snapshot_index, missed_);

  cluster_->LimitSpaceForCopies(late_[0], std::nullopt);
  WriteFor(10s);
  EXPECT_TRUE(HasCaughtUp(late_[0]));
  EXPECT_EQ(checker_.violation(), "");
}

TEST_F(LatePeers, BeginAgainAfterACrashDuringTheStream) {
  Begin();
  cluster_->link(leader_, late_[0]) = {.latency_low = 20ms, .latency_high = 20ms};
  cluster_->Start(late_[0]);
  for (int i = 0; i < 60'000 && cluster_->disk(late_[0]).UsedBytes(".received") < 5000; ++i)
    scheduler_.RunUntil(scheduler_.now() + 1ms);
  ASSERT_FALSE(HasCaughtUp(late_[0]));
  ASSERT_GT(cluster_->disk(late_[0]).UsedBytes(".received"), 0u);
  cluster_->Crash(late_[0], SimDisk::Crash::kProcess);
  StartLatePeersAndWrite();
  EXPECT_TRUE(HasCaughtUp(late_[0]));
  EXPECT_EQ(checker_.violation(), "");
}

TEST_F(LatePeers, SnapshotThatFillsTheDiskIsFound) {
  Begin(/*free_margin_bytes=*/0);
  cluster_->LimitSpaceForCopies(late_[0], kNoRoomForACopy);
  StartLatePeersAndWrite();
  EXPECT_THAT(checker_.violation(), HasSubstr("no space for the state machine"));
}

TEST(SnapshotReserve, UnreadableSectorFailsOnlyOneSnapshot) {
  SimDisk disk({}, 1);
  ASSERT_EQ(disk.CreateDirectory("d"), absl::OkStatus());
  SnapshotStore store(disk, "d", /*sync=*/true, /*reserve_bytes=*/4000);
  ASSERT_EQ(store.Open(), absl::OkStatus());
  std::string bytes;
  SnapshotEncoder().Header({.last_included = {Term{1}, Index{9}}}, bytes);
  const std::function<absl::Status()> receive = [&] { return store.Receive(Index{9}).value()->Append(0, bytes); };
  const std::function<absl::Status()> take = [&] { return store.DropState({.last_included = {Term{1}, Index{9}}}); };
  for (const auto& attempt : {receive, take}) {
    disk.Inflict(SimDisk::Damage::kUnreadableSector, "d/snapshot.reserve", 0);
    EXPECT_FALSE(attempt().ok());
    EXPECT_EQ(attempt(), absl::OkStatus());
  }
}

using Reader = StreamPlan::Reader;

// Expects that the cluster keeps the promise of stream_run.h.
StreamResult Survives(const StreamPlan& plan) {
  StreamResult result = RunStreamPlan(sim::FactoryOf<CounterOnDisk<LargeCounter>>(), {.large_snapshot_bytes = 4000},
                                      plan, /*trace=*/true);
  EXPECT_EQ(result.violation ? ToString(*result.violation) : "", "");
  return result;
}

TEST(Streams, EndBeforeThePostponedSyncOutgrowsTheDisk) {
  EXPECT_THAT(Survives({.reader = Reader::kSlowBackup, .voter_returns_after = 90s, .leader_space = 40'000}).trace,
              Contains(HasSubstr("the sender has only")));
}

TEST(Streams, SlowSaveAndSyncCauseNoElection) {
  EXPECT_EQ(Survives({.save_time = 30s, .sync_time = 10s, .load_time = 20s}).saves, 1);
}

TEST(Streams, SlowFirstCallOfTheExporterCausesNoElection) {
  EXPECT_EQ(Survives({.save_time = 15s, .saves_lazily = true}).saves, 1);
}

TEST(Streams, EndIfNobodyReadsThem) {
  EXPECT_THAT(Survives({.reader = Reader::kHungBackup, .voter_returns_after = 40s}).trace,
              Contains(HasSubstr("nobody has read")));
}

TEST(Streams, SlowBackupGoesOnUntilAVoterNeedsTheStream) {
  EXPECT_THAT(Survives({.reader = Reader::kSlowBackup, .voter_returns_after = 40s}).trace,
              Contains(HasSubstr("needs a snapshot first")));
}

TEST(Streams, VoterDoesNotWaitForALearner) {
  EXPECT_THAT(Survives({.reader = Reader::kSlowLearner, .voter_returns_after = 8s}).trace,
              Contains(HasSubstr("needs a snapshot first")));
}

TEST(Streams, FailedSaveIsRepeatedAndThenLeftToAnotherLeader) {
  EXPECT_EQ(Survives({.failed_saves = 1}).saves, 2);
  EXPECT_EQ(Survives({.failed_saves = 1000}).saves, 4);
}

TEST(Streams, StreamsOfALearnerDoNotHideThatSaveKeepsFailing) {
  Survives({.reader = Reader::kSlowLearner,
            .voter_returns_after = 2s,
            .voter_is_empty = true,
            .save_time = 18s,
            .failed_saves = 1000});
}

TEST(Streams, LogForALoadingPeerDoesNotFillTheDisk) {
  Survives({.reader = Reader::kSlowLearner, .voter_is_empty = true, .load_time = 40s, .leader_space = 8000});
}

TEST(Streams, LongLoadOfAnEmptyReceiverDoesNotRestartTheTransfer) {
  EXPECT_EQ(Survives({.voter_is_empty = true, .load_time = 50s}).saves, 1);
  EXPECT_EQ(Survives({.voter_is_empty = true, .clients_write = false, .load_time = 10min}).saves, 1);
}

enum class Trouble { kPowerFailure, kNewLeader };

// Starts an empty voter with room for one snapshot, and causes trouble after so many events. Returns whether the voter
// had caught up by then.
bool ReceiveWith(Trouble trouble, uint64_t events) {
  Settings settings{.syncs_during_crash = 2, .chaos_duration = {}};
  settings.snapshots = {.log_bytes = 5000, .keep_bytes = 3000, .chunk_bytes = 8000, .retry = 100ms};
  SimScheduler scheduler(1);
  SafetyChecker checker(scheduler, SimCluster::Ids(3));
  const auto application = sim::FactoryOf<CounterOnDisk<LargeCounter>>()(ProfileOf(settings));
  SimCluster cluster(scheduler, checker, *application, settings, 1, nullptr);
  const auto run_for = [&](Duration time) { scheduler.RunUntil(scheduler.now() + time); };
  for (const int node : {0, 1}) cluster.Start(node);
  run_for(2s);
  for (int i = 0; i < 10; ++i) {
    cluster.Propose(cluster.leader(), std::string(1000, 'x'), 1s, [](const absl::StatusOr<Applied>&) {});
    run_for(20ms);
  }
  const Index goal = checker.highest_commit();
  bool was_done = true;
  cluster.LimitSpaceForCopies(2, LargeCounter::kPaddingBytes * 11 / 10);
  cluster.SetCallFaults([](int, CheckedMachine::Call call) {
    return SimCluster::CallFault{call == CheckedMachine::Call::kLoad ? 500ms : 0ms};
  });
  cluster.Start(2);
  scheduler.AfterEvents(events, [&] {
    was_done = cluster.status(2).last_applied > goal;
    const int victim = trouble == Trouble::kPowerFailure ? 2 : cluster.leader();
    cluster.Crash(victim, SimDisk::Crash::kPower);
    cluster.Start(victim);
  });
  run_for(5s);
  EXPECT_GE(cluster.status(2).last_applied, goal) << events;
  EXPECT_EQ(checker.violation(), "") << events;
  return was_done;
}

TEST(EmptyReceiver, SurvivesANewLeaderAtEveryStep) {
  uint64_t events = 1;
  while (!ReceiveWith(Trouble::kNewLeader, events) && !HasFailure()) ++events;
  EXPECT_GT(events, 50u);
}

TEST(EmptyReceiver, SurvivesACrashAtEveryStep) {
  uint64_t events = 1;
  while (!ReceiveWith(Trouble::kPowerFailure, events) && !HasFailure()) ++events;
  EXPECT_GT(events, 50u);
}

TEST(DiskApplication, PositionThatIsStoredSeparatelyIsFound) {
  struct TwoWrites : DiskCounter {
    absl::Status Apply(Batch& batch) override {
      for (Batch::Command& command : batch.commands()) command.result = std::to_string(++count);
      const absl::Status status = Append({});
      return status.ok() ? Append(batch.ChangedRecords()) : status;
    }
  };
  const SimulationResult result = FirstFailure<TwoWrites>();
  EXPECT_THAT(result.violation, HasSubstr("its data is not the state at that index"));
  EXPECT_THAT(result.advice, HasSubstr("in the same transaction"));
}

TEST(DiskApplication, OpenThatReturnsNoRecordsIsFound) {
  struct NoRecords : DiskCounter {
    absl::StatusOr<Records> Open(std::shared_ptr<Storage> storage) override {
      const absl::Status status = DiskCounter::Open(std::move(storage)).status();
      return status.ok() ? absl::StatusOr<Records>(Records()) : status;
    }
  };
  EXPECT_THAT(FirstFailure<NoRecords>().violation, HasSubstr("Open returns no stored position"));
}

TEST(DiskApplication, MachineWhoseOpenFailsIsReportedAndNotUsed) {
  struct Fragile : DiskCounter {
    absl::StatusOr<Records> Open(std::shared_ptr<Storage> storage) override {
      is_open = storage->List().value().empty();
      return is_open ? DiskCounter::Open(std::move(storage)) : absl::DataLossError("planted");
    }
    bool is_open = false;
  };
  struct Checked : CounterOnDisk<Fragile> {
    uint64_t Digest(const Fragile& counter) override {
      EXPECT_TRUE(counter.is_open);
      return counter.count;
    }
  };
  SimulationResult result;
  for (uint64_t seed = 1; seed <= 100 && result.verdict == Verdict::kPassed; ++seed)
    result = RunSimulation(sim::FactoryOf<Checked>(), {.seed = seed});
  EXPECT_THAT(result.violation, HasSubstr("cannot open the files"));
  EXPECT_THAT(result.violation, HasSubstr("planted"));
}

TEST(DiskApplication, MissingSyncIsFound) {
  struct NoSync : DiskCounter {
    absl::Status Sync() override { return absl::OkStatus(); }
  };
  const SimulationResult result = FirstFailure<NoSync>();
  EXPECT_THAT(result.violation, HasSubstr("had been synced"));
  EXPECT_THAT(result.advice, HasSubstr("must be durable"));
}

TEST(DiskApplication, ExceptionIsReported) {
  struct Throws : DiskCounter {
    absl::Status Sync() override { return count > 5 ? throw std::runtime_error("boom") : DiskCounter::Sync(); }
  };
  EXPECT_THAT(FirstFailure<Throws>().violation, HasSubstr("Sync threw an exception: boom"));
}

TEST(ApplicationOptions, ChangeTheSettingsByTheirFactors) {
  Settings settings;
  settings.snapshots.log_bytes = 1000;
  settings.scrub_interval = std::chrono::seconds(1);
  FitToOptions(settings, {});
  EXPECT_EQ(settings.snapshots.log_bytes, 1000u);
  FitToOptions(settings, {.snapshot_log_bytes = 2 * NodeOptions().snapshot_log_bytes, .scrub_interval = {}});
  EXPECT_EQ(settings.snapshots.log_bytes, 2000u);
  EXPECT_EQ(settings.scrub_interval, Duration(0));
}

TEST(IntactCopies, StateOnDiskCountsOnlyOnANodeThatCanRun) {
  const LogPosition first{Term{1}, Index{1}}, second{Term{1}, Index{2}};
  const SurvivingData damaged{.log = {first}};
  SurvivingData peer{.snapshot = first.index, .base = first, .log = {second}};
  EXPECT_FALSE(HasEnoughCopies(damaged, {peer}));
  peer.copies = {second};
  EXPECT_TRUE(HasEnoughCopies(damaged, {peer}));
}

}  // namespace
}  // namespace raftly
