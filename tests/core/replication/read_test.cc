// Tests linearizable reads that need no log entry (Raft thesis, §6.4).
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Returns a leader that has committed the first entry of its term. All its calls are answered.
DrivenNode ReadyLeader(const NodeSetup& start = {}) {
  auto a = Leader(start);
  a.FinishWrites();
  for (const Call& call : a.TakeCalls()) a.Answer(call, Accept(a.core().term().value));
  a.outcomes.clear();
  return a;
}

std::vector<RequestId> Readables(const DrivenNode& a) {
  std::vector<RequestId> ids;
  for (const RequestOutcome& outcome : a.outcomes) {
    if (const auto* readable = std::get_if<ReadReady>(&outcome)) ids.push_back(readable->id);
  }
  return ids;
}

TEST(Read, Thesis6_4_AQuorumConfirmsTheLeaderFirst) {
  auto a = ReadyLeader();
  const RequestId read = a.Read();
  EXPECT_TRUE(Readables(a).empty());
  a.AnswerFrom("b", Accept(1));
  ASSERT_EQ(Readables(a), (std::vector{read}));
  EXPECT_EQ(std::get<ReadReady>(a.outcomes.back()).at_least, Index{1});

  auto careless = ReadyLeader({.protections = Without(&Protections::read_confirmation)});
  careless.Read();
  EXPECT_EQ(Readables(careless).size(), 1u) << "another node may already lead";
}

TEST(Read, Thesis6_4_WaitsUntilAnEntryOfTheLeadersTermIsCommitted) {
  auto a = Leader({.log = "1:1 1:2"});
  const RequestId read = a.Read();
  a.Wait(50ms);
  const auto calls = a.TakeCallsTo("b");
  // Acknowledge only the heartbeats, so that the leader's no-op entry stays uncommitted.
  for (const Call& call : calls) {
    if (AppendIn(call).entries.empty()) a.Answer(call, Accept(2));
  }
  EXPECT_TRUE(Readables(a).empty());
  a.FinishWrites();
  a.Answer(calls[0], Accept(2));
  ASSERT_EQ(Readables(a), (std::vector{read}));
  EXPECT_EQ(std::get<ReadReady>(a.outcomes.back()).at_least, Index{3});
}

TEST(Read, RepliesToEarlierCallsConfirmNothing) {
  auto a = ReadyLeader();
  a.Propose();
  const auto earlier = a.TakeCallsTo("b").at(0);
  a.Read();
  a.Answer(earlier, Accept(1));
  EXPECT_TRUE(Readables(a).empty());
}

TEST(Read, OneRoundConfirmsAllWaitingReads) {
  auto a = ReadyLeader();
  a.Read();
  a.Read();
  a.Read();
  EXPECT_EQ(a.TakeCallsTo("c").size(), 1u) << "one round at a time";
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(Readables(a).size(), 1u);
  EXPECT_EQ(a.TakeCallsTo("c").size(), 1u) << "one round for all reads that arrived during the first";
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(Readables(a).size(), 3u);
}

TEST(Read, AReadThatArrivesDuringARoundNeedsTheNextOne) {
  auto a = ReadyLeader();
  const RequestId first = a.Read();
  const auto round = a.TakeCallsTo("b").at(0);
  a.Read();
  a.Answer(round, Accept(1));
  EXPECT_EQ(Readables(a), (std::vector{first}));
}

TEST(Read, TheReplyToAnAppendConfirmsAsWell) {
  auto a = ReadyLeader();
  const RequestId read = a.Read();
  a.TakeCalls();  // drops the heartbeats that were sent to confirm the read
  a.Propose();
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(Readables(a), (std::vector{read}));
}

TEST(Read, TheNextHeartbeatReplacesALostRound) {
  auto a = ReadyLeader();
  const RequestId read = a.Read();
  a.TakeCalls();
  a.Wait(50ms);
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(Readables(a), (std::vector{read}));
}

TEST(Read, ARejectedAppendInTheSameTermConfirmsAsWell) {
  auto a = ReadyLeader();
  const RequestId read = a.Read();
  a.AnswerFrom("b", Reject({.retry_at = 1}));
  EXPECT_EQ(Readables(a), (std::vector{read}));
}

