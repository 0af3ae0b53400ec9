// Finds failures that are not safety violations, such as outages. The checks read the events of a simulation, except
// its final phase in which all faults are healed. They do not know which safety mechanisms are disabled. Each check
// returns an empty Finding if it finds nothing.
#pragma once

#include "chaos/checkers/guarantee.h"
#include "chaos/trace/result.h"

namespace raftly {

// An outage is a period of at least this many election timeouts in which clients try to write and none succeeds.
inline constexpr int kOutageTimeouts = 10;

inline constexpr Guarantee kAvailability{"availability", "writes succeed as long as a healthy majority exists"};
inline constexpr Guarantee kStableLeader{"stable-leader", "a leader that reaches a healthy majority stays in office"};
inline constexpr Guarantee kStalledLeader{"stalled-leader", "a leader whose disk has stalled gives up leadership"};
inline constexpr Guarantee kFullDisk{"full-disk", "a node whose disk is full keeps running"};

// Finds a period of at least ten election timeouts in which a healthy majority existed and clients kept trying to
// write, but no write succeeded. Writes that a client sends to another node than the current leader do not count.
Finding FindOutage(const Experiment& experiment, const TraceEvents& events);
// Finds healthy leaders that were deposed at least three times without a new fault in between.
Finding FindDisruptedLeaders(const Experiment& experiment, const TraceEvents& events);
// Finds a leader whose disk completed no write for longer than Limits::disk_timeout allows, although the other nodes
// were a healthy majority.
Finding FindStalledLeader(const Experiment& experiment, const TraceEvents& events);
Finding FindFullDiskAborts(const Experiment& experiment, const TraceEvents& events);

// Returns the longest period in which clients kept trying to write and no write succeeded, whatever the cause.
Duration LongestTimeWithoutWrite(const Experiment& experiment, const TraceEvents& events);

}  // namespace raftly
