// The threads, files and connections of a node in production, and its settings. raftly::Node and raftly-server both
// build on them.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "library/logging/log.h"
#include "library/logging/log_rate_limiter.h"
#include "raft/env/files.h"
#include "raft/env/node_threads.h"
#include "raft/node/raft_node.h"
#include "raftly/options.h"
#include "transport/grpc/grpc_transport.h"

namespace raftly {

// Returns InvalidArgument with a message that names the wrong option.
absl::Status CheckOptions(const NodeOptions& options);
// Returns NodeOptions::members in the form in which a cluster stores them.
std::map<NodeId, Member> MembersOf(const NodeOptions& options);

inline AddressForm AddressFormOf(const NodeOptions& options) {
  return options.transport == nullptr ? AddressForm::kHostAndPort : AddressForm::kOpaque;
}

// Returns where a node of the library listens. Requires: CheckOptions has accepted `options`, which have no transport.
std::string ListenAddressOf(const NodeOptions& options);
// Logs the addresses on which a node listens for `callers`, and warns if the name in `wanted` has led only to loopback.
void LogListening(const Logger& log, const char* callers, const Address& wanted, const std::vector<Address>& bound);
// Switches on everything that a cluster needs in production.
NodeConfig MakeNodeConfig(const NodeOptions& options);
// Calls the function of raft/node/graceful_stop.h, waits for it, and logs a failed transfer.
void PrepareToStop(RaftNode& node, EventLoop& loop, const Logger& log);

class NodeHost {
 public:
  // Runs on the node's event loop when a message names `node` as its sender, but the certificate names another node.
  using OnPeerIdentityMismatch = std::function<void(const NodeId& node, const std::string& why)>;

  // `credentials` encrypt the connections between nodes, and are null if TLS is off. `log` must outlive the host.
  // Requires: `options` have a transport or a listen address.
  NodeHost(const NodeOptions& options, const Logger& log, std::shared_ptr<PeerCredentials> credentials,
           OnPeerIdentityMismatch on_identity_mismatch);
  ~NodeHost() { threads_.Stop(); }

  // `network` is transport(), or a wrapper around it.
  Environment EnvironmentWith(Transport& network) { return threads_.With(*files_, network, seed_); }
  NodeThreads& threads() { return threads_; }
  const std::shared_ptr<FileSystem>& files() const { return files_; }
  Transport& transport() const { return *transport_; }
  // Requires: NodeOptions::transport was null.
  GrpcTransport& grpc() const { return static_cast<GrpcTransport&>(*transport_); }
  uint64_t seed() const { return seed_; }
  // How many messages of peers were dropped because of their checksum. Thread-safe.
  uint64_t corrupt_messages() const { return corrupt_messages_; }

 private:
  const uint64_t seed_;
  NodeThreads threads_;
  const std::shared_ptr<FileSystem> files_;
  std::atomic<uint64_t> corrupt_messages_ = 0;
  LogRateLimiter corrupt_message_lines_{std::chrono::minutes(1)};  // used only on the transport's thread
  std::shared_ptr<Transport> transport_;
};

}  // namespace raftly
