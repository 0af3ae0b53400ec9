// The client side of GrpcTransport. It has two connections to each peer, one for control messages and one for data (see
// Channel). Each connection has a long-lived gRPC stream (PeerStream). Appends, snapshot chunks, ReadIndex requests and
// forwarded commands travel on these streams. Every other request is a separate RPC.
#pragma once

#include <grpcpp/grpcpp.h>

#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/mutex.h"
#include "raftly/advanced/transport.h"
#include "transport/gate.h"
#include "transport/grpc/append_encoder.h"
#include "transport/grpc/grpc_credentials.h"
#include "transport/grpc/grpc_peer_stream.h"
#include "transport/grpc/grpc_resolver.h"
#include "transport/grpc/grpc_transport.h"
#include "transport/grpc/message_checksums.h"
#include "transport/grpc/wire.h"

namespace raftly {

class GrpcClient {
 public:
  // Until Stop has returned, another thread must poll `completions` and call Completion::OnDone for each event.
  // `config` must outlive the client. `peers` replaces the peers in it.
  GrpcClient(const GrpcTransportConfig& config, const std::map<NodeId, std::string>& peers,
             grpc::CompletionQueue& completions);
  // Calls Stop.
  ~GrpcClient();

  // Replaces the set of peers and their addresses. No address may be empty. Thread-safe.
  void SetPeers(const std::map<NodeId, std::string>& peers);
  // Sends `request` to a peer and passes the reply or error to `done` (see Transport::Call). Thread-safe.
  void Call(const NodeId& to, const Request& request, Duration timeout, ReplyFn done);
  // The gRPC target that the peer's address was resolved to; empty if the node is not a peer or its address is not
  // resolved yet.
  std::string TargetOf(const NodeId& id);
  // See GrpcTransport::CheckConnection.
  bool CheckConnection(const NodeId& id);
  // Connects to the peer immediately instead of waiting until gRPC's pause between connection attempts is over.
  // Called when there is a sign that the peer is running again.
  void ResetConnectBackoff(const NodeId& id);
  // Cancels all calls and streams. When it returns, all callbacks have run, and the client starts no more operations on
  // the completion queue. Idempotent.
  void Stop();

 private:
  // One TCP connection to a peer, and the long-lived request stream that runs over it. gRPC reconnects automatically.
  struct Connection {
    explicit Connection(std::shared_ptr<grpc::Channel> to_peer) : channel(std::move(to_peer)) {}
    // Starts to connect now, without waiting for gRPC's reconnect backoff. Has no effect on a working connection.
    void ConnectNow() const;
    // Drops the reference to a finished stream, so that the next message opens a new one.
    void Forget(const std::shared_ptr<PeerStream>& ended);
    // Cancels the current stream and prevents new ones. This lets gRPC close the connection, which it never does while
    // a stream is open.
    void Close(const absl::Status& why);

    const std::shared_ptr<grpc::Channel> channel;
    Mutex mutex;
    std::shared_ptr<PeerStream> stream ABSL_GUARDED_BY(mutex);  // null: no stream is open
    absl::Status closed ABSL_GUARDED_BY(mutex);                 // the error passed to Close(); OK before that
  };
  // A peer's address and connections. The whole object is replaced when the peer gets a new address, or when its host
  // name resolves to other IP addresses.
  struct Peer {
    Connection& connection(Channel channel) const { return channel == Channel::kControl ? *control : *data; }

    NodeId id;
    std::string address;
    std::string name;  // id and address, for error messages
    std::string target;
    absl::Status unresolved;  // the error that calls fail with until the peer's address is resolved
    // `control` and `data` are null until the peer's address is resolved.
    std::unique_ptr<Connection> control;
    std::unique_ptr<Connection> data;
  };
  using PeerPtr = std::shared_ptr<const Peer>;
  class OpenCall;
  template <class Response>
  class TypedCall;

  void CallOnStream(const PeerPtr& peer, const Request& request, Duration timeout, ReplyFn done);
  void SendOnStream(const PeerPtr& peer, Channel channel, const PeerStream::Outgoing& message, Duration timeout,
                    ReplyFn done);
  // Returns the stream to `peer` on the connection that `channel` selects, and opens the stream if necessary. Fails if
  // the peer has meanwhile been removed or has changed its address.
  absl::StatusOr<std::shared_ptr<PeerStream>> StreamTo(const PeerPtr& peer, Channel channel);
  void OnStreamEnded(const Peer& peer, Channel channel, const std::shared_ptr<PeerStream>& stream,
                     const grpc::Status& why);
  // Returns null if the request is one that travels on a stream.
  std::unique_ptr<OpenCall> NewCall(const PeerPtr& peer, const Request& request);
  void OnDone(OpenCall* call);
  void OnResolved(const NodeId& id, const absl::StatusOr<std::string>& target);
  PeerPtr Find(const NodeId& id);  // null if `id` is not a peer
  std::shared_ptr<Peer> NewPeer(const NodeId& id, const std::string& address) const;
  static void Disconnect(const Peer& peer);
  // Creates the connections to the peer. `target` contains only numeric addresses, which the Resolver has looked up.
  void Connect(Peer& peer, const std::string& target) const;

  const GrpcTransportConfig& config_;
  grpc::CompletionQueue& completions_;
  const MessageChecksums checksums_;
  Gate starting_;  // keeps new gRPC calls from starting once Stop() has closed this gate
  Mutex mutex_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::map<OpenCall*, std::unique_ptr<OpenCall>> calls_ ABSL_GUARDED_BY(mutex_);
  std::set<std::shared_ptr<PeerStream>> streams_ ABSL_GUARDED_BY(mutex_);
  CondVar ended_;  // notified when a call or a stream has ended
  EntryEncoder encoder_;
  Mutex peers_mutex_;
  std::map<NodeId, PeerPtr> peers_ ABSL_GUARDED_BY(peers_mutex_);
  std::unique_ptr<Resolver> resolver_;
};

}  // namespace raftly
