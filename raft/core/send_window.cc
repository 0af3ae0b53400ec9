#include "raft/core/send_window.h"

#include <algorithm>

namespace raftly {

namespace {

// The highest rate at which NextSlot() allows further messages once Limits::appends_in_flight are unacknowledged.
constexpr int kMessagesPerRoundTrip = 32;
constexpr Duration kMinSpacing = std::chrono::milliseconds(1);
// Limits how fast the send window grows: by at most this many bytes per acknowledged byte. Early bandwidth estimates
// can be far too high, because some networks slow a sender down only after an initial burst.
constexpr size_t kMaxGrowth = 16;
constexpr size_t kRoundTripSamples = 8;

uint64_t WholeMicroseconds(Duration time) { return static_cast<uint64_t>(std::max<int64_t>(time.count() / 1000, 1)); }

}  // namespace

SendWindow::SendWindow(Duration heartbeat, const Limits& limits)
    : heartbeat_(heartbeat),
      unpaced_messages_(limits.appends_in_flight),
      max_size_(limits.bytes_in_flight),
      size_(std::min(kInitialBytes, max_size_)) {}

// Returns the earliest time for sending the next message, or kNever if a reply must arrive first.
//
// Once `unpaced_messages_` messages are unacknowledged, we hold back the next one so that new entries form a larger
// batch. If the round trip is short, we wait for a reply. If it is long, we send at regular intervals instead.
Time SendWindow::NextSlot() const {
  if (in_flight_.size() < unpaced_messages_) return Time::min();
  const Duration spacing = std::max(round_trip() / kMessagesPerRoundTrip, kMinSpacing);
  const size_t slots = unpaced_messages_ * static_cast<size_t>(round_trip() / spacing);
  return in_flight_.size() < slots ? last_added_ + spacing : kNever;
}

// Normally returns as many bytes as the network transmits in a quarter of a heartbeat interval. That is small enough
// for two messages to fit into the send window, so the network does not go idle between messages.
size_t SendWindow::NextMessageBytes() const {
  const size_t room = size_ - std::min(size_, bytes_in_flight_);
  if (bandwidth_ == 0) return room;
  const Duration time = std::max(heartbeat_ / 4, 2 * round_trip() / kMessagesPerRoundTrip);
  return std::min<uint64_t>(room, std::max<uint64_t>(BytesIn(time), kMinBytes / 2));
}

void SendWindow::Add(Time now, const InFlight& message) {
  in_flight_.push_back(message);
  bytes_in_flight_ += message.bytes;
  last_added_ = now;
}

void SendWindow::SetSentAt(CallId call, Time sent_at) {
  for (InFlight& message : in_flight_) {
    if (message.call == call) message.sent_at = sent_at;
  }
}

void SendWindow::Acknowledge(CallId call, uint64_t end, Time answered_at) {
  const bool measurable = round_trip_ && bytes_in_flight_ >= kMinBytes / 2;
  for (; !empty() && in_flight_.front().end <= end; in_flight_.pop_front()) {
    const InFlight& message = in_flight_.front();
    bytes_in_flight_ -= message.bytes;
    if (message.call != call || message.sent_at == kNever) continue;
    // To estimate the bandwidth, measure how long this message's bytes took to transmit. The time until `earliest` does
    // not count: it was spent on network latency or on earlier messages.
    const Time earliest = std::max(message.sent_at + round_trip(), last_answered_);
    if (measurable) RecordTransmission(message.bytes, answered_at - earliest);
    last_answered_ = std::max(last_answered_, answered_at);
  }
}

// Updates the bandwidth estimate and the window size. The estimate is a moving average over about one heartbeat
// interval of transmission time.
void SendWindow::RecordTransmission(size_t bytes, Duration took) {
  recent_bytes_ += bytes;
  // `took` is an estimate and can even be negative, so assume that each byte took at least 1 ns.
  recent_time_ += std::max(took, Duration(bytes));
  bandwidth_ = std::max<uint64_t>(recent_bytes_ * 1'000'000 / WholeMicroseconds(recent_time_), 1);
  if (recent_time_ > heartbeat_) {
    recent_time_ = heartbeat_;
    recent_bytes_ = BytesIn(heartbeat_);
  }
  const uint64_t target = std::max<uint64_t>(BytesIn(round_trip() + heartbeat_ / 2), kMinBytes);
  size_ = std::min<uint64_t>({target, size_ + kMaxGrowth * bytes, max_size_});
}

// Updates the estimate of the network's round-trip time. A shorter sample always replaces the estimate.
//
// A longer sample is usually ignored, because the heartbeat may have waited behind our own data. Counting that wait
// would enlarge the send window, and with it the wait. The estimate rises only when we are sending little:
// - Almost no data was in flight ahead of the heartbeat, or
// - for kRoundTripSamples samples in a row, the window had its minimum size or held at most one message.
void SendWindow::RecordRoundTrip(Duration round_trip, size_t bytes_ahead) {
  if (!round_trip_ || round_trip < *round_trip_ || bytes_ahead <= kMinBytes) round_trip_ = round_trip;
  if (in_flight_.size() > 1 && size_ > kMinBytes) return throttled_round_trips_.clear();
  throttled_round_trips_.push_back(round_trip);
  if (throttled_round_trips_.size() < kRoundTripSamples) return;
  round_trip_ = *std::min_element(throttled_round_trips_.begin(), throttled_round_trips_.end());
  throttled_round_trips_.clear();
}

void SendWindow::Clear() {
  in_flight_.clear();
  bytes_in_flight_ = 0;
}

bool SendWindow::Contains(CallId call) const {
  return std::any_of(in_flight_.begin(), in_flight_.end(),
                     [=](const InFlight& message) { return message.call == call; });
}

uint64_t SendWindow::BytesIn(Duration time) const { return bandwidth_ * WholeMicroseconds(time) / 1'000'000; }

}  // namespace raftly
