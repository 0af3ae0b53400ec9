// Prepares a node for a stop that its peers' clients do not notice
// (docs/decisions/consensus/0012-leadership-transfer.md).
#pragma once

#include "raft/node/raft_node.h"

namespace raftly {

inline constexpr Duration kGracefulStopTimeout = std::chrono::seconds(2);

// Transfers leadership if the node leads, or wins an election that it has already started. Then waits until the node
// has answered the commands that other nodes have forwarded to it, and has got no more for one heartbeat. Call
// RaftNode::Stop afterwards. Until then, the node accepts no transfer. It starts no election for kGracefulStopTimeout,
// and passes leadership on if it wins a later one.
//
// `done` runs on `loop`, the node's event loop, within kGracefulStopTimeout. It receives the error of a failed
// transfer.
void PrepareToStop(RaftNode& node, EventLoop& loop, absl::AnyInvocable<void(absl::Status)> done);

}  // namespace raftly
