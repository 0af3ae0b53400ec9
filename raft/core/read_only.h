// Reads that wait until the leader's authority is confirmed (thesis §6.4).
//
// Only the answer to a call that was sent after a read arrived can confirm that read. All waiting reads share one round
// of calls: heartbeats on a leader, or one ReadIndexRequest on a follower.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "raft/core/time.h"
#include "raft/core/types.h"

namespace raftly {

struct WaitingRead {
  RequestId id;     // set if the read comes from this node's own client
  NodeId follower;  // set if a follower asks for a read index
  CallId follower_call;
  CallId first_confirming_call;  // the answer to this call or to a later one confirms the read
};

class ReadOnly {
 public:
  void Add(WaitingRead read) { reads_.push_back(std::move(read)); }
  bool empty() const { return reads_.empty(); }
  // Whether some read arrived after `call` was sent, so that only a later call can confirm leadership for that read.
  bool NeedsCallAfter(CallId call) const { return !empty() && reads_.back().first_confirming_call > call; }

  // Removes and returns the oldest read if it arrived before the call `answered` was sent. Otherwise returns nullopt.
  std::optional<WaitingRead> TakeConfirmed(CallId answered) {
    if (empty() || reads_.front().first_confirming_call > answered) return std::nullopt;
    WaitingRead read = std::move(reads_.front());
    reads_.pop_front();
    return read;
  }
  std::deque<WaitingRead> TakeAll() {
    EndRound();
    return std::exchange(reads_, {});
  }

  void BeginRound(Time now, CallId first_call) {
    round_ = first_call;
    round_began_ = now;
  }
  void EndRound() { round_ = {}; }
  // The id of the first call in the current round of leadership confirmation, or 0 if no round is in progress.
  CallId round() const { return round_; }
  // Returns when the current round of leadership confirmation times out, or kNever if no read is waiting for one.
  Time RoundDeadline(Duration timeout) const { return empty() || !round_ ? kNever : round_began_ + timeout; }

 private:
  std::deque<WaitingRead> reads_;
  CallId round_;
  Time round_began_;
};

}  // namespace raftly
