// A caller that chooses its own Idempotency-Key, and repeats a call that has succeeded. Its client gives the repetition
// a newer index. One attempt of the repetition is recognized at once. Another one is delayed until about the time when
// the first record expires, and must not be applied (docs/api.md).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "chaos/checkers/violation.h"
#include "chaos/kv/history.h"
#include "raft/node/raft_node.h"
#include "raftly/sim/random.h"

namespace raftly {

class RepeatingCaller {
 public:
  // Records expire between `time_to_live` and `time_to_live` + 2 * `clock_every` after their write.
  RepeatingCaller(uint64_t seed, Duration time_to_live, Duration clock_every, OnViolation report)
      : random_(seed), time_to_live_(time_to_live), clock_every_(clock_every), report_(std::move(report)) {}

  // Offers a write that has just succeeded. `seen` is the index that a client would get now.
  void OnSucceeded(const Operation& operation, const std::string& command, Index seen, Time now);
  // Lets the node send the attempts that are due. `loop` is the node's, and `now` returns the true time.
  void Attach(RaftNode& node, EventLoop& loop, const std::function<Time()>& now);
  void Forget() { call_.reset(); }

 private:
  struct Call {
    std::string command;
    Time due;                 // when the next attempt is sent
    bool recognized = false;  // the cluster has answered an attempt of the repetition
    bool in_flight = false;
  };

  void SendIfDue(RaftNode& node, EventLoop& loop, Time now);
  void OnResponse(const std::string& command, const Applied& applied);

  Random random_;
  const Duration time_to_live_;
  const Duration clock_every_;
  const OnViolation report_;
  std::optional<Call> call_;
};

}  // namespace raftly
