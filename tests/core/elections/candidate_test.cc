// Tests candidates: when they start an election, vote for themselves, win and lose (§5.2).
#include <gtest/gtest.h>

#include <chrono>
#include <set>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

DrivenNode Candidate(NodeSetup start = {}) {
  start.protections.pre_vote = false;
  DrivenNode node(start);
  node.TimeOut();
  return node;
}

TEST(Election, Sec5_2_TimeoutsAreRandomInOneToTwoElectionTimeouts) {
  std::set<Duration> seen;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const Duration timeout = Follower({.seed = seed}).until_deadline();
    EXPECT_GE(timeout, 150ms);
    EXPECT_LT(timeout, 300ms);
    seen.insert(timeout);
  }
  EXPECT_GT(seen.size(), 190u);
  EXPECT_LT(*seen.begin(), 165ms) << "the whole range is used";
  EXPECT_GT(*seen.rbegin(), 285ms);
}

TEST(Election, Sec5_2_TimeoutsDependOnTheSeed) {
  EXPECT_EQ(Follower({.seed = 7}).until_deadline(), Follower({.seed = 7}).until_deadline());
  EXPECT_NE(Follower({.seed = 7}).until_deadline(), Follower({.seed = 8}).until_deadline());
}

TEST(Election, Sec5_2_EachElectionDrawsANewTimeout) {
  auto a = Candidate();
  const Duration first = a.until_deadline();
  a.TimeOut();
  EXPECT_NE(a.until_deadline(), first);
}

