#include "raftly/advanced/send_window.h"

#include <algorithm>

namespace raftly {

namespace {

// On a high-latency link, messages are paced so that about this many are sent per round-trip time.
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

// Returns the earliest time at which the next message may be sent, or kNever if a reply must arrive first.
// While many messages are unacknowledged, the leader waits, so that it can collect more entries into one message.
Time SendWindow::NextSlot() const {
  if (in_flight_.size() < unpaced_messages_) return Time::min();
  const Duration spacing = std::max(round_trip() / kMessagesPerRoundTrip, kMinSpacing);
  const size_t slots = unpaced_messages_ * static_cast<size_t>(round_trip() / spacing);
  return in_flight_.size() < slots ? last_added_ + spacing : kNever;
}

// Returns the size limit for the next message. The aim is to fit at least two messages into the send window, so that
// the network stays busy while we wait for a reply. Pacing may allow only two, so each gets half of the jitter.
size_t SendWindow::NextMessageBytes() const {
  const size_t room = size_ - std::min(size_, bytes_in_flight_);
  if (bandwidth_ == 0) return room;
  const Duration time = std::max(heartbeat_ / 4, 2 * round_trip() / kMessagesPerRoundTrip) + jitter_ / 2;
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
    // To estimate the bandwidth, find out how long this message's bytes took to transmit. Even an empty message would
    // not have been answered before `earliest`, so only the time after that counts.
    const Time earliest = std::max(message.sent_at + round_trip(), last_answered_);
    if (measurable) RecordTransmission(message.bytes, answered_at - earliest);
    last_answered_ = std::max(last_answered_, answered_at);
  }
}

// Updates the estimated bandwidth, a moving average, and resizes the send window to match.
void SendWindow::RecordTransmission(size_t bytes, Duration took) {
  recent_bytes_ += bytes;
  // The estimated transmission time (`took`) can be zero or negative. Count at least 1 ns per byte.
  recent_time_ += std::max(took, Duration(bytes));
  bandwidth_ = std::max<uint64_t>(recent_bytes_ * 1'000'000 / WholeMicroseconds(recent_time_), 1);
  if (recent_time_ > heartbeat_) {
    recent_time_ = heartbeat_;
    recent_bytes_ = BytesIn(heartbeat_);
  }
  const uint64_t target = std::max<uint64_t>(BytesIn(round_trip() + jitter_ + heartbeat_ / 2), kMinBytes);
  size_ = std::min<uint64_t>({target, size_ + kMaxGrowth * bytes, max_size_});
}

// Updates the estimate of the network's round-trip time with the time that a heartbeat took.
//
// A shorter time always replaces the estimate. A longer time counts only while we send little data. Otherwise the
// heartbeat may just have been queued behind our own data. Raising the estimate would then enlarge the send window, and
// make that queue even longer.
//
// Under load the estimate therefore tends to the shortest round trip, so the window needs extra room for jitter.
// Without it, late replies would look like low bandwidth, and the window would shrink to its minimum. The room is
// limited, because one stall of the peer also looks like jitter, and our own queue could then delay heartbeats for too
// long.
void SendWindow::RecordRoundTrip(Duration round_trip, size_t bytes_ahead) {
  if (!round_trip_ || round_trip < *round_trip_ || bytes_ahead <= kMinBytes) round_trip_ = round_trip;
  if (in_flight_.size() > 1 && size_ > kMinBytes) return throttled_round_trips_.clear();
  throttled_round_trips_.push_back(round_trip);
  if (throttled_round_trips_.size() < kRoundTripSamples) return;
  const auto [shortest, longest] = std::ranges::minmax(throttled_round_trips_);
  round_trip_ = shortest;
  jitter_ = std::min(longest - shortest, heartbeat_);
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
