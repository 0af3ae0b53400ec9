// Tests how running nodes find and replace corrupt data, with real nodes in simulated time.
#include <gmock/gmock.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "chaos/kv/kv_simulation.h"
#include "tests/support/commands.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class Integrity : public ::testing::Test {
 protected:
  Integrity() {
    settings_.protections = ProtectionsUnderTest();
    settings_.segment_bytes = 1500;
    settings_.snapshots.chunk_bytes = 300;
    settings_.disks.slow_permille = 0;
    settings_.wakeup_latency.spike_permille = 0;
  }
  void TearDown() override {
    EXPECT_THAT(checker_->violation(), ::testing::MatchesRegex(expected_violation_));
    EXPECT_EQ(Traced("aborts:"), expected_aborts_);
  }

  // Starts the cluster and writes "100" to the keys k0 to k19.
  void Start() {
    checker_ = std::make_unique<SafetyChecker>(unused_scheduler_, SimCluster::Ids(settings_.nodes));
    cluster_ = std::make_unique<KvCluster>(scheduler_, *checker_, settings_, 1,
                                           [this](std::string line) { trace_.push_back(std::move(line)); });
    for (int node = 0; node < settings_.nodes; ++node) cluster_->Start(node);
    RunFor(1s);
    leader_ = cluster_->leader();
    follower_ = (leader_ + 1) % settings_.nodes;
    PutKeys("k");
  }
  void PutKeys(const std::string& prefix) {
    for (int i = 0; i < 20; ++i) Propose(PutCommand(prefix + std::to_string(i), "100"));
    RunFor(200ms);
  }
  void Propose(const std::string& command) {
    cluster_->Propose(cluster_->leader(), command, 1s, [](const absl::StatusOr<Applied>&) {});
    RunFor(15ms);
  }
  absl::Status TakeSnapshot(int node) {
    auto status = std::make_shared<absl::Status>(absl::UnknownError("no result"));
    cluster_->node(node).TakeSnapshot(
        [status](const absl::StatusOr<SnapshotInfo>& taken) { *status = taken.status(); });
    RunFor(100ms);
    return *status;
  }
  // Returns the result of a linearizable read: the value or the error message.
  std::string Read(int node, const std::string& key) {
    auto result = std::make_shared<std::string>();
    cluster_->Read(node, key, 100ms, [result](const absl::StatusOr<std::string>& response) {
      *result = response.ok() ? DecodeOutcome(*response, Index{})->value : response.status().ToString();
    });
    RunFor(200ms);
    return *result;
  }
  std::vector<std::string> Files(int node, const std::string& suffix) {
    const std::string directory = "data/" + cluster_->id(node);
    std::vector<std::string> paths = *cluster_->disk(node).List(directory);
    std::erase_if(paths, [&](const std::string& name) { return !name.ends_with(suffix); });
    for (std::string& path : paths) path.insert(0, directory + "/");
    return paths;
  }
  void RunFor(Duration time) { scheduler_.RunUntil(scheduler_.now() + time); }
  int64_t Traced(const std::string& text) const {
    return std::count_if(trace_.begin(), trace_.end(),
                         [&](const std::string& line) { return line.find(text) != std::string::npos; });
  }

  Settings settings_;
  SimScheduler scheduler_{1};
  // SafetyChecker stops its scheduler when it finds a violation. It gets this dummy, so that the cluster keeps running.
  SimScheduler unused_scheduler_{0};
  std::vector<std::string> trace_;
  std::unique_ptr<SafetyChecker> checker_;
  std::unique_ptr<KvCluster> cluster_;
  std::string expected_violation_;
  int expected_aborts_ = 0;
  int leader_ = 0;
  int follower_ = 0;
};

// The simulator reports corruption as a safety violation unless it has injected that corruption itself. So tests that
// corrupt a file directly must expect this violation.
constexpr const char* kUnannouncedDamage = "recovery: .* finds corrupt data: .*";

