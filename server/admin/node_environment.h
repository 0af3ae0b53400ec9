// Everything that a Raft node needs from its process: threads, files, and gRPC connections to the other nodes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "raft/env/environment.h"
#include "raft/env/files.h"
#include "raft/env/node_threads.h"
#include "server/admin/config/options.h"
#include "server/admin/logging/log.h"
#include "transport/grpc/grpc_transport.h"
#include "transport/network_proxy.h"
#include "transport/network_rules.h"

namespace raftly {

class NodeEnvironment {
 public:
  // Called when a message names `node` as its sender, but the sender's certificate names another node.
  using OnPeerIdentityMismatch = std::function<void(const NodeId& node, const std::string& why)>;

  // `credentials` encrypt the connections between nodes, and are null if TLS is off. `on_identity_mismatch` is called
  // on the node's event loop when a message's sender id does not match the sender's certificate.
  NodeEnvironment(const Options& options, const Logger& log, std::shared_ptr<PeerCredentials> credentials,
                  OnPeerIdentityMismatch on_identity_mismatch);
  ~NodeEnvironment() { Stop(); }

  Environment get() { return threads_.With(*files_, network_, seed_); }
  EventLoop& loop() { return threads_.loop; }
  // The event loop that sends changes to clients that watch keys. It has its own thread, so that many such clients do
  // not slow the node down.
  EventLoop& watch_loop() { return watch_loop_; }
  GrpcAcceptorStatus peer_port() const { return grpc_.acceptor_status(); }
  bool CheckConnection(const NodeId& peer) { return grpc_.CheckConnection(peer); }
  NetworkRules& rules() { return rules_; }
  const NetworkProxy& network() const { return network_; }

  // Joins all threads. Call it after the node has stopped. Idempotent.
  void Stop();

 private:
  const uint64_t seed_;
  NodeThreads threads_;
  ThreadLoop watch_loop_{"raftly-watch"};
  const std::unique_ptr<FileSystem> files_;
  NetworkRules rules_;
  GrpcTransport grpc_;
  NetworkProxy network_;
};

}  // namespace raftly
