// Reproduces membership bugs of other systems, each with and without the rule that prevents it.
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"
#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// ---- Ongaro, raft-dev, July 2015 ------------------------------------------------------------------------------------

// Tests single-server membership changes, without joint consensus. Node "a" is the leader of {a, b, c, d}. While cut
// off from {b, c, d}, it starts to add node "e". Meanwhile {b, c, d} elect "b", which tries to remove "a".
class SingleServerChanges : public testing::TestWithParam<bool> {
 protected:
  SingleServerChanges() : cluster_(Common()) {
    NodeSetup knows_e = Common();
    knows_e.log = "1:1 1:2=abcde";
    cluster_.Replace("a", knows_e);
    cluster_.Replace("e", knows_e);
  }

  static NodeSetup Common() {
    Protections protections = Without(&Protections::pre_vote, &Protections::joint_consensus);
    if (!GetParam()) protections.no_op_before_membership_change = false;
    return {.servers = 4, .log = "1:1", .protections = protections};
  }

  void Divide(const std::string& some, const std::string& others) {
    cluster_.Heal();
    for (const char one : some) {
      for (const char other : others) cluster_.Cut(NodeId(1, one), NodeId(1, other));
    }
  }

  // Lets `node` win an election. Its first messages as leader remain queued, undelivered.
  void CampaignUntilLeader(const NodeId& node) {
    for (int i = 0; i < 5 && cluster_.leader() != node; ++i) {
      for (const NodeId& other : cluster_.names()) cluster_[other].AdvanceClock(milliseconds(150));
      cluster_.TimeOut(node);
      for (int round = 0; round < 4 && cluster_.leader() != node; ++round) {
        for (const NodeId& other : cluster_.names()) cluster_.FinishWrites(other);
        cluster_.DeliverAll();
      }
    }
    ASSERT_EQ(cluster_.leader(), node);
  }

  VirtualCluster cluster_;
};

TEST_P(SingleServerChanges, Ongaro2015_MajoritiesOfTwoLeadersOverlap) {
  const bool rule = GetParam();
  Divide("bcd", "ae");
  ASSERT_NO_FATAL_FAILURE(CampaignUntilLeader("b"));
  Divide("bc", "ade");
  cluster_["b"].ProposeMembers("bcd");
  cluster_.Collect();
  cluster_.RunUntilIdle();
  EXPECT_EQ(Text(cluster_["b"].committed), rule ? "" : "1:1 2:2 2:3") << "b and c are two of {b, c, d}";

  ASSERT_NO_FATAL_FAILURE(CampaignUntilLeader("a"));
  cluster_.RunUntilIdle();
  EXPECT_EQ(Text(cluster_["a"].committed).substr(0, 7), "1:1 1:2") << "a, d and e are three of {a, b, c, d, e}";
}

INSTANTIATE_TEST_SUITE_P(RuleOnAndOff, SingleServerChanges, testing::Bool(),
                         [](const auto& on) { return std::string(on.param ? "On" : "Off"); });

// ---- RethinkDB, 2016: a node that lost its data directory -----------------------------------------------------------

// Sends only the beginning of the log to node d, which has lost its data. That part ends with an old configuration in
// which d is the only voter. Then waits, to give d a chance to wrongly elect itself.
void SendTheBeginning(DrivenNode& d) {
  d.Ask(Append({.leader = "a", .entries = "1:1 1:2=d/a 1:3=d", .commit = 3, .leader_last = 9}));
  ASSERT_EQ(d.core().configuration(), MembersOf("d"));
  for (int i = 0; i < 4; ++i) {
    d.Wait(milliseconds(400));
    d.FinishWrites();
  }
}

TEST(LostDataDirectory, AnOldConfigurationDoesNotMakeANewDirectoryAVoter) {
  auto d = Follower({.self = "d", .servers = 1, .joins = true});
  ASSERT_NO_FATAL_FAILURE(SendTheBeginning(d));
  ASSERT_EQ(d.core().role(), Role::kFollower);
  EXPECT_EQ(d.core().term(), Term{1});
  const auto whole =
      d.Ask(Append({.term = 2, .leader = "a", .prev = "1:3", .entries = "1:4=a/d 1:5=a 1:6=a+d", .commit = 6}));
  EXPECT_FALSE(std::get<AppendReply>(*whole).may_vote)
      << "d may vote only after the configuration names its new directory";
}

TEST(LostDataDirectory, WithoutTheProtectionItElectsItselfInAnOldConfiguration) {
  auto d = Follower(
      {.self = "d", .servers = 1, .joins = true, .protections = Without(&Protections::new_directory_cannot_vote)});
  ASSERT_NO_FATAL_FAILURE(SendTheBeginning(d));
  EXPECT_EQ(d.core().role(), Role::kLeader);
  EXPECT_EQ(d.core().term(), Term{2});
}

TEST(LostDataDirectory, ARestartDoesNotRestoreTheRightToVote) {
  auto d = Follower({.self = "d", .servers = 1, .joins = true});
  ASSERT_NO_FATAL_FAILURE(SendTheBeginning(d));
  d.Crash();
  d.Wait(milliseconds(2000));
  EXPECT_EQ(d.core().role(), Role::kFollower);
  EXPECT_FALSE(d.core().may_vote());
}

// ---- §6, hashicorp/raft #524: a removed server that does not know of its removal ------------------------------------

Reply DeniedAsRemoved(uint64_t term) { return VoteReply{.term = Term{term}, .membership = {.excluded_at = Index{3}}}; }

DrivenNode LeaderOfTwo(const Protections& protections) {
  auto a = Leader({.log = "1:1 1:2=ab/abc 1:3=ab", .protections = protections});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  EXPECT_EQ(a.core().commit(), Index{4});
  return a;
}

TEST(DisruptiveServer, Sec6_ItsHigherTermDoesNotDeposeTheLeader) {
  auto a = LeaderOfTwo(Without(&Protections::member_check));
  EXPECT_EQ(a.Ask(RequestVote({.term = 9, .candidate = "c", .last = "1:1"})), DeniedAsRemoved(2));
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_EQ(a.core().term(), Term{2});
  auto b = Follower({.self = "b", .log = "1:1 1:2=ab/abc 1:3=ab"});
  b.Ask(Append({.term = 2, .leader = "a", .prev = "1:3", .entries = "2:4", .commit = 4}));
  EXPECT_EQ(b.Ask(RequestVote({.term = 9, .candidate = "c", .last = "1:1"})), DeniedAsRemoved(0));
  EXPECT_EQ(b.core().term(), Term{2});
}

TEST(DisruptiveServer, WithoutStickinessEachOfItsCampaignsDeposesTheLeader) {
  auto a = LeaderOfTwo(Without(&Protections::stickiness, &Protections::member_check));
  EXPECT_EQ(a.Ask(RequestVote({.term = 9, .candidate = "c", .last = "1:1"})), DeniedAsRemoved(9))
      << "c's log is out of date, but its term still deposes a";
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

// A removed server gets no heartbeats, so it asks for pre-votes. The other nodes must deny them, so that the
// leader stays in office.
TEST(DisruptiveServer, Thesis9_6_ItsPreVotesAreRejected) {
  auto a = LeaderOfTwo(ProtectionsUnderTest());
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 9, .candidate = "c", .last = "1:1"})), DeniedAsRemoved(0));
  EXPECT_TRUE(a.TakeCallsTo("c").empty());
}

}  // namespace
}  // namespace raftly
