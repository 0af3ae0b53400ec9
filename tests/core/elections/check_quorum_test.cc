// Tests when a leader steps down: after it has lost contact with a quorum (thesis §6.2), or when it sees a higher term
// (§5.1).
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(CheckQuorum, ALeaderWithoutRepliesStepsDownAfterOneElectionTimeout) {
  auto a = Leader();
  a.Wait(150ms - 1ns);
  EXPECT_EQ(a.core().role(), Role::kLeader);
  a.Wait(1ns);
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(EventsOfType<RoleChanged>(a.events).back().reason, RoleReason::kLostQuorum);
  EXPECT_EQ(a.core().leader(), "");
  EXPECT_EQ(a.core().term(), Term{1}) << "no new term";

  auto stubborn = Leader({.protections = Without(&Protections::check_quorum)});
  stubborn.FinishWrites();
  stubborn.Wait(10s);
  EXPECT_EQ(stubborn.core().role(), Role::kLeader) << "without check-quorum, the leader never steps down";
}

TEST(CheckQuorum, DeadlineDependsOnTheLastContactWithAQuorum) {
  auto a = Leader({.servers = 5, .timings = {.election_timeout = 150ms, .heartbeat = 149ms}});
  a.AdvanceClock(10ms);
  a.AnswerFrom("b", Accept(1));
  a.AdvanceClock(10ms);
  a.AnswerFrom("c", Accept(1));
  // The leader needs both b and c for a quorum. Node b replied 10 ms ago, so its 150 ms timeout expires in 140 ms.
  a.Wait(139ms);
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_EQ(a.until_deadline(), 1ms);
  a.Wait(1ms);
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(CheckQuorum, RepliesFromAQuorumKeepTheLeaderInOffice) {
  auto a = Leader();
  for (int i = 0; i < 50; ++i) {
    a.Wait(50ms);
    a.AnswerFrom("b", Accept(1));
  }
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(CheckQuorum, AFailedCallIsNoContact) {
  auto a = Leader();
  for (int i = 0; i < 4; ++i) {
    a.Wait(50ms);
    a.AnswerFrom("b", kNoAnswer);
    a.AnswerFrom("c", kNoAnswer);
  }
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(CheckQuorum, ASingleNodeIsItsOwnQuorum) {
  auto a = Leader({.servers = 1});
  a.FinishWrites();
  a.Wait(10s);
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(Leader, Sec5_1_AHigherTermInAReplyDeposesIt) {
  auto a = Leader();
  a.AnswerFrom("b", Reject({.term = 5}));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().term(), Term{5});
  a.FinishWrites();
  EXPECT_EQ(a.hard_state_on_disk().term, Term{5});
}

TEST(Leader, Sec5_1_AHigherTermInAnAppendDeposesIt) {
  auto a = Leader();
  EXPECT_EQ(a.Ask(Append({.term = 2, .leader = "b"})), Accept(2));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().leader(), "b");
}

TEST(Leader, Sec5_2_IgnoresAnAppendFromAnotherLeaderOfItsTerm) {
  auto a = Leader();
  EXPECT_EQ(a.Ask(Append({.term = 1, .leader = "b"})), kNoAnswer);
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(Leader, OnceDeposedItRejectsProposalsAndNamesTheNewLeader) {
  auto a = Leader();
  a.Ask(Append({.term = 2, .leader = "b"}));
  a.Propose();
  const auto& rejected = std::get<Rejected>(a.outcomes.back());
  EXPECT_EQ(rejected.why, RejectReason::kNotLeader);
  EXPECT_EQ(rejected.leader_hint, "b");
}

TEST(Leader, RepliesToADeposedLeaderAreIgnored) {
  auto a = Leader();
  const auto calls = a.TakeCalls();
  a.Ask(Append({.term = 2, .leader = "b"}));
  for (const Call& call : calls) a.Answer(call, Accept(1));
  EXPECT_EQ(a.core().commit(), Index{0});
}

// A partial network failure, as at Cloudflare in November 2020: a and b cannot reach each other, but both can reach c.
TEST(Leader, APartialPartitionDoesNotDeposeTheLeader) {
  VirtualCluster cluster({.servers = 3});
  cluster.Elect("a");
  cluster.Cut("a", "b");
  cluster.Wait(5s);
  EXPECT_EQ(cluster.leader(), "a");
  EXPECT_EQ(cluster["c"].core().term(), Term{1});
}

TEST(Leader, APartialPartitionWithoutTheProtectionsCausesRepeatedElections) {
  VirtualCluster cluster(
      {.servers = 3,
       .protections = Without(&Protections::pre_vote, &Protections::check_quorum, &Protections::stickiness)});
  cluster.Elect("a");
  cluster.Cut("a", "b");
  cluster.Wait(5s);
  EXPECT_GT(cluster["c"].core().term(), Term{2});
}

}  // namespace
}  // namespace raftly
