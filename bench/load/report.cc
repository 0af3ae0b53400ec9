#include "bench/load/report.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/json_writer.h"

namespace raftly::load {
namespace {

Json HistogramJson(const Histogram& histogram, const Result& result) {
  const auto ms = [](auto duration) { return JsonNumber(std::round(Ms(duration) * 1e4) / 1e4); };
  return {{"count", histogram.count()},
          {"per_second",
           JsonNumber(std::round(static_cast<double>(histogram.count()) / Seconds(result.elapsed) * 10) / 10)},
          {"p50_ms", ms(histogram.Quantile(0.5))},
          {"p90_ms", ms(histogram.Quantile(0.9))},
          {"p99_ms", ms(histogram.Quantile(0.99))},
          {"p999_ms", ms(histogram.Quantile(0.999))},
          {"max_ms", ms(histogram.max())},
          {"mean_ms", ms(histogram.mean())}};
}

}  // namespace

std::string JsonReport(const Options& options, const Result& result, const Watchers::WatchStats& watch_stats) {
  Json rejected = Json::object();
  for (const auto& [status, count] : result.rejected) rejected[absl::StrCat(status)] = count;
  return Dump({{"connections", options.connections},
               {"gets_percent", options.gets},
               {"value_bytes", options.value_bytes},
               {"rate", JsonNumber(options.rate)},
               {"seconds", Seconds(result.elapsed)},
               {"puts", HistogramJson(result.puts, result)},
               {"gets", HistogramJson(result.gets, result)},
               {"refused", rejected},
               {"broken", result.broken},
               {"unsent", result.unsent},
               {"reconnects", result.reconnects},
               {"connects_failed", result.connects_failed},
               {"seen", HistogramJson(watch_stats.latency, result)},
               {"watchers_lost", watch_stats.lost}}) +
         "\n";
}

}  // namespace raftly::load
