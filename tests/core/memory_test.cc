// Tests which part of the log stays in memory, and how the rest is read from disk.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr Limits kNothingInMemory{.bytes_in_memory = 0};

// Returns a leader of term 2 whose four log entries are on disk but not in memory. Follower c has acknowledged all
// four. Follower b has not replied yet.
DrivenNode LeaderWithoutMemory(const Limits& limits = kNothingInMemory) {
  auto a = Leader({.log = "1:1 1:2 1:3", .limits = limits});
  a.FinishWrites();
  a.AnswerFrom("c", Accept(2));
  a.FinishWrites();
  EXPECT_EQ(a.core().commit(), Index{4});
  return a;
}

// Makes follower b report to the leader that b's log is empty.
void FindEmpty(DrivenNode& node) {
  node.AdvanceClock(50ms);
  node.Step(TimePassed{});
  for (const Call& call : node.TakeCallsTo("b")) {
    node.Answer(call, AppendIn(call).prev.index ? Reject({.term = 2, .retry_at = 1}) : Accept(2));
  }
}

Entries EntriesSentTo(DrivenNode& node, const NodeId& peer) {
  Entries sent;
  for (const Call& call : node.TakeCallsTo(peer)) {
    const Entries& entries = AppendIn(call).entries;
    sent.insert(sent.end(), entries.begin(), entries.end());
  }
  return sent;
}

TEST(LogInMemory, StaysWithinTheLimit) {
  auto a = LeaderWithoutMemory();
  EXPECT_EQ(a.core().log().bytes_in_memory(), 0u);
  EXPECT_EQ(a.core().log().last(), PositionOf("2:4"));
  EXPECT_EQ(a.core().log().TermAt(Index{3}), Term{1});
  auto b = LeaderWithoutMemory({});
  EXPECT_EQ(b.core().log().bytes_in_memory(), 4 * Log::kPerEntry);
}

TEST(LogInMemory, KeepsEntriesThatAreNotDurable) {
  auto a = LeaderWithoutMemory();
  a.Propose("x");
  EXPECT_TRUE(a.core().log().IsInMemory(Index{5}));
  EXPECT_FALSE(a.core().log().IsInMemory(Index{4}));
}

// While a peer lags behind, the leader's log cache may grow to its size limit. Once all peers have caught up, the cache
// shrinks to a quarter of that limit.
TEST(LogInMemory, ShrinksToAQuarterOfTheLimitOnceAllPeersHaveTheEntries) {
  Limits limits;
  limits.bytes_in_memory = 4 * Log::kPerEntry;
  auto a = Leader({.log = "1:1 1:2 1:3 1:4", .limits = limits});
  a.FinishWrites();
  a.AnswerFrom("c", Accept(2));
  EXPECT_EQ(a.core().log().first_in_memory(), Index{2}) << "b has not replied";
  // The leader has evicted entry 1 from memory and is reading it back from disk. Complete that read. (Despite its name,
  // FinishWrites also completes reads.)
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  EXPECT_EQ(a.core().log().first_in_memory(), Index{5});
}

// A leader tracks the total size of its uncommitted entries. It subtracts each entry's size when the entry commits, so
// the entry must stay in memory until then.
TEST(LogInMemory, KeepsUncommittedEntriesOfALeader) {
  auto a = LeaderWithoutMemory();
  a.Propose("x");
  a.FinishWrites();
  EXPECT_TRUE(a.core().log().IsInMemory(Index{5}));
  a.AnswerFrom("c", Accept(2));
  EXPECT_EQ(a.core().commit(), Index{5});
  EXPECT_FALSE(a.core().log().IsInMemory(Index{5}));
  EXPECT_EQ(a.core().uncommitted_bytes(), 0u);
}

TEST(LogInMemory, EntriesThatAPeerNeedsAreReadFromDisk) {
  auto a = LeaderWithoutMemory();
  FindEmpty(a);
  ASSERT_EQ(a.reads.size(), 1u);
  EXPECT_EQ(a.reads[0].reader, "b");
  EXPECT_EQ(a.reads[0].from, Index{1});
  EXPECT_EQ(EntriesSentTo(a, "b"), Entries{});
  a.FinishRead();
  EXPECT_EQ(Text(EntriesSentTo(a, "b")), "1:1 1:2 1:3 2:4");
}

