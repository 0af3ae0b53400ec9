// Tests that a node rejects invalid messages without changing its state. Examples are messages from a non-member, and
// messages with numbers that would overflow.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

std::vector<InvalidMessage> InvalidMessages(const DrivenNode& node) {
  std::vector<InvalidMessage> all;
  for (const auto& rejected : EventsOfType<MessageRejected>(node.events)) all.push_back(rejected.why);
  return all;
}

// Expects that the node rejects the request for this reason, sends no reply, and keeps its state.
void ExpectRejected(DrivenNode& node, const Request& request, InvalidMessage why) {
  SCOPED_TRACE(Text(request));
  const Term term = node.core().term();
  const Role role = node.core().role();
  const NodeId leader = node.core().leader();
  const std::string log = node.log();
  const Index commit = node.core().commit();
  node.events.clear();
  EXPECT_EQ(node.Ask(request), kNoAnswer);
  EXPECT_EQ(InvalidMessages(node), std::vector<InvalidMessage>{why});
  EXPECT_EQ(node.core().term(), term);
  EXPECT_EQ(node.core().role(), role);
  EXPECT_EQ(node.core().leader(), leader);
  EXPECT_EQ(node.log(), log);
  EXPECT_EQ(node.core().commit(), commit);
}

// Returns a follower of node b. It has three entries of term 1, and the first two are committed.
DrivenNode WithCommitted() {
  auto a = Follower();
  EXPECT_EQ(a.Ask(Append({.term = 1, .entries = "1:1 1:2 1:3", .commit = 2})), Accept(1));
  EXPECT_EQ(a.core().commit(), Index{2});
  return a;
}

TEST(InvalidMessages, AnAppendFromAnotherClustersLeaderDoesNotTruncateCommittedEntries) {
  auto a = WithCommitted();
  ExpectRejected(a, Append({.term = 7, .leader = "c", .entries = "7:1"}), InvalidMessage::kConflictsWithCommitted);
  ExpectRejected(a, Append({.term = 7, .leader = "c", .entries = "1:1 7:2"}), InvalidMessage::kConflictsWithCommitted);
  ExpectRejected(a, Append({.term = 7, .leader = "c", .prev = "7:2", .entries = "7:3"}),
                 InvalidMessage::kConflictsWithCommitted);
  EXPECT_EQ(a.Ask(Append({.term = 7, .leader = "c", .prev = "1:2", .entries = "7:3"})), Accept(7))
      << "a leader may replace uncommitted entries";
}

TEST(InvalidMessages, OnlyARuleOfProtocolSafetyRelaxesTheChecks) {
  for (const Protection& protection : AllProtections()) {
    if (protection.kind == Protection::Kind::kProtocolSafety) continue;
    SCOPED_TRACE(protection.name);
    auto a = Follower({.protections = Without(protection.is_on)});
    ASSERT_EQ(a.Ask(Append({.term = 1, .entries = "1:1 1:2", .commit = 2})), Accept(1));
    ExpectRejected(a, Append({.term = 1, .leader = "c", .prev = "1:2"}), InvalidMessage::kSecondLeader);
    ExpectRejected(a, Append({.term = 7, .leader = "c", .entries = "7:1"}), InvalidMessage::kConflictsWithCommitted);
  }
}

TEST(LostVote, ANodeWhoseLogIsAheadOfItsTermVotesForNobodyElseInThatTerm) {
  for (const Protection& protection : AllProtections()) {
    if (protection.is_on == &Protections::vote_persistence) continue;
    const auto a = Follower({.log = "1:1 3:2", .term = 2, .protections = Without(protection.is_on)});
    EXPECT_EQ(a.core().term(), Term{3}) << protection.name;
    EXPECT_EQ(a.core().voted_for(), "a") << protection.name;
  }
}

TEST(InvalidMessages, ALeaderWhoseLogEndsBeforeTheCommitIndexIsRejected) {
  auto a = WithCommitted();
  ExpectRejected(a, Append({.term = 7, .leader = "c", .leader_last = 1}), InvalidMessage::kConflictsWithCommitted);
  EXPECT_EQ(a.Ask(Append({.term = 1, .leader = "b", .leader_last = 1})), Accept(1))
      << "a late message from our own leader";
}

