#include "raft/membership/membership_driver.h"

#include <gtest/gtest.h>

#include "tests/node/driven_member.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

class MembershipDriverTest : public ::testing::Test {
 protected:
  // Returns the members that the leader proposes first, or the answer that the client gets instead.
  absl::StatusOr<Members> Begin(const std::function<absl::StatusOr<Members>(const Members&)>& change) {
    answer_ = absl::UnknownError("no answer yet");
    MembershipChangeRequest request{change, a_.now() + 1s,
                                    ProposalCompletion([this](const auto& applied) { answer_ = applied.status(); })};
    const auto step = driver_.Begin(request, a_.core(), a_.now());
    if (!step) return answer_;
    return DecodeMembers(step->command).value();
  }

  absl::Status answer_;
  DrivenMember a_{EstablishedLeader()};
  MembershipDriver driver_{{.features = 1,
                            .members_may_change = true,
                            .new_admission_key = [] { return "new key"; },
                            .call_timeout = 5s,
                            .record_progress_every = 1min},
                           a_.identity,
                           a_.members};
};

TEST_F(MembershipDriverTest, RemovingAVoterBeginsWithAJointConfiguration) {
  const auto step = Begin([](const Members& now) { return RemoveMember(now, "c"); });
  ASSERT_TRUE(step.ok()) << step.status();
  EXPECT_EQ(step->configuration, MembersOf("ab/abc"));
}

TEST_F(MembershipDriverTest, ANodeWithoutTheLogCannotBecomeAVoter) {
  const auto step = Begin([](const Members& now) { return BuildMembers(MembersOf("abcd"), now.nodes); });
  EXPECT_TRUE(absl::IsInvalidArgument(step.status())) << step.status();
}

TEST_F(MembershipDriverTest, AChangeWaitsForThePreviousOneUntilItsDeadline) {
  a_.node.ProposeMembers("abc+d");
  EXPECT_TRUE(absl::IsUnknown(Begin([](const Members& now) { return RemoveMember(now, "c"); }).status()));
  EXPECT_EQ(driver_.next_deadline(), a_.now() + 1s);

  std::vector<MembershipChangeRequest> waiting = driver_.TakeWaiting();
  ASSERT_EQ(waiting.size(), 1u);
  EXPECT_FALSE(driver_.Begin(waiting.front(), a_.core(), a_.now() + 1s));
  EXPECT_TRUE(absl::IsAlreadyExists(answer_)) << answer_;
}

TEST_F(MembershipDriverTest, OnlyALeaderThatIsCurrentProposesTheClusterIdAndOnlyOncePerDeadline) {
  EXPECT_FALSE(driver_.NextClusterId(a_.core(), a_.now()));
  driver_.OnDelivered(a_.core().term());
  const auto proposal = driver_.NextClusterId(a_.core(), a_.now());
  ASSERT_TRUE(proposal);
  EXPECT_FALSE(driver_.NextClusterId(a_.core(), proposal->deadline - 1ms));
  EXPECT_TRUE(driver_.NextClusterId(a_.core(), proposal->deadline));
}

TEST_F(MembershipDriverTest, AFailedStepIsRepeatedAfterOneHeartbeat) {
  driver_.OnDelivered(a_.core().term());
  a_.members.SetPeerInfo("b", {.incarnation = NextIncarnation(DirectoryOf(2), 1), .version = "", .run_id = 1});
  const Time soon = a_.now() + a_.core().timings().heartbeat;
  ASSERT_TRUE(driver_.NextStep(a_.core(), a_.now()));
  EXPECT_FALSE(driver_.NextStep(a_.core(), soon));
  driver_.OnStepFailed(a_.core(), a_.now());
  EXPECT_TRUE(driver_.NextStep(a_.core(), soon));
}

TEST_F(MembershipDriverTest, AFeatureThatAPeerLacksIsUnimplemented) {
  EXPECT_TRUE(absl::IsAborted(driver_.CheckFeatures(1, a_.core(), a_.now())));
  driver_.OnDelivered(a_.core().term());
  EXPECT_TRUE(absl::IsUnimplemented(driver_.CheckFeatures(1, a_.core(), a_.now())));
  EXPECT_TRUE(driver_.CheckFeatures(0, a_.core(), a_.now()).ok());
}

TEST_F(MembershipDriverTest, ANodeMayVoteOnlyWithTheRecordedIncarnation) {
  EXPECT_EQ(driver_.VotingRight(a_.core()), true);
  a_.identity.AdvanceIncarnation(DirectoryOf(1));
  EXPECT_EQ(driver_.VotingRight(a_.core()), false);
}

}  // namespace
}  // namespace raftly::testing
