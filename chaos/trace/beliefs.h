// Finds the log entries that a node treats as committed, although no majority has stored them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "chaos/trace/experiment.h"
#include "chaos/trace/trace_event.h"

namespace raftly {

// Maps the index and term of each such entry to the number of events after which it really is committed, or to nullopt
// if that never happens. An entry is committed once a node treats it so while a majority of that node's voters has it
// on disk; during a membership change, a majority of both lists. A later loss of copies does not undo that.
using Beliefs = std::map<std::pair<uint64_t, uint64_t>, std::optional<size_t>>;

Beliefs FindBeliefs(const Experiment& experiment, const TraceEvents& events);

}  // namespace raftly
