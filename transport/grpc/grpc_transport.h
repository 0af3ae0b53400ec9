// The transport for production: Raft messages over gRPC (proto/raftly.proto).
//
//   GrpcTransport transport({.listen_address = ":7001", .peers = {{"node2", ":7002"}, {"node3", "host:7003"}}});
//   absl::Status started = transport.Start(handler);
//
// A node opens two TCP connections to each peer, one for each Channel. Appends and snapshot chunks that use the same
// channel reach the peer's handler in the order in which they were sent.
//
// One thread serves all incoming and outgoing calls. A second thread would not help, because gRPC's threads poll the
// same sockets and mostly wake each other. Handlers and ReplyFns run on this thread or on a thread that sends a
// message, so they must not block.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/mutex.h"
#include "raftly/advanced/transport.h"
#include "transport/grpc/grpc_acceptor.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/grpc_resolver.h"
#include "transport/grpc/peer_probe.h"

namespace raftly {

class GrpcClient;
class GrpcServer;
class PeerCredentials;

struct GrpcTransportConfig {
  std::string listen_address;  // "host:port"; ":port" listens on all interfaces; port 0 selects a free port
  // The initial peers and their addresses, as "host:port". An address without a host means this machine.
  std::map<NodeId, std::string> peers;
  Lookup lookup = SystemLookup;
  std::shared_ptr<PeerCredentials> credentials = nullptr;  // for mutual TLS; null: no encryption
  // Called when a message is rejected because its sender id (`claimed`) does not match the sender's TLS certificate.
  // Runs on the transport's thread and must not block.
  std::function<void(const NodeId& claimed, const std::string& why)> on_identity_mismatch = {};
  // If a Channel::kData connection receives nothing for this long, the transport pings the peer. If the ping gets no
  // answer, the transport reconnects.
  std::chrono::milliseconds max_data_silence = kMaxDataSilence;
  GrpcAcceptorConfig acceptor = {};
  // The time limit of one attempt to connect, with all its handshakes. A short one ends a partition sooner.
  std::chrono::milliseconds connect_timeout = std::chrono::seconds(1);
  // Called when a message from `address` is dropped because of its checksum. Runs on the transport's thread and must
  // not block.
  std::function<void(const std::string& address)> on_corrupt_message = {};
  std::chrono::milliseconds max_stream_silence = kMaxStreamSilence;
};

// The errors of Call:
// - Unavailable: the peer is down, a message was corrupted in transit, or Start was not called yet
// - NotFound: the node is not a peer
// - DeadlineExceeded: the peer did not respond in time
// - Cancelled: the transport was stopped
// - Aborted: forwarded commands were certainly not sent
// - any error that the peer returned
//
// A handler may call its ReplyFn at any time, even after Stop. If it destroys the ReplyFn without calling it, the
// caller's request times out. Stop must not be called from a callback. If a socket is full, Stop waits until the
// current write has ended or the connection has timed out.
class GrpcTransport : public Transport {
 public:
  explicit GrpcTransport(GrpcTransportConfig config);
  // Calls Stop.
  ~GrpcTransport() override;

  // `on_peer_failure` runs when a leader's process seems to have died: its stream of appends to this node has broken,
  // and its port refuses connections.
  void OnPeerFailureSuspected(PeerFailureFn on_peer_failure) override { on_peer_failure_ = std::move(on_peer_failure); }
  void SetPeers(const std::map<NodeId, std::string>& addresses) override;
  // Returns InvalidArgument if the listen address has no port, and Unavailable if the transport cannot listen on it
  // (because the port is in use, for example). Both errors contain the address.
  absl::Status Start(Handler handler) override;
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override;
  void Stop() override;

  // The port on which the transport listens. Requires that Start succeeded.
  int bound_port() const;
  // Thread-safe.
  GrpcAcceptorStatus acceptor_status() const;
  // Returns whether this node has a connection to `peer`, and starts to connect if it has none. A connection that has
  // never carried a request is not pinged, so its silent loss goes unnoticed. Thread-safe; does not block.
  bool CheckConnection(const NodeId& peer);

 private:
  const GrpcTransportConfig config_;
  Mutex mutex_;
  std::map<NodeId, std::string> peers_ ABSL_GUARDED_BY(mutex_);
  const std::unique_ptr<GrpcServer> server_;
  std::unique_ptr<GrpcClient> client_;  // declared after `server_`, because it uses that server's completion queue
  // Points to `client_` once it exists. Atomic, because Call may run concurrently with Start.
  std::atomic<GrpcClient*> started_{nullptr};
  PeerFailureFn on_peer_failure_;
  std::unique_ptr<PeerProbe> probe_;
};

}  // namespace raftly