TEST(LogInMemory, OnlyOneReadAtATimePerPeer) {
  auto a = LeaderWithoutMemory();
  FindEmpty(a);
  a.Propose("x");
  a.AdvanceClock(50ms);
  a.Step(TimePassed{});
  EXPECT_EQ(a.reads.size(), 1u);
}

TEST(LogInMemory, TheNextReadStartsWhileThePeerStoresThePreviousEntries) {
  Limits limits = kNothingInMemory;
  limits.entries_per_read = 2;
  auto a = LeaderWithoutMemory(limits);
  FindEmpty(a);
  a.FinishRead();
  EXPECT_EQ(Text(EntriesSentTo(a, "b")), "1:1 1:2");
  ASSERT_EQ(a.reads.size(), 1u);
  EXPECT_EQ(a.reads[0].from, Index{3});
}

TEST(LogInMemory, EntriesReadFromDiskRespectTheLimitsOfAnAppend) {
  Limits limits = kNothingInMemory;
  limits.entries_per_append = 1;
  auto a = LeaderWithoutMemory(limits);
  FindEmpty(a);
  a.FinishRead();
  for (int answers = 0; a.core().progress().at("b").match() < Index{4}; ++answers) {
    ASSERT_LT(answers, 10);
    for (const Call& call : a.TakeCallsTo("b")) {
      EXPECT_LE(AppendIn(call).entries.size(), 1u);
      a.Answer(call, Accept(2));
    }
  }
  EXPECT_TRUE(a.reads.empty());
}

// While a leader reads entries from disk for a follower, a newer leader may overwrite them. The outdated entries must
// not be sent.
TEST(LogInMemory, EntriesReadFromDiskThatAreNoLongerInTheLogAreNotSent) {
  auto a = LeaderWithoutMemory();
  FindEmpty(a);
  Entries other = EntriesOf("1:1 1:2 3:3");
  a.reads.clear();
  a.Step(LogReadDone{"b", other});
  EXPECT_EQ(Text(EntriesSentTo(a, "b")), "1:1 1:2");
}

TEST(LogInMemory, AnEmptyReadIsRetriedLater) {
  auto a = LeaderWithoutMemory();
  FindEmpty(a);
  a.reads.clear();
  a.Step(LogReadDone{"b", {}});
  EXPECT_TRUE(a.reads.empty());
  a.AdvanceClock(50ms);
  a.Step(TimePassed{});
  EXPECT_EQ(a.reads.size(), 1u);
}

TEST(LogInMemory, AReadResultForAnUnknownPeerIsIgnored) {
  auto a = LeaderWithoutMemory();
  a.Step(LogReadDone{"z", EntriesOf("1:1")});
  EXPECT_EQ(a.core().progress().size(), 2u);
  auto b = Follower();
  b.Step(LogReadDone{"c", EntriesOf("1:1")});
  EXPECT_TRUE(b.core().progress().empty());
}

// A restarted node learns from a leader which of its entries are committed, and applies them again. If they are not in
// memory, it must read them from disk.
TEST(LogInMemory, EntriesToApplyAreReadFromDiskInOrder) {
  Limits limits = kNothingInMemory;
  limits.entries_per_delivery = limits.entries_per_read = 2;
  auto a = Follower({.log = "1:1 1:2 1:3 1:4 1:5", .limits = limits});
  a.Step(TimePassed{});
  EXPECT_EQ(a.core().log().bytes_in_memory(), 0u);
  a.Receive(AppendRequest{.term = {1}, .leader = "b", .prev = PositionOf("1:5"), .commit = {5}, .leader_last = {5}});
  EXPECT_EQ(a.core().commit(), Index{5});
  EXPECT_TRUE(a.committed.empty());
  EXPECT_FALSE(a.core().HasCommittedEntries());  // entry 1 cannot be applied until it has been read from disk
  ASSERT_EQ(a.reads.size(), 1u);
  EXPECT_EQ(a.reads[0].reader, "");
  a.FinishRead();
  EXPECT_EQ(Text(a.committed), "1:1 1:2");
  EXPECT_EQ(a.reads.size(), 1u);  // the node prefetches the next entries while it applies entries 1 and 2
  a.FinishRead();
  EXPECT_EQ(Text(a.committed), "1:1 1:2 1:3 1:4");
  a.FinishRead();
  EXPECT_EQ(Text(a.committed), "1:1 1:2 1:3 1:4 1:5");
  EXPECT_TRUE(a.reads.empty());
}

}  // namespace
}  // namespace raftly
