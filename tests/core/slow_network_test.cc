// Tests that a leader transfers leadership if its network to all peers has become slow.
#include <gtest/gtest.h>

#include <map>
#include <variant>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// The round-trip time to each peer. Peers that are not in the map never reply.
using Distances = std::map<NodeId, Duration>;

class SlowNetwork : public ::testing::Test {
 protected:
  // Advances the time by `duration`. Returns true if the leader has started to transfer its leadership.
  bool StartsTransfer(const Distances& distances, Duration duration) {
    const size_t before = a_.events.size();
    for (const Time until = now_ + duration; now_ < until && a_.core().role() == Role::kLeader;) {
      a_.Wait(milliseconds(5));
      now_ += milliseconds(5);
      a_.FinishWrites();
      for (const Call& call : a_.TakeCalls()) {
        const auto far = distances.find(call.to);
        if (far != distances.end()) answers_.emplace(now_ + far->second, call);
      }
      for (; !answers_.empty() && answers_.begin()->first <= now_; answers_.erase(answers_.begin())) {
        Answer(answers_.begin()->second);
      }
    }
    for (size_t i = before; i < a_.events.size(); ++i) {
      const auto* change = std::get_if<LeadershipTransferEvent>(&a_.events[i]);
      if (change == nullptr || change->what != LeadershipTransferEvent::Phase::kBegun) continue;
      EXPECT_EQ(change->why, RoleReason::kNetworkSlow);
      return true;
    }
    return false;
  }

  DrivenNode a_ = Leader();

 private:
  // Replies on behalf of a peer: accepts appends, and rejects leadership transfers (TimeoutNow).
  void Answer(const Call& call) {
    const Term term = a_.core().term();
    const bool to_lead = std::holds_alternative<TimeoutNowRequest>(call.request);
    to_lead ? a_.Answer(call, TimeoutNowReply{term, false}) : a_.Answer(call, Accept(term.value));
  }

  Time now_{};
  std::multimap<Time, Call> answers_;
};

constexpr milliseconds kNear{5};
constexpr milliseconds kFar{60};

TEST_F(SlowNetwork, ALeaderFarFromAllPeersTransfersLeadership) {
  EXPECT_FALSE(StartsTransfer({{"b", kNear}, {"c", kNear}}, milliseconds(2000)));
  EXPECT_FALSE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(900)));
  EXPECT_TRUE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(400)));
}

TEST_F(SlowNetwork, ALeaderWithOneNearPeerStaysInOffice) {
  EXPECT_FALSE(StartsTransfer({{"b", kNear}, {"c", kNear}}, milliseconds(500)));
  EXPECT_FALSE(StartsTransfer({{"b", kFar}, {"c", kNear}}, milliseconds(5000)));
}

TEST_F(SlowNetwork, ALeaderWithOnlyOneReachablePeerStaysInOffice) {
  EXPECT_FALSE(StartsTransfer({{"b", kNear}, {"c", kNear}}, milliseconds(500)));
  EXPECT_FALSE(StartsTransfer({{"b", kFar}}, milliseconds(5000)));
}

TEST_F(SlowNetwork, ALeaderThatWasAlwaysFarAwayStaysInOffice) {
  EXPECT_FALSE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(5000)));
}

TEST_F(SlowNetwork, DelaysThatTheLeadersOwnEntriesExplainAreIgnored) {
  EXPECT_FALSE(StartsTransfer({{"b", kNear}, {"c", kNear}}, milliseconds(500)));
  for (int i = 0; i < 60; ++i) {
    a_.Propose(std::string(8000, 'x'));
    EXPECT_FALSE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(60)));
  }
}

TEST_F(SlowNetwork, EntriesDoNotExplainDelaysOnALinkThatWasFast) {
  bool transfers = false;
  for (int i = 0; i < 100 && !transfers; ++i) {
    const Duration distance = i < 10 ? milliseconds(0) : milliseconds(90);
    a_.Propose(std::string(8000, 'x'));
    transfers = StartsTransfer({{"b", distance}, {"c", distance}}, milliseconds(60));
  }
  EXPECT_TRUE(transfers);
}

TEST_F(SlowNetwork, ShortDelaysAreIgnored) {
  for (int i = 0; i < 5; ++i) {
    EXPECT_FALSE(StartsTransfer({{"b", kNear}, {"c", kNear}}, milliseconds(500)));
    EXPECT_FALSE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(700)));
  }
}

TEST_F(SlowNetwork, FailedTransfersAreRepeatedAtGrowingIntervals) {
  EXPECT_FALSE(StartsTransfer({{"b", kNear}, {"c", kNear}}, milliseconds(500)));
  EXPECT_TRUE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(1500)));
  EXPECT_FALSE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(1500)));
  EXPECT_TRUE(StartsTransfer({{"b", kFar}, {"c", kFar}}, milliseconds(1500)));
  EXPECT_EQ(a_.core().role(), Role::kLeader);
}

}  // namespace
}  // namespace raftly
