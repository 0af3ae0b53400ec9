// The simulator with a DiskStateMachine: its files, its crashes, and the node's way of resuming.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/sim/settings.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/simulation.h"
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
  std::vector<std::string> crashes;
  for (uint64_t seed = 1; seed <= (wanted != nullptr ? std::stoull(wanted) : 20); ++seed) {
    const SimulationResult result =
        RunSimulation(sim::FactoryOf<CounterOnDisk<DiskCounter>>(), {.seed = seed, .trace = seed <= 20});
    EXPECT_EQ(result.violation, "") << "seed " << seed;
    std::ranges::copy_if(result.trace, std::back_inserter(crashes),
                         [](const std::string& line) { return line.find("the process crashes") != line.npos; });
  }
  for (const char* method : {"in Apply", "in Sync", "in Load"}) EXPECT_THAT(crashes, Contains(HasSubstr(method)));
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

}  // namespace
}  // namespace raftly
