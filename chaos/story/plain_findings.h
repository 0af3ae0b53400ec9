// Explains the checkers' reports about a random run in plain words, for readers who do not know the checkers.
#pragma once

#include <optional>

#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/result.h"

namespace raftly {

// Returns the finding with a headline, unless it has one already. Adds the client operations that the headline mentions
// to the evidence. If no explanation is known, the headline quotes the report.
Finding Explained(const LabVerdict& verdict, const TraceEvents& events);

// Returns the log entry that a report is about. Returns nullopt if the report names none, or if no event shows it.
std::optional<ViewEntry> EntryNamedBy(const Finding& finding, const TraceEvents& events);

}  // namespace raftly
