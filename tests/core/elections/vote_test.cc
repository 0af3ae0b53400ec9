// Tests when a node grants its vote (Raft paper, §5.2 and §5.4.1).
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(Vote, Sec5_2_FirstComeFirstServed) {
  auto a = Follower();
  EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
  EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "c"})), Denied(1));

  auto forgetful = Follower({.protections = Without(&Protections::one_vote_per_term)});
  EXPECT_EQ(forgetful.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
  EXPECT_EQ(forgetful.Ask(RequestVote({.term = 1, .candidate = "c"})), Granted(1))
      << "without the rule, it votes twice in one term";
}

TEST(Vote, Sec5_2_ARepeatedRequestIsGrantedAgain) {
  auto a = Follower();
  EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
  EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
}

TEST(Vote, Sec5_2_EachTermAllowsANewVote) {
  auto a = Follower({.term = 1, .voted_for = "b"});
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .candidate = "c"})), Granted(2));
}

TEST(Vote, Sec5_1_ACandidateOfAnOldTermIsRejected) {
  auto a = Follower({.term = 5});
  EXPECT_EQ(a.Ask(RequestVote({.term = 4})), Denied(5));
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 4})), Denied(5));
}

TEST(Vote, Sec5_1_AVoterAdoptsTheHigherTermEvenIfItRejectsTheVote) {
  auto a = Follower({.log = "1:1"});
  EXPECT_EQ(a.Ask(RequestVote({.term = 7, .last = ""})), Denied(7))
      << "the candidate's log is behind, but its term counts";
  EXPECT_EQ(a.core().term(), Term{7});
  EXPECT_EQ(a.hard_state_on_disk().term, Term{7});
}

TEST(Vote, Sec5_1_ACandidateStepsDownForAHigherTerm) {
  auto a = Follower({.protections = Without(&Protections::pre_vote)});
  a.TimeOut();
  ASSERT_EQ(a.core().role(), Role::kCandidate);
  EXPECT_EQ(a.Ask(RequestVote({.term = 2})), Granted(2));
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(Vote, Sec5_2_ACandidateVotesOnlyForItself) {
  auto a = Follower({.protections = Without(&Protections::pre_vote)});
  a.TimeOut();
  EXPECT_EQ(a.Ask(RequestVote({.term = 1})), Denied(1));
}

struct LogPair {
  std::string_view own;
  std::string_view candidates;
  bool up_to_date;
};

class UpToDate : public testing::TestWithParam<LogPair> {};

TEST_P(UpToDate, Sec5_4_1_LaterTermThenLongerLogInBothPhases) {
  const LogPair& logs = GetParam();
  const auto answer = [&](uint64_t term) { return logs.up_to_date ? Granted(term) : Denied(term); };
  auto a = Follower({.log = logs.own, .term = 5});
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 6, .last = logs.candidates})), answer(5));
  EXPECT_EQ(a.Ask(RequestVote({.term = 6, .last = logs.candidates})), answer(6));

  auto careless = Follower({.log = logs.own, .term = 5, .protections = Without(&Protections::election_restriction)});
  EXPECT_EQ(careless.Ask(RequestPreVote({.term = 6, .last = logs.candidates})), Granted(5));
  EXPECT_EQ(careless.Ask(RequestVote({.term = 6, .last = logs.candidates})), Granted(6));
}

INSTANTIATE_TEST_SUITE_P(
    Logs, UpToDate,
    testing::Values(LogPair{"1:1 2:2", "2:2", true},   // the logs are equal
                    LogPair{"1:1 2:2", "2:3", true},   // the candidate's log is longer
                    LogPair{"1:1 2:2", "2:1", false},  // the candidate's log is shorter
                    LogPair{"1:1 2:2", "3:1", true},   // the candidate's log is shorter, but its last term is higher
                    LogPair{"1:1 2:2", "1:9", false},  // the candidate's log is longer, but its last term is lower
                    LogPair{"1:1 2:2", "", false},     // the candidate's log is empty
                    LogPair{"", "", true}));

