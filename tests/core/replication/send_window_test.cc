#include "raftly/advanced/send_window.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

using namespace std::chrono_literals;

class SendWindowTest : public testing::Test {
 protected:
  static constexpr uint64_t kMegabyte = 1'000'000;

  // Sends as much as the window permits over an ideal link. Returns the share of the bandwidth that was used.
  double Saturate(uint64_t bandwidth, Duration round_trip, Duration duration) {
    uint64_t sent = 0;
    for (const Time end = now + duration; now < end; now += 100us) {
      if (now.time_since_epoch() % 50ms == 0ms)
        window.RecordRoundTrip(round_trip + std::max(link_free, now) - now, window.bytes_in_flight());
      for (; !replies.empty() && replies.front().first <= now; replies.pop_front())
        window.Acknowledge(replies.front().second, replies.front().second.value, replies.front().first);
      while (now >= window.NextSlot() && window.HasRoomFor(entry_bytes)) {
        const size_t bytes = std::max(window.NextMessageBytes(), entry_bytes);
        ++last_call;
        window.Add(now, {last_call, last_call.value, bytes, now});
        link_free = std::max(link_free, now) + Duration(bytes * 1'000'000'000 / bandwidth);
        replies.emplace_back(link_free + round_trip, last_call);
        sent += bytes;
      }
    }
    return static_cast<double>(sent) / static_cast<double>(bandwidth) / std::chrono::duration<double>(duration).count();
  }

  SendWindow window{/*heartbeat=*/50ms, Limits{}};
  Time now, link_free;
  CallId last_call;
  size_t entry_bytes = 1000;
  std::deque<std::pair<Time, CallId>> replies;
};

TEST_F(SendWindowTest, FillsALongFastLinkWithinAFewRoundTrips) {
  EXPECT_GT(Saturate(20 * kMegabyte, 100ms, 1s), 0.8);
  EXPECT_NEAR(window.size(), 2'500'000, 25'000) << "20 MB/s for 100 ms + 25 ms";
}

TEST_F(SendWindowTest, DoesNotMistakeItsOwnQueueForDistance) {
  EXPECT_GT(Saturate(kMegabyte, 5ms, 20s), 0.95);
  EXPECT_NEAR(window.size(), 30'000, 300) << "1 MB/s for 5 ms + 25 ms";
}

TEST_F(SendWindowTest, FollowsTheBandwidthDownAndUp) {
  Saturate(20 * kMegabyte, 5ms, 1s);
  Saturate(kMegabyte, 5ms, 2s);
  EXPECT_NEAR(window.size(), 30'000, 300);
  EXPECT_GT(Saturate(20 * kMegabyte, 5ms, 1s), 0.9);
}

TEST_F(SendWindowTest, RecoversAfterTheRoundTripHasGrown) {
  for (const size_t bytes : {1000u, 64'000u}) {
    entry_bytes = bytes;
    Saturate(20 * kMegabyte, 1ms, 1s);
    Saturate(20 * kMegabyte, 100ms, 3s);
    EXPECT_GT(Saturate(20 * kMegabyte, 100ms, 1s), 0.9) << bytes;
  }
}

TEST_F(SendWindowTest, AStallOfThePeerCountsAsOneHeartbeatIntervalOfJitter) {
  for (const Duration round_trip : {5ms, 5ms, 5ms, 900ms, 5ms, 5ms, 5ms, 5ms}) window.RecordRoundTrip(round_trip, 0);
  Saturate(kMegabyte, 5ms, 2s);
  EXPECT_NEAR(window.size(), 80'000, 800) << "1 MB/s for 5 ms + 50 ms + 25 ms";
}

TEST_F(SendWindowTest, AnOversizedMessageIsSentAlone) {
  EXPECT_TRUE(window.HasRoomFor(3 * kMegabyte));
  window.Add(now, {CallId{1}, 1, 3 * kMegabyte, now});
  EXPECT_FALSE(window.HasRoomFor(1));
}

TEST_F(SendWindowTest, OnlyADistantPeerGetsMoreThanTwoMessagesAtATime) {
  window.Add(now, {CallId{1}, 1, 100, now});
  window.Add(now, {CallId{2}, 2, 100, now});
  window.RecordRoundTrip(96ms, 0);
  EXPECT_EQ(window.NextSlot(), now + 3ms);
  window.RecordRoundTrip(200us, 0);
  EXPECT_EQ(window.NextSlot(), kNever);
}

}  // namespace
}  // namespace raftly
