// A queue of linearizable reads that wait for proof that the leader has not been replaced (thesis §6.4).
//
// The proof must come from replies to RPCs that were sent after the read arrived. A leader sends heartbeats for this,
// and a follower sends a ReadIndexRequest. One such set of RPCs, called a round, serves all waiting reads.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

struct WaitingRead {
  RequestId id;     // set if the read comes from this node's own client
  NodeId follower;  // the sender, if the read comes from a follower's ReadIndexRequest
  CallId follower_call;
  // The lowest id of an RPC whose reply can prove, for this read, that the leader still leads. RPCs that were sent
  // before the read arrived do not count.
  CallId first_confirming_call;
};

class ReadOnly {
 public:
  void Add(WaitingRead read) { reads_.push_back(std::move(read)); }
  bool empty() const { return reads_.empty(); }
  // Whether the leader must send a newer RPC than `call` to confirm its leadership for the waiting reads. This is the
  // case if any of them arrived after `call` was sent.
  bool NeedsCallAfter(CallId call) const { return !empty() && reads_.back().first_confirming_call > call; }

  // Removes and returns the oldest read if it arrived before this node sent the RPC `answered`. Otherwise returns
  // nullopt. `answered` must have confirmed the leader: on a leader, a quorum has replied to that RPC or a later one;
  // on a follower, the leader has replied to it.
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
  // Before reads are served, a round of RPCs confirms that the leader is still the leader. Returns the id of the first
  // RPC of the current round, or 0 if no round is in progress.
  CallId round() const { return round_; }
  // The deadline of the leadership check in progress. Returns kNever if there is no such check or no read is waiting.
  Time RoundDeadline(Duration timeout) const { return empty() || !round_ ? kNever : round_began_ + timeout; }

 private:
  std::deque<WaitingRead> reads_;
  CallId round_;
  Time round_began_;
};

}  // namespace raftly
