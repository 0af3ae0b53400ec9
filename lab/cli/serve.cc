#include "lab/cli/serve.h"

#include <utility>

#include "server/api/access/allowed_hosts.h"
#include "server/api/assets.h"

namespace raftly {

LabServer::LabServer(Address listen)
    :  // Accept only local host names, so that a foreign web page cannot reach this server through a DNS name that
       // points to this machine.
      request_filter_(router_, {}, {}, {.hosts = AllowedHosts({"localhost", listen.host}, {})}),
      http_({.listen = std::move(listen)}, request_filter_) {
  RegisterLabAssets(router_);
  router_.AddPriority("GET", "/healthz", [](const HttpRequest&) { return HttpResponse{.body = R"({"status":"ok"})"}; });
}

absl::Status LabServer::Start() {
  absl::Status status = http_.Bind();
  if (status.ok()) status = http_.Start();
  return status;
}

}  // namespace raftly
