// Executes requests that only the leader can handle, no matter which node receives them. The leader handles them
// itself. Any other node waits until it knows the leader, and then forwards them.
#pragma once

#include <functional>
#include <optional>

#include "raftly/types.h"
#include "server/api/cluster/peer_client.h"
#include "server/http/http_message.h"
#include "server/kv/leader_tracker.h"

namespace raftly {

// A node adds this header, with its own id, when it forwards a request to the leader. A request that has the header is
// never forwarded again.
inline constexpr char kForwardedHeader[] = "Raftly-Forwarded";

class LeaderProxy {
 public:
  // The new HTTP address of a node. A node that has moved can win an election before that address is stored.
  struct Move {
    NodeId node;
    Address address;
  };

  // `peers` and `leaders` must outlive this object.
  LeaderProxy(NodeId self, PeerClientInterface& peers, const LeaderTracker& leaders)
      : self_(std::move(self)), peers_(peers), leaders_(leaders) {}

  // Executes the request on the leader and returns the response, or 503 if no leader is found in time. Blocks, and is
  // thread-safe.
  //
  // If this node is the leader, `handle_locally` produces the response. That callback can return nullopt to ask for a
  // retry, for example because the node has just lost leadership.
  //
  // If `move` names the leader, and the request fails at the stored address, it is repeated at the new one.
  HttpResponse Run(const HttpRequest& request, const std::function<std::optional<HttpResponse>()>& handle_locally,
                   const std::optional<Move>& move = {}) const;

 private:
  HttpResponse Forward(const HttpRequest& request, const NodeId& leader, const std::optional<Move>& move) const;

  const NodeId self_;
  PeerClientInterface& peers_;
  const LeaderTracker& leaders_;
};

}  // namespace raftly
