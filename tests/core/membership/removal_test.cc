// Tests how a node learns that it was removed from the cluster.
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

// Returns a node that follows leader b and has the configuration `members` at log index 3.
DrivenNode FollowerWithMembers(const std::string& members, bool committed = true) {
  auto a = Follower({.log = "1:1 1:2"});
  a.Ask(AppendRequest{.term = Term{1},
                      .leader = "b",
                      .prev = PositionOf("1:2"),
                      .entries = {{Index{3}, Term{1}, EntryType::kConfig, Bytes(members)}},
                      .commit = Index{committed ? 3u : 2u},
                      .leader_last = Index{3}});
  return a;
}

void TimeOutAndHearOfExclusion(DrivenNode& a, uint64_t index) {
  a.TimeOut();
  const MembershipStatus excluded{.excluded_at = Index{index}};
  const bool campaigns = a.core().role() == Role::kPreCandidate;
  a.AnswerFrom("c", campaigns ? Reply(VoteReply{.term = Term{1}, .membership = excluded}) : IdentifyReply{excluded});
}

TEST(Removal, VotersAndLearnersLearnOfItAndFallSilent) {
  for (const char* members : {"abc", "bc+a"}) {
    auto a = FollowerWithMembers(members);
    TimeOutAndHearOfExclusion(a, 4);
    EXPECT_TRUE(a.core().removed()) << members;
    EXPECT_EQ(a.core().role(), Role::kFollower);
    EXPECT_EQ(a.core().next_deadline(), kNever);
  }
}

TEST(Removal, AVoterThatDoesNotKnowANewMemberYetCannotSilenceIt) {
  auto a = FollowerWithMembers("abc");
  TimeOutAndHearOfExclusion(a, 2);
  EXPECT_FALSE(a.core().removed());
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
}

TEST(Removal, IsForgottenAtTheNextAppend) {
  auto a = FollowerWithMembers("abc");
  TimeOutAndHearOfExclusion(a, 4);
  a.Ask(Append({.term = 1, .leader = "b", .prev = "1:3"}));
  EXPECT_FALSE(a.core().removed());
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
}

TEST(Removal, IsReportedOnlyOnceItIsCommitted) {
  for (const bool committed : {false, true}) {
    auto a = FollowerWithMembers("ab", committed);
    const VoteRequest pre_vote{.term = {2}, .candidate = "c", .pre_vote = true};
    for (const Request& request : {Request(IdentifyRequest{.from = "c"}), Request(pre_vote)}) {
      const auto reply = a.Ask(request);
      EXPECT_EQ(MembershipOf(reply.value())->excluded_at, Index{committed ? 3u : 0u});
    }
  }
}

}  // namespace
}  // namespace raftly
