// The results of a load as JSON.
#pragma once

#include <chrono>
#include <string>

#include "bench/load/generator.h"
#include "bench/load/options.h"
#include "bench/load/watchers.h"

namespace raftly::load {

inline double Ms(std::chrono::nanoseconds duration) { return static_cast<double>(duration.count()) / 1e6; }
inline double Seconds(std::chrono::nanoseconds duration) { return static_cast<double>(duration.count()) / 1e9; }

// Returns one line with a JSON object.
std::string JsonReport(const Options& options, const Result& result, const Watchers::WatchStats& watch_stats);

}  // namespace raftly::load
