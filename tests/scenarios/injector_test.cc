// Tests the effect of each fault, and that it can be healed independently of the others. All tests run in the simulator
// and on real threads.
#include "chaos/harness/fault_injector.h"

#include <gtest/gtest.h>

#include "chaos/harness/sim_harness.h"
#include "chaos/harness/thread_harness.h"
#include "chaos/kv/kv_machine.h"
#include "scenarios/run.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

template <class HarnessUnderTest>
class InjectorTest : public ::testing::Test {
 protected:
  InjectorTest()
      : harness_({.nodes = 3, .seed = 5, .timings = {.election_timeout = 400ms, .heartbeat = 80ms}}, timeline_),
        run_(harness_) {
    EXPECT_TRUE(run_.Assemble());
    leader_ = harness_.leader();
    follower_ = (leader_ + 1) % 3;
    other_ = (leader_ + 2) % 3;
  }

  bool Eventually(const ClusterHarness::Condition& condition) { return harness_.RunUntil(condition, 20s); }
  Index LastIndex(int node) const { return harness_.status(node).last_index; }
  size_t AskToPut() { return run_.clients.Put(leader_, "x", std::to_string(++values_), 30s); }
  bool Put() {
    const size_t put = AskToPut();
    return Eventually([&] { return run_.clients.answered(put); }) && run_.clients.succeeded(put);
  }
  bool FollowerHasAll() {
    return Eventually([&] { return LastIndex(follower_) == LastIndex(leader_); });
  }
  // Expects that a write is committed without reaching `follower_`.
  void ExpectFollowerIsCutOff() {
    const Index before = LastIndex(follower_);
    EXPECT_TRUE(Put());
    harness_.RunFor(200ms);
    EXPECT_EQ(LastIndex(follower_), before);
  }

  Timeline timeline_;
  HarnessUnderTest harness_;
  raftly::Run run_;  // without "raftly::", the name would refer to testing::Test::Run()
  FaultInjector& inject_ = run_.inject;
  int leader_ = -1, follower_ = -1, other_ = -1;
  int values_ = 0;
};

using Stages = ::testing::Types<SimHarness, ThreadHarness>;
class HarnessNames {
 public:
  template <class T>
  static std::string GetName(int) {
    return std::is_same_v<T, SimHarness> ? "Simulated" : "Threads";
  }
};
TYPED_TEST_SUITE(InjectorTest, Stages, HarnessNames);

// ---- The network ---------------------------------------------------------------------------------------------------

TYPED_TEST(InjectorTest, AnIsolatedLeaderIsReplacedAndComesBackAsAFollower) {
  auto isolation = this->inject_.Isolate(this->leader_);
  EXPECT_TRUE(
      this->Eventually([&] { return this->harness_.leader() >= 0 && this->harness_.leader() != this->leader_; }));
  EXPECT_TRUE(isolation.Heal().ok());
  EXPECT_TRUE(this->run_.Agree());
  EXPECT_NE(this->harness_.leader(), this->leader_);
}

TYPED_TEST(InjectorTest, APartitionCutsOnePair) {
  auto partition = this->inject_.Partition(this->leader_, this->follower_);
  this->ExpectFollowerIsCutOff();
  EXPECT_EQ(this->LastIndex(this->other_), this->LastIndex(this->leader_));
  EXPECT_TRUE(partition.Heal().ok());
  EXPECT_TRUE(this->FollowerHasAll());
}

TYPED_TEST(InjectorTest, AOneWayPartitionDropsMessagesInOneDirectionOnly) {
  auto crash = this->inject_.Crash(this->other_);
  auto deaf = this->inject_.OneWay(this->follower_, this->leader_);
  const size_t put = this->AskToPut();
  EXPECT_TRUE(this->FollowerHasAll()) << "requests arrive";
  EXPECT_FALSE(this->run_.clients.answered(put)) << "acknowledgements do not";
}

TYPED_TEST(InjectorTest, ADelayAppliesToBothDirections) {
  auto crash = this->inject_.Crash(this->other_);
  auto delay = this->inject_.Delay(this->follower_, 60ms, 10ms);
  const Time asked = this->harness_.now();
  EXPECT_TRUE(this->Put());
  EXPECT_GE(this->harness_.now() - asked, 100ms);
}

TYPED_TEST(InjectorTest, TotalLossIsolatesANodeAndPartialLossDoesNot) {
  {
    auto loss = this->inject_.Loss(this->follower_, 1);
    this->ExpectFollowerIsCutOff();
  }
  EXPECT_TRUE(this->FollowerHasAll());
  auto loss = this->inject_.Loss(this->follower_, 0.5);
  EXPECT_TRUE(this->Put());
  EXPECT_TRUE(this->FollowerHasAll());
}

// ---- Processes and disks -------------------------------------------------------------------------------------------

TYPED_TEST(InjectorTest, AcknowledgedWritesSurviveACrashOfAllNodes) {
  EXPECT_TRUE(this->Put());
  const Index last = this->LastIndex(this->leader_);
  {
    auto first = this->inject_.Crash(0), second = this->inject_.Crash(1), third = this->inject_.Crash(2);
    EXPECT_FALSE(this->harness_.up(0) || this->harness_.up(1) || this->harness_.up(2));
  }
  EXPECT_TRUE(this->run_.Agree());
  EXPECT_GT(this->LastIndex(0), last);
  EXPECT_EQ(this->harness_.ReadStale(0, "x"), std::to_string(this->values_));
}