TEST(Read, AFailedCallConfirmsNothing) {
  auto a = ReadyLeader();
  a.Read();
  a.AnswerFrom("b", kNoAnswer);
  a.AnswerFrom("c", kNoAnswer);
  EXPECT_TRUE(Readables(a).empty());
}

TEST(Read, FiveServersNeedTwoAnswers) {
  auto a = ReadyLeader({.servers = 5});
  a.Read();
  a.AnswerFrom("b", Accept(1));
  EXPECT_TRUE(Readables(a).empty());
  a.AnswerFrom("c", Accept(1));
  EXPECT_EQ(Readables(a).size(), 1u);
}

TEST(Read, IsRejectedWhenTheLeaderIsDeposed) {
  auto a = ReadyLeader();
  const RequestId read = a.Read();
  a.AnswerFrom("b", Reject({.term = 5}));
  ASSERT_EQ(a.outcomes.size(), 1u);
  EXPECT_EQ(std::get<Rejected>(a.outcomes[0]).id, read);
}

TEST(Read, IsRejectedWhenTheLeaderLosesItsQuorum) {
  auto a = ReadyLeader();
  a.Read();
  a.Wait(150ms);
  ASSERT_EQ(a.outcomes.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<Rejected>(a.outcomes[0]));
}

TEST(Read, IsRejectedByAFollowerWithTheNameOfTheLeader) {
  auto a = Follower();
  a.Ask(Append({.term = 1, .leader = "b"}));
  a.Read();
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).leader_hint, "b");
}

TEST(Read, ASingleNodeNeedsNoConfirmation) {
  auto a = ReadyLeader({.servers = 1});
  a.Read();
  EXPECT_EQ(Readables(a).size(), 1u);
}

TEST(Read, NoRoundStartsWithoutWaitingReads) {
  auto a = ReadyLeader();
  a.Read();
  a.AnswerFrom("b", Accept(1));
  a.TakeCalls();
  a.AnswerFrom("c", Accept(1));
  EXPECT_TRUE(a.TakeCalls().empty()) << "a reply must not cause another call";
}

TEST(Read, WaitingForTheNoOpDoesNotCauseRepeatedRounds) {
  auto a = Leader();
  a.Read();
  size_t calls = 0;
  for (int i = 0; i < 100; ++i) {
    for (const Call& call : a.TakeCallsTo("b")) {
      ++calls;
      if (AppendIn(call).entries.empty()) a.Answer(call, Accept(1));
    }
  }
  EXPECT_LE(calls, 3u);
}

// ---- Reads on a follower, which asks the leader ---------------------------------------------------------------------

DrivenNode QuietFollowerOfB(const NodeSetup& start = {}) {
  auto a = Follower(start);
  a.Ask(Append({.term = 1, .leader = "b"}));
  a.outbox.clear();
  return a;
}

std::optional<Reply> CommittedUpTo(uint64_t index) { return ReadIndexReply{.term = {1}, .commit = Index{index}}; }
const std::optional<Reply> kDoesNotLead = ReadIndexReply{.term = {1}, .commit = {}};

std::vector<Call> Questions(DrivenNode& a) {
  std::vector<Call> questions = a.TakeCalls();
  std::erase_if(questions, [](const Call& call) { return !std::holds_alternative<ReadIndexRequest>(call.request); });
  return questions;
}

TEST(ReadAtAFollower, Thesis6_4_IsSafeAtTheCommitIndexThatTheLeaderReports) {
  auto a = QuietFollowerOfB();
  const RequestId read = a.Read(true);
  const auto asked = Questions(a);
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].to, "b");
  a.Answer(asked[0], CommittedUpTo(7));
  ASSERT_EQ(Readables(a), (std::vector{read}));
  EXPECT_EQ(std::get<ReadReady>(a.outcomes.back()).at_least, Index{7}) << "the follower has none of these entries yet";
}

