#include "server/api/status_api.h"

#include <string>
#include <utility>

#include "base/json_writer.h"
#include "raft/state/errors.h"
#include "server/api/cluster/cluster_view.h"

namespace raftly {
namespace {

HttpResponse Ok() { return {.body = R"({"status":"ok"})"}; }

HttpResponse Describe(const NodeStatus& status, Index oldest_change) {
  Json json = {{"id", status.id},
               {"state", ToString(status.role)},
               {"term", status.term.value},
               {"leader_id", status.leader},
               {"commit_index", status.commit_index.value},
               {"last_applied", status.last_applied.value},
               {"first_index", status.first_index.value},
               {"snapshot_index", status.snapshot_index.value},
               {"log_bytes", status.log_bytes},
               {"oldest_change", oldest_change.value}};
  AddMemoryUse(json, status.memory);
  AddSnapshotTransfers(json, status.snapshot_transfers);
  AddStateProblems(json, status.state_corrupt, status.state_differs_from);
  if (status.repairing) json["repairing"] = true;
  if (!status.error.empty()) json["error"] = status.error;
  return {.body = Dump(json)};
}

}  // namespace

void RegisterStatusApi(Router& router, const std::function<NodeStatus()>& status,
                       const std::function<Index()>& oldest_change,
                       const std::function<std::string()>& peer_port_error) {
  router.AddPriority("GET", "/status",
                     [status, oldest_change](const HttpRequest&) { return Describe(status(), oldest_change()); });
  // "OPTIONS /" is the default health check of HAProxy.
  router.AddPriority("OPTIONS", "/", [](const HttpRequest&) {
    return HttpResponse{.headers = {{"Allow", "GET, HEAD, OPTIONS"}}};
  });
  router.AddPriority("GET", "/healthz", [](const HttpRequest&) { return Ok(); });
  router.AddPriority("GET", "/readyz", [status, peer_port_error](const HttpRequest&) {
    const std::string error = peer_port_error ? peer_port_error() : "";
    if (!error.empty()) return ErrorResponse(503, "peers cannot connect to this node: " + error);
    const NodeStatus now = status();
    if (!now.storage_error.empty()) return ErrorResponse(503, "this node has lost its storage: " + now.storage_error);
    if (now.repairing) return ErrorResponse(503, "this node is repairing its log with entries from its peers");
    if (now.second_cluster) return ErrorResponse(503, std::string(SecondClusterError().message()));
    if (now.lost_directory)
      return ErrorResponse(503, "this node has lost its data directory; its log names the remedy");
    if (!now.bootstrap_blocked_by.empty())
      return ErrorResponse(503, "this node is empty, and a cluster exists on " + now.bootstrap_blocked_by.front() +
                                    "; its log says how to join");
    if (!now.bootstrap_waits_for.empty())
      return ErrorResponse(503, "this node is empty, and waits for an answer from " + now.bootstrap_waits_for.front());
    if (now.removed) return ErrorResponse(503, "this node was removed from the cluster");
    if (now.state_corrupt) return ErrorResponse(503, "this node has found corrupt data and waits for a snapshot");
    if (now.leader.empty()) return ErrorResponse(503, "no leader is known");
    if (now.apply_lags) return ErrorResponse(503, "this node is several seconds behind a voter in applying entries");
    return now.ready ? Ok() : ErrorResponse(503, "this node has not yet applied what was committed when it started");
  });
}

}  // namespace raftly
