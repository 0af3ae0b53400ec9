// Carries the results of forwarded commands from the leader back to the follower whose clients sent them.
#pragma once

#include <atomic>
#include <cstddef>

#include "absl/status/statusor.h"
#include "raft/env/executor.h"
#include "raft/state/results.h"
#include "raftly/advanced/transport.h"

namespace raftly {

// On the leader, collects the results of the commands that were forwarded in one message, and replies when all are
// complete. May be used on any thread.
class ForwardedCommands {
 public:
  ForwardedCommands(Term term, size_t count, ReplyFn reply);
  // `index` is the command's position in the message.
  void Complete(size_t index, absl::StatusOr<Applied> applied);

 private:
  std::atomic<size_t> remaining_;
  std::atomic<size_t> bytes_{0};
  // Needs no lock: each command writes only its own element of `results`, and the reply is sent after all have done so.
  ForwardReply answer_;
  ReplyFn reply_;
};

// Keeps NodeStatus::forwards_idle_since. May be used on any thread.
class ForwardActivity {
 public:
  explicit ForwardActivity(const EventLoop& loop) : loop_(loop) {}

  // Counts a message with forwarded commands until the returned function is called, which this object must outlive.
  ReplyFn Track(ReplyFn reply);
  void OnTransferEvent() { last_active_ = loop_.Now(); }
  Time idle_since() const { return open_ > 0 ? kNever : last_active_.load(); }

 private:
  const EventLoop& loop_;
  std::atomic<size_t> open_{0};
  std::atomic<Time> last_active_{Time::min()};
};

// On the follower, returns the result that `leader` has sent for one command.
absl::StatusOr<Applied> AppliedBy(const NodeId& leader, ForwardReply::Result result);
// Returns the error that clients get when forwarding their commands to the leader has failed. If the RPC was never sent
// or the leader refused it, the commands were not applied. In all other cases, the error says "outcome unknown".
absl::Status OutcomeWithoutReply(const NodeId& leader, const absl::Status& why);

}  // namespace raftly
