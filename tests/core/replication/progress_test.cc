// Tests the state transitions of Progress, the leader's record of replication to one peer.
#include "raftly/advanced/progress.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

// The leader has ten entries, and assumes that the peer has the first five.
class ProgressTest : public testing::Test {
 protected:
  using Action = Progress::Action;
  using State = Progress::State;

  ProgressTest() {
    for (Index index{1}; index <= Index{10}; ++index) log.Append({.index = index, .term = Term{1}});
  }
  PendingCall SendEntry(size_t bytes = 100) {
    PendingCall call{.id = ++last_call,
                     .sent_at = now,
                     .prev = {Term{1}, peer.next() - 1},
                     .last = peer.next(),
                     .match_when_sent = peer.match(),
                     .bytes = bytes};
    peer.Sent(call, Index{});
    return call;
  }

  Time now;
  Log log;
  CallId last_call;
  Progress peer{Timings{}, Limits{}, Index{6}, now};
};

TEST_F(ProgressTest, ProbesWithOneAppendUntilItIsAccepted) {
  const PendingCall first = SendEntry();
  EXPECT_EQ(peer.state(), State::kProbe);
  EXPECT_EQ(peer.Next(now, log), Action::kWait);
  peer.Accepted(now, first, {}, log);
  SendEntry();
  EXPECT_EQ(peer.state(), State::kReplicate);
  EXPECT_EQ(peer.Next(now, log), Action::kSendEntries);
}

TEST_F(ProgressTest, OnAShortLinkOnlyALargeAppendIsFollowedBeforeItsReply) {
  peer.Accepted(now, SendEntry(), {}, log);
  PendingCall heartbeat{.id = ++last_call, .sent_at = now};
  heartbeat.bytes_ahead = 0;
  now += std::chrono::microseconds(200);
  peer.Accepted(now, heartbeat, {}, log);
  const PendingCall small = SendEntry();
  EXPECT_EQ(peer.Next(now, log), Action::kWait);
  peer.Accepted(now, small, {}, log);
  SendEntry(/*bytes=*/16 << 10);
  EXPECT_EQ(peer.Next(now, log), Action::kSendEntries);
}

TEST_F(ProgressTest, ContinuesWhereARejectionSuggests) {
  EXPECT_FALSE(peer.Rejected(now, SendEntry(), {.conflict_index = Index{3}}, log));
  EXPECT_EQ(peer.next(), Index{3});
}

TEST_F(ProgressTest, OneGapCausesOnlyOneRetransmission) {
  peer.Accepted(now, SendEntry(), {}, log);
  SendEntry();
  const PendingCall second = SendEntry(), third = SendEntry();
  peer.Rejected(now, second, {.conflict_index = Index{7}}, log);
  SendEntry();
  peer.Rejected(now, third, {.conflict_index = Index{7}}, log);
  EXPECT_EQ(peer.Next(now, log), Action::kWait);
}

TEST_F(ProgressTest, NoticesThatAcknowledgedEntriesWereLost) {
  peer.Accepted(now, SendEntry(), {}, log);
  EXPECT_TRUE(peer.Rejected(now, SendEntry(), {.conflict_index = Index{1}}, log));
  EXPECT_EQ(peer.match(), Index{});
}

TEST_F(ProgressTest, RepeatsALostAppendAfterAHeartbeatInterval) {
  peer.Lost(now, SendEntry(), /*leader_rejected=*/false, log);
  EXPECT_EQ(peer.Next(now, log), Action::kWait);
  EXPECT_EQ(peer.Next(now + Timings{}.heartbeat, log), Action::kSendEntries);
  EXPECT_EQ(peer.next(), Index{6});
}

TEST_F(ProgressTest, ReadsNoEntriesFromDiskForASilentPeer) {
  log.Evict(Index{10}, 0);
  peer.Lost(now, SendEntry(), /*leader_rejected=*/false, log);
  EXPECT_EQ(peer.Next(now + Timings{}.election_timeout, log), Action::kWait);
}

TEST_F(ProgressTest, ALargerRetryGetsMoreTimeBeforeItCountsAsStalled) {
  peer.Lost(now, SendEntry(), /*leader_rejected=*/false, log);
  EXPECT_TRUE(peer.IsStalled(now + std::chrono::seconds(2)));
  SendEntry(1 << 20);
  EXPECT_FALSE(peer.IsStalled(now + std::chrono::seconds(2)));
}

TEST_F(ProgressTest, SendsNothingToAPeerThatRejectsTheLeader) {
  peer.Lost(now, SendEntry(), /*leader_rejected=*/true, log);
  log.Append({.index = Index{11}, .term = Term{1}});
  EXPECT_EQ(peer.state(), State::kRejected);
  EXPECT_EQ(peer.Next(now + 2 * Timings{}.heartbeat, log), Action::kWait);
}

TEST_F(ProgressTest, BeginsNoSnapshotAfterAFailedCallUntilThePeerReplies) {
  peer.Lost(now, SendEntry(), /*leader_rejected=*/false, log);
  log.CompactTo(Index{8});
  now += Timings{}.heartbeat;
  EXPECT_EQ(peer.Next(now, log), Action::kWait);
  peer.Accepted(now, {.id = ++last_call}, {}, log);
  EXPECT_EQ(peer.Next(now, log), Action::kBeginSnapshot);
}

TEST_F(ProgressTest, ContinuesAfterAnInstalledSnapshot) {
  log.CompactTo(Index{8});
  peer.BeginSnapshot(now, {log.base()}, 100);
  EXPECT_EQ(peer.state(), State::kSnapshot);
  EXPECT_TRUE(peer.ChunkAnswered(now, {.kind = PendingCall::Kind::kChunk, .prev = log.base()}, {.installed = true}));
  EXPECT_EQ(peer.next(), Index{9});
  EXPECT_EQ(peer.Next(now, log), Action::kSendEntries);
}

}  // namespace
}  // namespace raftly
