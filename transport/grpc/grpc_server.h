// The server side of GrpcTransport. It listens on one port. Outgoing RPCs share its thread and completion queue.
#pragma once

#include <grpcpp/grpcpp.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>

#include "base/mutex.h"
#include "proto/raftly.grpc.pb.h"
#include "raftly/advanced/transport.h"
#include "transport/grpc/grpc_acceptor.h"
#include "transport/grpc/grpc_credentials.h"
#include "transport/grpc/message_checksums.h"
#include "transport/grpc/wire.h"

namespace raftly {

class GrpcServer {
 public:
  // Called when a message was rejected because the caller's certificate does not name `claimed`, the node that the
  // message claims to be from.
  using OnPeerIdentityMismatch = std::function<void(const NodeId& claimed, const std::string& why)>;

  // Accepts unencrypted connections if `credentials` is null. Both callbacks run on the server's thread.
  GrpcServer(std::shared_ptr<PeerCredentials> credentials, OnPeerIdentityMismatch on_identity_mismatch,
             GrpcAcceptorConfig limits, MessageChecksums::OnCorrupt on_corrupt_message);
  // Calls Stop.
  ~GrpcServer();

  // Opens the port. Must be called once. Returns the same errors as GrpcTransport::Start.
  absl::Status Listen(const std::string& address);
  // Called when an incoming stream of appends breaks. `leader` is the node that sent the stream's last append.
  using OnStreamBroken = std::function<void(const NodeId& leader)>;
  // Starts to handle requests. Must be called once, after Listen. Both callbacks run on this server's thread, or on a
  // thread that sends a reply.
  void Serve(Transport::Handler handler, OnStreamBroken on_broken);
  // Returns the gRPC completion queue that the server's thread polls. Other classes may use it for their own gRPC
  // operations, but those must finish before Stop() is called. Requires: Listen() has succeeded.
  grpc::CompletionQueue& completions() { return *completions_; }
  // Cancels all unanswered requests, so their callers get an error. Idempotent.
  void Stop();
  const GrpcAcceptor& acceptor() const { return acceptor_; }

 private:
  // The service of raftly.proto. It passes messages as bytes, so that we can verify them and limit their memory.
  using Rpc = pb::RaftService;
  using Service = Rpc::WithRawMethod_RequestVote<Rpc::WithRawMethod_PreVote<Rpc::WithRawMethod_AppendEntries<
      Rpc::WithRawMethod_Replicate<Rpc::WithRawMethod_TimeoutNow<Rpc::WithRawMethod_FetchEntries<
          Rpc::WithRawMethod_FetchSnapshot<Rpc::WithRawMethod_Identify<Rpc::WithRawMethod_Join<Rpc::Service>>>>>>>>>;
  // The type of the functions that protoc generates to wait for the next call of one RPC method.
  using AwaitMethod = void (Service::*)(grpc::ServerContext*, grpc::ByteBuffer*,
                                        grpc::ServerAsyncResponseWriter<grpc::ByteBuffer>*, grpc::CompletionQueue*,
                                        grpc::ServerCompletionQueue*, void*);
  // Classes that hold the state of incoming calls.
  class Incoming;
  template <class Message, class Response>
  class IncomingCall;
  class IncomingStream;
  class Tag;
  class Replier;
  struct Calls;

  void AwaitEach();
  template <class Kind, class... Arguments>
  void Await(Arguments... arguments);
  void ServeCompletions();
  void OnEvent(CallId id, int what, bool ok);
  void OnReceived(CallId id, bool ok);
  void OnRead(CallId id);
  // Replaces the request in `message` with an error if it has a name beyond kMaxNameBytes (InvalidArgument), or if the
  // caller's TLS certificate does not belong to the node that the request claims to be from (PermissionDenied).
  template <class Numbered>
  void CheckSender(const Incoming& call, Numbered& message) const;
  template <class Numbered>
  void Handle(CallId id, Numbered message);

  const std::shared_ptr<PeerCredentials> credentials_;
  const OnPeerIdentityMismatch on_identity_mismatch_;
  const MessageChecksums checksums_;
  Service service_;
  std::unique_ptr<grpc::ServerCompletionQueue> completions_;
  std::unique_ptr<grpc::Server> server_;
  // Passes the connections that `acceptor_` has accepted to `server_`.
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> connection_sink_;
  GrpcAcceptor acceptor_;
  Transport::Handler handler_;
  OnStreamBroken on_broken_;
  // The incoming calls. Each reply callback shares ownership, because it may run after the server is destroyed.
  const std::shared_ptr<Calls> calls_;
  std::thread thread_;
};

}  // namespace raftly
