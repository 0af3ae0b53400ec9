// A leader proposes some log entries by itself, such as the next step of a membership change. This class keeps it from
// proposing the same entry over and over while it waits for the commit.
#pragma once

#include <algorithm>

#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

// Keeps a leader from repeating a proposal too soon. A proposal is a repetition if it has the same `basis` as the
// previous one. For example, the basis of a membership change is the log index of the configuration that it replaces.
class ProposalPacer {
 public:
  bool MayPropose(Time now, Index basis = {}) const { return basis != basis_ || now >= retry_at_; }
  // Records that a proposal was made. MayPropose() then refuses to repeat it until `deadline`.
  void OnProposed(Time deadline, Index basis = {}) {
    retry_at_ = deadline;
    basis_ = basis;
  }
  // Records that the last proposal has failed, and allows a retry at `retry_at` at the latest.
  void OnFailed(Time retry_at) { retry_at_ = std::min(retry_at_, retry_at); }

 private:
  Time retry_at_;
  Index basis_;
};

}  // namespace raftly