TEST_F(Integrity, ScrubbingFindsNothingWhileIntactFilesComeAndGo) {
  settings_.scrub_interval = 1ms;
  settings_.snapshots.log_bytes = 1000;
  Start();
  PutKeys("more");
  EXPECT_EQ(Traced("finds corrupt data"), 0);
  EXPECT_THAT(cluster_->status(leader_).state_differs_from, ::testing::IsEmpty());
}

TEST_F(Integrity, ScrubbingReplacesEveryFileAfterEveryKindOfDamage) {
  // Run without peers, so that a successful restart proves that the node has replaced the damaged file by itself.
  settings_.nodes = 1;
  settings_.scrub_interval = 500ms;
  expected_violation_ = kUnannouncedDamage;
  Start();
  SimDisk& disk = cluster_->disk(0);
  const std::vector<std::function<void(const std::string&)>> damages = {
      [&](const std::string& path) { disk.Inflict(SimDisk::Damage::kFlippedBit, path, 60); },
      [&](const std::string& path) { disk.Inflict(SimDisk::Damage::kUnreadableSector, path, 60); },
      [&](const std::string& path) { disk.Inflict(SimDisk::Damage::kShortened, path, 60); },
      [&](const std::string& path) { disk.Remove(path).IgnoreError(); }};
  int found = 0;
  for (const auto& damage : damages) {
    for (const std::string file : {"oldest segment", "newest segment", "snapshot"}) {
      PutKeys("more");
      ASSERT_TRUE(TakeSnapshot(0).ok());
      const std::vector<std::string> paths = Files(0, file == "snapshot" ? ".snap" : ".wal");
      damage(file == "oldest segment" ? paths.front() : paths.back());
      RunFor(2s);
      ASSERT_EQ(Traced("finds corrupt data"), ++found) << file;
      cluster_->Crash(0, SimDisk::Crash::kPower);
      cluster_->Start(0);
      ASSERT_TRUE(cluster_->up(0)) << file;
      EXPECT_EQ(cluster_->status(0).snapshot_index, checker_->highest_commit()) << file;
      RunFor(1s);
      EXPECT_EQ(Read(0, "k0"), "100");
    }
  }
  EXPECT_EQ(Traced("repairs its log"), 0);
}

