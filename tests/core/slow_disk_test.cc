// Tests that nodes can elect a leader even if their disks are slower than the election timeout.
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

DrivenNode SlowCandidate() {
  auto a = Follower();
  a.TimeOut();
  a.AnswerFrom("b", Granted(0));  // b grants the pre-vote, so a becomes a candidate
  a.TakeCalls();
  return a;
}

TEST(SlowDisk, ACandidatesTimeoutStartsWhenItsVoteRequestsAreSent) {
  auto a = SlowCandidate();
  a.Wait(milliseconds(1000));
  EXPECT_EQ(a.core().role(), Role::kCandidate) << "no new election while the candidate's own vote is being written";
  EXPECT_EQ(a.core().term(), Term{1});
  a.FinishWrites();
  // It took 1000 ms to store the candidate's own vote. The other nodes' disks are probably as slow, so the candidate
  // waits 1000 ms longer than usual for their votes.
  EXPECT_GE(a.until_deadline(), milliseconds(1000 + 150));
  EXPECT_LT(a.until_deadline(), milliseconds(1000 + 300));
}

// The process may also have been paused. If this election fails, the cluster may depend on the next one.
TEST(SlowDisk, AStallDuringTheOwnVoteDoesNotPostponeTheNextElectionForAsLong) {
  DrivenNode a({});
  a.TimeOut();
  a.AnswerFrom("b", Granted(0));
  ASSERT_EQ(a.core().role(), Role::kCandidate);
  a.AdvanceClock(std::chrono::hours(1));
  a.FinishWrites();
  EXPECT_LT(a.until_deadline(), Limits().disk_timeout + milliseconds(1000));
}

TEST(SlowDisk, AVotersTimeoutStartsWhenItsVoteIsSent) {
  auto a = Follower();
  a.Receive(RequestVote({.term = 1, .candidate = "b"}));
  a.Wait(milliseconds(1000));
  EXPECT_EQ(a.core().role(), Role::kFollower) << "its vote is still being written";
  EXPECT_EQ(a.core().term(), Term{1});
  a.FinishWrites();
  EXPECT_GE(a.until_deadline(), milliseconds(150));
}

TEST(SlowDisk, VotesOfTheCurrentTermCountEvenAfterTheNextPreVoteHasBegun) {
  auto a = SlowCandidate();
  a.FinishWrites();
  const auto asked = a.TakeCalls();
  a.TimeOut();
  ASSERT_EQ(a.core().role(), Role::kPreCandidate);
  for (const Call& call : asked) a.Answer(call, Granted(1));
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_EQ(a.core().term(), Term{1});
}

TEST(SlowDisk, PreVotesDoNotElectALeaderOfThePreviousTerm) {
  auto a = SlowCandidate();
  a.FinishWrites();
  a.TakeCalls();
  a.TimeOut();
  a.AnswerFrom("b", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate) << "the pre-vote is won, and the next election begins";
  EXPECT_EQ(a.core().term(), Term{2});
}

TEST(SlowDisk, TimeoutsSpreadMoreAfterEachElectionWithoutAWinner) {
  auto a = Follower({.protections = Without(&Protections::pre_vote)});
  Duration longest{};
  for (int i = 0; i < 12; ++i) {
    a.TimeOut();
    a.FinishWrites();
    a.TakeCalls();
    longest = std::max(longest, a.until_deadline());
    ASSERT_LE(a.until_deadline(), 17 * milliseconds(150)) << "the spread has a limit";
  }
  EXPECT_GT(longest, milliseconds(900));
  a.Receive(Append({.term = 20, .leader = "b"}));
  EXPECT_LT(a.until_deadline(), milliseconds(300)) << "a new leader resets the spread";
}

TEST(SlowDisk, ANodeWhoseVoteIsBeingWrittenNeitherGrantsNorStartsAPreVote) {
  auto a = Follower();
  a.Receive(RequestVote({.term = 1, .candidate = "b"}));
  const Output output = a.Receive(RequestPreVote({.term = 2, .candidate = "c"}));
  ASSERT_EQ(output.send.size(), 1u);
  EXPECT_EQ(std::get<Answer>(output.send[0]).reply, Denied(1));
  EXPECT_EQ(EventsOfType<VoteRejected>(a.events).back().why, VoteRejection::kDiskBusy);
  a.Wait(milliseconds(2000));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  a.FinishWrites();
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c"})), Granted(1));
}

TEST(SlowDisk, ANodeThatMayNotCampaignStillForgetsADeadLeader) {
  auto a = Follower({.joins = true});
  a.Ask(Append({.term = 1, .leader = "b"}));
  ASSERT_EQ(a.core().leader(), "b");
  a.Wait(milliseconds(301));
  EXPECT_EQ(a.core().leader(), "");
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().next_deadline(), kNever) << "no timer is running any more";
}

Limits WithDiskTimeout(Duration timeout) {
  Limits limits;
  limits.disk_timeout = timeout;
  limits.lag_timeout = std::chrono::hours(1);
  return limits;
}

// Runs the leader `a` for `duration`. Its peers accept every append, but reject leadership transfers. `others` is the
// disk space that the peers report.
void Lead(DrivenNode& a, Duration duration, DiskSpace others = DiskSpace::kAvailable) {
  const AppendReply accepted{.term = a.core().term(), .success = true, .space = others};
  for (Duration passed{}; passed < duration && a.core().role() == Role::kLeader; passed += milliseconds(50)) {
    a.Wait(milliseconds(50));
    for (const Call& call : a.TakeCalls()) {
      const bool to_lead = std::holds_alternative<TimeoutNowRequest>(call.request);
      to_lead ? a.Answer(call, TimeoutNowReply{a.core().term(), false}) : a.Answer(call, accepted);
    }
  }
}

TEST(DiskWatchdog, ALeaderWithAStalledDiskStepsDown) {
  auto a = Leader({.limits = WithDiskTimeout(milliseconds(1000))});
  a.FinishWrites();
  Lead(a, milliseconds(5000));
  EXPECT_EQ(a.core().role(), Role::kLeader) << "an idle disk is not a stalled disk";
  a.Propose();
  Lead(a, milliseconds(950));
  EXPECT_EQ(a.core().role(), Role::kLeader);
  Lead(a, milliseconds(100));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(a.core().leader(), "");
  EXPECT_EQ(EventsOfType<RoleChanged>(a.events).back().reason, RoleReason::kDiskStalled);
}

TEST(DiskWatchdog, ALeaderWithASlowDiskStaysInOfficeWhileWritesComplete) {
  auto a = Leader({.limits = WithDiskTimeout(milliseconds(1000))});
  for (int i = 0; i < 10; ++i) {
    a.Propose();
    a.Propose();
    Lead(a, milliseconds(900));
    a.FinishWrite();
  }
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(DiskWatchdog, ANodeWithAStalledDiskDoesNotCampaign) {
  auto a = Leader({.limits = WithDiskTimeout(milliseconds(1000))});
  Lead(a, milliseconds(1100));
  ASSERT_EQ(a.core().role(), Role::kFollower);
  a.Wait(milliseconds(3000));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  a.FinishWrites();
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate) << "the disk works again";
}

TEST(DiskWatchdog, AFullDiskDoesNotCountAsStalled) {
  auto a = Leader({.limits = WithDiskTimeout(milliseconds(1000))});
  Lead(a, milliseconds(50), DiskSpace::kNone);
  a.Step(SpaceChanged{DiskSpace::kNone});
  Lead(a, milliseconds(5000), DiskSpace::kNone);
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

}  // namespace
}  // namespace raftly