TYPED_TEST(InjectorTest, HealingTheNetworkDoesNotRestartACrashedNode) {
  auto isolation = this->inject_.Isolate(this->follower_);
  auto crash = this->inject_.Crash(this->follower_);
  this->inject_.HealNetwork();
  this->harness_.RunFor(100ms);
  EXPECT_FALSE(isolation.active());
  EXPECT_TRUE(crash.active());
  EXPECT_FALSE(this->harness_.up(this->follower_));
  EXPECT_TRUE(crash.Heal().ok());
  EXPECT_TRUE(this->harness_.up(this->follower_));
  EXPECT_TRUE(this->run_.Agree());
}

TYPED_TEST(InjectorTest, RestartingANodeDoesNotHealItsLinks) {
  auto isolation = this->inject_.Isolate(this->follower_);
  auto crash = this->inject_.Crash(this->follower_);
  EXPECT_TRUE(crash.Heal().ok());
  this->ExpectFollowerIsCutOff();
}

TYPED_TEST(InjectorTest, ATornTailIsRemovedAndEarlierEntriesAreKept) {
  EXPECT_TRUE(this->Put() && this->FollowerHasAll());
  // Isolate the follower, so that its log does not grow any more. Then restart it with only its synced entries.
  auto isolation = this->inject_.Isolate(this->follower_);
  { auto cut = this->inject_.Crash(this->follower_); }
  const Index last = this->LastIndex(this->follower_);
  auto crash = this->inject_.Crash(this->follower_);
  const Entry torn{
      .index = last + 1, .term = Term{1}, .type = EntryType::kNormal, .data = Bytes(PutCommand("x", "torn"))};
  auto tear = this->inject_.TearTail(this->follower_, torn, FaultInjector::RecordBytes(torn) - 1);
  EXPECT_TRUE(crash.Heal().ok());
  EXPECT_EQ(this->LastIndex(this->follower_), last);
  EXPECT_TRUE(isolation.Heal().ok());
  EXPECT_TRUE(this->run_.Agree());
}

TYPED_TEST(InjectorTest, ANodeWithACorruptLogRepairsUntilTheByteIsRestored) {
  EXPECT_TRUE(this->Put() && this->FollowerHasAll());
  // Give the follower time to mark its log as fully written. Otherwise, on restart, it could mistake the byte that we
  // corrupt below for an interrupted write.
  this->harness_.RunFor(500ms);
  // Isolate the follower, so that it cannot repair its log from its peers.
  auto isolation = this->inject_.Isolate(this->follower_);
  auto crash = this->inject_.Crash(this->follower_);
  auto flip = this->inject_.FlipByte(this->follower_, 60);
  EXPECT_TRUE(this->harness_.Start(this->follower_).ok());
  EXPECT_TRUE(this->harness_.status(this->follower_).repairing);
  this->harness_.Stop(this->follower_);
  EXPECT_TRUE(flip.Heal().ok());
  EXPECT_TRUE(crash.Heal().ok());
  EXPECT_TRUE(isolation.Heal().ok());
  EXPECT_TRUE(this->run_.Agree());
}

TYPED_TEST(InjectorTest, AStoppedNodeRestartsWithItsLog) {
  EXPECT_TRUE(this->Put() && this->FollowerHasAll());
  const Index last = this->LastIndex(this->follower_);
  this->harness_.Stop(this->follower_);
  EXPECT_FALSE(this->harness_.up(this->follower_));
  EXPECT_TRUE(this->harness_.Start(this->follower_).ok());
  EXPECT_GE(this->LastIndex(this->follower_), last);
}

// ---- Handles -------------------------------------------------------------------------------------------------------

TYPED_TEST(InjectorTest, DestroyingAHandleHealsThisFaultOnly) {
  auto delay = this->inject_.Delay(this->follower_, 1ms);
  {
    auto loss = this->inject_.Loss(this->follower_, 0.1);
    EXPECT_EQ(this->harness_.rules(this->follower_).List().size(), 2u);
  }
  ASSERT_EQ(this->harness_.rules(this->follower_).List().size(), 1u);
  EXPECT_EQ(ActionName(this->harness_.rules(this->follower_).List()[0]), "delay");
  EXPECT_TRUE(delay.Heal().ok());
  EXPECT_TRUE(delay.Heal().ok()) << "healing a fault twice does nothing";
  EXPECT_TRUE(this->harness_.rules(this->follower_).List().empty());
}

TYPED_TEST(InjectorTest, HealAfterHealsAFaultAutomatically) {
  auto loss = this->inject_.Loss(this->follower_, 1);
  loss.HealAfter(50ms);
  EXPECT_TRUE(loss.active());
  EXPECT_TRUE(this->Eventually([&] { return !loss.active(); }));
  EXPECT_TRUE(this->harness_.rules(this->follower_).List().empty());
}

TYPED_TEST(InjectorTest, TheTimelineShowsWhenFaultsBeginAndEnd) {
  this->inject_.Isolate(0).Heal().IgnoreError();
  const auto noted = [&](const std::string& what) {
    for (const Observation& seen : this->timeline_.observations()) {
      if (seen.what == what) return true;
    }
    return false;
  };
  EXPECT_TRUE(noted("fault: isolation of n1"));
  EXPECT_TRUE(noted("healed: isolation of n1"));
}

}  // namespace
}  // namespace raftly
