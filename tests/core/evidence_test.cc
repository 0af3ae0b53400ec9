// Tests fast failover. A follower may get a hint that the leader's process has died (PeerFailureSuspected). The
// follower then starts a pre-vote before its election timeout, and grants votes even if it recently heard from the
// leader. A wrong hint must not depose a live leader.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

DrivenNode FollowerOfB(const NodeSetup& start = {.term = 1}) {
  DrivenNode a = Follower(start);
  a.Ask(Append({.term = 1, .leader = "b"}));
  a.events.clear();
  return a;
}

TEST(Evidence, SuspectedLeaderFailureStartsAPreVoteAlmostImmediately) {
  auto a = FollowerOfB();
  EXPECT_GE(a.until_deadline(), 150ms);
  a.Step(PeerFailureSuspected{"b"});
  EXPECT_LE(a.until_deadline(), Limits{}.peer_failure_jitter);
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
  EXPECT_EQ(a.core().term(), Term{1}) << "a pre-vote does not raise the term";
  const auto started = EventsOfType<ElectionStarted>(a.events);
  ASSERT_EQ(started.size(), 1u);
  EXPECT_EQ(started[0].reason, ElectionReason::kLeaderFailureSuspected);
  EXPECT_EQ(started[0].last_leader, "b");
  a.AnswerFrom("c", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
}

// Two followers may detect the leader's death at the same moment. Each waits for a random time, so that they do not
// campaign at once and split the votes.
TEST(Evidence, DelayBeforeThePreVoteIsRandom) {
  std::set<Duration> waits;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    auto a = FollowerOfB({.term = 1, .seed = seed});
    a.Step(PeerFailureSuspected{"b"});
    waits.insert(a.until_deadline());
  }
  EXPECT_GT(waits.size(), 15u);
}

TEST(Evidence, EvidenceAboutANodeOtherThanTheLeaderIsIgnored) {
  auto a = FollowerOfB();
  const Time deadline = a.core().next_deadline();
  a.Step(PeerFailureSuspected{"c"});
  a.Step(PeerFailureSuspected{"non_member"});
  a.Step(PeerFailureSuspected{""});
  EXPECT_EQ(a.core().next_deadline(), deadline);
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Denied(1));

  auto leader = Leader({.log = "1:1"});
  const Time before = leader.core().next_deadline();
  leader.Step(PeerFailureSuspected{"b"});
  leader.Step(PeerFailureSuspected{"a"});
  EXPECT_EQ(leader.core().next_deadline(), before);
  EXPECT_EQ(leader.core().role(), Role::kLeader);
}

TEST(Evidence, OnlyANodeWithEvidenceGrantsVotesDespiteARecentHeartbeat) {
  auto suspecting = FollowerOfB(), unsuspecting = FollowerOfB();
  suspecting.Step(PeerFailureSuspected{"b"});
  EXPECT_EQ(suspecting.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Granted(1));
  EXPECT_EQ(suspecting.Ask(RequestVote({.term = 2, .candidate = "c"})), Granted(2));
  EXPECT_EQ(unsuspecting.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Denied(1));
  EXPECT_EQ(unsuspecting.Ask(RequestVote({.term = 2, .candidate = "c"})), Denied(1));
}

// A node suspects that the leader is dead, but its pre-vote is refused. It must still grant another node's pre-vote.
TEST(Evidence, ANodeThatLostAPreVoteStillGrantsOneToAnother) {
  auto a = FollowerOfB();
  a.Step(PeerFailureSuspected{"b"});
  a.TimeOut();
  a.AnswerFrom("c", Denied(1));
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Granted(1));
}

TEST(Evidence, GrantingPreVotesDelaysTheOwnCampaignButNotForever) {
  auto a = FollowerOfB();
  a.Step(PeerFailureSuspected{"b"});
  for (int i = 0; i < 100; ++i) {
    a.Ask(RequestPreVote({.term = 2, .candidate = "c"}));
    if (a.core().role() != Role::kFollower) return;
    EXPECT_LE(a.until_deadline(), 150ms);
    if (i == 0) {
      EXPECT_GE(a.until_deadline(), Limits{}.peer_failure_jitter);
    }
    a.Wait(5ms);
  }
  FAIL() << "repeated pre-vote requests must not keep a node from campaigning";
}

