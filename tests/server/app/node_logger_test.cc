// Tests which events of a node are logged, with which fields, and how often.
#include "library/logging/node_logger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <string>
#include <vector>

#include "raft/state/errors.h"
#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;
using testing::StartsWith;

class NodeLoggerTest : public testing::Test {
 protected:
  std::vector<std::string> Lines() {
    std::vector<std::string> lines = AllLines();
    std::erase_if(lines, [](const std::string& line) { return line.starts_with("DEBUG"); });
    return lines;
  }
  std::vector<std::string> AllLines() { return std::exchange(lines_, {}); }
  void Reports(const NodeEvent& event) { logger_.OnEvent(event); }
  // Lets `duration` pass for a node that has two peers, and does not lead.
  void Waits(Duration duration) {
    const RaftCore follower({.self = "a", .peers = {"b", "c"}}, {}, /*seed=*/1, Time{});
    for (const Time end = now_ + duration; now_ < end; After(100ms)) Steps(follower);
  }
  void Recovers(const Wal::OpenResult& opened) { logger_.OnRecovered(opened, {}); }
  void HasMembers(const Members& members) { logger_.OnMembersChanged(members); }
  void After(Duration duration) { now_ += duration; }
  void Happens(const CoreEvent& event) { logger_.OnEvent(RaftEvent{now_, event}); }
  void CallFails(const NodeId& peer, const absl::Status& why) {
    // The logger takes the current time from the last event that it saw, so send it an arbitrary event first.
    Happens(CommitAdvanced{});
    logger_.OnEvent(CallFailed{peer, why});
  }
  // Lets `leader_` send heartbeats for `duration`. Its peer b always answers.
  void Leads(Duration duration, bool c_answers) {
    for (const Time end = leader_.now() + duration; leader_.now() < end;) {
      leader_.FinishWrites();
      leader_.Wait(leader_.core().timings().heartbeat);
      leader_.AnswerFrom("b", Accept(leader_.core().term().value));
      leader_.AnswerFrom("c", c_answers ? Accept(leader_.core().term().value) : kNoAnswer);
      Steps();
    }
  }
  void Steps(const RaftCore& core) { logger_.OnStep(now_, core); }
  void Steps() { logger_.OnStep(now_ = leader_.now(), leader_.core()); }
  const Logger& log() const { return log_; }

  DrivenNode leader_ = Leader();

 private:
  std::vector<std::string> lines_;
  Logger log_{"a", LogLevel::kDebug, LogFormat::kText, /*fd=*/2, [this](LogLevel level, const std::string& line) {
                lines_.push_back(std::array{"DEBUG ", "INFO ", "WARN ", "ERROR "}[static_cast<size_t>(level)] + line);
              }};
  NodeLogger logger_{log_, {.self = "a"}};
  Time now_{};
};

TEST_F(NodeLoggerTest, RejectedMessagesAreLoggedOncePerMinuteWithSkippedCount) {
  for (int i = 0; i < 1000; ++i) Happens(MessageRejected{"b", InvalidMessage::kConflictsWithCommitted, Term{7}});
  EXPECT_THAT(Lines(), ElementsAre(testing::EndsWith("peer=b term=7 reason=\"a committed entry would be truncated\"")));
  After(61s);
  Happens(MessageRejected{"b", InvalidMessage::kConflictsWithCommitted, Term{7}});
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("not_logged=999")));
}

TEST_F(NodeLoggerTest, FullyCompactedLogEndsAtItsSnapshot) {
  Wal::OpenResult opened;
  opened.base = {Term{3}, Index{17}};
  Recovers(opened);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("last_index=17 last_term=3")));
}

TEST_F(NodeLoggerTest, ATornTailIsNotCalledUnacknowledgedIfTheRecordOfTheEndWasDamaged) {
  Wal::OpenResult opened;
  opened.torn_tail = TornTail{.offset = 100, .bytes = 7};
  opened.end_damage = absl::DataLossError("d/raft.end: is missing");
  Recovers(opened);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("d/raft.end: is missing"), HasSubstr("may have been acknowledged")));
}

