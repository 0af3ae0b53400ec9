// Tests which events of a node are logged, with which fields, and how often.
#include "library/logging/node_logger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "raft/state/errors.h"
#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

class LogPipe {
 public:
  LogPipe() { EXPECT_EQ(pipe(ends_), 0); }
  ~LogPipe() {
    close(ends_[0]);
    close(ends_[1]);
  }
  int write_end() const { return ends_[1]; }
  // Returns the lines that were written since the last call.
  std::vector<std::string> Lines() {
    // Write a newline, so that read() does not block if the logger wrote nothing.
    EXPECT_EQ(write(ends_[1], "\n", 1), 1);
    std::string text(64 << 10, '\0');
    text.resize(static_cast<size_t>(read(ends_[0], text.data(), text.size())));
    return absl::StrSplit(text, '\n', absl::SkipEmpty());
  }

 private:
  int ends_[2] = {-1, -1};
};

class NodeLoggerTest : public testing::Test {
 protected:
  std::vector<std::string> Lines() {
    log_.Flush(std::chrono::seconds(30));
    return pipe_.Lines();
  }
  void Recovers(const Wal::OpenResult& opened) { logger_.OnRecovered(opened, {}); }
  void Refuses(const Overloaded& event) { logger_.OnEvent(event); }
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
  LogPipe pipe_;
  Logger log_{"a", LogLevel::kDebug, pipe_.write_end()};
  NodeLogger logger_{log_, {}};
  Time now_{};
};

TEST_F(NodeLoggerTest, RejectedMessagesAreLoggedOncePerMinuteWithSkippedCount) {
  for (int i = 0; i < 1000; ++i) Happens(MessageRejected{"b", InvalidMessage::kConflictsWithCommitted, Term{7}});
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("peer=b term=7 reason=\"a committed entry would be truncated\" "
                                             "not_logged=0")));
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
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("d/raft.end: is missing"), HasSubstr("may have been acknowledged"),
                                   HasSubstr("recovered")));
}

TEST_F(NodeLoggerTest, RepeatedElectionsAreLoggedAtGrowingIntervals) {
  const auto campaign = [&](uint64_t term) {
    Happens(ElectionStarted{Role::kPreCandidate, Term{term}, ElectionReason::kTimeout, {}});
    Happens(RoleChanged{Role::kFollower, Role::kPreCandidate, Term{term}, RoleReason::kElectionTimeout});
  };
  campaign(2);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("pre-vote started"), HasSubstr("role changed")));
  // Simulate four pre-votes per second for 90 seconds.
  std::vector<std::string> lines;
  for (int i = 1; i <= 360; ++i) {
    After(std::chrono::milliseconds(250));
    campaign(2);
    for (std::string& line : Lines()) lines.push_back(std::move(line));
  }
  EXPECT_THAT(lines.size(), 2 * 6u) << "logged after 1, 3, 7, 15, 31 and 63 seconds";
  EXPECT_THAT(lines.at(0), HasSubstr("campaigns=5 searching_ms=1000.0"));
  EXPECT_THAT(lines.at(10), HasSubstr("campaigns=253 searching_ms=63000.0"));
  Happens(LeaderChanged{"b", Term{2}});
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("leader changed")));
  campaign(3);
  EXPECT_THAT(Lines().at(0), HasSubstr("campaigns=1")) << "a new search for a leader starts a new count";
}

TEST_F(NodeLoggerTest, ReturnToFollowerIsLoggedOnlyIfTheLogShowsAnotherRole) {
  const auto campaign_twice_and_follow = [&] {
    Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kTimeout, {}});
    Happens(RoleChanged{Role::kFollower, Role::kPreCandidate, Term{1}, RoleReason::kElectionTimeout});
    Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kTimeout, {}});
    Happens(RoleChanged{Role::kPreCandidate, Role::kFollower, Term{2}, RoleReason::kHigherTerm});
    return Lines();
  };
  EXPECT_THAT(campaign_twice_and_follow().back(), HasSubstr("to=Follower"));
  EXPECT_THAT(campaign_twice_and_follow(), IsEmpty());
}

TEST_F(NodeLoggerTest, ElectionNamesTheSameLastLeaderAsItsPreVote) {
  Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kTimeout, "b"});
  Happens(ElectionStarted{Role::kCandidate, Term{2}, ElectionReason::kPreVoteWon, {}});
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("last_leader=b"), HasSubstr("last_leader=b")));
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
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("INFO a vote rejected candidate=c term=7 reason=\"its log is behind\" "
                                             "their_last_index=10 their_last_term=2 our_last_index=20 our_last_term=3 "
                                             "voted_for=none")));
  rejected.pre_vote = true;
  for (int i = 0; i < 100; ++i) Happens(rejected);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("DEBUG a pre-vote rejected candidate=c term=7")));
  After(2s);
  Happens(rejected);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("not_logged=99")));
}

