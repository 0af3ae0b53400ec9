#include "raft/membership/bootstrap_rule.h"

#include <gmock/gmock.h>

#include "raft/repair/offline.h"
#include "raft/storage/identity.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class BootstrapRuleTest : public ::testing::Test {
 protected:
  void Answers(const NodeId& peer, const IdentifyReply& reply) {
    now_ += 1ms;
    rule_.OnReply(peer, reply, now_, now_);
  }
  void Calls(const NodeId& from, const MessageHeader& header) {
    rule_.OnRequest(IdentifyRequest{from, header}, false, now_);
  }

  Time now_{};
  BootstrapRule rule_{"a", {"b", "c"}, {}, {}, now_};
};

TEST_F(BootstrapRuleTest, WaitsForEveryPeerButNotForever) {
  Answers("b", {.is_empty = true});
  EXPECT_FALSE(rule_.MayBootstrap(now_));
  EXPECT_TRUE(rule_.MayBootstrap(rule_.NextDeadline(now_)));
  Answers("c", {.is_empty = true});
  EXPECT_TRUE(rule_.MayBootstrap(now_));
}

TEST_F(BootstrapRuleTest, RefusalSuspendsTheVoteUntilAllVetoesEnd) {
  Answers("b", {.membership = {.has_cluster = true, .refusal = "no member"}});
  Answers("b", {.membership = {.has_cluster = true}});  // the node was added
  Answers("c", {.membership = {.has_cluster = true}});
  Answers("b", {.is_empty = true});
  EXPECT_TRUE(rule_.IsSuspendedByVeto());
  EXPECT_THAT(rule_.BlockedBy(now_ + 1h), ::testing::ElementsAre("c"));
  Answers("c", {.is_empty = true});
  EXPECT_TRUE(rule_.MayBootstrap(now_) && !rule_.IsSuspendedByVeto());
}

TEST_F(BootstrapRuleTest, LateInitialMemberKeepsItsVoteAndIsNotReportedAtOnce) {
  Answers("b", {.membership = {.has_cluster = true}});
  EXPECT_FALSE(rule_.IsSuspendedByVeto());
  EXPECT_THAT(rule_.BlockedBy(now_), ::testing::IsEmpty());
}

TEST(CautiousBootstrapRule, WaitsForeverOnlyForThePeersThatMustAnswer) {
  BootstrapRule rule("a", {"b", "c"}, {.votes_only_after_asking = true, .must_answer = {"b"}}, {}, Time{});
  const Time later = Time{} + 1h;
  EXPECT_TRUE(rule.IsSuspendedBySilence(later));
  EXPECT_THAT(rule.WaitsFor(later), ::testing::ElementsAre("b"));
  rule.OnReply("b", IdentifyReply{.is_empty = true}, later, later);
  EXPECT_TRUE(rule.MayBootstrap(later) && !rule.IsSuspendedBySilence(later));
}

TEST(CautiousBootstrapRule, VetoOfAnEarlierRunEndsWhenItsSenderIsEmpty) {
  BootstrapRule rule("a", {"b", "c"}, {.every_veto_suspends_vote = true}, {{"b", ""}}, Time{});
  const Time later = Time{} + 1h;
  rule.OnReply("c", IdentifyReply{.is_empty = true}, later, later);
  EXPECT_TRUE(rule.IsSuspendedByVeto());
  rule.OnReply("b", IdentifyReply{.is_empty = true}, later, later);
  EXPECT_TRUE(rule.MayBootstrap(later) && !rule.IsSuspendedByVeto());
  EXPECT_THAT(rule.LastingVetoes(), ::testing::IsEmpty());
}

TEST(CautiousBootstrapRule, NodeWithoutPeersListensAgainAfterTheLastVeto) {
  BootstrapRule rule("a", {}, {.every_veto_suspends_vote = true, .listens_for = 2s}, {{"b", UniqueId(1, 1)}}, Time{});
  const Time later = Time{} + 1h;
  rule.OnCallWithoutCluster("b", UniqueId(1, 1), later);
  EXPECT_FALSE(rule.MayBootstrap(later + 1h)) << "b still has its directory";
  rule.OnCallWithoutCluster("b", UniqueId(2, 2), later);
  EXPECT_FALSE(rule.MayBootstrap(later));
  EXPECT_TRUE(rule.MayBootstrap(rule.NextDeadline(later)));
}

TEST_F(BootstrapRuleTest, OvertakenAnswerDoesNotEndAVeto) {
  Answers("b", {.membership = {.has_cluster = true}});
  rule_.OnReply("b", IdentifyReply{.is_empty = true}, /*asked_at=*/now_ - 1ms, now_ + 1ms);
  EXPECT_FALSE(rule_.MayBootstrap(now_ + 1h));
}

TEST_F(BootstrapRuleTest, UnlistedNodeVetoesOnlyItsAddresseeAndUntilItIsWiped) {
  now_ += 1h;
  Calls("z", {.cluster_id = "old", .to = "b", .incarnation = UniqueId(1, 1)});
  EXPECT_TRUE(rule_.MayBootstrap(now_));
  Calls("z", {.cluster_id = "old", .to = "a", .incarnation = UniqueId(1, 1)});
  Calls("z", {.to = "a", .incarnation = UniqueId(1, 1)});
  EXPECT_FALSE(rule_.MayBootstrap(now_));
  Calls("z", {.to = "a", .incarnation = UniqueId(2, 2)});
  EXPECT_TRUE(rule_.MayBootstrap(now_));
}

// A request of the first cluster reaches its only initial member, which has lost its directory.
struct WipedNode {
  bool Refuses() const { return ShowsSecondCluster(header, own, members, last); }

  MessageHeader header{.cluster_id = "first", .to = "a", .incarnation = "peer", .to_incarnation = "old"};
  Identity own{.cluster_id = "second", .node_id = "a", .incarnation = "new"};
  Members members{.configuration = {}, .nodes = {{"a", {}}}};
  Index last{3};
};

TEST(SplitBrain, IsShownByARequestOfTheFirstCluster) { EXPECT_TRUE(WipedNode().Refuses()); }

TEST(SplitBrain, IsNotShownByOtherRequests) {
  const auto refuses_after = [](auto change) {
    WipedNode node;
    change(node);
    return node.Refuses();
  };
  EXPECT_FALSE(
      refuses_after([](WipedNode& it) { it.last = IndexAfterRestore(Index{3}, /*wall_clock_ms=*/1'800'000'000'000); }));
  EXPECT_FALSE(refuses_after([](WipedNode& it) { it.members.nodes["b"]; }));
  EXPECT_FALSE(refuses_after([](WipedNode& it) { it.header.to = "b"; }));
  EXPECT_FALSE(refuses_after([](WipedNode& it) { it.header.cluster_id = "second"; }));
  EXPECT_FALSE(refuses_after([](WipedNode& it) { it.header.to_incarnation = "new"; }));
  EXPECT_FALSE(refuses_after([](WipedNode& it) { it.header.to_incarnation = ""; }));
}

}  // namespace
}  // namespace raftly
