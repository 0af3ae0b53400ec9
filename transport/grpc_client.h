// The client side of GrpcTransport, with one gRPC channel per peer. Appends, ReadIndex requests and forwarded commands
// share one long-lived stream per peer (PeerStream). All other requests are separate RPCs.
#pragma once

#include <grpcpp/grpcpp.h>

#include <map>
#include <memory>
#include <set>
#include <string>

#include "proto/raft.grpc.pb.h"
#include "raft/env/mutex.h"
#include "raft/env/transport.h"
#include "transport/append_encoder.h"
#include "transport/gate.h"
#include "transport/grpc_credentials.h"
#include "transport/grpc_peer_stream.h"
#include "transport/grpc_resolver.h"
#include "transport/wire.h"

namespace raftly {

class GrpcClient {
 public:
  // Until Stop has returned, another thread must poll `completions` and call Completion::OnDone for each event.
  // Connections to peers are not encrypted if `credentials` is null.
  GrpcClient(const std::map<NodeId, std::string>& peers, Lookup lookup, grpc::CompletionQueue& completions,
             std::shared_ptr<PeerCredentials> credentials = nullptr);
  // Calls Stop.
  ~GrpcClient();

  // Replaces the set of peers and their addresses. No address may be empty. Thread-safe.
  void SetPeers(const std::map<NodeId, std::string>& peers);
  // Sends `request` to a peer and passes the reply or error to `done` (see Transport::Call). Thread-safe.
  void Call(const NodeId& to, const Request& request, Duration timeout, ReplyFn done);
  // The gRPC target that the peer's address was resolved to; empty if the node is not a peer or its address is not
  // resolved yet.
  std::string TargetOf(const NodeId& id);
  // Lets the next call connect immediately instead of waiting until gRPC's pause between connection attempts is over.
  // Called when there is a sign that the peer is running again.
  void ResetConnectBackoff(const NodeId& id);
  // Cancels all calls and streams. When it returns, all callbacks have run, and the client starts no more operations on
  // the completion queue. Idempotent.
  void Stop();

 private:
  // A peer's address and connection. When one of them changes, a new object replaces this one. Calls in progress keep
  // using the old object.
  struct Peer {
    NodeId id;
    std::string address;
    std::string name;  // id and address, for error messages
    std::string target;
    std::shared_ptr<grpc::Channel> channel;
    std::unique_ptr<pb::RaftService::Stub> stub;  // null until the address is resolved
    absl::Status unresolved;                      // the error that calls fail with until the peer's address is resolved
    struct StreamSlot {
      Mutex mutex;
      std::shared_ptr<PeerStream> open ABSL_GUARDED_BY(mutex);  // null: no stream is open
    };
    const std::unique_ptr<StreamSlot> stream_slot = std::make_unique<StreamSlot>();
  };
  using PeerPtr = std::shared_ptr<const Peer>;
  class OpenCall;
  template <class Response>
  class TypedCall;

  void SendOnStream(const PeerPtr& peer, const PeerStream::Outgoing& message, Duration timeout, ReplyFn done);
  std::shared_ptr<PeerStream> StreamTo(const PeerPtr& peer);
  // Called when `stream` has ended, so that the next message opens a new one.
  static void ForgetStream(const Peer& peer, const std::shared_ptr<PeerStream>& stream);
  void OnStreamEnded(const PeerPtr& peer, const std::shared_ptr<PeerStream>& stream, const grpc::Status& why);
  template <class Response, class Prepare>
  void Start(PeerPtr peer, Duration timeout, ReplyFn done, Prepare prepare);
  void OnDone(OpenCall* call);
  void OnResolved(const NodeId& id, const absl::StatusOr<std::string>& target);
  PeerPtr Find(const NodeId& id);  // null if `id` is not a peer
  std::shared_ptr<Peer> NewPeer(const NodeId& id, const std::string& address) const;
  static void CloseStream(const Peer& peer);
  // Creates the gRPC channel to the peer. `target` contains only numeric addresses, which the Resolver has looked up.
  void Connect(Peer& peer, const std::string& target) const;

  grpc::CompletionQueue& completions_;
  const std::shared_ptr<PeerCredentials> credentials_;
  Gate starting_;  // closed by Stop, so that no new operation is started on the completion queue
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
