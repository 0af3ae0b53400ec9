// Reports the server's activity: metrics at /metrics, and log lines about the Raft node and about requests.
#pragma once

#include <string>

#include "library/logging/log.h"
#include "library/logging/node_logger.h"
#include "raftly/types.h"
#include "server/api/access/request_filter.h"
#include "server/api/api.h"
#include "server/app/config/options.h"
#include "server/app/metrics/metrics.h"
#include "server/app/node_environment.h"
#include "server/kv/kv_replica.h"

namespace raftly {

class Telemetry {
 public:
  // Starts to observe the replica, and adds the route /metrics to the API. Add all other routes first, because this
  // constructor creates the request metrics for each existing route. All arguments must outlive this object.
  Telemetry(const Options& options, const Logger& log, const NodeEnvironment& environment, KvReplica& replica,
            Api& api);

  // Counts and logs a response of the HTTP API. Callable from any thread.
  void OnRequestCompleted(const CompletedRequest& served);
  // Logs a request that was rejected by the RequestFilter. OnRequestCompleted is called for it as well.
  void OnRejected(const HttpRequest& request, int status) const;
  void OnFaultChanged(const FaultEvent& event) const;
  // Logs that a message's sender id does not match the sender's TLS certificate. Call it on the node's event loop.
  void OnPeerIdentityMismatch(const NodeId& node, const std::string& why, Time now);

 private:
  const Logger& log_;
  const bool has_tokens_;
  Metrics metrics_;
  NodeLogger node_logger_;
};

}  // namespace raftly
