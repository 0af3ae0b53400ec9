// Tests that a cluster detects copied data directories: an old copy that replaces the original, or a copy that runs
// beside the original (a clone). Uses three real nodes in simulated time.
#include <gtest/gtest.h>

#include <string>

#include "chaos/kv/kv_simulation.h"
#include "chaos/sim/membership_nemesis.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class Copies : public ::testing::Test {
 protected:
  static Settings CopySettings() {
    Settings settings;
    settings.record_progress_every = 10s;
    settings.timings = {.election_timeout = 400ms, .heartbeat = 100ms};
    settings.protections = ProtectionsUnderTest();
    return settings;
  }
  void SetUp() override {
    for (int node = 0; node < 3; ++node) cluster_.Start(node);
    RunFor(3s);
    leader_ = cluster_.leader();
    ASSERT_GE(leader_, 0);
    copied_ = (leader_ + 1) % 3;
    other_ = (leader_ + 2) % 3;
    copy_ = cluster_.CopyDirectory(copied_).value();
  }
  void TearDown() override { EXPECT_EQ(safety_checker_.violation(), ""); }

  void RunFor(Duration time) { scheduler_.RunUntil(scheduler_.now() + time); }
  void Kill(int node) { cluster_.Crash(node, SimDisk::Crash::kProcess); }
  void Put(const std::string& key) {
    ASSERT_GE(cluster_.leader(), 0);
    cluster_.Propose(cluster_.leader(), PutCommand(key, "v"), 1s,
                     [](const absl::StatusOr<Applied>& outcome) { EXPECT_TRUE(outcome.ok()); });
    RunFor(1s);
  }
  void SetBack() {
    Kill(copied_);
    cluster_.RestoreCopy(copied_, copy_);
    cluster_.Start(copied_);
  }
  void ExpectReadmissionWith(const std::string& key) {
    RunFor(5s);
    const NodeStatus status = cluster_.status(copied_);
    EXPECT_TRUE(IsLaterIncarnation(status.incarnation, copy_.incarnation));
    EXPECT_TRUE(status.may_vote);
    EXPECT_EQ(ToString(status.members->configuration), "n1,n2,n3");
    EXPECT_EQ(cluster_.machine(copied_).Get(key), "v");
  }
  // Checks that a committed write survives the restore of an old copy. Only the leader and `copied_` store the write.
  // Then the leader is killed, and `copied_` loses the write because its data directory is replaced by the copy.
  void ExpectThatAWriteSurvivesTheRestore() {
    ASSERT_TRUE(cluster_.IsRecognizablyOld(copied_, copy_));
    Kill(other_);
    Put("paid");
    Kill(leader_);
    SetBack();
    // One node now runs on an old copy of its data. Restarting it must not keep its peers from detecting that.
    for (int start = 0; start < 3; ++start) {
      RunFor(100ms);
      Kill(copied_);
      cluster_.Start(copied_);
    }
    cluster_.Start(other_);
    RunFor(3s);
    ASSERT_EQ(cluster_.leader(), -1);
    Kill(copied_);
    cluster_.Start(copied_);
    EXPECT_FALSE(cluster_.status(copied_).may_vote);
    cluster_.Start(leader_);
    ExpectReadmissionWith("paid");
  }

  SimScheduler scheduler_{1};
  SafetyChecker safety_checker_{scheduler_, SimCluster::Ids(3)};
  KvCluster cluster_{scheduler_, safety_checker_, CopySettings(), 1, nullptr};
  int leader_ = 0, copied_ = 0, other_ = 0;
  SimCluster::DirectoryCopy copy_;
};

TEST_F(Copies, ACopyFromBeforeTheLastStartElectsNoLeader) {
  Kill(copied_);
  cluster_.Start(copied_);
  RunFor(1s);
  ExpectThatAWriteSurvivesTheRestore();
}

TEST_F(Copies, ACopyOfANodeThatNeverRestartedElectsNoLeader) {
  Put("earlier");
  RunFor(10s);
  ExpectThatAWriteSurvivesTheRestore();
}

TEST_F(Copies, ARunningLeaderRecognizesACopyThatLacksOneEntry) {
  Put("key");
  ASSERT_FALSE(cluster_.IsRecognizablyOld(copied_, copy_));
  SetBack();
  ExpectReadmissionWith("key");
}

TEST_F(Copies, ACopyThatIsRestoredTwiceGetsAThirdIncarnation) {
  Put("key");
  SetBack();
  ExpectReadmissionWith("key");
  const std::string second = cluster_.status(copied_).incarnation;
  SetBack();
  ExpectReadmissionWith("key");
  EXPECT_TRUE(IsLaterIncarnation(cluster_.status(copied_).incarnation, second));
}

TEST_F(Copies, ANodeThatWasOnlyDownKeepsItsIncarnation) {
  Kill(copied_);
  Put("key");
  RunFor(11s);
  cluster_.Start(copied_);
  RunFor(2s);
  EXPECT_EQ(cluster_.status(copied_).incarnation, copy_.incarnation);
  EXPECT_EQ(cluster_.machine(copied_).Get("key"), "v");
}

TEST_F(Copies, AnIdleClusterRecordsNoProgress) {
  RunFor(11s);
  const Index last = cluster_.status(leader_).last_index;
  RunFor(21s);
  EXPECT_EQ(cluster_.status(leader_).last_index, last);
}

TEST_F(Copies, ClonesStopAndTheOriginalsContinue) {
  const NodeStatus before = cluster_.status(leader_);
  Put("key");
  cluster_.StartClone(copied_, copy_);
  cluster_.StartClone(leader_, cluster_.CopyDirectory(leader_).value());
  RunFor(2s);
  EXPECT_EQ(cluster_.clones_stopped(), 2);
  EXPECT_EQ(cluster_.status(leader_).term, before.term);
  EXPECT_EQ(cluster_.status(leader_).members_index, before.members_index);
  Kill(other_);
  Put("after");
}

TEST_F(Copies, ACloneStopsWhileThereIsNoLeader) {
  Kill(leader_);
  cluster_.StartClone(copied_, copy_);
  RunFor(3s);
  EXPECT_EQ(cluster_.clones_stopped(), 1);
  Put("after");
}

TEST_F(Copies, AfterTheFaultsTheOperatorLetsASlowReplacementFinish) {
  Settings impatient = CopySettings();
  impatient.change_every = 500ms;
  MembershipNemesis nemesis(scheduler_, cluster_, impatient, /*seed=*/1);
  nemesis.Begin();
  nemesis.Stop();
  Kill(copied_);
  cluster_.LoseDirectory(copied_);
  cluster_.disk(copied_).SetExtraLatency(2s);
  cluster_.Start(copied_);
  RunFor(60s);
  EXPECT_TRUE(cluster_.status(copied_).may_vote);
  EXPECT_EQ(ToString(cluster_.status(leader_).members->configuration), "n1,n2,n3");
}

}  // namespace
}  // namespace raftly
