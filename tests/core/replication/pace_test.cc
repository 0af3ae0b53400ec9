// Tests how fast a leader sends appends to a peer: how large they are, how many are unanswered at a time, and what
// happens if the peer does not reply.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Returns a leader that knows the match index of followers b and c and has no appends in flight.
DrivenNode AgreedLeader(const NodeSetup& start = {}) {
  auto a = Leader(start);
  a.FinishWrites();
  a.AnswerFrom("b", Accept(a.core().term().value));
  a.AnswerFrom("c", Accept(a.core().term().value));
  return a;
}

std::vector<size_t> EntriesTo(DrivenNode& a, const NodeId& peer) {
  std::vector<size_t> counts;
  for (const Call& call : a.TakeCallsTo(peer)) counts.push_back(AppendIn(call).entries.size());
  return counts;
}

TEST(FlowControl, AnAppendIsLimitedInEntries) {
  auto a = AgreedLeader({.limits = {.entries_per_append = 3, .appends_in_flight = 1}});
  for (int i = 0; i < 8; ++i) a.Propose();
  EXPECT_EQ(EntriesTo(a, "c"), (std::vector<size_t>{1}));
  const auto first = a.TakeCallsTo("b").at(0);
  a.Answer(first, Accept(1));
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{3}));
}

TEST(FlowControl, AnAppendIsLimitedInBytesButMayContainOneLargerEntry) {
  auto a = AgreedLeader({.limits = {.bytes_per_append = 100, .appends_in_flight = 1}});
  a.Propose("first");
  const auto first = a.TakeCallsTo("b").at(0);
  for (const size_t size : {60u, 40u, 1u, 500u, 10u}) a.Propose(std::string(size, 'x'));
  a.Answer(first, Accept(1));
  for (const size_t expected : {2u, 1u, 1u, 1u}) {
    const auto call = a.TakeCallsTo("b").at(0);
    EXPECT_EQ(AppendIn(call).entries.size(), expected);
    a.Answer(call, Accept(1));
  }
  EXPECT_EQ(a.core().progress().at("b").match(), a.core().log().last().index);
}

TEST(FlowControl, SendsOneAppendAtATimeUntilTheLogsMatch) {
  auto a = Leader({.limits = {.appends_in_flight = 4}});
  for (int i = 0; i < 5; ++i) a.Propose();
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{1}));
}

TEST(FlowControl, SendsSeveralAppendsAtATimeOnceTheLogsMatch) {
  auto a = AgreedLeader({.limits = {.appends_in_flight = 2}});
  for (int i = 0; i < 5; ++i) a.Propose();
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{1, 1}));
}

TEST(FlowControl, AReplyMakesRoomForTheNextAppend) {
  auto a = AgreedLeader({.limits = {.appends_in_flight = 1}});
  for (int i = 0; i < 5; ++i) a.Propose();
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{4}));
}

TEST(FlowControl, HeartbeatsAreSentEvenIfTooManyAppendsAreInFlight) {
  auto a = AgreedLeader({.limits = {.appends_in_flight = 1}});
  a.Propose();
  a.TakeCalls();
  a.Wait(50ms);
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{0}));
}

TEST(FlowControl, AHeartbeatReplyDoesNotAcknowledgeTheAppendInFlight) {
  auto a = AgreedLeader();
  a.Propose();
  a.TakeCalls();
  a.Wait(50ms);
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().progress().at("b").match(), Index{1});
}

// Advances time by `duration`. The peers answer heartbeats, but ignore calls that carry data. Returns the calls that
// peer b ignored. If `writing` is true, the replies say that the peer is still writing to its disk.
std::vector<Call> AnswerOnlyHeartbeats(DrivenNode& a, Duration duration, bool writing = false) {
  std::vector<Call> unanswered;
  for (const Time end = a.now() + duration; a.now() < end && a.core().role() == Role::kLeader; a.Wait(10ms)) {
    a.FinishWrites();
    for (const Call& call : a.TakeCalls()) {
      if (ChannelOf(call.request) == Channel::kControl) {
        a.Answer(call, AppendReply{.term = Term{1}, .success = true, .writing = writing});
      } else if (call.to == "b") {
        unanswered.push_back(call);
      }
    }
  }
  return unanswered;
}

TEST(FlowControl, AnOverdueAppendIsSentAgainOnlyIfAProbeIsRejected) {
  auto a = AgreedLeader();
  a.Propose();
  a.TakeCalls();
  const std::vector<Call> probes = AnswerOnlyHeartbeats(a, 500ms);
  ASSERT_FALSE(probes.empty());
  for (const Call& probe : probes) {
    EXPECT_TRUE(AppendIn(probe).entries.empty());
    EXPECT_EQ(AppendIn(probe).prev.index, Index{2});
  }
  a.TakeCalls();
  for (const Call& probe : probes) a.Answer(probe, Reject({.term = 1, .retry_at = 2}));
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{1}));
}

TEST(FlowControl, AnAcceptedProbeReplacesALostReply) {
  auto a = AgreedLeader();
  a.Propose();
  a.Answer(AnswerOnlyHeartbeats(a, 500ms).at(1), Accept(1));
  EXPECT_EQ(a.core().commit(), Index{2});
  EXPECT_TRUE(a.core().progress().at("b").window().empty());
}