TEST_F(NodeLoggerTest, RejectionByPeerIsLoggedOncePerMinute) {
  for (int i = 0; i < 100; ++i) CallFails("b", PeerRejectedError("b refuses a: not among its peers"));
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("WARN a peer rejects this node peer=b "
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
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("peer reachable again peer=c")));
}

TEST_F(NodeLoggerTest, FrozenLeaderDoesNotBlameItsPeers) {
  Leads(1s, true);
  leader_.AdvanceClock(5s);
  Steps();
  EXPECT_THAT(Lines(), IsEmpty());
}

TEST_F(NodeLoggerTest, FollowerLogsARefusedConnectionButNoTimeout) {
  CallFails("b", absl::DeadlineExceededError("no response"));
  for (int i = 0; i < 100; ++i) CallFails("c", absl::UnavailableError("connection refused"));
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("peer unreachable peer=c")));
}

TEST_F(NodeLoggerTest, FlappingPeerIsReportedOnceAndThenWithItsFinalState) {
  for (int i = 0; i < 100; ++i) {
    Leads(300ms, true);
    CallFails("c", absl::UnavailableError("connection reset"));
  }
  EXPECT_THAT(Lines(), testing::AllOf(SizeIs(8), testing::Contains(HasSubstr("keeps failing and returning"))));
  Leads(11s, true);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("peer reachable again peer=c")));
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
  EXPECT_THAT(Lines(), testing::AllOf(SizeIs(12), testing::Contains(HasSubstr("the leader keeps changing"))));
  Leads(11s, true);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("leader has stopped changing")));
}

TEST_F(NodeLoggerTest, ChangesOfLeadershipAreLoggedWhileTheLeaderFlapsButOnlyUpToACap) {
  const auto count_leadership_lines = [&](int terms, Duration each) {
    int count = 0;
    for (int term = 0; term < terms; ++term, After(each)) {
      Happens(RoleChanged{Role::kCandidate, Role::kLeader, Term{2}, RoleReason::kElectionTimeout});
      Happens(LeaderChanged{"a", Term{2}});
      Happens(RoleChanged{Role::kLeader, Role::kFollower, Term{2}, RoleReason::kHigherTerm});
      Happens(LeaderChanged{{}, Term{2}});
      for (const std::string& line : Lines()) count += line.find("=Leader") != std::string::npos;
    }
    return count;
  };
  EXPECT_EQ(count_leadership_lines(60, 2500ms), 120);
  EXPECT_LE(count_leadership_lines(600, 100ms), 120);
}

TEST_F(NodeLoggerTest, FlappingThatEndsWithoutALeaderWarnsOnce) {
  for (int i = 0; i < 10; ++i) Happens(LeaderChanged{i % 2 == 0 ? "b" : "", Term{1}});
  Lines();
  const RaftCore leaderless({.self = "a", .peers = {"b", "c"}}, {}, /*seed=*/1, Time{});
  for (int second = 0; second < 60; ++second, After(1s)) Steps(leaderless);
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("WARN a this node has had no leader")));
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
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("recovered"), HasSubstr("earlier start with join")));
  NodeLogger(log(), {.joins = true}).OnRecovered(opened, {});
  opened.base = {Term{3}, Index{17}};
  Recovers(opened);
  EXPECT_THAT(Lines(), SizeIs(2));
}

TEST_F(NodeLoggerTest, OverloadIsLoggedOncePerMinute) {
  for (int second = 0; second < 100; ++second, After(1s)) {
    Happens(CommitAdvanced{});
    Refuses({1300, 2ms});
  }
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("waiting_entries=1300 us_per_entry=2000"), HasSubstr("overloaded")));
}

TEST_F(NodeLoggerTest, CampaignAfterACrashOfTheLeaderIsNotCalledATimeout) {
  Happens(ElectionStarted{Role::kPreCandidate, Term{2}, ElectionReason::kLeaderFailureSuspected, "b"});
  Happens(RoleChanged{Role::kFollower, Role::kPreCandidate, Term{1}, RoleReason::kElectionTimeout});
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("seems to have stopped"), HasSubstr("seems to have stopped")));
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
