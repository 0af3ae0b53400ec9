#include "raft/core/send_window.h"

#include <algorithm>

namespace raftly {

namespace {

// When many messages are in flight, further ones are spaced evenly, at most this many per round trip (see NextSlot).
constexpr int kMessagesPerRoundTrip = 32;
constexpr Duration kMinSpacing = std::chrono::milliseconds(1);
// The window grows by at most this many bytes for each acknowledged byte. Some links let a short burst pass at full
// speed, so the first measurements can be far too high.
constexpr size_t kMaxGrowth = 16;
constexpr size_t kRoundTripSamples = 8;

uint64_t WholeMicroseconds(Duration time) { return static_cast<uint64_t>(std::max<int64_t>(time.count() / 1000, 1)); }

}  // namespace

SendWindow::SendWindow(Duration heartbeat, const Limits& limits)
    : heartbeat_(heartbeat),
      unpaced_messages_(limits.appends_in_flight),
      max_size_(limits.bytes_in_flight),
      size_(std::min(kInitialBytes, max_size_)) {}

// Returns the earliest time for sending the next message, or kNever if a reply must arrive first. Only a few messages
// may be in flight without a delay, so that waiting proposals form large batches. On a link with a long round trip,
// waiting for a reply would take too long, so further messages may follow at regular intervals.
Time SendWindow::NextSlot() const {
  if (in_flight_.size() < unpaced_messages_) return Time::min();
  const Duration spacing = std::max(round_trip() / kMessagesPerRoundTrip, kMinSpacing);
  const size_t slots = unpaced_messages_ * static_cast<size_t>(round_trip() / spacing);
  return in_flight_.size() < slots ? last_added_ + spacing : kNever;
}

// Normally sizes a message so that transmitting it takes a quarter of a heartbeat interval. The window allows half an
// interval of queued data, so two messages can be queued, which keeps the link busy.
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
    // An empty message would have been answered at `earliest`. Any further delay counts as the time needed to transmit
    // this message's bytes.
    const Time earliest = std::max(message.sent_at + round_trip(), last_answered_);
    if (measurable) RecordTransmission(message.bytes, answered_at - earliest);
    last_answered_ = std::max(last_answered_, answered_at);
  }
}

// Updates the bandwidth estimate and the window size. The estimate is a moving average over the latest transmissions
// that together took about one heartbeat interval.
void SendWindow::RecordTransmission(size_t bytes, Duration took) {
  recent_bytes_ += bytes;
  // Count at least 1 ns per byte (1 GB/s), because `took` is an estimate that network jitter can make negative.
  recent_time_ += std::max(took, Duration(bytes));
  bandwidth_ = std::max<uint64_t>(recent_bytes_ * 1'000'000 / WholeMicroseconds(recent_time_), 1);
  if (recent_time_ > heartbeat_) {
    recent_time_ = heartbeat_;
    recent_bytes_ = BytesIn(heartbeat_);
  }
  const uint64_t target = std::max<uint64_t>(BytesIn(round_trip() + heartbeat_ / 2), kMinBytes);
  size_ = std::min<uint64_t>({target, size_ + kMaxGrowth * bytes, max_size_});
}

// Updates the round-trip estimate. A shorter sample is always accepted. A longer one may only mean that the heartbeat
// was queued behind the leader's own data. Accepting it would enlarge the window and make that queue even longer.
//
// But ignoring a real rise in latency would shrink the window far too much. So the estimate rises in two cases:
// - Almost no data was in flight ahead of the heartbeat.
// - For kRoundTripSamples samples in a row, the window had its minimum size or held at most one message.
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
