// The routes that report the cluster's health and its last 15 minutes (docs/operations/monitor.md).
#pragma once

#include <functional>
#include <string>

#include "server/api/cluster/fan_out.h"
#include "server/api/health/health_monitor.h"
#include "server/api/health/recent_history.h"
#include "server/http/router.h"

namespace raftly {

// Adds /api/health and /api/history, which describe this node, and their counterparts below /api/cluster. Both
// functions must be thread-safe. The monitor must be started before the first request arrives.
void RegisterHealthApi(Router& router, const std::function<NodeReport()>& own_report,
                       const std::function<std::string()>& cluster_id, const HealthMonitor& monitor,
                       const RecentHistory& history, FanOut& fan_out);

}  // namespace raftly