TEST(Vote, Figure2_TermAndVoteAreOnDiskBeforeTheVoteIsSent) {
  auto a = Follower();
  const Output output = a.Receive(RequestVote({.term = 3}));
  EXPECT_TRUE(output.send.empty());
  ASSERT_TRUE(output.write);
  EXPECT_EQ(output.write->hard_state, (HardState{.term = {3}, .voted_for = "b"}));
  ASSERT_TRUE(AnswerIn(output.write->send_when_durable));
  EXPECT_EQ(AnswerIn(output.write->send_when_durable)->reply, Granted(3));
}

TEST(Vote, Figure2_WithoutSyncBeforeSendTheVoteIsSentBeforeItIsDurable) {
  auto a = Follower({.protections = Without(&Protections::sync_before_send)});
  const Output output = a.Receive(RequestVote({.term = 3}));
  EXPECT_TRUE(AnswerIn(output.send)) << "after a crash, the node would not know of this vote";
}

TEST(Vote, Figure2_ARepeatedVoteWaitsForTheFirstWrite) {
  auto a = Follower();
  a.Receive(RequestVote({.term = 3}));
  EXPECT_TRUE(a.Receive(RequestVote({.term = 3})).send.empty());
}

TEST(Vote, Figure2_AVoteSurvivesACrash) {
  auto a = Follower();
  EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
  a.Crash();
  EXPECT_EQ(a.Ask(RequestVote({.term = 1, .candidate = "c"})), Denied(1));

  auto forgetful = Follower({.protections = Without(&Protections::vote_persistence)});
  EXPECT_EQ(forgetful.Ask(RequestVote({.term = 1, .candidate = "b"})), Granted(1));
  forgetful.Crash();
  EXPECT_EQ(forgetful.Ask(RequestVote({.term = 1, .candidate = "c"})), Granted(1)) << "two votes in one term";
}

TEST(Vote, GrantingAVoteRestartsTheTimerAndDenyingDoesNot) {
  auto a = Follower({.log = "1:1"});
  const Time before = a.core().next_deadline();
  a.AdvanceClock(100ms);
  a.Ask(RequestVote({.term = 2, .last = ""}));
  EXPECT_EQ(a.core().next_deadline(), before);
  a.Ask(RequestVote({.term = 2, .last = "1:1"}));
  EXPECT_GT(a.core().next_deadline(), before);
}

TEST(Vote, Sec6_ANonMemberIsIgnored) {
  auto a = Follower({.term = 1});
  EXPECT_EQ(a.Ask(RequestVote({.term = 9, .candidate = "non-member"})), kNoAnswer);
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 9, .candidate = "non-member"})), kNoAnswer);
  EXPECT_EQ(a.core().term(), Term{1});
}

VoteRejection Why(DrivenNode& a, const Request& request) {
  a.events.clear();
  a.Ask(request);
  const auto rejected = EventsOfType<VoteRejected>(a.events);
  EXPECT_EQ(rejected.size(), 1u) << Text(request);
  return rejected.at(0).why;
}

TEST(RejectedVote, ReportsTheReason) {
  auto a = Follower({.log = "1:1 3:2", .term = 5, .voted_for = "c"});
  for (const auto& ask : {RequestVote, RequestPreVote}) {
    EXPECT_EQ(Why(a, ask({.term = 5, .candidate = "b", .last = "3:2"})), VoteRejection::kVotedForOther);
    EXPECT_EQ(Why(a, ask({.term = 5, .candidate = "c", .last = "2:9"})), VoteRejection::kLogBehind);
    EXPECT_EQ(Why(a, ask({.term = 4, .candidate = "c", .last = "3:2"})), VoteRejection::kOldTerm);
    EXPECT_EQ(Why(a, ask({.term = 5, .candidate = "z", .last = "3:2"})), VoteRejection::kNonMember);
    EXPECT_EQ(Why(a, ask({.term = 5, .candidate = "c", .last = "5:2"})), VoteRejection::kInvalidMessage);
  }
  auto joining = Follower({.joins = true});
  EXPECT_EQ(Why(joining, RequestVote({.term = 1})), VoteRejection::kNoVotingRight);
  a.Ask(Append({.term = 5, .prev = "3:2"}));
  EXPECT_EQ(Why(a, RequestVote({.term = 9, .candidate = "c", .last = "8:9"})), VoteRejection::kLeaderAlive);
}

