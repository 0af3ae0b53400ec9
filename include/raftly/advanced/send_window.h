// Flow control for the entries and snapshot chunks that a leader sends to one peer.
//
// The window limits how many bytes may be sent but not yet acknowledged. A window that is too small leaves the network
// idle. One that is too large makes heartbeats wait behind queued data. The target size is bandwidth × (round trip +
// jitter + half a heartbeat interval). See docs/decisions/consensus/0046-flow-control.md.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "raftly/advanced/config.h"

namespace raftly {

// The time to transmit `bytes` at 100 KiB/s, the lowest supported link speed.
inline constexpr Duration TimeOnSlowestLink(uint64_t bytes) {
  return std::chrono::microseconds(bytes * 1'000'000 / (100 << 10));
}
// The timeout for transmitting `bytes`. It suffices even if three transfers share the slowest supported link.
inline constexpr Duration TransmissionTimeout(uint64_t bytes) { return 3 * TimeOnSlowestLink(bytes); }

class SendWindow {
 public:
  // How many bytes may be unacknowledged before the bandwidth is first measured.
  static constexpr size_t kInitialBytes = 64 << 10;
  // The minimum size of the send window. With less data in flight, the bandwidth could not be measured reliably.
  static constexpr size_t kMinBytes = 8 << 10;

  struct InFlight {
    CallId call;
    // Where the message's data ends: the index of its last log entry, or the end offset of its snapshot chunk.
    uint64_t end = 0;
    size_t bytes = 0;
    Time sent_at;  // kNever for a snapshot chunk that is still being read from disk
  };

  SendWindow(Duration heartbeat, const Limits& limits);
  void SetHeartbeat(Duration heartbeat) { heartbeat_ = heartbeat; }

  // ---- Sending
  // The earliest time for another message, or kNever if a reply has to arrive first.
  Time NextSlot() const;
  // Whether flow control has room for `bytes` more. If nothing is in flight, a message of any size is allowed.
  bool HasRoomFor(size_t bytes) const { return empty() || bytes_in_flight_ + bytes <= size_; }
  // The preferred size of the next message.
  size_t NextMessageBytes() const;
  void Add(Time now, const InFlight& message);
  void SetSentAt(CallId call, Time sent_at);

  // ---- Replies
  // Removes the messages that the reply to `call` has acknowledged: those whose data ends at or before `end`.
  // `answered_at` is the time at which the reply arrived, minus the peer's processing time.
  void Acknowledge(CallId call, uint64_t end, Time answered_at);
  // Records a heartbeat's round-trip time. `bytes_ahead` is how many bytes were in flight when that heartbeat was sent.
  void RecordRoundTrip(Duration round_trip, size_t bytes_ahead);
  // Forgets the messages in flight, but keeps the measured bandwidth and round-trip time.
  void Clear();

  // ---- State
  bool empty() const { return in_flight_.empty(); }
  bool Contains(CallId call) const;
  const std::deque<InFlight>& in_flight() const { return in_flight_; }
  size_t bytes_in_flight() const { return bytes_in_flight_; }
  size_t size() const { return size_; }
  // Bytes per second, or 0 before the first measurement.
  uint64_t bandwidth() const { return bandwidth_; }
  Duration round_trip() const { return round_trip_.value_or(Duration::zero()); }
  // How many bytes can be transmitted within `time`, at the measured bandwidth.
  uint64_t BytesIn(Duration time) const;

 private:
  void RecordTransmission(size_t bytes, Duration took);

  Duration heartbeat_;
  size_t unpaced_messages_;
  size_t max_size_;

  std::deque<InFlight> in_flight_;
  size_t bytes_in_flight_ = 0;
  size_t size_ = 0;
  Time last_added_;
  Time last_answered_ = Time::min();

  std::optional<Duration> round_trip_;
  // Recent round-trip times, measured while we sent too little data to slow down the link. Once there are enough
  // samples, their minimum replaces `round_trip_`. This lets that estimate rise when the network becomes slower.
  std::vector<Duration> throttled_round_trips_;
  Duration jitter_{};  // by how much those samples differed; at most one heartbeat interval
  // The bandwidth is estimated as `recent_bytes_` / `recent_time_`: the bytes sent recently, divided by the time spent
  // transmitting them. Idle time does not count.
  uint64_t recent_bytes_ = 0;
  Duration recent_time_{};
  uint64_t bandwidth_ = 0;
};

}  // namespace raftly
