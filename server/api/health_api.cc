#include "server/api/health_api.h"

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/parse_number.h"
#include "server/api/access/access_control.h"
#include "server/http/url.h"

namespace raftly {
namespace {

absl::StatusOr<int64_t> SinceParameter(const HttpRequest& request) {
  const auto text = QueryParameter(request.query(), "since");
  if (!text.ok()) return text.status();
  if (!text->has_value()) return 0;
  if (const auto since = ParseNumber<int64_t>(**text); since && *since >= 0) return *since;
  return absl::InvalidArgumentError("since: want a Unix time in milliseconds");
}

}  // namespace

void RegisterHealthApi(Router& router, const std::function<NodeReport()>& own_report,
                       const std::function<std::string()>& cluster_id, const HealthMonitor& monitor,
                       const RecentHistory& history, FanOut& fan_out) {
  router.AddPriority("GET", "/api/health", [own_report, cluster_id](const HttpRequest&) {
    HttpResponse response{.body = ToJson(own_report())};
    if (const std::string id = cluster_id(); !id.empty()) response.headers.emplace_back(kClusterHeader, id);
    return response;
  });
  router.AddPriority("GET", "/api/cluster/health",
                     [&monitor](const HttpRequest&) { return HttpResponse{.body = ToJson(*monitor.health())}; });
  router.Add("GET", "/api/history", Blocking([&history](const HttpRequest& request) {
               const auto since = SinceParameter(request);
               if (!since.ok()) return BadRequest(since.status());
               return HttpResponse{.body = history.ToJson(SteadyNow(), *since)};
             }));
  router.Add("GET", "/api/cluster/history", Blocking([&fan_out](const HttpRequest& request) {
               const auto since = SinceParameter(request);
               if (!since.ok()) return BadRequest(since.status());
               const HttpRequest ask{.method = "GET", .target = absl::StrCat("/api/history?since=", *since)};
               return HttpResponse{.body = MergeHistories(fan_out.Broadcast(ask), WallClockMs())};
             }));
}

}  // namespace raftly
