// Types for times and durations. The core never reads a clock: its caller passes the time to it. This makes simulated
// time and exact replay possible. In a node, only the EventLoop (raft/env/executor.h) reads a real clock.
#pragma once

#include <chrono>

namespace raftly {

using Duration = std::chrono::nanoseconds;

// The clock never goes back while a node runs. Its zero point is arbitrary, so times from different nodes cannot be
// compared.
struct Clock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<Clock>;
  static constexpr bool is_steady = true;
};

using Time = Clock::time_point;

inline constexpr Time kNever = Time::max();

}  // namespace raftly
