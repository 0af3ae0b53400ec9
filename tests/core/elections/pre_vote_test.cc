// Tests pre-votes: before an election, a node asks whether it could win (Raft thesis, §9.6).
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(PreVote, DoesNotChangeTheCandidatesTermOrVote) {
  auto a = Follower({.log = "1:1"});
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
  EXPECT_EQ(a.core().term(), Term{1});
  EXPECT_FALSE(a.disk_is_busy());
  const auto calls = a.TakeCalls();
  ASSERT_EQ(calls.size(), 2u);
  EXPECT_EQ(VoteIn(calls[0]),
            (VoteRequest{.term = {2}, .candidate = "a", .last_log = PositionOf("1:1"), .pre_vote = true}));

  auto rude = Follower({.log = "1:1", .protections = Without(&Protections::pre_vote)});
  rude.TimeOut();
  EXPECT_EQ(rude.core().term(), Term{2}) << "without pre-votes, it starts a real election immediately";
}

TEST(PreVote, DoesNotChangeTheVotersState) {
  auto a = Follower({.term = 1});
  const Time deadline = a.core().next_deadline();
  const Output output = a.Receive(RequestPreVote({.term = 9}));
  EXPECT_EQ(AnswerIn(output.send)->reply, Granted(1)) << "the reply contains the voter's own term";
  EXPECT_FALSE(output.write);
  EXPECT_EQ(a.core().term(), Term{1});
  EXPECT_EQ(a.core().voted_for(), "");
  EXPECT_EQ(a.core().next_deadline(), deadline);
}

TEST(PreVote, MayBeGrantedToSeveralCandidatesInOneTerm) {
  auto a = Follower({.term = 1});
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "b"})), Granted(1));
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Granted(1));
}

TEST(PreVote, AMajorityStartsTheElection) {
  auto a = Follower({.term = 1});
  a.TimeOut();
  a.AnswerFrom("b", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  EXPECT_EQ(a.core().term(), Term{2});
}

TEST(PreVote, GrantedPreVotesAreNotVotes) {
  auto a = Follower({.term = 1});
  a.TimeOut();
  a.AnswerFrom("b", Granted(1));
  a.FinishWrites();
  a.AnswerFrom("c", Denied(1));  // c rejects both of a's pending requests, the pre-vote and the vote
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

TEST(PreVote, ALatePreVoteGrantIsNotAVote) {
  auto a = Follower({.term = 1});
  a.TimeOut();
  const auto late = a.TakeCallsTo("c");
  a.AnswerFrom("b", Granted(1));
  a.FinishWrites();
  a.Answer(late[0], Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

TEST(PreVote, IsDeniedOnlyWhileTheLeaderIsAlive) {
  auto a = Follower({.term = 1});
  a.Ask(Append({.term = 1, .leader = "b"}));
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Denied(1));
  a.AdvanceClock(150ms);
  EXPECT_EQ(a.core().leader(), "b") << "b is still known as leader, but silent";
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Granted(1));
}

TEST(PreVote, AHigherTermInADenialIsAdopted) {
  auto a = Follower({.term = 1});
  a.TimeOut();
  a.AnswerFrom("b", Denied(6));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().term(), Term{6}) << "with a lower term it could never win";
}

TEST(PreVote, WithoutRepliesItIsRepeatedInTheSameTerm) {
  auto a = Follower({.term = 1});
  for (int i = 0; i < 10; ++i) a.TimeOut();
  EXPECT_EQ(a.core().term(), Term{1});
  EXPECT_EQ(VoteIn(a.TakeCalls().back()).term, Term{2});
}

TEST(PreVote, ANodeThatWasCutOffDoesNotDeposeTheLeader) {
  for (const bool pre_vote : {true, false}) {
    Protections protections;
    protections.pre_vote = pre_vote;
    // With stickiness, nodes reject vote requests while they have a live leader. Turn it off, so that this test shows
    // the effect of pre-vote alone.
    protections.stickiness = false;
    VirtualCluster cluster({.protections = protections});
    cluster.Elect("a");
    cluster.Isolate("c");
    cluster.Wait(1s);
    cluster.Heal();
    cluster.Wait(1s);
    EXPECT_EQ(cluster["a"].core().term() == Term{1}, pre_vote);
    EXPECT_EQ(cluster["c"].core().log().last().index, cluster["a"].core().log().last().index);
  }
}

}  // namespace
}  // namespace raftly
