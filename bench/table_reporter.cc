#include "bench/table_reporter.h"

#include <optional>
#include <ostream>
#include <string>

#include "absl/strings/str_format.h"

namespace raftly::bench {
namespace {

constexpr char kRowFormat[] = "%-38s %7s %8s%1s %7s %8s %5s\n";
constexpr double kSamplesForP99 = 100;

std::optional<double> CounterOf(const benchmark::BenchmarkReporter::Run& run, const std::string& name) {
  const auto found = run.counters.find(name);
  return found == run.counters.end() ? std::nullopt : std::optional(found->second.value);
}

// Formats microseconds with three significant digits and a suitable unit, for example "1.25 ms".
std::string TimeText(std::optional<double> microseconds) {
  if (!microseconds) return "-";
  double value = *microseconds;
  const char* unit = "us";
  for (const char* larger : {"ms", "s "}) {
    if (value < 999.5) break;
    value /= 1000;
    unit = larger;
  }
  return absl::StrFormat("%.*f %s", value < 9.995 ? 2 : value < 99.95 ? 1 : 0, value, unit);
}

}  // namespace

bool TableReporter::ReportContext(const Context&) {
  GetOutputStream() << absl::StrFormat(kRowFormat, "operation", "median", "p99", "", "ops/s", "limit", "ratio")
                    << std::flush;
  return true;
}

void TableReporter::ReportRuns(const std::vector<Run>& runs) {
  for (const Run& run : runs) {
    if (run.repetitions > 1 && run.aggregate_name != "median") continue;
    const auto median = CounterOf(run, "p50_us");
    const auto rate = CounterOf(run, "items_per_second");
    const auto limit = CounterOf(run, "limit_us");
    const bool is_short = CounterOf(run, "samples").value_or(kSamplesForP99) < kSamplesForP99;
    has_short_run_ |= is_short;
    GetOutputStream() << absl::StrFormat(kRowFormat, run.report_label, TimeText(median),
                                         TimeText(CounterOf(run, "p99_us")), is_short ? "*" : "",
                                         rate ? absl::StrFormat("%.0f", *rate) : "-", TimeText(limit),
                                         median && limit ? absl::StrFormat("%.2f", *median / *limit) : "-")
                      << std::flush;
  }
}

void TableReporter::Finalize() {
  GetOutputStream() << "\nops/s: operations per second of all callers, who share syncs (group commit).\n"
                       "limit: the median of plain syncs, reads or gRPC calls of the same size.\n"
                       "ratio: median / limit. At 1.00, Raftly adds nothing to what the machine needs.\n"
                    << (has_short_run_ ? "*: fewer than 100 samples, so this is the slowest one.\n" : "");
}

}  // namespace raftly::bench