TEST(InvalidMessages, AnInvalidAppendDoesNotDeposeTheLeader) {
  auto a = Leader({.log = "1:1"});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  ASSERT_EQ(a.core().commit(), Index{2});
  ExpectRejected(a, Append({.term = 9, .leader = "c", .entries = "9:1"}), InvalidMessage::kConflictsWithCommitted);
}

TEST(InvalidMessages, ASecondLeaderInOneTermIsRejected) {
  auto a = Follower({.term = 3});
  EXPECT_EQ(a.Ask(Append({.term = 3, .leader = "b"})), Accept(3));
  ExpectRejected(a, Append({.term = 3, .leader = "c"}), InvalidMessage::kSecondLeader);
  a.TimeOut();  // after its election timeout, node a forgets that b is the leader
  ASSERT_EQ(a.core().leader(), "");
  ExpectRejected(a, Append({.term = 3, .leader = "c"}), InvalidMessage::kSecondLeader);
  EXPECT_EQ(a.Ask(Append({.term = 3, .leader = "b"})), Accept(3));
  EXPECT_EQ(a.Ask(Append({.term = 4, .leader = "c"})), Accept(4));
}

TEST(InvalidMessages, AFormerLeaderFollowsNoOtherLeaderInItsTerm) {
  auto a = Leader();
  const Term term = a.core().term();
  ExpectRejected(a, Append({.term = term.value, .leader = "b"}), InvalidMessage::kSecondLeader);
  a.Wait(200ms);
  ASSERT_NE(a.core().role(), Role::kLeader);
  ASSERT_EQ(a.core().term(), term);
  ExpectRejected(a, Append({.term = term.value, .leader = "b"}), InvalidMessage::kSecondLeader);
}

TEST(InvalidMessages, ADifferentCommandAtTheSameTermAndIndexIsRejected) {
  auto a = WithCommitted();
  Request other = Append({.term = 2, .prev = "1:2", .entries = "1:3"});
  std::get<AppendRequest>(other).entries[0].data = Bytes("another command");
  ExpectRejected(a, other, InvalidMessage::kConflictingEntry);
  EXPECT_EQ(a.Ask(Append({.term = 3, .leader = "c", .prev = "1:3", .entries = "3:4"})), Accept(3));
  ExpectRejected(a, Append({.term = 3, .leader = "c", .prev = "1:3", .entries = "2:4"}),
                 InvalidMessage::kConflictingEntry);
}

TEST(InvalidMessages, MessagesFromNonMembersAreRejected) {
  auto a = Follower({.log = "1:1"});
  for (const NodeId& non_member : {NodeId("z"), NodeId("a"), NodeId()}) {
    ExpectRejected(a, RequestVote({.term = 7, .candidate = non_member, .last = "1:1"}), InvalidMessage::kNonMember);
    ExpectRejected(a, RequestPreVote({.term = 7, .candidate = non_member, .last = "1:1"}), InvalidMessage::kNonMember);
    ExpectRejected(a, Append({.term = 7, .leader = non_member}), InvalidMessage::kNonMember);
  }
  EXPECT_EQ(AnswerIn(a.outbox)->rejected, "a rejects z: not a member of this cluster");
}

TEST(InvalidMessages, NumbersThatWouldOverflowAreRejected) {
  auto a = WithCommitted();
  for (const uint64_t huge : {UINT64_MAX, UINT64_MAX - 1, (uint64_t{1} << 62) + 1}) {
    const std::string end = "1:" + std::to_string(huge);
    ExpectRejected(a, RequestVote({.term = huge}), InvalidMessage::kOutOfRange);
    ExpectRejected(a, RequestPreVote({.term = huge}), InvalidMessage::kOutOfRange);
    ExpectRejected(a, RequestVote({.term = 2, .last = end}), InvalidMessage::kOutOfRange);
    ExpectRejected(a, Append({.term = huge}), InvalidMessage::kOutOfRange);
    ExpectRejected(a, Append({.term = 1, .prev = end}), InvalidMessage::kOutOfRange);
  }
}

