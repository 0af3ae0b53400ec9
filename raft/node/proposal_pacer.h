// Keeps a leader from repeating one of its own proposals, such as the cluster id, in every iteration of its loop.
#pragma once

#include <algorithm>

#include "raft/core/time.h"
#include "raft/core/types.h"

namespace raftly {

// Enforces a pause before the same proposal is made again. For a proposal computed from a cluster configuration, pass
// that configuration's log index as `basis`. With a different `basis`, a proposal counts as new and need not wait.
class ProposalPacer {
 public:
  bool MayPropose(Time now, Index basis = {}) const { return basis != basis_ || now >= retry_at_; }
  // Records a proposal. MayPropose then returns false for the same `basis` until `deadline`.
  void OnProposed(Time deadline, Index basis = {}) {
    retry_at_ = deadline;
    basis_ = basis;
  }
  // Records that the proposal has failed, so it may be made again at `retry_at`. Never lengthens the wait.
  void OnFailed(Time retry_at) { retry_at_ = std::min(retry_at_, retry_at); }

 private:
  Time retry_at_;
  Index basis_;
};

}  // namespace raftly