TEST_F(NodeLoggerTest, EachStepOfAnElectionIsOneLine) {
  Happens(LeaderChanged{"b", Term{1}});
  Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kTimeout, "b"});
  Happens(RoleChanged{Role::kFollower, Role::kPreCandidate, Term{1}, RoleReason::kElectionTimeout});
  Happens(LeaderChanged{{}, Term{1}});
  Happens(ElectionStarted{Role::kCandidate, Term{2}, ElectionReason::kPreVoteWon, {}});
  Happens(RoleChanged{Role::kPreCandidate, Role::kCandidate, Term{2}, RoleReason::kPreVoteWon});
  CallFails("b", absl::UnavailableError("connection refused"));
  Happens(RoleChanged{Role::kCandidate, Role::kLeader, Term{2}, RoleReason::kElectionWon});
  Happens(LeaderChanged{"a", Term{2}});
  Happens(LeaderChanged{{}, Term{3}});
  Happens(RoleChanged{Role::kLeader, Role::kFollower, Term{3}, RoleReason::kHigherTerm});
  Happens(VoteCast{"c", Term{3}});
  EXPECT_THAT(Lines(),
              ElementsAre("INFO leader found role=Follower leader=b term=1",
                          "INFO leader lost leader=b reason=\"election timeout\"",
                          "INFO election started role=Candidate term=2", "INFO election won role=Leader term=2",
                          "INFO stepped down role=Follower term=3 reason=\"higher term seen\"",
                          "INFO vote cast candidate=c term=3"));
}

TEST_F(NodeLoggerTest, RepeatedElectionsAreLoggedAtGrowingIntervals) {
  for (uint64_t term = 0; term <= 360; ++term, After(250ms))
    Happens(ElectionStarted{Role::kCandidate, Term{term}, ElectionReason::kTimeout, {}});
  EXPECT_THAT(Lines(), SizeIs(7)) << "logged after 0, 1, 3, 7, 15, 31 and 63 seconds";
  Happens(LeaderChanged{"b", Term{400}});
  Happens(ElectionStarted{Role::kCandidate, Term{401}, ElectionReason::kTimeout, "b"});
  EXPECT_THAT(AllLines(), ElementsAre(HasSubstr("leader found"), HasSubstr("leader lost"), HasSubstr("campaigns=1 "),
                                      HasSubstr("election started")));
}

TEST_F(NodeLoggerTest, MissingLeaderIsAWarningThatTheNextLeaderRetracts) {
  Waits(900ms);
  EXPECT_THAT(Lines(), IsEmpty());
  Waits(100s);
  Happens(LeaderChanged{"b", Term{1}});
  EXPECT_THAT(Lines(), ElementsAre(StartsWith("WARN no leader"), StartsWith("WARN leader found")));
}

TEST_F(NodeLoggerTest, EachProblemEndsAtTheLevelOfItsWarning) {
  const auto core = [](CoreEvent event) { return RaftEvent{Time{}, std::move(event)}; };
  const std::pair<NodeEvent, NodeEvent> problems[] = {
      {RepairEvent{RepairEvent::Phase::kBegun}, RepairEvent{RepairEvent::Phase::kDone}},
      {ApplyStalled{}, ApplyResumed{}},
      {ApplyLags{}, ApplyResumed{}},
      {OldCopyFound{}, core(VotingRightGranted{})},
      {DirectoryLost{"a"}, core(VotingRightGranted{})},
      {BootstrapBlocked{}, core(LeaderChanged{"b", Term{1}})},
      {Corruption{Corruption::Place::kState}, StateLoaded{}},
      {Corruption{Corruption::Place::kLog}, FilesReplaced{}}};
  for (const auto& [begin, end] : problems) {
    Reports(begin);
    Reports(end);
    const std::vector<std::string> lines = Lines();
    ASSERT_THAT(lines, SizeIs(2)) << begin.index();
    EXPECT_EQ(lines[0].substr(0, 4), lines[1].substr(0, 4)) << lines[1];
  }
  Reports(StateLoaded{});
  Happens(VotingRightGranted{});
  EXPECT_THAT(Lines(), ElementsAre(StartsWith("INFO"))) << "there was no warning to retract";
}

TEST_F(NodeLoggerTest, LeaderThatStepsDownRetractsItsWarningsAboutPeers) {
  Leads(2s, false);
  Waits(100ms);
  EXPECT_THAT(Lines(), ::testing::IsSupersetOf({StartsWith("WARN peer unreachable peer=c"),
                                                StartsWith("WARN peer no longer monitored peer=c")}));
}