TEST(InvalidMessages, AHugeCommitIndexCommitsOnlyWhatTheAppendProves) {
  auto a = WithCommitted();
  EXPECT_EQ(a.Ask(Append({.term = 1, .prev = "1:2", .commit = UINT64_MAX})), Accept(1));
  EXPECT_EQ(a.core().commit(), Index{2});
}

TEST(InvalidMessages, ImpossibleLogPositionsAreRejected) {
  auto a = WithCommitted();
  ExpectRejected(a, RequestVote({.term = 5, .last = "5:9"}), InvalidMessage::kMalformed);
  ExpectRejected(a, RequestVote({.term = 5, .last = "0:9"}), InvalidMessage::kMalformed);
  ExpectRejected(a, RequestVote({.term = 5, .last = "4:0"}), InvalidMessage::kMalformed);
  ExpectRejected(a, Append({.term = 5, .prev = "1:3", .entries = "5:4", .leader_last = 3}), InvalidMessage::kMalformed);
  Request odd = Append({.term = 1, .prev = "1:3", .entries = "1:4"});
  for (const int32_t type : {-1, 256}) {
    std::get<AppendRequest>(odd).entries[0].type = static_cast<EntryType>(type);
    ExpectRejected(a, odd, InvalidMessage::kMalformed);
  }
}

TEST(InvalidMessages, AReplyWithAnImpossibleTermDoesNotDeposeTheLeader) {
  auto a = Leader();
  const Term term = a.core().term();
  for (const Call& call : a.TakeCalls()) a.Answer(call, Reject({.term = UINT64_MAX}));
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_EQ(a.core().term(), term);
  EXPECT_THAT(InvalidMessages(a), testing::Each(InvalidMessage::kOutOfRange));
  a.Wait(50ms);
  EXPECT_FALSE(a.TakeCallsTo("b").empty()) << "the leader still sends appends to b";
}

TEST(InvalidMessages, AVoteReplyToAnAppendCountsAsAFailedCall) {
  auto a = Leader();
  a.AnswerFrom("b", Granted(a.core().term().value));
  EXPECT_EQ(InvalidMessages(a), std::vector<InvalidMessage>{InvalidMessage::kUnexpectedReply});
  for (int i = 0; i < 10; ++i) {
    a.Wait(50ms);
    a.AnswerFrom("c", Accept(a.core().term().value));
  }
  a.AnswerFrom("b", Accept(a.core().term().value));
  EXPECT_EQ(a.core().progress().at("b").match(), Index{1});
}

TEST(InvalidMessages, AnAppendReplyToAVoteRequestIsNoVote) {
  auto a = Follower();
  a.TimeOut();
  ASSERT_EQ(a.core().role(), Role::kPreCandidate);
  a.AnswerFrom("b", Accept(a.core().term().value));
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
  EXPECT_EQ(InvalidMessages(a), std::vector<InvalidMessage>{InvalidMessage::kUnexpectedReply});
}

TEST(InvalidMessages, ANodeInTheLastPossibleTermDoesNotCampaign) {
  auto a = Follower({.term = kMaxTerm.value});
  EXPECT_EQ(a.core().next_deadline(), kNever);
  EXPECT_EQ(a.Ask(Append({.term = kMaxTerm.value, .entries = "1:1"})), Accept(kMaxTerm.value));
}

// After a corrupt log is repaired, its last entry may have a higher term than the node's saved current term. The node
// must adopt the entry's term. It must not vote in that term, because it may have voted already and lost the record.
TEST(InvalidMessages, ALogWithALaterTermRaisesTheTermAndUsesUpItsVote) {
  auto a = Follower({.log = "1:1 5:2", .term = 3});
  EXPECT_EQ(a.core().term(), Term{5});
  EXPECT_EQ(a.Ask(RequestVote({.term = 5, .candidate = "b", .last = "4:9"})), Denied(5));
  EXPECT_EQ(a.Ask(RequestVote({.term = 6, .candidate = "b", .last = "5:2"})), Granted(6));
}

}  // namespace
}  // namespace raftly
