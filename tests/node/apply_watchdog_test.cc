#include "raft/node/apply_watchdog.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <variant>
#include <vector>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// The leader "a" has committed and applied its no-op. Its peers accept all entries.
class ApplyWatchdogTest : public ::testing::Test {
 protected:
  ApplyWatchdogTest() { RunFor(100ms); }

  void RunFor(Duration duration) {
    for (const Time until = a_.now() + duration; a_.now() < until;) {
      a_.Wait(50ms);
      a_.FinishWrites();
      for (const Call& call : a_.TakeCalls()) {
        if (call.to != silent_) a_.Answer(call, Accept(1));
      }
      if (keeps_up_) applied_ = a_.core().applying_index();
      Check(a_.core());
    }
  }
  void Check(const RaftCore& core) {
    const ApplyWatchdog::Verdict verdict = watchdog_.Check(a_.now(), applied_, core);
    for (const NodeEvent& event : verdict.events) stall_warnings_ += std::holds_alternative<ApplyStalled>(event);
    if (verdict.transfer_to.empty()) return;
    EXPECT_EQ(verdict.transfer_to, "b");
    transfers_.push_back(std::chrono::round<std::chrono::seconds>(a_.now() - stalled_at_).count());
  }
  // Commits an entry that the leader does not apply, and returns its index.
  Index Stall() {
    keeps_up_ = false;
    stalled_at_ = a_.now();
    a_.Propose();
    RunFor(100ms);
    return a_.core().commit();
  }

  DrivenNode a_ = Leader();
  ApplyWatchdog watchdog_;
  NodeId silent_;
  bool keeps_up_ = true;
  Index applied_;
  Time stalled_at_;
  int stall_warnings_ = 0;
  std::vector<int64_t> transfers_;  // in seconds after the latest stall began
};

TEST_F(ApplyWatchdogTest, IdleStateMachineIsNotStalled) {
  RunFor(20s);
  EXPECT_EQ(stall_warnings_, 0);
}

TEST_F(ApplyWatchdogTest, StallWithoutAVoterAheadOnlyWarnsOnce) {
  watchdog_.OnPeerApplied("b", Stall() - 1);
  RunFor(4s);
  EXPECT_EQ(stall_warnings_, 0);
  RunFor(30s);
  EXPECT_EQ(stall_warnings_, 1);
  EXPECT_FALSE(watchdog_.lags());
  EXPECT_TRUE(transfers_.empty());
}

TEST_F(ApplyWatchdogTest, WaitDoublesAfterEachAttemptUntilTheNodeHasBeenCalm) {
  watchdog_.OnPeerApplied("b", Stall());
  RunFor(40s);
  keeps_up_ = true;
  RunFor(ApplyWatchdog::kCalmPeriod + 1s);
  EXPECT_FALSE(watchdog_.lags());
  watchdog_.OnPeerApplied("b", Stall());
  RunFor(6s);
  EXPECT_EQ(transfers_, (std::vector<int64_t>{5, 15, 35, 5}));
}

TEST_F(ApplyWatchdogTest, VoterThatIsAlwaysSlightlyAheadCausesNoTransfer) {
  for (int round = 0; round < 10; ++round) {
    const Index commit = Stall();
    watchdog_.OnPeerApplied("b", commit);
    RunFor(3s);
    EXPECT_FALSE(watchdog_.lags());
    applied_ = commit;
  }
  EXPECT_TRUE(transfers_.empty());
}

TEST_F(ApplyWatchdogTest, SlowNodeUnderSteadyLoadLagsUntilItIsCloseAgain) {
  // Each second, the cluster commits and the peer applies two entries. This node never applies the newest one.
  const auto applies_each_second = [&](uint64_t entries) {
    Stall();
    watchdog_.OnPeerApplied("b", Stall());
    applied_ = std::min(applied_ + entries, a_.core().commit() - 1);
    RunFor(800ms);
  };
  while (!watchdog_.lags()) applies_each_second(1);
  for (int second = 0; second < 60; ++second) {
    applies_each_second(1);
    ASSERT_TRUE(watchdog_.lags()) << "after " << second << " s";
  }
  for (int second = 0; second < 60; ++second) applies_each_second(4);
  EXPECT_FALSE(watchdog_.lags());
}

TEST_F(ApplyWatchdogTest, UnreachableVoterIsNoSuccessor) {
  watchdog_.OnPeerApplied("b", Stall());
  silent_ = "b";
  RunFor(20s);
  EXPECT_FALSE(watchdog_.lags());
  EXPECT_TRUE(transfers_.empty());
}

TEST_F(ApplyWatchdogTest, LearnerIsNoSuccessor) {
  a_.ProposeMembers("abc+d");
  RunFor(200ms);
  ASSERT_TRUE(a_.core().configuration().IsMember("d"));
  watchdog_.OnPeerApplied("d", Stall());
  RunFor(20s);
  EXPECT_FALSE(watchdog_.lags());
}

// Entry 2 is committed while the state machine has no room, so it gets into one batch with the slow entry 3. The leader
// has applied entry 2 by itself.
TEST(ApplyWatchdog, VoterThatIsOnlyInsideOurBatchIsNotAhead) {
  RaftCore core({.self = "a", .peers = {"b", "c"}}, {}, /*seed=*/1, Time{});
  ApplyWatchdog watchdog;
  Time now{};
  uint64_t calls = 0;
  const auto receive = [&](bool with_entry, bool deliver) {
    AppendRequest append{.term = {1}, .leader = "b", .prev = core.log().last()};
    if (with_entry) append.entries.push_back({.index = append.prev.index + 1, .term = {1}});
    append.commit = append.leader_last = append.prev.index + append.entries.size();
    core.Step(now += 100ms, RequestReceived{CallId{++calls}, append});
    core.TakeOutput(deliver);
    watchdog.Check(now, /*applied=*/Index{1}, core);
  };
  receive(/*with_entry=*/true, /*deliver=*/true);
  receive(/*with_entry=*/true, /*deliver=*/false);
  receive(/*with_entry=*/true, /*deliver=*/true);
  watchdog.OnPeerApplied("b", Index{2});
  for (int i = 0; i < 100; ++i) receive(/*with_entry=*/false, /*deliver=*/true);
  EXPECT_FALSE(watchdog.lags());
  watchdog.OnPeerApplied("b", Index{3});
  for (int i = 0; i < 100; ++i) receive(/*with_entry=*/false, /*deliver=*/true);
  EXPECT_TRUE(watchdog.lags());
}

}  // namespace
}  // namespace raftly
