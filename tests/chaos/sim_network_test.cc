// Tests the arrival times of messages in the simulated network, and how a lost message affects its connection.
#include "chaos/env/sim_network.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftly {
namespace {

using namespace std::chrono_literals;

// A link from node 0 to node 1 that transmits one byte per millisecond.
struct OneLink {
  using Arrivals = std::vector<int64_t>;  // arrival time of each message in milliseconds, or kLost
  static constexpr int64_t kLost = -1;

  explicit OneLink(bool ordered) : network(scheduler, {1000}, ordered) {}

  InMemEnvelope Open(Channel channel, uint64_t bytes) {
    const CallId call = calls->Open(1h, [this](const absl::StatusOr<Reply>&) { ++failed_calls; });
    return {.channel = channel, .bytes = bytes, .calls = calls, .call = call};
  }
  void Send(Channel channel, uint64_t bytes, Duration latency = {}) {
    const size_t number = arrivals.size();
    arrivals.push_back(0);
    network.Send(0, 1, Open(channel, bytes),
                 {latency, [this, number] { arrivals[number] = scheduler.now().time_since_epoch() / 1ms; },
                  [this, number] { arrivals[number] = kLost; }});
  }
  Arrivals Run() {
    scheduler.RunUntil(Time(1min));
    return arrivals;
  }

  SimScheduler scheduler{1};
  SimExecutor loop{scheduler, 1, {}, {}};
  std::shared_ptr<OpenCalls> calls = std::make_shared<OpenCalls>(loop);
  SimNetwork network;
  Arrivals arrivals;
  int failed_calls = 0;
};

TEST(SimNetwork, AMessageWaitsForEarlierOnesOfItsConnection) {
  OneLink link(/*ordered=*/false);
  link.Send(Channel::kData, 1000, 5ms);
  link.Send(Channel::kData, 10, 5ms);
  EXPECT_EQ(link.Run(), (OneLink::Arrivals{1005, 1015}));
  EXPECT_EQ(link.network.BytesSent(0, 1), 1010u);
  EXPECT_EQ(link.network.BytesSent(1, 0), 0u);
}

TEST(SimNetwork, AHeartbeatSharesTheLinkWithALargeMessage) {
  OneLink link(/*ordered=*/true);
  link.Send(Channel::kData, 1000);
  link.scheduler.RunUntil(Time(100ms));
  link.Send(Channel::kControl, 10);
  EXPECT_EQ(link.Run(), (OneLink::Arrivals{1010, 120}));
}

TEST(SimNetwork, AnUnlimitedLinkAddsNoTimeAndNoEvent) {
  OneLink link(/*ordered=*/false);
  link.network.SetBandwidth(0, 1, {});
  link.Send(Channel::kData, 1000, 5ms);
  EXPECT_EQ(link.Run(), OneLink::Arrivals{5});
  EXPECT_EQ(link.scheduler.events(), 1u);
}

TEST(SimNetwork, MessagesOvertakeEachOtherOnlyOnUnorderedConnections) {
  for (const bool ordered : {false, true}) {
    OneLink link(ordered);
    link.Send(Channel::kData, 10, 100ms);
    link.Send(Channel::kData, 10);
    EXPECT_EQ(link.Run(), (OneLink::Arrivals{110, ordered ? 110 : 20}));
  }
}

TEST(SimNetwork, ALossFailsAllOpenCallsOfItsOrderedConnection) {
  OneLink link(/*ordered=*/true);
  link.Send(Channel::kControl, 10, 1s);
  link.Send(Channel::kData, 10);
  link.Send(Channel::kData, 10, 1s);
  link.Send(Channel::kData, 1000);
  link.scheduler.RunUntil(Time(100ms));
  link.network.Lose(0, 1, link.Open(Channel::kData, 10), 1ms);
  link.Send(Channel::kData, 10);
  EXPECT_EQ(link.Run(), (OneLink::Arrivals{1020, 20, OneLink::kLost, OneLink::kLost, 110}));
  EXPECT_EQ(link.failed_calls, 4);
}

TEST(SimNetwork, ACrashedNodeTransmitsNothingMore) {
  OneLink link(/*ordered=*/false);
  link.Send(Channel::kData, 10, 1s);
  link.Send(Channel::kData, 1000);
  link.scheduler.RunUntil(Time(100ms));
  link.network.OnCrash(0, /*resets=*/false);
  EXPECT_EQ(link.Run(), (OneLink::Arrivals{1010, OneLink::kLost}));
}

}  // namespace
}  // namespace raftly
