// POST /api/cluster/leader transfers leadership. Every node accepts the request (docs/operations/members.md).
#pragma once

#include <functional>

#include "absl/status/statusor.h"
#include "raftly/types.h"
#include "server/api/cluster/leader_proxy.h"
#include "server/http/router.h"

namespace raftly {

// Registers POST /api/cluster/leader. On the leader, the handler calls `transfer`, which must block until the
// leadership transfer has ended. `leader_proxy` must outlive the router.
void RegisterLeaderApi(Router& router, const LeaderProxy& leader_proxy,
                       std::function<absl::StatusOr<NodeId>(const NodeId& to)> transfer);

}  // namespace raftly
