// Tests how a leader finds the last entry that it shares with a peer (Raft paper, §5.3), even if the peer has lost its
// log.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Returns how many appends the leader sends until the follower's log equals its own.
int RoundTrips(DrivenNode& leader, DrivenNode& follower) {
  int trips = 0;
  for (; follower.log() != leader.log() && trips < 100; ++trips) {
    const auto calls = leader.TakeCallsTo("b");
    // The leader must send one append at a time until the follower has caught up. Return -1 to fail the test if it does
    // not.
    if (calls.size() != 1) return -1;
    leader.Answer(calls[0], follower.Ask(calls[0].request));
  }
  return trips;
}

DrivenNode PeerB(std::string_view log) { return Follower({.self = "b", .log = log}); }

TEST(Repair, Sec5_3_LogsThatAgreeTakeOneRoundTrip) {
  auto a = Leader({.log = "1:1 1:2"});
  auto b = PeerB("1:1 1:2");
  EXPECT_EQ(RoundTrips(a, b), 1);
}

TEST(Repair, Sec5_3_AShorterLogTakesTwoRoundTrips) {
  auto a = Leader({.log = "1:1 1:2 2:3 2:4 3:5 3:6"});
  auto b = PeerB("1:1");
  EXPECT_EQ(RoundTrips(a, b), 2);
}

// The follower has uncommitted entries from terms 2 and 3. The leader has no entries from these terms. This is case (f)
// in Figure 7 of the Raft paper.
TEST(Repair, Sec5_3_EachConflictingTermTakesOneRoundTrip) {
  auto a = Leader({.log = "1:1 1:2 1:3 4:4 4:5 5:6 5:7 6:8 6:9 6:10", .term = 7});
  auto b = PeerB("1:1 1:2 1:3 2:4 2:5 2:6 3:7 3:8 3:9 3:10 3:11");
  EXPECT_EQ(RoundTrips(a, b), 3) << "one each for term 3, term 2, and the missing entries";
}

TEST(Repair, Sec5_3_AConflictingTermThatTheLeaderHasIsSkippedInItsOwnLog) {
  auto a = Leader({.log = "1:1 2:2 3:3 3:4 3:5", .term = 3});
  auto b = PeerB("1:1 2:2 2:3 2:4 2:5 2:6");
  EXPECT_EQ(RoundTrips(a, b), 2) << "the leader continues after its own last entry of term 2";
}

TEST(Repair, ALateReplyDoesNotUndoProgress) {
  auto a = Leader({.log = "1:1 1:2"});
  const auto probe = a.TakeCallsTo("b").at(0);
  a.Wait(50ms);  // the leader sends a heartbeat
  const auto heartbeat = a.TakeCallsTo("b").at(0);
  a.Answer(probe, Accept(2));
  ASSERT_EQ(a.core().progress().at("b").match(), Index{3});
  a.Answer(heartbeat, Accept(2));
  EXPECT_EQ(a.core().progress().at("b").match(), Index{3});
  EXPECT_EQ(a.core().progress().at("b").next(), Index{4});
}

// Two appends arrive in the wrong order. The peer rejects the one with entry 4, because it does not have entry 3 yet.
// The leader must send entry 4 again.
TEST(Repair, AnAppendThatArrivedTooEarlyIsSentAgain) {
  auto a = Leader({.log = "1:1", .limits = {.appends_in_flight = 2}});
  a.AnswerFrom("b", Accept(2));
  a.Propose();
  a.Propose();
  const auto calls = a.TakeCallsTo("b");
  ASSERT_EQ(calls.size(), 2u);
  a.Answer(calls[0], Accept(2));
  // The peer rejects the second append, because it arrived before the first.
  a.Answer(calls[1], Reject({.term = 2, .retry_at = 3}));
  EXPECT_EQ(Text(a.TakeCallsTo("b").at(0).request), "Append term 2, after 2:3 [2:4], commit 0");
}

TEST(Repair, APeerThatLostItsLogIsDetectedAndGetsTheWholeLog) {
  auto a = Leader({.log = "1:1 1:2"});
  a.AnswerFrom("b", Accept(2));
  ASSERT_EQ(a.core().progress().at("b").match(), Index{3});
  a.Wait(50ms);
  a.AnswerFrom("b", Reject({.term = 2, .retry_at = 1}));
  const auto lost = EventsOfType<PeerLostLog>(a.events);
  ASSERT_EQ(lost.size(), 1u);
  EXPECT_EQ(lost[0].peer, "b");
  EXPECT_EQ(lost[0].acknowledged, Index{3});
  EXPECT_EQ(Text(a.TakeCallsTo("b").at(0).request), "Append term 2, after 0:0 [1:1 1:2 2:3], commit 0");
}

TEST(Repair, AcknowledgementsOfALostLogNoLongerCount) {
  auto a = Leader({.servers = 5, .log = "1:1"});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  a.Wait(50ms);
  a.AnswerFrom("b", Reject({.term = 2, .retry_at = 1}));
  a.AnswerFrom("c", Accept(2));
  EXPECT_EQ(a.core().commit(), Index{0}) << "only a and c of five nodes have the entry";
}

TEST(Repair, AnAcknowledgementFromBeforeTheLossIsIgnored) {
  auto a = Leader({.log = "1:1"});
  a.AnswerFrom("b", Accept(2));
  a.Propose();
  const auto before = a.TakeCallsTo("b").at(0);
  a.Wait(50ms);
  a.AnswerFrom("b", Reject({.term = 2, .retry_at = 1}));
  a.Answer(before, Accept(2));
  EXPECT_EQ(a.core().progress().at("b").match(), Index{0});
}

}  // namespace
}  // namespace raftly
