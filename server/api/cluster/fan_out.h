// Sends a request to every node of the cluster in parallel. A node that is down or does not respond does not delay the
// others.
//
//   for (const auto& [node, body] : fan_out.Broadcast({.method = "GET", .target = "/api/config"})) ...
//
// The request to this node is handled directly, without a socket.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "raftly/types.h"
#include "server/api/cluster/peer_client.h"
#include "server/http/engine/worker_pool.h"
#include "server/http/http_message.h"

namespace raftly {

// Sends requests to several nodes in parallel. Thread-safe.
class FanOut {
 public:
  // A node's response: the body if the status is 200, otherwise an error with the message from the node.
  using Body = absl::StatusOr<std::string>;
  using Bodies = std::map<NodeId, Body>;
  using Handler = std::function<HttpResponse(const HttpRequest&)>;

  // How long a node may take to respond, or four round trips if they take longer. A new HTTPS connection needs three.
  static constexpr std::chrono::milliseconds kTimeout{400};
  static constexpr size_t kMaxCalls = 8;     // maximum number of concurrent requests per peer
  static constexpr size_t kMaxWaiting = 64;  // maximum number of queued requests per peer; further ones fail

  // Returns the current nodes, including this one, sorted.
  using Nodes = std::function<std::vector<NodeId>()>;

  // The handler serves requests to the local node, and `peers` sends all others. `peers` must outlive this object.
  FanOut(NodeId self, Nodes nodes, Handler own, PeerClientInterface& peers, std::chrono::milliseconds round_trip = {});
  ~FanOut();

  // Sends each node its request, and returns one result per node. A peer that takes longer than about kTimeout gets an
  // error as its result. A request to the local node is a direct call without a timeout.
  Bodies Send(const std::map<NodeId, HttpRequest>& requests);
  Bodies Broadcast(const HttpRequest& request);

  // Sends a request to one node, on the calling thread.
  Body SendTo(const NodeId& node, const HttpRequest& request, std::chrono::milliseconds timeout);
  Body SendTo(const NodeId& node, const HttpRequest& request) { return SendTo(node, request, timeout_); }
  // Queues `task` for the threads that send requests to `node`. Returns false if the queue is full or this object is
  // stopped.
  bool Submit(const NodeId& node, std::function<void()> task);

  const NodeId& self() const { return self_; }
  std::vector<NodeId> nodes() const { return nodes_(); }

  // Waits for the requests in progress. To cancel them, call PeerClient::Stop first. Idempotent.
  void Stop();

 private:
  struct PendingResponses;

  const NodeId self_;
  const Nodes nodes_;
  const Handler local_handler_;
  PeerClientInterface& peers_;
  const std::chrono::milliseconds timeout_;
  Mutex mutex_;
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
  // One thread pool per peer, for sending requests to that peer. Pools of removed peers are kept, as removals are rare.
  std::map<NodeId, std::shared_ptr<WorkerPool>> threads_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