TEST(ReadAtAFollower, Thesis6_4_IsNotConfirmedByTheReplyToAnEarlierRequest) {
  auto a = QuietFollowerOfB();
  const RequestId first = a.Read(true);
  const auto asked = Questions(a);
  const RequestId second = a.Read(true);
  const RequestId third = a.Read(true);
  EXPECT_TRUE(Questions(a).empty()) << "one request at a time";
  a.Answer(asked.at(0), CommittedUpTo(7));
  EXPECT_EQ(Readables(a), (std::vector{first})) << "entry 8 may have been acknowledged before the other reads started";
  const auto next = Questions(a);
  ASSERT_EQ(next.size(), 1u) << "one request for both reads";
  a.Answer(next[0], CommittedUpTo(8));
  EXPECT_EQ(Readables(a), (std::vector{first, second, third}));
}

TEST(ReadAtAFollower, TheLeaderIsAskedAgainIfNoReplyArrives) {
  auto a = QuietFollowerOfB({.timings = {.election_timeout = 10s, .heartbeat = 50ms}});
  const RequestId first = a.Read(true);
  const auto asked = Questions(a);
  const RequestId second = a.Read(true);
  a.Wait(199ms);
  EXPECT_TRUE(Questions(a).empty());
  a.Wait(1ms);
  const auto again = Questions(a);
  ASSERT_EQ(again.size(), 1u);
  a.Answer(asked.at(0), CommittedUpTo(3));
  EXPECT_EQ(Readables(a), (std::vector{first})) << "a late reply still confirms the read that it was requested for";
  a.Answer(again[0], CommittedUpTo(4));
  EXPECT_EQ(Readables(a), (std::vector{first, second}));
  a.Wait(1s);
  EXPECT_TRUE(Questions(a).empty()) << "no read is waiting any more";
}

TEST(ReadAtAFollower, IsRejectedWithoutAHintIfTheAskedNodeDoesNotLead) {
  auto a = QuietFollowerOfB();
  for (const auto& reply : {kDoesNotLead, kNoAnswer}) {
    a.Read(true);
    a.Answer(Questions(a).at(0), reply);
    ASSERT_TRUE(std::holds_alternative<Rejected>(a.outcomes.back()));
    EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).leader_hint, "") << "asking b again would not help";
  }
}

TEST(ReadAtAFollower, IsRejectedWhenTheLeaderTimesOut) {
  auto a = QuietFollowerOfB();
  const RequestId read = a.Read(true);
  a.Wait(400ms);  // the follower's election timeout passes, and it campaigns
  ASSERT_FALSE(a.outcomes.empty());
  EXPECT_EQ(std::get<Rejected>(a.outcomes.front()).id, read);
  a.outcomes.clear();
  a.Read(true);
  EXPECT_TRUE(std::holds_alternative<Rejected>(a.outcomes.at(0))) << "there is no leader to ask";
}

TEST(ReadAtAFollower, AfterAChangeOfLeaderTheNewLeaderIsAsked) {
  auto a = QuietFollowerOfB();
  a.Read(true);
  const Call asked = Questions(a).at(0);
  a.Receive(Append({.term = 2, .leader = "c"}));
  EXPECT_TRUE(std::holds_alternative<Rejected>(a.outcomes.at(0)));
  a.FinishWrites();
  const RequestId again = a.Read(true);
  const auto next = Questions(a);
  ASSERT_EQ(next.size(), 1u);
  EXPECT_EQ(next[0].to, "c");
  a.Answer(asked, CommittedUpTo(3));
  EXPECT_TRUE(Readables(a).empty()) << "the reply of the old leader is older than the read";
  a.Answer(next[0], ReadIndexReply{.term = {2}, .commit = Index{4}});
  EXPECT_EQ(Readables(a), (std::vector{again}));
}

TEST(ReadAtAFollower, AReplyWithAHigherTermConfirmsTheReadAndThenRaisesTheTerm) {
  auto a = QuietFollowerOfB();
  const RequestId read = a.Read(true);
  a.Answer(Questions(a).at(0), ReadIndexReply{.term = {5}, .commit = Index{3}});
  EXPECT_EQ(Readables(a), (std::vector{read}));
  EXPECT_EQ(a.core().term(), Term{5});
}

// ---- Read requests from followers, on the leader --------------------------------------------------------------------

const Request kReadIndex = ReadIndexRequest{.from = "c", .term = {1}};

std::optional<Index> IndexIn(const std::vector<Message>& messages) {
  const auto answer = AnswerIn(messages);
  return answer && answer->reply ? std::get<ReadIndexReply>(*answer->reply).commit : std::nullopt;
}