TEST_F(NodeLoggerTest, RejectedMessagesAreLoggedPerPeerAndReason) {
  Happens(MessageRejected{"b", InvalidMessage::kNonMember, Term{7}});
  Happens(MessageRejected{"c", InvalidMessage::kNonMember, Term{7}});
  Happens(MessageRejected{"b", InvalidMessage::kMalformed, Term{7}});
  EXPECT_THAT(Lines(), SizeIs(3));
}

TEST_F(NodeLoggerTest, RejectedMessagesOfManyPeersAreLimited) {
  for (int i = 0; i < 1000; ++i) Happens(MessageRejected{std::to_string(i), InvalidMessage::kNonMember, Term{7}});
  EXPECT_THAT(Lines(), SizeIs(LogRateLimiter::kKinds + 1));
}

TEST_F(NodeLoggerTest, RejectedVoteIsLoggedWithReasonAndLastEntries) {
  VoteRejected rejected{.candidate = "c",
                        .term = Term{7},
                        .pre_vote = false,
                        .why = VoteRejection::kLogBehind,
                        .theirs = {Term{2}, Index{10}},
                        .ours = {Term{3}, Index{20}},
                        .voted_for = {}};
  Happens(rejected);
  EXPECT_THAT(Lines(),
              ElementsAre(HasSubstr("INFO vote rejected candidate=c term=7 reason=\"its log is behind\" "
                                    "their_last_index=10 their_last_term=2 our_last_index=20 our_last_term=3")));
  rejected.pre_vote = true;
  for (int i = 0; i < 100; ++i) Happens(rejected);
  EXPECT_THAT(AllLines(), ElementsAre(HasSubstr("DEBUG pre-vote rejected candidate=c term=7")));
  After(2s);
  Happens(rejected);
  EXPECT_THAT(AllLines(), ElementsAre(HasSubstr("not_logged=99")));
}

TEST_F(NodeLoggerTest, RejectionByPeerIsLoggedOncePerMinute) {
  for (int i = 0; i < 100; ++i) CallFails("b", PeerRejectedError("b refuses a: not among its peers"));
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("WARN peer rejected this node peer=b "
                                             "reason=\"b refuses a: not among its peers\"")));
  After(61s);
  CallFails("b", PeerRejectedError("b rejects a: not a member of this cluster"));
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("not_logged=99")));
}

TEST_F(NodeLoggerTest, LeaderLogsOneLineWhenAPeerFallsSilentAndOneWhenItReturns) {
  Leads(1s, true);
  Leads(900ms, false);
  EXPECT_THAT(Lines(), IsEmpty());
  Leads(2s, false);
  leader_.Step(TimingsChanged{leader_.core().timings()});
  Leads(2s, false);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("peer unreachable peer=c")));
  for (int i = 0; i < 100; ++i) {
    Leads(50ms, true);
    CallFails("c", absl::DeadlineExceededError("a heartbeat from before the return"));
  }
  EXPECT_THAT(Lines(), ElementsAre("WARN peer reachable again peer=c"));
}

TEST_F(NodeLoggerTest, FrozenLeaderDoesNotBlameItsPeers) {
  Leads(1s, true);
  leader_.AdvanceClock(5s);
  Steps();
  EXPECT_THAT(Lines(), IsEmpty());
}

TEST_F(NodeLoggerTest, NodeWithoutALeaderLogsARefusedCallAsAnEventButNoTimeoutOrCancellation) {
  Waits(2s);
  Lines();
  CallFails("b", absl::DeadlineExceededError("no response"));
  CallFails("b", absl::CancelledError("the transport stopped"));
  for (int i = 0; i < 100; ++i) CallFails("c", absl::UnavailableError("connection refused"));
  EXPECT_THAT(Lines(), ElementsAre(StartsWith("WARN call to a peer failed peer=c")));
}

TEST_F(NodeLoggerTest, FlappingPeerIsReportedOnceAndThenWithItsFinalState) {
  for (int i = 0; i < 100; ++i) {
    Leads(300ms, true);
    CallFails("c", absl::UnavailableError("connection reset"));
  }
  EXPECT_THAT(Lines(), testing::AllOf(SizeIs(8), testing::Contains(HasSubstr("keeps failing and returning"))));
  Leads(11s, true);
  EXPECT_THAT(Lines(), ElementsAre("WARN peer reachable again peer=c"));
}

TEST_F(NodeLoggerTest, RepeatedOutagesWithPausesAreAllLogged) {
  for (int i = 0; i < 10; ++i) {
    Leads(2s, false);
    Leads(3s, true);
  }
  EXPECT_THAT(Lines(), SizeIs(20));
}

