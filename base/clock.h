// Reads the machine's real clocks. Code that also runs in simulated time must use EventLoop::Now instead
// (raft/env/executor.h).
#pragma once

#include <chrono>
#include <cstdint>

#include "raftly/time.h"

namespace raftly {

// Returns a time that never jumps, even if the machine's clock is set.
inline Time SteadyNow() { return Time(std::chrono::steady_clock::now().time_since_epoch()); }

// Returns the date and time as milliseconds since 1970 (UTC). Jumps if the machine's clock is set.
inline int64_t WallClockMs() {
  const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count();
}

}  // namespace raftly
