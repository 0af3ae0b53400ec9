// Holds client commands until they can be forwarded to the leader, or until this leader can append them.
#pragma once

#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "raft/node/raft_node.h"
#include "raftly/advanced/messages.h"

namespace raftly {

class ForwardQueue {
 public:
  // Limits the total size of the commands in one batch. A single larger command is sent alone.
  static constexpr size_t kMaxBatchBytes = size_t{1} << 20;
  static constexpr size_t kMaxBatchCommands = 1024;
  // Maximum number of unanswered messages to the leader. At this limit, new commands wait and are later sent together.
  static constexpr size_t kMaxBatchesInFlight = 4;

  struct Command {
    RequestId id;
    Bytes data;
    Effect effect = Effect::kGrowsState;
    Time deadline;
    uint32_t features = 0;
  };
  // The contents of one message to the leader.
  struct Batch {
    std::vector<ForwardRequest::Command> commands;
    std::vector<RequestId> ids;  // one per command
    Time latest_deadline = Time::min();
  };

  bool empty() const { return commands_.empty(); }
  void Push(Command command);
  // Removes the commands whose deadline has passed, and returns their ids.
  std::vector<RequestId> TakeExpired(Time now);
  std::deque<Command> TakeAll() { return std::exchange(commands_, {}); }

  // Takes a batch of the oldest commands from the queue. The caller must send it to the leader of `term`. Returns
  // nullopt if the queue is empty or too many earlier batches are still unanswered.
  std::optional<Batch> TakeBatch(Term term);
  // Records that a batch of commands from TakeBatch(term) is no longer in flight: the leader replied or the RPC failed.
  void OnBatchDone(Term term);

 private:
  std::deque<Command> commands_;
  Time next_expiry_ = kNever;  // no command expires before this time
  Term term_;
  size_t batches_in_flight_ = 0;  // number of unanswered batches that were sent to the leader of term_
};

}  // namespace raftly
