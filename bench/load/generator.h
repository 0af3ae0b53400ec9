// The load generator: sends requests to a cluster and measures the latencies. One thread handles all connections.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>

#include "absl/status/statusor.h"
#include "bench/load/histogram.h"
#include "bench/load/options.h"

namespace raftly::load {

// The result of a load run. Each operation that was scheduled during the measurement is counted in exactly one of
// `puts`, `gets`, `rejected`, `broken` and `unsent`.
struct Result {
  std::chrono::nanoseconds elapsed{};
  Histogram puts;                    // latencies of writes with status 200
  Histogram gets;                    // latencies of reads with status 200 or 404 (no such key)
  std::map<int, uint64_t> rejected;  // number of error responses, by HTTP status
  uint64_t broken = 0;               // requests whose connection broke, or whose response was invalid or missing
  uint64_t unsent = 0;               // operations that were never sent, because no connection was free
  uint64_t reconnects = 0;           // how often a connection was opened again; includes the warm-up
  uint64_t connects_failed = 0;      // how often an attempt to connect failed; includes the warm-up
};

struct Progress {
  std::chrono::nanoseconds elapsed{};
  uint64_t done = 0;
  uint64_t failed = 0;
};

// Runs the load. Blocks until the warm-up and the measurement are over. Calls `progress` once a second. Returns
// Unavailable if no connection could be opened.
absl::StatusOr<Result> Run(const Options& options, const std::function<void(const Progress&)>& progress);

// Returns the time from the start until operation `i` is due, if `rate` operations are sent per second.
std::chrono::nanoseconds DueTime(uint64_t i, double rate);

}  // namespace raftly::load
