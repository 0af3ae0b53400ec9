// Tests from which senders a node accepts requests. The node's log contains a cluster configuration, as in production.
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"
#include "tests/support/every_request.h"

namespace raftly {
namespace {

// Returns a follower of b in term 1.
DrivenNode FollowerWithLog(std::string_view entries, uint64_t commit) {
  auto a = Follower();
  a.Ask(Append({.term = 1, .leader = "b", .entries = entries, .commit = commit}));
  return a;
}

// Returns a letter for each request of EveryRequestFrom(): 'y' if the node accepts it, and '-' if not.
std::string AcceptedRequests(const DrivenNode& node, const NodeId& from, bool proven_member = false) {
  std::string accepted;
  for (const Request& request : EveryRequestFrom(from))
    accepted += node.core().Accepts(request, proven_member, node.now()) ? 'y' : '-';
  return accepted;
}

TEST(Admission, AnOutsiderGetsNothing) {
  auto a = FollowerWithLog("1:1=abc", 1);
  ASSERT_EQ(AcceptedRequests(a, "z"), "---------");
  for (const Request& request : EveryRequestFrom("z")) {
    const auto reply = a.Ask(request);
    EXPECT_TRUE(!reply || IsExclusionNotice(*reply)) << request.index();
    EXPECT_EQ(a.core().term(), Term{1});
    EXPECT_EQ(a.core().leader(), "b");
  }
}

TEST(Admission, VotersAndLearnersAreServed) {
  const auto a = FollowerWithLog("1:1=abc+d", 1);
  EXPECT_EQ(AcceptedRequests(a, "c"), "yyyyyyyyy");
  EXPECT_EQ(AcceptedRequests(a, "d"), "yyyyyyyyy");
}

TEST(Admission, AProofOfMembershipAllowsOnlyVotesAndReplication) {
  EXPECT_EQ(AcceptedRequests(FollowerWithLog("1:1=abc", 1), "z", /*proven_member=*/true), "yyyy-----");
}

TEST(Admission, ALeavingNodeMayLeadButNotReadUntilItsRemovalIsCommitted) {
  EXPECT_EQ(AcceptedRequests(FollowerWithLog("1:1=ab/abc 1:2=ab", 1), "c"), "yyyyy----");
  EXPECT_EQ(AcceptedRequests(FollowerWithLog("1:1=ab/abc 1:2=ab", 2), "c"), "---------");
}

TEST(Admission, ANewLearnerGetsNothingUntilItsAdditionIsCommitted) {
  auto a = Leader();
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  a.ProposeMembers("abc+d");
  a.FinishWrites();
  a.Wait(a.core().timings().heartbeat);
  EXPECT_TRUE(a.TakeCallsTo("d").empty());
  a.AnswerFrom("b", Accept(1));
  a.Wait(a.core().timings().heartbeat);
  EXPECT_FALSE(a.TakeCallsTo("d").empty());
}

TEST(Admission, ARestartDoesNotReadmitARemovedNode) {
  auto a = FollowerWithLog("1:1=ab/abc 1:2=ab 1:3=ab", 3);
  a.Crash();
  ASSERT_EQ(a.core().commit(), Index{0});
  EXPECT_EQ(AcceptedRequests(a, "c"), "---------");
}

TEST(Admission, ARemovedLeaderHasOneElectionTimeoutToTransfer) {
  auto a = FollowerWithLog("1:1=ac/abc 1:2=ac", 2);
  const Request heartbeat = Append({.term = 1, .leader = "b", .prev = "1:2"});
  const Request timeout_now = TimeoutNowRequest{.term = Term{1}, .leader = "b"};
  a.AdvanceClock(a.core().timings().election_timeout - Duration{1});
  EXPECT_EQ(a.Ask(heartbeat), Accept(1));
  EXPECT_TRUE(a.core().Accepts(timeout_now, false, a.now()));
  EXPECT_EQ(AcceptedRequests(a, "b"), "---------") << "requests in a later term, and requests for data";
  a.AdvanceClock(Duration{1});
  a.senders_prove_membership = true;
  EXPECT_EQ(a.Ask(heartbeat), std::nullopt);
  EXPECT_EQ(a.Ask(timeout_now), std::nullopt);
}

TEST(Admission, AnOldConfigurationWithoutTheLeaderIsNoRemoval) {
  auto a = Follower();
  a.senders_prove_membership = true;
  a.Ask(Append({.term = 2, .leader = "d", .entries = "1:1=abc", .commit = 1}));
  a.AdvanceClock(a.core().timings().election_timeout);
  EXPECT_EQ(a.Ask(Append({.term = 2, .leader = "d", .prev = "1:1"})), Accept(2));
}

TEST(Admission, AnUnknownMemberCannotClaimALeadershipTransfer) {
  auto a = FollowerWithLog("1:1=abc", 1);
  a.senders_prove_membership = true;
  VoteRequest request{.term = Term{2}, .candidate = "z", .last_log = PositionOf("1:1"), .leadership_transfer = true};
  EXPECT_FALSE(std::get<VoteReply>(a.Ask(request).value()).granted);
  request.candidate = "c";
  EXPECT_TRUE(std::get<VoteReply>(a.Ask(request).value()).granted);
}

}  // namespace
}  // namespace raftly