TEST(ReplicationWatchdog, ALeaderWhoseEntriesReachNoQuorumStepsDown) {
  auto a = AgreedLeader();
  AnswerOnlyHeartbeats(a, 3s);
  ASSERT_EQ(a.core().role(), Role::kLeader) << "an idle leader sends no entries";
  a.Propose();
  AnswerOnlyHeartbeats(a, 3s);
  ASSERT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(EventsOfType<RoleChanged>(a.events).back().reason, RoleReason::kReplicationStalled);
  EXPECT_GT(a.until_deadline(), 2 * Timings{}.election_timeout) << "the other nodes campaign first";
}

TEST(ReplicationWatchdog, ALargeEntryGetsTimeForASlowLink) {
  auto a = AgreedLeader();
  a.Propose(std::string(1 << 20, 'x'));
  EXPECT_GT(AnswerOnlyHeartbeats(a, 20s).at(0).extra_timeout, 20s);
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(ReplicationWatchdog, SlowDisksOfFollowersCauseNeitherProbesNorAStepDown) {
  auto a = AgreedLeader();
  a.Propose();
  EXPECT_EQ(AnswerOnlyHeartbeats(a, 10s, /*writing=*/true).size(), 1u);
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(FlowControl, LeadershipIsNotTransferredToAPeerWhoseLinkNeedsTooLong) {
  auto a = AgreedLeader();
  AnswerOnlyHeartbeats(a, 60ms);
  a.Propose(std::string(30'000, 'x'));
  a.AnswerFrom("c", Accept(1));
  a.Wait(30ms);
  a.AnswerFrom("b", Accept(1));
  a.Propose(std::string(300'000, 'x'));
  a.TransferLeadership("b");
  EXPECT_FALSE(a.core().transferring_leadership()) << "b needs 300 ms at its 1 MB/s";
  a.TransferLeadership("c");
  EXPECT_TRUE(a.core().transferring_leadership());
}

TEST(FlowControl, LeadershipIsNotTransferredToAPeerWhoseDiskHangs) {
  auto a = AgreedLeader();
  a.Propose();
  AnswerOnlyHeartbeats(a, 200ms, /*writing=*/true);
  a.TransferLeadership("b");
  EXPECT_FALSE(a.core().transferring_leadership());
}

TEST(LogRetention, KeepsEntriesForAFollowerUntilItFailsOrExceedsTheLimit) {
  for (const bool fails : {false, true}) {
    auto a = AgreedLeader();
    for (int i = 0; i < 4; ++i) {
      a.Propose();
      a.FinishWrites();
      a.AnswerFrom("c", Accept(1));
    }
    SnapshotTaken snapshot{.last_included = PositionOf("1:5"), .log_through = Index{5}, .size = 100};
    EXPECT_EQ(a.Step(snapshot).compacted.value().through, Index{1});
    if (fails) {
      a.AnswerFrom("b", kNoAnswer);
    } else {
      snapshot.retention_limit = Index{2};
    }
    EXPECT_EQ(a.Step(snapshot).compacted.value().through, Index{5});
  }
}

TEST(FlowControl, AfterAFailedCallOnlyHeartbeatsAreSent) {
  auto a = AgreedLeader();
  a.Propose();
  a.AnswerFrom("b", kNoAnswer);
  EXPECT_TRUE(a.TakeCallsTo("b").empty());
  a.Propose();
  EXPECT_TRUE(a.TakeCallsTo("b").empty());
  a.Wait(50ms);
  EXPECT_EQ(EntriesTo(a, "b"), (std::vector<size_t>{0, 2}));
}

TEST(FlowControl, AHeartbeatReplyDoesNotEndThePauseAfterAFailedAppend) {
  auto a = AgreedLeader();
  a.Wait(50ms);
  const auto heartbeat = a.TakeCallsTo("b").at(0);
  a.Propose();
  a.AnswerFrom("b", kNoAnswer);
  a.Answer(heartbeat, Accept(1));
  EXPECT_TRUE(a.TakeCallsTo("b").empty()) << "otherwise each read would cause another attempt";
}

TEST(FlowControl, ADeadPeerGetsOneAppendPerHeartbeat) {
  auto a = AgreedLeader();
  size_t calls = 0;
  for (int i = 0; i < 100; ++i) {
    a.Propose();
    a.Wait(5ms);
    a.AnswerFrom("b", Accept(1));
    for (const Call& call : a.TakeCallsTo("c")) {
      a.Answer(call, kNoAnswer);
      ++calls;
    }
  }
  EXPECT_LE(calls, 2u * 10u + 2u) << "ten heartbeats, and one append for each";
}

struct Traffic {
  size_t appends = 0;
  size_t with_entries = 0;
};

// Makes leader `a` propose an entry every 10 ms for five simulated seconds, and counts the appends that it sends to
// peer c. Each of these appends is passed to `answer_of_c`, which decides how c responds.
Traffic FiveSeconds(DrivenNode& a, const std::function<void(const Call&)>& answer_of_c) {
  Traffic to_c;
  for (int i = 0; i < 500; ++i) {
    a.Propose();
    a.Wait(10ms);
    a.FinishWrites();
    a.AnswerFrom("b", Accept(a.core().term().value));
    for (auto calls = a.TakeCallsTo("c"); !calls.empty() && to_c.appends < 10'000; calls = a.TakeCallsTo("c")) {
      for (const Call& call : calls) {
        ++to_c.appends;
        if (!AppendIn(call).entries.empty()) ++to_c.with_entries;
        answer_of_c(call);
      }
    }
  }
  return to_c;
}

// Tests a peer that rejects all appends. The bool parameter says whether the peer accepted some appends first.
class Rejecting : public testing::TestWithParam<bool> {
 protected:
  DrivenNode Busy() { return GetParam() ? AgreedLeader({.log = "1:1 1:2"}) : Leader({.log = "1:1 1:2"}); }
  static void ExpectHeartbeatsOnly(const Traffic& traffic) {
    EXPECT_GE(traffic.appends, 90u) << "a heartbeat every 50 ms";
    EXPECT_LE(traffic.appends, 110u + 10u);
    EXPECT_LE(traffic.with_entries, 5u);
  }
};
INSTANTIATE_TEST_SUITE_P(EarlierAcknowledged, Rejecting, testing::Bool());

TEST_P(Rejecting, APeerThatRejectsTheCallGetsOnlyHeartbeats) {
  auto a = Busy();
  ExpectHeartbeatsOnly(FiveSeconds(a, [&](const Call& call) { a.Step(CallDone{call.id, std::nullopt, true}); }));
}

TEST_P(Rejecting, APeerThatRejectsWithALowerTermGetsOnlyHeartbeats) {
  auto a = Busy();
  ExpectHeartbeatsOnly(FiveSeconds(a, [&](const Call& call) { a.Answer(call, Reject({.term = 0})); }));
}

TEST_P(Rejecting, APeerThatRejectsEvenTheEmptyLogGetsOnlyHeartbeats) {
  auto a = Busy();
  ExpectHeartbeatsOnly(
      FiveSeconds(a, [&](const Call& call) { a.Answer(call, Reject({.term = a.core().term().value})); }));
  EXPECT_FALSE(EventsOfType<MessageRejected>(a.events).empty());
}

TEST_P(Rejecting, APeerThatSendsAnImpossibleHintGetsOnlyHeartbeats) {
  auto a = Busy();
  ExpectHeartbeatsOnly(FiveSeconds(
      a, [&](const Call& call) { a.Answer(call, Reject({.term = a.core().term().value, .retry_at = UINT64_MAX})); }));
}

TEST(Rejecting, EndsWithTheFirstAcceptedHeartbeat) {
  auto a = AgreedLeader();
  FiveSeconds(a, [&](const Call& call) { a.Step(CallDone{call.id, std::nullopt, true}); });
  a.Wait(50ms);
  a.AnswerFrom("c", Accept(1));
  EXPECT_EQ(EntriesTo(a, "c"), (std::vector<size_t>{500}));
}

TEST(Rejecting, DoesNotCountAsContactWithAQuorum) {
  auto a = AgreedLeader();
  for (int i = 0; i < 10 && a.core().role() == Role::kLeader; ++i) {
    a.Wait(50ms);
    for (const NodeId& peer : {NodeId("b"), NodeId("c")}) a.AnswerFrom(peer, Reject({.term = 0}));
  }
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

// The peer has the same long log as the leader, but the leader's first append to it was lost.
TEST(FlowControl, ALostFirstAppendIsRepeatedWithoutTheWholeLog) {
  for (const bool fails : {true, false}) {
    auto a = Leader({.log = "1:1 1:2 1:3 1:4"});
    const auto probe = a.TakeCallsTo("b").at(0);
    if (fails) a.Answer(probe, kNoAnswer);
    for (int i = 0; i < 5; ++i) {
      a.Wait(50ms);
      a.AnswerFrom("c", Accept(2));
    }
    for (const Call& call : a.TakeCallsTo("b")) {
      const bool resent = !AppendIn(call).entries.empty();
      if (resent) {
        EXPECT_EQ(AppendIn(call).prev.index, Index{4});
      }
    }
  }
}

// A leader confirms reads with a round of heartbeats. It must not send a dead peer one heartbeat per read, because the
// unanswered calls would pile up.
TEST(FlowControl, ADeadPeerDoesNotGetAHeartbeatForEachRead) {
  auto a = AgreedLeader();
  a.TakeCalls();
  size_t to_the_dead = 0;
  for (int i = 0; i < 1000; ++i) {
    a.Read();
    a.Wait(1ms);
    a.AnswerFrom("b", Accept(1));
    to_the_dead += a.TakeCallsTo("c").size();
  }
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_GE(to_the_dead, 150u + 10u) << "c still gets regular heartbeats";
  EXPECT_LE(to_the_dead, 150u + 20u) << "a heartbeat per read for one election timeout, then only regular ones";
}

}  // namespace
}  // namespace raftly
