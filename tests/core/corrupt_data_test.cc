// Tests what the core does if the state machine is corrupt, or if entries cannot be read from disk.
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

Request WholeSnapshotAt(std::string_view last_included) {
  return InstallSnapshotRequest{.term = {1},
                                .leader = "b",
                                .last_included = PositionOf(last_included),
                                .size = 100,
                                .data = Bytes(std::string(100, 's'))};
}

TEST(CorruptData, AFollowerAppliesNothingUntilASnapshotIncludesItsCommitIndex) {
  for (const bool in_log : {false, true}) {
    auto a = Follower({.log = "1:1 1:2 1:3 1:4", .limits = {.bytes_in_memory = in_log ? 0 : size_t{1} << 20}});
    a.Step(TimePassed{});
    a.Receive(Append({.term = 1, .leader = "b", .prev = "1:4", .commit = 3}));
    a.Step(in_log ? Input(LogReadDone{.corrupt = true}) : Input(StateCorrupted{}));
    a.reads.clear();
    a.outbox.clear();
    a.committed.clear();
    const auto reply = a.Ask(Append({.term = 1, .leader = "b", .prev = "1:4", .commit = 4}));
    EXPECT_EQ(std::get<AppendReply>(reply.value()).needed_snapshot, Index{3});
    a.Receive(WholeSnapshotAt("1:2"));
    EXPECT_TRUE(a.chunks.empty());
    EXPECT_TRUE(a.committed.empty());
    a.Receive(WholeSnapshotAt("1:3"));
    a.StoreChunk(100);
    a.FinishWrites();
    EXPECT_EQ(a.loads, std::vector{PositionOf("1:3")});
    ASSERT_EQ(a.committed.size(), 1u);
    EXPECT_EQ(a.committed.front().index, Index{4});
  }
}

TEST(CorruptData, ARequestedSnapshotIsSentOnlyOnceItIsNewEnough) {
  auto a = Leader({.log = "1:1 1:2"});
  a.FinishWrites();
  a.AnswerFrom("c", AppendReply{.term = {2}, .success = true, .needed_snapshot = {2}});
  a.TakeSnapshot(1, 0);
  EXPECT_EQ(a.core().progress().at("c").state(), Progress::State::kReplicate);
  a.TakeSnapshot(2, 0);
  EXPECT_EQ(a.core().progress().at("c").state(), Progress::State::kSnapshot);
}

TEST(CorruptData, ALeaderThatCannotReadUncommittedEntriesGivesUpLeadership) {
  auto a = Leader({.log = "1:1 1:2", .limits = {.bytes_in_memory = 0}});
  a.FinishWrites();
  a.AnswerFrom("b", Reject({.term = 2, .retry_at = 1}));
  a.Step(LogReadDone{.reader = "b", .corrupt = true});
  EXPECT_TRUE(a.core().transferring_leadership() || a.core().role() == Role::kFollower);
}

}  // namespace
}  // namespace raftly
