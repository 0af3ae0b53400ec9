#include "server/api/cluster_api.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "server/api/cluster/cluster_view.h"
#include "server/api/log_api.h"

namespace raftly {

void RegisterClusterApi(Router& router, FanOut& fan_out) {
  router.Add("GET", "/api/cluster",
             Blocking([&](const HttpRequest&) { return HttpResponse{.body = ToJson(FetchClusterView(fan_out))}; }));
  router.Add("GET", "/api/cluster/log", Blocking([&](const HttpRequest& request) {
               const std::string target =
                   absl::StrCat("/api/log?limit=", LogLimit(request), HidesClockTicks(request) ? "&clock=false" : "");
               return HttpResponse{.body = MergeLogs(fan_out.Broadcast({.method = "GET", .target = target}))};
             }));
}

}  // namespace raftly
