#include "server/admin/node_environment.h"

#include <utility>

#include "raft/env/posix_files.h"
#include "server/admin/randomness.h"

namespace raftly {
namespace {

GrpcTransportConfig TransportConfig(const Options& options, const Logger& log,
                                    std::shared_ptr<PeerCredentials> credentials) {
  GrpcTransportConfig config;
  config.listen_address = ToString(options.grpc);
  config.credentials = std::move(credentials);
  config.acceptor.on_error_changed = [&log](const std::string& error) {
    if (error.empty()) return log.Info("peers can connect to this node again");
    log.Error("peers cannot connect to this node", {{"reason", error}});
  };
  for (const auto& [id, address] : options.peers) config.peers.emplace(id, ToString(address));
  return config;
}

}  // namespace

NodeEnvironment::NodeEnvironment(const Options& options, const Logger& log,
                                 std::shared_ptr<PeerCredentials> credentials,
                                 OnPeerIdentityMismatch on_identity_mismatch)
    : seed_(RandomSeed()),
      files_(NewPosixFileSystem()),
      rules_(options.id),
      grpc_([&] {
        GrpcTransportConfig config = TransportConfig(options, log, std::move(credentials));
        config.on_identity_mismatch = [this, on_identity_mismatch = std::move(on_identity_mismatch)](
                                          const NodeId& node, const std::string& why) {
          threads_.loop.Post([on_identity_mismatch, node, why] { on_identity_mismatch(node, why); });
        };
        return config;
      }()),
      network_(grpc_, options.id, rules_, threads_.loop, seed_) {}

void NodeEnvironment::Stop() {
  threads_.apply.Stop();  // it posts changes to the watches
  watch_loop_.Stop();
  threads_.Stop();
}

}  // namespace raftly
