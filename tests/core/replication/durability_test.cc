// Tests that a node makes its vote or new entries durable before it grants the vote or acknowledges the entries.
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

TEST(Durability, Figure2_AnAppendIsAcknowledgedOnceItIsOnDisk) {
  auto b = Follower({.log = "1:1"});
  const Output output = b.Receive(Append({.prev = "1:1", .entries = "1:2"}));
  EXPECT_FALSE(AnswerIn(output.send));
  ASSERT_TRUE(output.write);
  EXPECT_EQ(Text(output.write->entries), "1:2");
  EXPECT_EQ(AnswerIn(output.write->send_when_durable)->reply, Accept());

  auto hasty = Follower({.log = "1:1", .protections = Without(&Protections::sync_before_send)});
  EXPECT_TRUE(AnswerIn(hasty.Receive(Append({.prev = "1:1", .entries = "1:2"})).send));
}

TEST(Durability, AHeartbeatForDurableEntriesIsAnsweredWhileTheDiskIsBusy) {
  auto b = Follower({.log = "1:1"});
  b.Receive(Append({.prev = "1:1", .entries = "1:2"}));
  ASSERT_TRUE(b.disk_is_busy());
  EXPECT_TRUE(AnswerIn(b.Receive(Append({.prev = "1:1"})).send));
}

TEST(Durability, AHeartbeatForEntriesThatAreBeingWrittenWaits) {
  auto b = Follower({.log = "1:1"});
  b.Receive(Append({.prev = "1:1", .entries = "1:2"}));
  EXPECT_FALSE(AnswerIn(b.Receive(Append({.prev = "1:2"})).send));
}

TEST(Durability, ARepeatedAppendWaitsForTheFirstWrite) {
  auto b = Follower();
  b.Receive(Append({.entries = "1:1"}));
  EXPECT_FALSE(AnswerIn(b.Receive(Append({.entries = "1:1"})).send));
}

TEST(Durability, AReplyInANewTermWaitsUntilTheTermIsDurable) {
  auto b = Follower({.log = "1:1"});
  EXPECT_FALSE(AnswerIn(b.Receive(Append({.term = 2, .prev = "1:1"})).send));
  EXPECT_FALSE(AnswerIn(b.Receive(Append({.term = 2, .prev = "1:1"})).send)) << "also while it is being written";
  b.FinishWrites();
  EXPECT_TRUE(AnswerIn(b.Receive(Append({.term = 2, .prev = "1:1"})).send));
}

TEST(Durability, TermAndEntriesOfOneAppendAreOneWrite) {
  auto b = Follower({.log = "1:1"});
  const Output output = b.Receive(Append({.term = 2, .prev = "1:1", .entries = "2:2"}));
  ASSERT_TRUE(output.write);
  EXPECT_EQ(output.write->hard_state->term, Term{2});
  EXPECT_EQ(Text(output.write->entries), "2:2");
}

TEST(Durability, ManyStepsShareOneWrite) {
  RaftCore core({.self = "a", .peers = {"b", "c"}, .timings = {}, .limits = {}, .protections = {}}, {}, 1, {});
  core.Step({}, RequestReceived{{1}, Append({.entries = "1:1"})});
  core.Step({}, RequestReceived{{2}, Append({.prev = "1:1", .entries = "1:2"})});
  const Output output = core.TakeOutput();
  EXPECT_EQ(Text(output.write->entries), "1:1 1:2");
  EXPECT_EQ(output.write->send_when_durable.size(), 2u);
  EXPECT_FALSE(core.TakeOutput().write);
}

TEST(Durability, Figure2_TheLeadersOwnCopyCountsOnceItIsOnDisk) {
  auto a = Leader();
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{0}) << "b alone is no majority";
  a.FinishWrites();
  EXPECT_EQ(a.core().commit(), Index{1});
}

TEST(Durability, ALeaderSendsEntriesBeforeItsOwnWriteIsDurable) {
  auto a = Leader();
  EXPECT_TRUE(a.disk_is_busy());
  EXPECT_EQ(a.TakeCalls().size(), 2u);
}

TEST(Durability, AMajorityOfFollowersCommitsWithoutTheLeadersDisk) {
  auto a = Leader();
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("c", Accept(1));
  EXPECT_TRUE(a.disk_is_busy());
  EXPECT_EQ(a.core().commit(), Index{1});
}

TEST(Durability, ALeaderWaitsForAQuorumBeforeItCommits) {
  EXPECT_EQ(Leader().core().commit(), Index{0});
  EXPECT_EQ(Leader({.protections = Without(&Protections::quorum_commit)}).core().commit(), Index{1});
}

// ---- Truncation while writes are in flight --------------------------------------------------------------------------

// Returns a follower with two unfinished disk writes. The first appends entries 2 and 3 from an old leader. The second
// replaces them with entry 2 from a new leader.
DrivenNode Overtaken(Protections protections = ProtectionsUnderTest()) {
  auto b = Follower({.log = "1:1", .term = 2, .protections = protections});
  b.Receive(Append({.term = 2, .prev = "1:1", .entries = "1:2 1:3"}));
  b.Receive(Append({.term = 3, .leader = "c", .prev = "1:1", .entries = "3:2"}));
  return b;
}

TEST(Truncation, ACompletedWriteDoesNotMakeRemovedEntriesStable) {
  auto b = Overtaken();
  b.FinishWrite();
  EXPECT_EQ(b.core().stable(), Index{1});
  b.FinishWrite();
  EXPECT_EQ(b.core().stable(), Index{2});

  auto careless = Overtaken(Without(&Protections::lower_in_flight_writes));
  careless.FinishWrite();
  EXPECT_EQ(careless.core().stable(), Index{3}) << "without the protection, a removed entry counts as durable";
}

TEST(Truncation, ReplacedEntriesAreNoLongerStable) {
  const auto repeated = [](Protections protections) {
    auto b = Follower({.log = "1:1 1:2 1:3", .term = 2, .protections = protections});
    b.Receive(Append({.term = 2, .prev = "1:1", .entries = "2:2"}));
    return AnswerIn(b.Receive(Append({.term = 2, .prev = "1:1", .entries = "2:2"})).send);
  };
  EXPECT_FALSE(repeated(ProtectionsUnderTest())) << "2:2 is still being written";
  EXPECT_TRUE(repeated(Without(&Protections::lower_in_flight_writes)))
      << "without the protection, the node acknowledges an entry that is not durable";
}

TEST(Truncation, TheDiskFinallyHoldsTheReplacingEntries) {
  auto b = Overtaken();
  b.FinishWrites();
  b.Crash();
  EXPECT_EQ(b.log(), "1:1 3:2");
}

TEST(Truncation, EntriesReplacedBeforeTheOutputIsTakenAreNotWritten) {
  RaftCore core({.self = "a", .peers = {"b", "c"}, .timings = {}, .limits = {}, .protections = {}}, {}, 1, {});
  core.Step({}, RequestReceived{{1}, Append({.term = 1, .entries = "1:1 1:2 1:3"})});
  core.Step({}, RequestReceived{{2}, Append({.term = 2, .leader = "c", .prev = "1:1", .entries = "2:2"})});
  EXPECT_EQ(Text(core.TakeOutput().write->entries), "1:1 2:2");
}

}  // namespace
}  // namespace raftly
