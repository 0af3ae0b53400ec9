// Tests voting after a node has lost its data directory. The node has forgotten its votes, so it could vote twice in a
// term. Each data directory therefore has an id, and the node may not vote until the cluster configuration lists its
// new id.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(NewDirectory, WithoutTheProtectionANodeThatLostItsVoteVotesTwiceInOneTerm) {
  for (const bool protect : {false, true}) {
    auto a =
        Follower({.protections = protect ? ProtectionsUnderTest() : Without(&Protections::new_directory_cannot_vote)});
    EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
    a.LoseDirectory(/*joins=*/true);
    EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "c"})), protect ? Denied(1) : Granted(1)) << "two leaders";
  }
}

TEST(NewDirectory, NeitherGrantsVotesNorCampaigns) {
  auto a = Follower({.joins = true});
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 10, .last = "9:9"})), Denied(0));
  EXPECT_EQ(a.Ask(RequestVote({.term = 10, .last = "9:9"})), Denied(10));
  a.Ask(Append({.term = 10, .entries = "10:1=abc", .commit = 1}));
  a.Wait(10s);
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_TRUE(EventsOfType<ElectionStarted>(a.events).empty());
}

TEST(NewDirectory, RestartWithoutJoiningDoesNotGrantTheVote) {
  auto a = Follower({.joins = true});
  a.Ask(Append({.term = 1, .entries = "1:1", .commit = 0, .leader_last = 5}));
  ASSERT_FALSE(a.hard_state_on_disk().may_vote);
  RaftCore again({.self = "a", .peers = {"b", "c"}},
                 {.hard_state = a.hard_state_on_disk(), .entries = EntriesOf("1:1")}, 2, {});
  EXPECT_FALSE(again.may_vote());
  EXPECT_EQ(again.next_deadline(), kNever);
}

TEST(NewDirectory, MayVoteOnceTheConfigurationNamesIt) {
  auto a = Follower({.joins = true});
  a.Ask(Append({.term = 1, .entries = "1:1=abc", .commit = 1}));
  a.Step(VotingRightChanged{true});
  a.FinishWrites();
  EXPECT_TRUE(a.hard_state_on_disk().may_vote);
  EXPECT_EQ(EventsOfType<VotingRightGranted>(a.events).size(), 1u);
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .candidate = "c", .last = "1:9"})), Denied(1)) << "a leader is alive";
  a.AdvanceClock(150ms);
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .candidate = "c", .last = "1:9"})), Granted(2));
  EXPECT_LT(a.until_deadline(), 300ms) << "and it may campaign";
}

TEST(NewDirectory, LosesTheVoteWhenTheConfigurationNamesAnotherOne) {
  auto a = Follower({.log = "1:1"});
  a.TimeOut();
  ASSERT_EQ(a.core().role(), Role::kPreCandidate);
  a.Step(VotingRightChanged{false});
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_FALSE(a.hard_state_on_disk().may_vote);
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .last = "1:9"})), Denied(2));
}

TEST(NewDirectory, CannotHelpToElectALeaderThatLacksAcknowledgedEntries) {
  VirtualCluster cluster({.servers = 3});
  cluster.Elect("a");
  cluster.Isolate("b");
  cluster.Propose("a");  // only a and c get this entry
  cluster.RunUntilIdle();
  ASSERT_EQ(cluster["a"].core().commit(), Index{2});
  cluster.LoseDirectory("c", /*joins=*/true);
  cluster.Heal();
  cluster.Isolate("a");
  cluster.Wait(3s);
  EXPECT_NE(cluster["b"].core().role(), Role::kLeader) << "b lacks entry 2 and has only c to ask";
  cluster.Heal();
  cluster.Wait(3s);
  EXPECT_EQ(cluster["c"].log(), cluster["a"].log());
  EXPECT_EQ(cluster["b"].core().log().TermAt(Index{2}), Term{1});
}

// Node a still leads term 1, although b and c have committed entry 3 in term 2. Then c loses its directory, and with it
// term 2. Now a reaches c again, but not b.
class DeposedLeaderAndNewDirectory : public testing::Test {
 protected:
  DeposedLeaderAndNewDirectory() {
    cluster.Elect("a");
    cluster.Isolate("a");
    cluster["c"].AdvanceClock(150ms);
    cluster.TimeOut("b");
    cluster.RunUntilIdle();
    cluster.Propose("b");
    cluster.RunUntilIdle();
    cluster.LoseDirectory("c", /*joins=*/true);
    cluster.Heal();
    cluster.Isolate("b");
  }

  VirtualCluster cluster{{.servers = 3}};
};

TEST_F(DeposedLeaderAndNewDirectory, TheLeaderCommitsNothing) {
  ASSERT_EQ(cluster["b"].core().commit(), Index{3});
  cluster.Propose("a");
  cluster.Wait(100ms);
  ASSERT_EQ(cluster["c"].log(), cluster["a"].log());
  EXPECT_EQ(cluster["a"].core().commit(), Index{1});
}

TEST_F(DeposedLeaderAndNewDirectory, TheLeaderServesNoRead) {
  cluster.Read("a");
  cluster.Wait(100ms);
  ASSERT_EQ(cluster["c"].log(), cluster["a"].log());
  EXPECT_THAT(cluster.trace, testing::Each(testing::Not(testing::HasSubstr("is safe at"))));
}

TEST_F(DeposedLeaderAndNewDirectory, TheNewDirectoryServesNoRead) {
  cluster.Wait(100ms);
  ASSERT_EQ(cluster["c"].core().leader(), "a");
  cluster["c"].Read(/*ask_leader=*/true);
  cluster.Collect();
  cluster.RunUntilIdle();
  EXPECT_THAT(cluster.trace, testing::Each(testing::Not(testing::HasSubstr("is safe at"))));
}

TEST(NewDirectory, ServesReadsThatOtherVotersHaveConfirmed) {
  VirtualCluster cluster({.servers = 3});
  cluster.Elect("a");
  cluster.LoseDirectory("c", /*joins=*/true);
  cluster.Wait(1s);
  cluster["c"].Read(/*ask_leader=*/true);
  cluster.Collect();
  cluster.Wait(100ms);
  EXPECT_THAT(cluster.trace, testing::Contains("c: read 1 is safe at 1"));
}

TEST_F(DeposedLeaderAndNewDirectory, TheLeaderStepsDown) {
  ASSERT_EQ(cluster["a"].core().role(), Role::kLeader);
  cluster.Wait(1s);
  EXPECT_NE(cluster["a"].core().role(), Role::kLeader);
}

TEST(BootstrapRight, WithoutItAnEmptyNodeVotesOnlyForACandidateWithALog) {
  auto a = Follower();
  a.Step(BootstrapRightChanged{false});
  EXPECT_EQ(a.core().next_deadline(), kNever);
  EXPECT_FALSE(std::get<VoteReply>(*a.Ask(VoteRequest{.term = {2}, .candidate = "b"})).granted);
  EXPECT_TRUE(std::get<VoteReply>(*a.Ask(VoteRequest{.term = {2}, .candidate = "c", .last_log = {{1}, {1}}})).granted);
}

TEST(BootstrapRight, ItsLossEndsACampaignButKeepsTheTimerOfAFollower) {
  auto a = Follower();
  const Time deadline = a.core().next_deadline();
  a.Step(BootstrapRightChanged{false});
  a.Step(BootstrapRightChanged{true});
  EXPECT_EQ(a.core().next_deadline(), deadline);
  a.TimeOut();
  a.Step(BootstrapRightChanged{false});
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

}  // namespace
}  // namespace raftly
