// raftly-bench takes the flags of Google Benchmark. With --table, it prints one short table instead of the usual
// output.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <cstdio>
#include <string_view>

#include "bench/table_reporter.h"

constexpr char kUsage[] = R"(example: raftly-bench --table --benchmark_filter=WAL

usage: raftly-bench [flags]

Measures the log, commits and gRPC. Writes its files to RAFTLY_BENCH_DIR, or to
the working directory.

  --table                      print one short table
  --benchmark_filter=REGEX     run only the benchmarks that match
  --benchmark_list_tests       list the benchmarks, and run none
  --benchmark_repetitions=N    run each benchmark N times
  --benchmark_out=FILE         also write the results to FILE, as JSON

The other flags of Google Benchmark work too.
)";

int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv, [] { std::fputs(kUsage, stdout); });
  const int others = static_cast<int>(std::remove(argv + 1, argv + argc, std::string_view("--table")) - argv);
  if (benchmark::ReportUnrecognizedArguments(others, argv)) return 1;
  raftly::bench::TableReporter table;
  const size_t benchmarks = benchmark::RunSpecifiedBenchmarks(others < argc ? &table : nullptr);
  benchmark::Shutdown();
  return benchmarks > 0 ? 0 : 1;
}
