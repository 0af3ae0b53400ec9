#include "bench/load/report.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/json.h"
#include "base/json_fields.h"

namespace raftly::load {
namespace {

std::string Json(const Histogram& histogram, const Result& result) {
  const auto ms = [](auto duration) { return absl::StrFormat("%.4f", Ms(duration)); };
  JsonFields json;
  json.Number("count", histogram.count());
  json.Json("per_second", absl::StrFormat("%.1f", static_cast<double>(histogram.count()) / Seconds(result.elapsed)));
  json.Json("p50_ms", ms(histogram.Quantile(0.5))).Json("p90_ms", ms(histogram.Quantile(0.9)));
  json.Json("p99_ms", ms(histogram.Quantile(0.99))).Json("p999_ms", ms(histogram.Quantile(0.999)));
  return json.Json("max_ms", ms(histogram.max())).Json("mean_ms", ms(histogram.mean())).Close();
}

}  // namespace

std::string JsonReport(const Options& options, const Result& result, const Watchers::WatchStats& watch_stats) {
  JsonFields rejected;
  for (const auto& [status, count] : result.rejected) rejected.Number(absl::StrCat(status), count);
  JsonFields json;
  json.Number("connections", options.connections).Number("gets_percent", options.gets);
  json.Number("value_bytes", options.value_bytes).Number("rate", options.rate);
  json.Number("seconds", Seconds(result.elapsed));
  json.Json("puts", Json(result.puts, result)).Json("gets", Json(result.gets, result));
  json.Json("refused", rejected.Close()).Number("broken", result.broken).Number("unsent", result.unsent);
  json.Number("reconnects", result.reconnects).Number("connects_failed", result.connects_failed);
  json.Json("seen", Json(watch_stats.latency, result)).Number("watchers_lost", watch_stats.lost);
  return json.Close() + "\n";
}

}  // namespace raftly::load
