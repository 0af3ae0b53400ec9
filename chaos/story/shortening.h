// Shortens the first draft of a story (chaos/story/narration.h) to the steps that a reader needs.
#pragma once

#include <vector>

#include "chaos/story/narration.h"
#include "chaos/trace/result.h"

namespace raftly {

using Drafts = std::vector<DraftStep>;

// Replaces repetitions with summaries, and removes the final phase, in which the lab heals all faults and reads all
// keys. Keeps the steps with the evidence of `finding`, which is empty if the run has no violation.
Drafts Shorten(Drafts steps, const Finding& finding);
// Like Shorten(), for a run with random clients and faults. Also leaves out operations that do not matter, and ends
// with the violation.
Drafts ShortenRandomRun(Drafts steps, const Experiment& experiment, const TraceEvents& events, const Finding& finding);
// Like Shorten(), for a run of another library. Keeps the final phase, in which such a run may well fail, sums up
// bursts of writes, adds the late messages that have changed a node, and ends with the violation.
Drafts ShortenForeignRun(Drafts steps, const TraceEvents& events, const Finding& finding);
// Removes the steps after the last evidence of `finding`, and adds a step with the finding's headline. Does nothing if
// the finding has no evidence.
void EndWithViolation(Drafts& steps, const TraceEvents& events, const Finding& finding);

// Returns the step that contains the event at `position`, or else the last step that begins before that event.
size_t StepOfEvent(const Drafts& steps, size_t position);
bool ContainsAny(const DraftStep& step, const std::vector<size_t>& events);
inline bool IsDamaging(const DraftStep& step) { return !step.damage.empty(); }

}  // namespace raftly
