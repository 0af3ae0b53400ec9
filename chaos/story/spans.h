// Divides the events of a run among the steps of its story. Every view of a step shows the state at the end of its
// span.
#pragma once

#include <cstddef>
#include <vector>

#include "chaos/story/shortening.h"
#include "chaos/trace/result.h"

namespace raftly {

// Both fields count events, because several steps can share a time.
struct StepSpan {
  size_t cause = 0;  // the events from the previous span's end up to here only lead up to the step
  size_t end = 0;
};

// Returns one span for each step. A step lasts until the followers have seen its effects, unless the cause of the next
// step comes earlier.
std::vector<StepSpan> SpansOf(const Drafts& steps, const Experiment& experiment, const LabResult& result);

}  // namespace raftly