TEST(Evidence, OfTwoSimultaneousPreCandidatesOneWins) {
  VirtualCluster cluster({.protections = ProtectionsUnderTest()});
  cluster.Elect("a");
  cluster.Isolate("a");
  for (const NodeId name : {"b", "c"}) {
    cluster[name].Step(PeerFailureSuspected{"a"});
    cluster[name].TimeOut();
    EXPECT_EQ(cluster[name].core().role(), Role::kPreCandidate);
  }
  cluster.RunUntilIdle();
  EXPECT_EQ(cluster.leader(), "b");
  EXPECT_EQ(cluster["b"].core().term(), Term{2});
}

TEST(Evidence, ANodeThatYieldedRetriesSoonIfTheOtherDoesNotCampaign) {
  DrivenNode c = Follower({.self = "c", .term = 1});
  c.Ask(Append({.term = 1, .leader = "a"}));
  c.Step(PeerFailureSuspected{"a"});
  c.TimeOut();
  const auto asked = c.TakeCallsTo("b");
  EXPECT_EQ(c.Ask(RequestPreVote({.term = 2, .candidate = "b"})), Granted(1));
  c.Answer(asked.at(0), Granted(1));
  EXPECT_EQ(c.core().role(), Role::kPreCandidate) << "c yields to b";
  EXPECT_LE(c.until_deadline(), 2 * Limits{}.peer_failure_jitter);
  c.TimeOut();
  c.AnswerFrom("b", Granted(1));
  EXPECT_EQ(c.core().role(), Role::kCandidate);
}

TEST(Evidence, AMessageFromTheLeaderInvalidatesTheEvidence) {
  auto a = FollowerOfB();
  a.Step(PeerFailureSuspected{"b"});
  a.Ask(Append({.term = 1, .leader = "b"}));
  EXPECT_GE(a.until_deadline(), 150ms);
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Denied(1));
}

// A firewall closes the connections of one follower, which therefore wrongly suspects that the leader is dead.
TEST(Evidence, FalseEvidenceDoesNotDeposeTheLeader) {
  VirtualCluster cluster({.protections = ProtectionsUnderTest()});
  cluster.Elect("a");
  for (int i = 0; i < 10; ++i) {
    cluster["c"].Step(PeerFailureSuspected{"a"});
    cluster.Collect();
    cluster.Wait(60ms);
    ASSERT_EQ(cluster["a"].core().role(), Role::kLeader);
    ASSERT_EQ(cluster["a"].core().term(), Term{1});
    ASSERT_EQ(cluster["c"].core().leader(), "a") << "c still follows the leader";
  }
}

TEST(Evidence, EvidenceStartsAPreVoteEvenIfPreVotesAreSwitchedOff) {
  auto a = FollowerOfB({.term = 1, .protections = Without(&Protections::pre_vote)});
  a.Step(PeerFailureSuspected{"b"});
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kCandidate) << "the next campaign obeys the switch and skips the pre-vote";
}

TEST(Evidence, ANodeWithAFullDiskDoesNotCampaignButVotes) {
  auto full = FollowerOfB();
  full.Step(SpaceChanged{DiskSpace::kReserve});
  const Time deadline = full.core().next_deadline();
  full.Step(PeerFailureSuspected{"b"});
  EXPECT_EQ(full.core().next_deadline(), deadline);
  EXPECT_EQ(full.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Granted(1)) << "it votes for other nodes";
}

TEST(Evidence, TheFirstNodeToCampaignWins) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    VirtualCluster cluster({.seed = seed, .protections = ProtectionsUnderTest()});
    cluster.Elect("a");
    cluster.Isolate("a");
    cluster["b"].Step(PeerFailureSuspected{"a"});
    cluster["c"].Step(PeerFailureSuspected{"a"});
    cluster.Collect();
    const NodeId first = cluster["b"].until_deadline() < cluster["c"].until_deadline() ? "b" : "c";
    EXPECT_LE(cluster[first].until_deadline(), Limits{}.peer_failure_jitter);
    cluster.TimeOut(first);
    cluster.RunUntilIdle();
    EXPECT_EQ(cluster.leader(), first) << seed;
    EXPECT_EQ(cluster[first].core().term(), Term{2});
  }
}

}  // namespace
}  // namespace raftly
