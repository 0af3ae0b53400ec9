// GET /status, /healthz and /readyz: the state of this node. No other node is contacted.
#pragma once

#include <functional>

#include "raft/node/node_status.h"
#include "server/http/router.h"

namespace raftly {

// `status` and `oldest_change` must be thread-safe. `oldest_change` returns the earliest log index from which a client
// can still watch keys.
void RegisterStatusApi(Router& router, const std::function<NodeStatus()>& status,
                       const std::function<Index()>& oldest_change);

}  // namespace raftly
