// Accepts TCP connections for the gRPC server, and limits the unauthenticated ones. gRPC's own listener is not used: it
// has no limit, and it stops accepting permanently once the process has run out of file descriptors.
//
// Call Authenticate when a connection is known to come from a member of the cluster. This class never closes an
// authenticated connection.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/mutex.h"
#include "base/net/address.h"
#include "base/os/os.h"
#include "raftly/time.h"

namespace raftly {

struct GrpcAcceptorConfig {
  // The limit on unauthenticated connections. Each of them needs two file descriptors.
  size_t max_unauthenticated = 128;
  // An unauthenticated connection is closed if it sends nothing for this long, or if its TLS and HTTP/2 handshakes take
  // longer.
  std::chrono::milliseconds timeout = std::chrono::seconds(10);
  // An unauthenticated connection is closed at this age even if it keeps sending. The time is long because a member's
  // first message may carry megabytes over a slow link.
  Duration max_age = std::chrono::minutes(2);
  // Called with the cause when the port can no longer accept connections, and with "" when it can again.
  std::function<void(const std::string& error)> on_error_changed = {};
  // Called by Open() with the IP addresses to which the host of `wanted` has led.
  std::function<void(const Address& wanted, const std::vector<Address>& bound)> on_listening = {};
};

struct GrpcAcceptorStatus {
  std::string error = {};  // why new connections cannot be accepted; empty if they can
  size_t unauthenticated = 0;
  uint64_t evicted = 0;  // unauthenticated connections that were closed to make room for new ones
};

// gRPC names a peer with a URI, such as "ipv4:10.0.0.7:40000" or "ipv6:%5Bfd00::7%5D:40000". Returns its "host:port".
std::string AddressOfGrpcPeer(const std::string& peer);

class GrpcAcceptor {
 public:
  // Takes ownership of `fd`, a new connection to the socket `listener`. Runs on the acceptor's thread.
  using OnAccepted = std::function<void(int fd, int listener)>;

  explicit GrpcAcceptor(GrpcAcceptorConfig config) : config_(std::move(config)) {}
  ~GrpcAcceptor() { Stop(); }

  // Opens the port on all IP addresses of the host in `address`. Returns the same errors as GrpcTransport::Start.
  absl::Status Open(const std::string& address);
  // Starts to accept connections. Requires that Open succeeded.
  void Start(OnAccepted on_accepted);
  // Closes the port, but not the accepted connections. Idempotent.
  void Stop();

  // Marks a connection as coming from a cluster member, so that this class never closes the connection.
  // `peer` is the remote address, as returned by grpc::ServerContext::peer(). Thread-safe.
  void Authenticate(const std::string& peer);
  // Thread-safe.
  GrpcAcceptorStatus status() const;
  const GrpcAcceptorConfig& config() const { return config_; }
  int port() const { return port_; }

 private:
  struct Connection {
    // Our own duplicate of the socket's file descriptor. Using gRPC's descriptor would be unsafe: gRPC may close it at
    // any time, and the kernel may then reuse its number for another file.
    int fd;
    std::string host;
    std::string port;
    Time accepted_at;
    uint64_t bytes_received = 0;
    Time heard_at = accepted_at;  // when CloseExpired last saw `bytes_received` grow
  };

  void Run(const OnAccepted& on_accepted);
  void Accept(int listener, const OnAccepted& on_accepted);
  void OnOutOfResources(int error);
  void SetError(const std::string& error);
  void EvictOne() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void CloseExpired(Time now);

  const GrpcAcceptorConfig config_;
  const os::Wakeup stop_;
  std::vector<int> listeners_;
  int port_ = 0;
  mutable Mutex mutex_;
  std::vector<Connection> unauthenticated_ ABSL_GUARDED_BY(mutex_);  // oldest first
  std::string error_ ABSL_GUARDED_BY(mutex_);
  uint64_t evicted_ ABSL_GUARDED_BY(mutex_) = 0;
  std::thread thread_;
};

}  // namespace raftly
