// /api/cluster returns the status of all nodes, and /api/cluster/log their latest log entries. Any node can answer.
#pragma once

#include "server/api/cluster/fan_out.h"
#include "server/http/router.h"

namespace raftly {

// `fan_out` must outlive the router.
void RegisterClusterApi(Router& router, FanOut& fan_out);

}  // namespace raftly
