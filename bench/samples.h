// Collects the latencies of a benchmark, and reports their percentiles and how they compare with a baseline.
#pragma once

#include <benchmark/benchmark.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "raftly/time.h"

namespace raftly::bench {

// The least time that one repetition spends in the measured operation. This yields about 1,000 samples of an operation
// that takes 300 us. A repetition lasts three to four times as long, because it also measures the baseline, and because
// Google Benchmark aims at 40 % more than the minimum.
inline constexpr double kMinSeconds = 0.2;

inline double Us(Duration duration) { return std::chrono::duration<double, std::micro>(duration).count(); }
inline double Seconds(Duration duration) { return std::chrono::duration<double>(duration).count(); }

// Returns a text like "1 node" or "3 nodes".
inline std::string Counted(size_t count, const char* singular, const char* plural) {
  return std::to_string(count) + " " + (count == 1 ? singular : plural);
}

class Samples {
 public:
  void Add(Duration sample) { all_.push_back(sample); }
  void Add(const Samples& more) { all_.insert(all_.end(), more.all_.begin(), more.all_.end()); }
  size_t size() const { return all_.size(); }
  bool empty() const { return all_.empty(); }

  // Returns the q-quantile in microseconds, for example the median for q = 0.5. Returns 0 if there are no samples.
  double Quantile(double q) {
    if (all_.empty()) return 0;
    const size_t rank = std::min(static_cast<size_t>(q * static_cast<double>(all_.size())), all_.size() - 1);
    std::nth_element(all_.begin(), all_.begin() + static_cast<ptrdiff_t>(rank), all_.end());
    return Us(all_[rank]);
  }
  double Mean() const {
    Duration sum{};
    for (const Duration one : all_) sum += one;
    return all_.empty() ? 0 : Us(sum) / static_cast<double>(all_.size());
  }

 private:
  std::vector<Duration> all_;
};

// Reports the 50th, 95th and 99th percentile in microseconds. `operation` names the row in the table of `make bench`.
inline void ReportPercentiles(benchmark::State& state, const std::string& operation, Samples& samples) {
  state.SetLabel(operation);
  state.counters["samples"] = static_cast<double>(samples.size());
  state.counters["p50_us"] = samples.Quantile(0.50);
  state.counters["p95_us"] = samples.Quantile(0.95);
  state.counters["p99_us"] = samples.Quantile(0.99);
}

// Reports the percentiles and the rate of `samples`, and compares their median with that of `baseline`: the latencies
// of a reference operation, such as a plain write and sync.
inline void ReportAgainst(benchmark::State& state, const std::string& operation, Samples& samples, Samples& baseline) {
  ReportPercentiles(state, operation, samples);
  state.SetItemsProcessed(static_cast<int64_t>(samples.size()));
  state.counters["limit_us"] = baseline.Quantile(0.50);
  state.counters["ratio"] = samples.Quantile(0.50) / baseline.Quantile(0.50);
}

}  // namespace raftly::bench
