#include "server/api/leader_api.h"

#include <chrono>
#include <optional>
#include <utility>

#include "base/clock.h"
#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

HttpResponse TransferError(const absl::Status& status) {
  const int code = absl::IsNotFound(status) ? 404 : absl::IsAlreadyExists(status) ? 409 : 503;
  return ErrorResponse(code, std::string(status.message()));
}

HttpResponse Transfer(const HttpRequest& request, const LeaderProxy& leader_proxy,
                      const std::function<absl::StatusOr<NodeId>(const NodeId& to)>& transfer) {
  StrictJsonDocument body(request.body);
  const NodeId to = body.object().Get<std::string>("id");
  if (absl::Status status = body.Finish(); !status.ok()) return BadRequest(status);
  const Time begin = SteadyNow();
  return leader_proxy.Run(request, [&]() -> std::optional<HttpResponse> {
    const auto leader = transfer(to);
    if (absl::IsFailedPrecondition(leader.status())) return std::nullopt;
    if (!leader.ok()) return TransferError(leader.status());
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(SteadyNow() - begin);
    return HttpResponse{.body = Dump({{"leader_id", *leader}, {"took_ms", took.count()}})};
  });
}

}  // namespace

void RegisterLeaderApi(Router& router, const LeaderProxy& leader_proxy,
                       std::function<absl::StatusOr<NodeId>(const NodeId& to)> transfer) {
  const auto handle = [&leader_proxy, transfer = std::move(transfer)](const HttpRequest& request) {
    return Transfer(request, leader_proxy, transfer);
  };
  router.Add("POST", "/api/cluster/leader", Blocking(handle), {.body = true});
}

}  // namespace raftly