TEST_F(Integrity, ScrubbingVerifiesRecordsAndSnapshotsLargerThanOneStep) {
  settings_.nodes = 1;
  settings_.scrub_interval = 500ms;
  Start();
  Propose(PutCommand("large", std::string(600'000, 'x') + "its-end"));
  ASSERT_TRUE(TakeSnapshot(0).ok());
  RunFor(1s);
  EXPECT_EQ(Traced("finds corrupt data"), 0);
  ASSERT_TRUE(cluster_->DamageText(0, SimDisk::Damage::kFlippedBit, "its-end"));
  RunFor(1s);
  EXPECT_GE(Traced("finds corrupt data"), 1);
  for (const std::string suffix : {".wal", ".snap"}) {
    for (const std::string& path : Files(0, suffix))
      EXPECT_EQ(cluster_->disk(0).DurableContents(path).find("its-ene"), std::string::npos) << path;
  }
}

TEST_F(Integrity, ALeaderWithAnUnreadableEntryKeepsLeadingAndSendsASnapshot) {
  settings_.limits.bytes_in_memory = 0;
  Start();
  cluster_->Crash(follower_, SimDisk::Crash::kProcess);
  PutKeys("missed");
  PutKeys("later");  // A bad sector in the page that the leader writes next would stop it.
  ASSERT_TRUE(cluster_->DamageText(leader_, SimDisk::Damage::kUnreadableSector, "missed19"));
  const Term term = cluster_->status(leader_).term;
  cluster_->Start(follower_);
  RunFor(2s);
  EXPECT_EQ(Read(follower_, "missed19"), "100");
  EXPECT_EQ(cluster_->status(leader_).term, term);
  EXPECT_FALSE(cluster_->HasLatentDamage(leader_));
}

TEST_F(Integrity, ALeaderDoesNotSendACorruptSnapshotTwice) {
  settings_.snapshots.log_bytes = 1 << 20;
  expected_violation_ = kUnannouncedDamage;
  Start();
  cluster_->Crash(follower_, SimDisk::Crash::kProcess);
  PutKeys("missed");
  // Wait until the leader stops keeping log entries for the crashed follower, which will then need a snapshot.
  RunFor(6s);
  ASSERT_TRUE(TakeSnapshot(leader_).ok());
  cluster_->disk(leader_).Inflict(SimDisk::Damage::kFlippedBit, Files(leader_, ".snap").back(), 500);
  cluster_->Start(follower_);
  RunFor(2s);
  EXPECT_EQ(Read(follower_, "missed19"), "100");
  EXPECT_EQ(Traced("starts sending"), 2);  // the corrupt snapshot and its replacement
  EXPECT_EQ(Files(leader_, ".damaged").size(), 1u);
}

TEST_F(Integrity, TheFinalCheckDoesNotSeeABitThatTheSimulatorFlipped) {
  Start();
  Propose(PutCommand(kCounterKey, "0"));
  RunFor(200ms);
  ASSERT_TRUE(cluster_->FlipMemoryBit(0, kCounterKey));
  cluster_->CheckFinalState({});
  EXPECT_EQ(checker_->violation(), "");
  EXPECT_EQ(cluster_->machine(0).Get(kCounterKey), "1");
}

TEST_F(Integrity, ScrubbingReplacesTheCorruptStateOfAFollowerOrALeader) {
  settings_.scrub_interval = 500ms;
  Start();
  for (const int node : {follower_, leader_}) {
    ASSERT_TRUE(cluster_->FlipMemoryBit(node, "k3"));
    RunFor(2s);
    EXPECT_EQ(Read(node, "k3"), "100");
    EXPECT_TRUE(cluster_->status(node).ready);
  }
  EXPECT_EQ(Traced("installs the snapshot"), 2);
}

TEST_F(Integrity, ACorruptStateIsNeverSavedInASnapshot) {
  Start();
  cluster_->link(leader_, follower_).data_cut = true;  // delays the snapshot from the leader
  ASSERT_TRUE(cluster_->FlipMemoryBit(follower_, "k3"));
  EXPECT_TRUE(absl::IsDataLoss(TakeSnapshot(follower_)));
  EXPECT_THAT(Files(follower_, ".snap"), ::testing::IsEmpty());
  EXPECT_TRUE(cluster_->status(follower_).state_corrupt);
  EXPECT_FALSE(cluster_->status(follower_).ready);
  EXPECT_THAT(Read(follower_, "k3"), ::testing::HasSubstr("corrupt"));
  cluster_->HealLinks();
  RunFor(2s);
  EXPECT_EQ(Read(follower_, "k3"), "100");
}

TEST_F(Integrity, TheLeaderReportsAPeerWhoseStateDiffersUntilThatPeerFindsItsOwnMistake) {
  expected_violation_ = "equal states.*";
  Start();
  ASSERT_TRUE(cluster_->FlipMemoryBit(follower_, "k3"));
  Propose(EncodeAppend("k3", "more"));
  RunFor(1s);
  EXPECT_THAT(cluster_->status(leader_).state_differs_from, ::testing::ElementsAre(cluster_->id(follower_)));
  EXPECT_EQ(Traced("installs the snapshot"), 0);
  EXPECT_TRUE(absl::IsDataLoss(TakeSnapshot(follower_)));
  RunFor(1s);
  EXPECT_THAT(cluster_->status(leader_).state_differs_from, ::testing::IsEmpty());
  EXPECT_EQ(Read(follower_, "k3"), Read(leader_, "k3"));
}

TEST_F(Integrity, IfAllStatesAreCorruptTheLeaderStopsAndItsRestartHealsTheCluster) {
  settings_.scrub_interval = 500ms;
  expected_aborts_ = 1;
  Start();
  cluster_->OnProcessEnded([this](int node) { cluster_->Start(node); });
  for (int node = 0; node < 3; ++node) ASSERT_TRUE(cluster_->FlipMemoryBit(node, "k3"));
  RunFor(7s);
  for (int node = 0; node < 3; ++node) EXPECT_EQ(Read(node, "k3"), "100");
}

}  // namespace
}  // namespace raftly
