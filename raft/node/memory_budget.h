// Decides whether there is enough memory for writes that add data to the state machine. All members hold the same data,
// so the leader compares the size of its own data with each voter's memory limit. Learners are ignored, so that a
// learner with little memory cannot block writes.
#pragma once

#include <cstdint>
#include <map>

#include "absl/status/status.h"
#include "raft/state/errors.h"
#include "raftly/advanced/membership.h"
#include "raftly/types.h"

namespace raftly {

class MemoryBudget {
 public:
  MemoryBudget(const NodeId& self, uint64_t limit) { SetLimit(self, limit); }

  // Records how many bytes of memory `node` allows for the replicated state; 0 means unlimited. The limit stays in
  // force while `node` is down, so that the state still fits in its memory when it restarts.
  void SetLimit(const NodeId& node, uint64_t limit) { limits_[node] = limit; }
  uint64_t LimitOf(const NodeId& node) const {
    const auto found = limits_.find(node);
    return found == limits_.end() ? 0 : found->second;
  }

  // Checks that a new command fits within every voter's memory limit. `state_bytes` is the size of the current state.
  // `pending_bytes` is the size of all commands that are not applied yet, including the new one.
  absl::Status Check(const Configuration& configuration, uint64_t state_bytes, uint64_t command_bytes,
                     uint64_t pending_bytes) const {
    absl::Status status;
    for (const auto& [node, limit] : limits_) {
      if (limit == 0 || state_bytes + pending_bytes <= limit || !configuration.voters.contains(node)) continue;
      if (state_bytes + command_bytes > limit) return MemoryFullError(node, limit);
      // The command fits in memory alone, but not together with the other pending commands. Those might just overwrite
      // existing data and need no extra memory. So return an error that tells the client to try again.
      status = QueueFullError();
    }
    return status;
  }

 private:
  std::map<NodeId, uint64_t> limits_;
};

}  // namespace raftly