TEST_F(NodeLoggerTest, FollowerOnALossyLinkDoesNotLogEachLossOfItsLeader) {
  for (int i = 0; i < 100; ++i) {
    Leads(300ms, true);
    Happens(LeaderChanged{{}, Term{1}});
    Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kTimeout, "b"});
    Happens(LeaderChanged{"b", Term{1}});
  }
  EXPECT_THAT(Lines(),
              testing::AllOf(SizeIs(8), testing::Contains(StartsWith("WARN this node keeps losing its leader"))));
  Leads(11s, true);
  EXPECT_THAT(Lines(), ElementsAre(StartsWith("WARN this node has a stable leader again")));
}

TEST_F(NodeLoggerTest, ChangesOfLeadershipAreLoggedWhileTheLeaderFlapsButOnlyUpToACap) {
  const auto count_leadership_lines = [&](int terms, Duration each) {
    int count = 0;
    for (int term = 0; term < terms; ++term, After(each)) {
      Happens(RoleChanged{Role::kCandidate, Role::kLeader, Term{2}, RoleReason::kElectionTimeout});
      Happens(LeaderChanged{"a", Term{2}});
      Happens(RoleChanged{Role::kLeader, Role::kFollower, Term{2}, RoleReason::kHigherTerm});
      Happens(LeaderChanged{{}, Term{2}});
      for (const std::string& line : Lines()) count += line.find(" role=") != std::string::npos;
    }
    return count;
  };
  EXPECT_EQ(count_leadership_lines(60, 2500ms), 120);
  EXPECT_LE(count_leadership_lines(600, 100ms), 120);
}

TEST_F(NodeLoggerTest, FlappingThatEndsWithoutALeaderWarnsOnce) {
  for (int i = 0; i < 10; ++i) Happens(LeaderChanged{i % 2 == 0 ? "b" : "", Term{1}});
  Lines();
  Waits(60s);
  EXPECT_THAT(Lines(), ElementsAre(StartsWith("WARN no leader")));
}

TEST_F(NodeLoggerTest, ErrorJustAfterTheReturnOfAPeerIsNoSecondOutageUnlessItLasts) {
  Leads(2s, false);
  Leads(50ms, true);
  CallFails("c", absl::UnavailableError("the old connection has ended"));
  Leads(50ms, true);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("peer unreachable"), HasSubstr("peer reachable again")));
  Leads(200ms, false);
  CallFails("c", absl::UnavailableError("connection refused"));
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("connection refused")));
}

TEST_F(NodeLoggerTest, EmptyNodeWithoutAVoteSaysWhyItWaitsUnlessItJoins) {
  Wal::OpenResult opened;
  opened.hard_state.may_vote = false;
  Recovers(opened);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("earlier start with join")));
  NodeLogger(log(), {.joins = true}).OnRecovered(opened, {});
  opened.base = {Term{3}, Index{17}};
  Recovers(opened);
  EXPECT_THAT(Lines(), ElementsAre(StartsWith("INFO recovered")));
}

TEST_F(NodeLoggerTest, OverloadIsLoggedOncePerMinute) {
  for (int second = 0; second < 100; ++second, After(1s)) {
    Happens(CommitAdvanced{});
    Reports(Overloaded{1300, 2ms});
  }
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("waiting_entries=1300 us_per_entry=2000"), HasSubstr("overloaded")));
}

TEST_F(NodeLoggerTest, CampaignAfterACrashOfTheLeaderIsNotCalledATimeout) {
  Happens(LeaderChanged{"b", Term{1}});
  Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kLeaderFailureSuspected, "b"});
  Happens(RoleChanged{Role::kFollower, Role::kPreCandidate, Term{1}, RoleReason::kElectionTimeout});
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("leader found"), HasSubstr("seems to have stopped")));
}

TEST_F(NodeLoggerTest, ConfigurationThatTheNodeStartedWithIsNoChange) {
  Members members;
  members.configuration.voters = {"a", "b"};
  const auto appends_configuration = [&] {
    ConfigurationChanged event;
    event.configuration = members.configuration;
    HasMembers(members);
    Happens(event);
    return Lines();
  };
  HasMembers(members);
  EXPECT_THAT(appends_configuration(), IsEmpty());
  members.configuration.learners = {"c"};
  EXPECT_THAT(appends_configuration(), ElementsAre(HasSubstr("configuration changed")));
}

}  // namespace
}  // namespace raftly