TEST(ReadForAFollower, Thesis6_4_AQuorumConfirmsTheLeaderFirst) {
  auto a = ReadyLeader({.servers = 5});
  a.Receive(kReadIndex);
  EXPECT_FALSE(AnswerIn(a.outbox));
  a.AnswerFrom("b", Accept(1));
  EXPECT_FALSE(AnswerIn(a.outbox));
  a.AnswerFrom("d", Accept(1));
  EXPECT_EQ(IndexIn(a.outbox), Index{1});
}

TEST(ReadForAFollower, InAClusterOfThreeTheAskingFollowerCompletesTheQuorum) {
  auto a = ReadyLeader();
  a.Receive(kReadIndex);
  EXPECT_EQ(IndexIn(a.outbox), Index{1});
  EXPECT_TRUE(a.TakeCallsTo("b").empty()) << "no other node must confirm the leader";
}

TEST(ReadForAFollower, TheAskingFollowerLearnsImmediatelyThatAnEntryIsCommitted) {
  auto a = ReadyLeader();
  a.Propose();
  const Call append = a.TakeCallsTo("c").at(0);
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  ASSERT_EQ(a.core().commit(), Index{2});
  a.Receive(kReadIndex);
  EXPECT_TRUE(a.TakeCallsTo("c").empty()) << "c may not have the entry yet";
  a.Answer(append, Accept(1));
  const auto response = a.TakeCallsTo("c");
  ASSERT_EQ(response.size(), 1u) << "sent immediately, not with the next heartbeat";
  EXPECT_EQ(AppendIn(response[0]).commit, Index{2});
  a.Answer(response[0], Accept(1));
  a.Receive(kReadIndex);
  EXPECT_TRUE(a.TakeCallsTo("c").empty()) << "c already knows the commit index";
}

// Returns the commit index of each append that the leader has sent to the peer, and lets the peer accept them.
std::vector<uint64_t> CommitsSentTo(DrivenNode& leader, const NodeId& peer) {
  std::vector<uint64_t> commits;
  for (const Call& call : leader.TakeCallsTo(peer)) {
    commits.push_back(AppendIn(call).commit.value);
    leader.Answer(call, Accept(leader.core().term().value));
  }
  return commits;
}

TEST(CommitNotice, OnlyAFollowerThatHasServedAReadLearnsOfLaterCommitsAtOnce) {
  auto a = ReadyLeader();
  a.Receive(kReadIndex);
  CommitsSentTo(a, "c");
  for (uint64_t index = 2; index < 5; ++index) {
    a.Propose();
    a.FinishWrites();
    EXPECT_EQ(CommitsSentTo(a, "c"), std::vector{index - 1});
    EXPECT_EQ(CommitsSentTo(a, "c"), std::vector{index});
    EXPECT_TRUE(CommitsSentTo(a, "c").empty());
    EXPECT_EQ(CommitsSentTo(a, "b"), std::vector{index - 1});
    EXPECT_TRUE(CommitsSentTo(a, "b").empty());
  }
}

TEST(CommitNotice, FollowerOrLearnerThatAcknowledgesAfterTheCommitGetsItThen) {
  for (const char* members : {"abc", "ab+c"}) {
    auto a = ReadyLeader({.servers = members[2] == '+' ? 2u : 3u});
    if (members[2] == '+') a.ProposeMembers(members);
    for (int round = 0; round < 3; ++round) {
      a.FinishWrites();
      for (const char* peer : {"b", "c"}) CommitsSentTo(a, peer);
    }
    a.Receive(ReadIndexRequest{.from = "c", .term = {members[2] == '+' ? 0u : 1u}});
    for (const char* peer : {"b", "c", "c"}) CommitsSentTo(a, peer);
    a.Propose();
    a.FinishWrites();
    CommitsSentTo(a, "b");
    const uint64_t commit = a.core().commit().value;
    ASSERT_EQ(commit, a.core().log().last().index.value);
    EXPECT_EQ(CommitsSentTo(a, "c"), std::vector{commit - 1}) << members;
    EXPECT_EQ(CommitsSentTo(a, "c"), std::vector{commit}) << members;
  }
}

