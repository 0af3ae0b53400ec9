// Keeps a leader from repeating one of its own proposals, such as the cluster id, in every iteration of its loop.
#pragma once

#include <algorithm>

#include "raft/core/time.h"
#include "raft/core/types.h"

namespace raftly {

// `basis` is the index of the configuration from which a proposal was computed, if any. A proposal with another basis
// is not a repetition, so it need not wait.
class ProposalPacer {
 public:
  bool MayPropose(Time now, Index basis = {}) const { return basis != basis_ || now >= retry_at_; }
  // Blocks repetitions until the proposal's deadline.
  void OnProposed(Time deadline, Index basis = {}) {
    retry_at_ = deadline;
    basis_ = basis;
  }
  // Allows a repetition at `retry_at`, if that is before the deadline of the failed proposal.
  void OnFailed(Time retry_at) { retry_at_ = std::min(retry_at_, retry_at); }

 private:
  Time retry_at_;
  Index basis_;
};

}  // namespace raftly
