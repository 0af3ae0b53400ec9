// Tests the table that `make bench` prints.
#include "bench/table_reporter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "tests/support/process.h"

namespace raftly::bench {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TableReporter::Run RunOf(const std::string& aggregate, const benchmark::UserCounters& counters) {
  TableReporter::Run run;
  run.report_label = "write";
  run.aggregate_name = aggregate;
  run.repetitions = aggregate.empty() ? 1 : 3;
  run.counters = counters;
  return run;
}

std::string RowsOf(const std::vector<TableReporter::Run>& runs) {
  std::ostringstream out;
  TableReporter table;
  table.SetOutputStream(&out);
  table.ReportRuns(runs);
  return out.str();
}

TEST(BenchTable, RepeatedBenchmarkHasOneRowWithTheMedians) {
  EXPECT_EQ(
      RowsOf({RunOf("mean", {{"p50_us", 1}}),
              RunOf("median", {{"p50_us", 150}, {"p99_us", 2500}, {"limit_us", 60}, {"items_per_second", 123456.7}})}),
      "write                                   150 us  2.50 ms   123457  60.0 us  2.50\n");
}

TEST(BenchTable, MarksFewSamplesAndMissingLimit) {
  EXPECT_EQ(RowsOf({RunOf("", {{"p50_us", 999.7}, {"p99_us", 1.2e6}, {"samples", 30}})}),
            "write                                  1.00 ms  1.20 s *       -        -     -\n");
}

TEST(BenchTable, ProgramPrintsTheTableOnlyWithItsFlag) {
  const std::string program = RAFTLY_BIN_DIR "/raftly-bench";
  const std::string filter = "--benchmark_filter=Recovery/entries:10000/";
  const test::RunResult table = test::RunToEnd({program, "--table", filter});
  EXPECT_THAT(table.out, ::testing::ContainsRegex("^operation +median +p99 +ops/s +limit +ratio\n"
                                                  "WAL: open[^\n-]* [0-9.]+\n\nops/s:"));
  EXPECT_EQ(table.err, "");
  const test::RunResult plain = test::RunToEnd({program, filter});
  EXPECT_THAT(plain.out, AllOf(HasSubstr("Iterations"), Not(HasSubstr("operation"))));
}

}  // namespace
}  // namespace raftly::bench
