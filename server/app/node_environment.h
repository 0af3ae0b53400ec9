// The NodeHost of the server, with what only the server needs: a thread for watches, and rules that disturb the
// network.
#pragma once

#include <memory>

#include "library/host.h"
#include "server/app/config/options.h"
#include "transport/network_proxy.h"
#include "transport/network_rules.h"

namespace raftly {

class NodeEnvironment {
 public:
  // See NodeHost for the arguments.
  NodeEnvironment(const Options& options, const Logger& log, std::shared_ptr<PeerCredentials> credentials,
                  NodeHost::OnPeerIdentityMismatch on_identity_mismatch);
  ~NodeEnvironment() { Stop(); }

  Environment get() { return host_.EnvironmentWith(network_); }
  EventLoop& loop() { return host_.threads().loop; }
  // The event loop that sends changes to clients that watch keys. It has its own thread, so that many such clients do
  // not slow the node down.
  EventLoop& watch_loop() { return watch_loop_; }
  GrpcAcceptorStatus peer_port() const { return host_.grpc().acceptor_status(); }
  uint64_t corrupt_messages() const { return host_.corrupt_messages(); }
  bool CheckConnection(const NodeId& peer) { return host_.grpc().CheckConnection(peer); }
  NetworkRules& rules() { return rules_; }
  const NetworkProxy& network() const { return network_; }

  // Joins all threads. Call it after the node has stopped. Idempotent.
  void Stop();

 private:
  NodeHost host_;
  ThreadLoop watch_loop_{"raftly-watch"};
  NetworkRules rules_;
  NetworkProxy network_;
};

}  // namespace raftly
