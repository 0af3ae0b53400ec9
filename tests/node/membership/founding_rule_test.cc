#include "raft/membership/founding_rule.h"

#include <gmock/gmock.h>

#include "raft/storage/identity.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class FoundingRuleTest : public ::testing::Test {
 protected:
  void Answers(const NodeId& peer, const VoteReply& reply) {
    now_ += 1ms;
    rule_.OnReply(peer, reply, now_, now_);
  }
  void Calls(const NodeId& from, const MessageHeader& header) { rule_.OnRequest(Inquiry{from, header}, false, now_); }

  Time now_{};
  FoundingRule rule_{"a", {"b", "c"}, now_};
};

TEST_F(FoundingRuleTest, WaitsForEveryPeerButNotForever) {
  Answers("b", {.is_empty = true});
  EXPECT_FALSE(rule_.MayFound(now_));
  EXPECT_TRUE(rule_.MayFound(rule_.NextDeadline(now_)));
  Answers("c", {.is_empty = true});
  EXPECT_TRUE(rule_.MayFound(now_));
}

TEST_F(FoundingRuleTest, RefusalBarsUntilAllObjectorsAreEmpty) {
  Answers("b", {.has_cluster = true, .refusal = "no member"});
  Answers("b", {.has_cluster = true});  // the node was added
  Answers("c", {.has_cluster = true});
  Answers("b", {.is_empty = true});
  EXPECT_TRUE(rule_.barred());
  EXPECT_THAT(rule_.HeldBackBy(now_ + 1h), ::testing::ElementsAre("c"));
  Answers("c", {.is_empty = true});
  EXPECT_TRUE(rule_.MayFound(now_) && !rule_.barred());
}

TEST_F(FoundingRuleTest, LateFounderKeepsItsVoteAndIsNotReportedAtOnce) {
  Answers("b", {.has_cluster = true});
  EXPECT_FALSE(rule_.barred());
  EXPECT_THAT(rule_.HeldBackBy(now_), ::testing::IsEmpty());
}

TEST_F(FoundingRuleTest, OvertakenAnswerDoesNotEndAnObjection) {
  Answers("b", {.has_cluster = true});
  rule_.OnReply("b", {.is_empty = true}, /*asked_at=*/now_ - 1ms, now_ + 1ms);
  EXPECT_FALSE(rule_.MayFound(now_ + 1h));
}

TEST_F(FoundingRuleTest, UnlistedNodeObjectsOnlyToItsAddresseeAndUntilItIsWiped) {
  now_ += 1h;
  Calls("z", {.cluster_id = "old", .to = "b", .incarnation = UniqueId(1, 1)});
  EXPECT_TRUE(rule_.MayFound(now_));
  Calls("z", {.cluster_id = "old", .to = "a", .incarnation = UniqueId(1, 1)});
  Calls("z", {.to = "a", .incarnation = UniqueId(1, 1)});
  EXPECT_FALSE(rule_.MayFound(now_));
  Calls("z", {.to = "a", .incarnation = UniqueId(2, 2)});
  EXPECT_TRUE(rule_.MayFound(now_));
}

}  // namespace
}  // namespace raftly
