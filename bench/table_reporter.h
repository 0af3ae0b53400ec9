// Prints the results of raftly-bench as one table: operation, median, p99, rate, and the ratio to the machine's limit.
#pragma once

#include <benchmark/benchmark.h>

#include <vector>

namespace raftly::bench {

// Takes the name of an operation from the benchmark's label, and the times from the counters that samples.h reports.
// For a benchmark with several repetitions, prints the medians over all repetitions.
class TableReporter : public benchmark::BenchmarkReporter {
 public:
  bool ReportContext(const Context& context) override;
  void ReportRuns(const std::vector<Run>& runs) override;
  void Finalize() override;

 private:
  bool has_short_run_ = false;  // whether a benchmark had too few samples for a 99th percentile
};

}  // namespace raftly::bench
