// Mutual TLS between nodes: this node's certificate, and the verification of its peers' certificates. Included only by
// grpc_*.cc and by code that creates a transport.
//
// Both sides check that the other's certificate is signed by a trusted authority and names the expected node. The
// client checks the name during the TLS handshake. The server learns the sender's node id only from the messages, so it
// checks the name for each message (grpc_server.cc).
#pragma once

#include <grpcpp/grpcpp.h>

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "base/net/tls_files.h"
#include "base/os/os.h"
#include "raftly/types.h"

namespace grpc::experimental {
class CertificateProviderInterface;
}

namespace raftly {

class PeerCredentials {
 public:
  // Requires: `material` was checked by ReadTlsFiles. Returns ResourceExhausted if it cannot be passed to gRPC, for
  // example because the process has no file descriptors left.
  static absl::StatusOr<std::shared_ptr<PeerCredentials>> Create(const TlsMaterial& material);

  // Replaces the certificates. New connections use them within two seconds; open connections are not affected.
  // Thread-safe.
  absl::Status Replace(const TlsMaterial& material);

  std::shared_ptr<grpc::ServerCredentials> ForServer() const;
  // Credentials for a channel to `node`. The handshake fails if the server's certificate names another node.
  std::shared_ptr<grpc::ChannelCredentials> ForChannelTo(const NodeId& node) const;

 private:
  PeerCredentials() = default;

  Mutex mutex_;
  os::PrivateFile identity_;     // this node's key and certificate
  os::PrivateFile authorities_;  // the certificates of the trusted authorities
  // Rereads both files for as long as it exists, so it is declared after them.
  std::shared_ptr<grpc::experimental::CertificateProviderInterface> provider_;
};

}  // namespace raftly
