// raftly-bench takes the flags of Google Benchmark. With --table, it prints one short table instead of the usual
// output.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <string_view>

#include "bench/table_reporter.h"

int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv);
  const int others = static_cast<int>(std::remove(argv + 1, argv + argc, std::string_view("--table")) - argv);
  if (benchmark::ReportUnrecognizedArguments(others, argv)) return 1;
  raftly::bench::TableReporter table;
  const size_t benchmarks = benchmark::RunSpecifiedBenchmarks(others < argc ? &table : nullptr);
  benchmark::Shutdown();
  return benchmarks > 0 ? 0 : 1;
}