TEST(RejectedVote, ReportsBothLogPositionsAndTheVoteGiven) {
  auto a = Follower({.log = "1:1 3:2", .term = 5, .voted_for = "c"});
  a.Ask(RequestVote({.term = 6, .candidate = "b", .last = "2:9"}));
  const VoteRejected rejected = EventsOfType<VoteRejected>(a.events).at(0);
  EXPECT_EQ(rejected.candidate, "b");
  EXPECT_EQ(rejected.term, Term{6});
  EXPECT_FALSE(rejected.pre_vote);
  EXPECT_EQ(Text(rejected.theirs), "2:9");
  EXPECT_EQ(Text(rejected.ours), "3:2");
  EXPECT_EQ(rejected.voted_for, "c");
}

TEST(RejectedVote, IsNotReportedIfTheVoteIsGranted) {
  auto a = Follower();
  a.Ask(RequestPreVote({.term = 1}));
  a.Ask(RequestVote({.term = 1}));
  EXPECT_TRUE(EventsOfType<VoteRejected>(a.events).empty());
}

// A node that has recently heard from a leader ignores vote requests, and does not adopt their term either (thesis
// §4.2.3).
TEST(Stickiness, WithALiveLeaderNoVoteIsGrantedAndNoTermAdopted) {
  auto a = Follower({.term = 1});
  a.Ask(Append({.term = 1, .leader = "b"}));
  EXPECT_EQ(a.Ask(RequestVote({.term = 5, .candidate = "c"})), Denied(1));
  EXPECT_EQ(a.core().term(), Term{1});

  auto fickle = Follower({.term = 1, .protections = Without(&Protections::stickiness)});
  fickle.Ask(Append({.term = 1, .leader = "b"}));
  EXPECT_EQ(fickle.Ask(RequestVote({.term = 5, .candidate = "c"})), Granted(5));
}

TEST(Stickiness, EndsOneElectionTimeoutAfterTheLastHeartbeat) {
  auto a = Follower({.term = 1});
  a.Ask(Append({.term = 1, .leader = "b"}));
  a.AdvanceClock(a.core().timings().election_timeout - 1ns);
  EXPECT_EQ(a.Ask(RequestVote({.term = 5, .candidate = "c"})), Denied(1));
  a.AdvanceClock(1ns);
  EXPECT_EQ(a.Ask(RequestVote({.term = 5, .candidate = "c"})), Granted(5));
}

TEST(Stickiness, ALeaderInContactWithAQuorumRejectsCandidates) {
  auto a = Leader();
  EXPECT_EQ(a.Ask(RequestVote({.term = 9, .last = "8:9"})), Denied(1));
  EXPECT_EQ(a.core().role(), Role::kLeader);

  auto fickle = Leader({.protections = Without(&Protections::stickiness)});
  EXPECT_EQ(fickle.Ask(RequestVote({.term = 9, .last = "8:9"})), Granted(9));
  EXPECT_EQ(fickle.core().role(), Role::kFollower);
}

TEST(Stickiness, ALeaderWithoutContactToAQuorumGrantsItsVote) {
  auto a = Leader();
  a.AdvanceClock(a.core().timings().election_timeout);
  EXPECT_EQ(a.Ask(RequestVote({.term = 9, .last = "8:9"})), Granted(9));
}

}  // namespace
}  // namespace raftly