TEST(Election, Sec5_2_AHeartbeatRestartsTheTimer) {
  auto a = Follower();
  for (int i = 0; i < 100; ++i) {
    a.Wait(100ms);
    a.Ask(Append({.term = 1}));
  }
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(Election, Sec5_2_ACandidateRaisesItsTermAndVotesForItself) {
  auto a = Candidate({.log = "1:1 2:2"});
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  EXPECT_EQ(a.core().term(), Term{3});
  EXPECT_EQ(a.core().voted_for(), "a");
}

TEST(Election, Figure2_RequestVoteWaitsForTheCandidatesOwnVoteOnDisk) {
  auto a = Candidate({.log = "1:1 2:2"});
  EXPECT_TRUE(a.outbox.empty());
  a.FinishWrites();
  EXPECT_EQ(a.hard_state_on_disk(), (HardState{.term = {3}, .voted_for = "a"}));
  const auto calls = a.TakeCalls();
  ASSERT_EQ(calls.size(), 2u);
  EXPECT_EQ(VoteIn(calls[0]), (VoteRequest{.term = {3}, .candidate = "a", .last_log = PositionOf("2:2")}));

  auto hasty = Candidate({.protections = Without(&Protections::sync_before_send)});
  EXPECT_EQ(hasty.TakeCalls().size(), 2u) << "requests votes before its own vote is durable";
}

TEST(Election, Figure2_ItsOwnVoteCountsOnlyOnceItIsOnDisk) {
  auto a = Candidate({.servers = 1});
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

// Votes from peers can arrive before the candidate learns that its own vote is on disk (WriteDone). They must not be
// lost.
TEST(Election, Figure2_VotesThatArriveBeforeWriteDoneCountOnceItArrives) {
  auto a = Candidate({.log = "1:1"});
  a.StoreWrite();
  a.AnswerFrom("b", Granted(2));
  a.AnswerFrom("c", Granted(2));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

// A candidate may count its own vote only once that vote is on disk. Having stored a vote in an earlier term is not
// enough.
TEST(Election, Figure2_TheWriteOfAnEarlierElectionIsNotAVoteInThisOne) {
  auto a = Follower({.protections = Without(&Protections::pre_vote, &Protections::sync_before_send)});
  a.TimeOut();
  a.Receive(RequestVote({.term = 5}));
  a.TimeOut();
  ASSERT_EQ(a.core().term(), Term{5}) << "a does not campaign while its vote in term 5 is being written";
  a.FinishWrites();
  a.TimeOut();
  ASSERT_EQ(a.core().term(), Term{6});
  a.AnswerFrom("b", Granted(6));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(Election, ASlowDiskDelaysAnElectionButDoesNotPreventIt) {
  auto a = Follower({.servers = 1});
  a.Wait(1s);
  EXPECT_EQ(a.core().term(), Term{1});
  a.FinishWrite();
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(Election, Sec5_2_AMajorityWins) {
  auto a = Candidate({.servers = 5});
  a.FinishWrites();
  a.AnswerFrom("b", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.AnswerFrom("c", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(Election, Sec5_2_OneVoterCountsOnce) {
  auto a = Candidate({.servers = 5});
  a.FinishWrites();
  const auto calls = a.TakeCallsTo("b");
  a.Answer(calls[0], Granted(1));
  a.Answer(calls[0], Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

TEST(Election, AVoteOfAnEarlierElectionDoesNotCount) {
  auto a = Candidate();
  a.FinishWrites();
  const auto earlier = a.TakeCallsTo("b");
  a.TimeOut();
  a.FinishWrites();
  a.Answer(earlier[0], Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

TEST(Election, ADenialOrAFailedCallIsNoVote) {
  auto a = Candidate();
  a.FinishWrites();
  a.AnswerFrom("b", Denied(1));
  a.AnswerFrom("c", kNoAnswer);
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

TEST(Election, Sec5_1_AHigherTermInAReplyEndsTheCandidacy) {
  auto a = Candidate();
  a.FinishWrites();
  a.AnswerFrom("b", Denied(4));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().term(), Term{4});
  EXPECT_EQ(a.core().voted_for(), "");
}

TEST(Election, Sec5_2_ALeaderOfTheSameTermEndsTheCandidacy) {
  auto a = Candidate();
  a.FinishWrites();
  EXPECT_EQ(a.Ask(Append({.term = 1, .leader = "b"})), Accept(1));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().leader(), "b");
  EXPECT_EQ(a.core().voted_for(), "a") << "its vote in this term stays given";
}

TEST(Election, Sec5_2_ALeaderOfAnEarlierTermDoesNotEndTheCandidacy) {
  auto a = Candidate({.term = 3});
  EXPECT_EQ(a.Ask(Append({.term = 3, .leader = "b"})), Reject({.term = 4}));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

TEST(Election, Sec5_2_AfterASplitVoteTheCandidateCampaignsAgain) {
  auto a = Candidate();
  a.FinishWrites();
  a.AnswerFrom("b", Denied(1));
  a.AnswerFrom("c", Denied(1));
  a.TimeOut();
  EXPECT_EQ(a.core().term(), Term{2});
}

TEST(Election, Sec8_ANewLeaderAppendsANoOpAndSendsItImmediately) {
  auto a = Leader({.log = "1:1 2:2"});
  EXPECT_EQ(a.log(), "1:1 2:2 3:3");
  EXPECT_TRUE(a.core().log().At(Index{3}).data.empty());
  const auto calls = a.TakeCalls();
  ASSERT_EQ(calls.size(), 2u);
  EXPECT_EQ(Text(calls[0].request), "Append term 3, after 2:2 [3:3], commit 0");
}

TEST(Election, Sec5_2_ALeaderSendsEmptyAppendsAsHeartbeats) {
  auto a = Leader();
  a.TakeCalls();
  a.Wait(50ms);
  const auto calls = a.TakeCalls();
  ASSERT_EQ(calls.size(), 2u);
  EXPECT_TRUE(AppendIn(calls[0]).entries.empty());
}

TEST(Timings, NewTimingsApplyImmediately) {
  auto a = Follower();
  a.Step(TimingsChanged{{.election_timeout = 1000ms, .heartbeat = 100ms}});
  EXPECT_GE(a.until_deadline(), 1000ms);
  EXPECT_LT(a.until_deadline(), 2000ms);
  a.Step(TimingsChanged{{.election_timeout = 50ms, .heartbeat = 10ms}});
  EXPECT_LT(a.until_deadline(), 100ms);

  auto leader = Leader();
  leader.Step(TimingsChanged{{.election_timeout = 50ms, .heartbeat = 10ms}});
  EXPECT_LE(leader.until_deadline(), 10ms);
}

// The election timeout drops from 2000 ms to 50 ms when a follower's last reply is 400 ms old. That reply was recent
// enough under the old timeout, so the leader must not conclude that it has lost its quorum.
TEST(Timings, AShorterElectionTimeoutDoesNotDeposeALeaderInContactWithAQuorum) {
  auto a = Leader({.timings = {.election_timeout = 2000ms, .heartbeat = 500ms}});
  a.AnswerFrom("b", Accept(1));
  a.Wait(400ms);
  a.Step(TimingsChanged{{.election_timeout = 50ms, .heartbeat = 10ms}});
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(Determinism, EqualSeedAndInputsGiveEqualOutputs) {
  const auto run = [] {
    auto a = Leader({.servers = 5, .log = "1:1 1:2", .seed = 42});
    std::string text;
    for (int i = 0; i < 20; ++i) {
      a.Propose();
      a.FinishWrites();
      for (const Call& call : a.TakeCalls()) {
        text += call.to + Text(call.request) + "\n";
        if (call.to != "e") a.Answer(call, Accept(2));
      }
      a.Wait(30ms);
    }
    for (const CoreEvent& event : a.events) text += Text(event) + "\n";
    return text + Text(a.committed);
  };
  EXPECT_EQ(run(), run());
}

}  // namespace
}  // namespace raftly
