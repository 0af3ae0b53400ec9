// Tests that restored clusters pass in the simulator, and that the simulator finds bugs in backups and restores.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "chaos/kv/kv_simulation.h"
#include "chaos/kv/restorable_kv_application.h"
#include "chaos/sim/restores.h"
#include "raft/storage/snapshot_store.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

TEST(Restores, RandomSeedsRestoreABackupAndPass) {
  int restored = 0;
  for (uint64_t seed = 1; seed <= 100 && restored < 3; ++seed) {
    if (std::ranges::count(SettingsOf(seed).faults, Fault::kBackup) == 0) continue;
    const SimulationResult result =
        RunSimulation(sim::FactoryOf<RestorableKvApplication>(Protections{}), {.seed = seed, .protections = {}});
    EXPECT_EQ(result.violation, "") << "seed " << seed;
    EXPECT_FALSE(result.undecided) << "seed " << seed;
    restored += result.restored ? 1 : 0;
  }
  EXPECT_EQ(restored, 3);
}

TEST(Backups, ABackupFromADeposedLeaderIsReported) {
  Settings settings;
  settings.protections.read_confirmation = settings.protections.check_quorum = false;
  SimScheduler scheduler(1);
  SafetyChecker checker(scheduler, SimCluster::Ids(3));
  KvCluster cluster(scheduler, checker, settings, 1, nullptr);
  for (int node = 0; node < 3; ++node) cluster.Start(node);
  scheduler.RunUntil(Time(3s));
  const int deposed = cluster.leader();
  ASSERT_GE(deposed, 0);
  for (int node = 0; node < 3; ++node) cluster.link(node, deposed).cut = cluster.link(deposed, node).cut = true;
  scheduler.RunUntil(Time(6s));

  cluster.restores().TakeBackup(deposed);
  scheduler.RunUntil(Time(7s));

  EXPECT_THAT(checker.violation(), HasSubstr("was committed before the request"));
}

// ---- Planted bugs --------------------------------------------------------------------------------------------------

using RestoreFunction = std::function<absl::Status(FileSystem&, const sim::RestoreRequest&)>;
// Replaces the server's restore, which it gets as `restore`.
using FaultyRestore = std::function<absl::Status(const RestoreFunction& restore, FileSystem&, sim::RestoreRequest)>;

class FaultyApplication : public RestorableKvApplication {
 public:
  FaultyApplication(const sim::Profile& profile, FaultyRestore bug)
      : RestorableKvApplication(profile, {}), bug_(std::move(bug)) {}

  absl::Status Restore(FileSystem& files, const sim::RestoreRequest& request) override {
    const auto restore = [this](FileSystem& in, const sim::RestoreRequest& what) {
      return RestorableKvApplication::Restore(in, what);
    };
    return bug_(restore, files, request);
  }

 private:
  const FaultyRestore bug_;
};

// Returns the first violation in some short runs whose only faults are backups and crashes.
std::string FirstViolationOf(const sim::ApplicationFactory& application) {
  Settings settings;
  settings.clients = 1;
  settings.think = 200ms;
  settings.faults = {Fault::kBackup, Fault::kCrash};
  settings.fault_interval = 500ms;
  settings.fault_duration = 100ms;
  settings.chaos_duration = 3s;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const SimulationResult result = RunSimulation(application, {.seed = seed, .protections = {}}, settings);
    if (result.verdict != Verdict::kPassed) return result.violation;
  }
  return "";
}

std::string FirstViolationWith(const FaultyRestore& bug) {
  return FirstViolationOf(sim::FactoryOf<FaultyApplication>(bug));
}

SnapshotHeader HeaderOfBackup(FileSystem& files, const sim::RestoreRequest& request) {
  SnapshotDecoder decoder(request.backup);
  EXPECT_TRUE(decoder.Feed(files.Read(request.backup).value(), [](std::string_view) { return absl::OkStatus(); }).ok());
  return decoder.header();
}

TEST(Restores, ARestoreThatKeepsTheOldClusterIdIsFound) {
  const auto bug = [](const RestoreFunction& restore, FileSystem& files, sim::RestoreRequest request) {
    if (!files.Read(request.backup).ok()) return restore(files, request);  // a later start of the node
    const Bytes configuration(HeaderOfBackup(files, request).configuration);
    request.cluster_id = DecodeClusterId({{}, {}, EntryType::kConfig, configuration}).value();
    return restore(files, request);
  };
  EXPECT_THAT(FirstViolationWith(bug), HasSubstr("of the old cluster accepted a request from"));
}

TEST(Restores, ARestoreThatKeepsTheOldIndexIsFound) {
  const auto bug = [](const RestoreFunction&, FileSystem& files, const sim::RestoreRequest& request) {
    const Index index = HeaderOfBackup(files, request).last_included.index;
    return files.ReplaceAtomically(SnapshotStore(files, request.directory).PathOf(index), *files.Read(request.backup));
  };
  EXPECT_THAT(FirstViolationWith(bug), HasSubstr("but the old cluster had reached"));
}

TEST(Restores, ARestoreThatLosesTheDataIsFound) {
  const auto bug = [](const RestoreFunction& restore, FileSystem& files, sim::RestoreRequest request) {
    const SnapshotHeader header = HeaderOfBackup(files, request);
    SnapshotStore store(files, "empty");
    absl::Status status = files.CreateDirectory("empty");
    const auto writer = store.Create(header);
    status.Update(writer.ok() ? (*writer)->Commit() : writer.status());
    request.backup = store.PathOf(header.last_included.index);
    return restore(files, request);
  };
  EXPECT_THAT(FirstViolationWith(bug), HasSubstr("the state differs from that of the old cluster"));
}

TEST(Restores, ANodeThatMayStartAfterAnInterruptedRestoreIsFound) {
  struct Careless : RestorableKvApplication {
    using RestorableKvApplication::RestorableKvApplication;
    absl::Status CheckMayStart(FileSystem&, const std::string&) override { return absl::OkStatus(); }
  };
  EXPECT_THAT(FirstViolationOf(sim::FactoryOf<Careless>(Protections{})), HasSubstr("after a restore: restore: "));
}

TEST(Restores, ARestoreThatOverwritesDataAtARestartIsFound) {
  const auto bug = [](const RestoreFunction& restore, FileSystem& files, const sim::RestoreRequest& request) {
    const auto names = files.List(request.directory);
    for (const std::string& name : names.value()) files.Remove(request.directory + "/" + name).IgnoreError();
    return restore(files, request);
  };
  EXPECT_THAT(FirstViolationWith(bug), HasSubstr("the log of n1 ends before the restored snapshot"));
}

}  // namespace
}  // namespace raftly