TEST(CommitNotice, NoneIsSentWhileAppendsFollowEachOther) {
  auto a = ReadyLeader();
  a.Receive(kReadIndex);
  CommitsSentTo(a, "c");
  a.Propose();
  const Call first = a.TakeCallsTo("c").at(0);
  a.Propose();
  a.FinishWrites();
  a.Answer(first, Accept(1));
  ASSERT_EQ(a.core().commit(), Index{2});
  for (const Call& call : a.TakeCallsTo("c")) EXPECT_FALSE(AppendIn(call).entries.empty());
}

TEST(ReadForAFollower, ARequestInAnEarlierTermConfirmsNothing) {
  auto a = ReadyLeader({.log = "1:1"});
  ASSERT_EQ(a.core().term(), Term{2});
  a.Receive(kReadIndex);
  EXPECT_FALSE(AnswerIn(a.outbox));
  a.AnswerFrom("b", Accept(2));
  EXPECT_EQ(IndexIn(a.outbox), Index{2});
}

TEST(ReadForAFollower, ARequestInALaterTermIsAnsweredWithoutACommitIndex) {
  auto a = ReadyLeader();
  a.Receive(ReadIndexRequest{.from = "c", .term = {2}});
  const auto answer = AnswerIn(a.outbox);
  ASSERT_TRUE(answer && answer->reply);
  EXPECT_EQ(std::get<ReadIndexReply>(*answer->reply).commit, std::nullopt);
}

TEST(ReadForAFollower, Thesis6_4_WaitsUntilAnEntryOfTheLeadersTermIsCommitted) {
  auto a = Leader({.log = "1:1 1:2"});
  const auto appends = a.TakeCallsTo("b");
  a.Receive(ReadIndexRequest{.from = "c", .term = {2}});
  EXPECT_FALSE(AnswerIn(a.outbox)) << "1:2 may be committed, but the new leader does not know that yet";
  a.AnswerFrom("b", Accept(2));
  EXPECT_FALSE(AnswerIn(a.outbox));
  a.FinishWrites();
  a.Answer(appends.at(0), Accept(2));
  EXPECT_EQ(IndexIn(a.outbox), Index{3});
}

TEST(ReadForAFollower, ARequestThatArrivesDuringARoundNeedsTheNextOne) {
  auto a = ReadyLeader({.servers = 5});
  a.Read();
  const auto round = a.TakeCalls();
  a.Receive(kReadIndex);
  for (const Call& call : round) a.Answer(call, Accept(1));
  EXPECT_FALSE(AnswerIn(a.outbox));
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("d", Accept(1));
  EXPECT_EQ(IndexIn(a.outbox), Index{1});
}

TEST(ReadForAFollower, AFollowerRepliesThatItDoesNotLead) {
  auto a = QuietFollowerOfB();
  const auto reply = a.Ask(kReadIndex);
  ASSERT_TRUE(reply);
  EXPECT_EQ(std::get<ReadIndexReply>(*reply).commit, std::nullopt);
}

TEST(ReadForAFollower, ADeposedLeaderRepliesThatItDoesNotLead) {
  auto a = ReadyLeader({.servers = 5});
  a.Receive(kReadIndex);
  a.TakeCalls();
  a.outbox.clear();
  a.Receive(Append({.term = 3, .leader = "b", .leader_last = 9}));
  a.FinishWrites();
  const auto answered = std::count_if(a.outbox.begin(), a.outbox.end(), [](const Message& message) {
    const auto* answer = std::get_if<Answer>(&message);
    const auto* reply = answer != nullptr && answer->reply ? std::get_if<ReadIndexReply>(&*answer->reply) : nullptr;
    return reply != nullptr && !reply->commit && reply->term == Term{3};
  });
  EXPECT_EQ(answered, 1);
}

TEST(ReadForAFollower, ANonMemberIsRejected) {
  auto a = ReadyLeader();
  a.outbox.clear();
  const Output output = a.Receive(ReadIndexRequest{.from = "z"});
  ASSERT_EQ(output.send.size(), 1u);
  EXPECT_NE(std::get<Answer>(output.send[0]).rejected, "");
}

}  // namespace
}  // namespace raftly
