// Tests how committed entries are passed to the state machine, and when a restarted node counts as caught up.
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

TEST(Delivery, ALongLogIsDeliveredInBatchesInOrder) {
  auto a = Follower({.log = "1:1 1:2 1:3 1:4 1:5", .limits = {.entries_per_delivery = 2}});
  a.Receive(Append({.term = 1, .prev = "1:5", .commit = 5}));
  EXPECT_EQ(Text(a.committed), "1:1 1:2");
  EXPECT_TRUE(a.core().HasCommittedEntries());
  a.Step(TimePassed{});
  EXPECT_EQ(Text(a.committed), "1:1 1:2 1:3 1:4");
  a.Step(TimePassed{});
  EXPECT_EQ(Text(a.committed), "1:1 1:2 1:3 1:4 1:5");
  EXPECT_FALSE(a.core().HasCommittedEntries());
}

TEST(Delivery, BatchesAreLimitedInBytes) {
  Limits limits;
  limits.bytes_per_delivery = 10;
  auto a = Leader({.servers = 1, .limits = limits});
  a.FinishWrites();
  const size_t before = a.committed.size();
  for (int i = 0; i < 4; ++i) a.Propose(std::string(6, 'x'));
  a.Step(WriteDone{WriteId{1000}});  // reports all writes with an id up to 1000 as durable
  EXPECT_EQ(a.committed.size(), before + 1);
  a.Step(TimePassed{});
  EXPECT_EQ(a.committed.size(), before + 2);
}

TEST(Delivery, NothingIsDeliveredWhileTheStateMachineIsBusy) {
  RaftCore core({.self = "a", .peers = {}}, RecoveredState{.hard_state = {Term{1}, "a"}, .entries = EntriesOf("1:1")},
                1, Time{});
  core.Step(Time{} + milliseconds(400), TimePassed{});
  auto write = core.TakeOutput(false).write;
  core.Step(Time{} + milliseconds(400), WriteDone{write->id});
  core.Step(Time{} + milliseconds(400), WriteDone{core.TakeOutput(false).write->id});
  EXPECT_TRUE(core.TakeOutput(false).committed.empty());
  EXPECT_EQ(core.applying_index(), Index{0});
  EXPECT_EQ(Text(core.TakeOutput().committed), "1:1 2:2");
}

TEST(CatchUp, TargetIsUnknownBeforeTheFirstMessageFromALeader) {
  EXPECT_FALSE(Follower({.log = "1:1"}).core().catch_up_target());
}

TEST(CatchUp, FollowerMustReachTheLastIndexThatTheLeaderReportedFirst) {
  auto a = Follower({.log = "1:1"});
  a.Receive(Append({.term = 1, .prev = "1:1", .commit = 1, .leader_last = 7}));
  EXPECT_EQ(a.core().catch_up_target(), Index{7});
  a.Receive(Append({.term = 1, .prev = "1:1", .commit = 1, .leader_last = 9}));
  EXPECT_EQ(a.core().catch_up_target(), Index{7}) << "later entries do not raise the target";
}

TEST(CatchUp, ANewLeaderWithAShorterLogLowersTheTarget) {
  auto a = Follower({.log = "1:1"});
  a.Receive(Append({.term = 1, .prev = "1:1", .commit = 1, .leader_last = 90}));
  a.Receive(Append({.term = 2, .leader = "c", .prev = "1:1", .commit = 1, .leader_last = 3}));
  EXPECT_EQ(a.core().catch_up_target(), Index{3});
}

TEST(CatchUp, ALeaderMustApplyItsOwnNoOp) {
  auto a = Leader({.log = "1:1"});
  EXPECT_EQ(a.core().catch_up_target(), Index{2});
}

}  // namespace
}  // namespace raftly
