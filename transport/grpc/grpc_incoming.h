// The state of incoming gRPC calls, used only by grpc_server.cc. An Incoming object is created before its call arrives,
// because gRPC needs a place to store the request. It is destroyed when the call and all its operations have ended.
#pragma once

#include <grpc/grpc_security_constants.h>
#include <grpcpp/grpcpp.h>

#include <cstdint>
#include <deque>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/net/tls_files.h"
#include "proto/raft.grpc.pb.h"
#include "transport/grpc/completion.h"
#include "transport/grpc/grpc_server.h"
#include "transport/grpc/wire.h"

namespace raftly {

inline grpc::Status ToGrpc(const absl::Status& status) {
  // gRPC and Abseil use the same numbers for status codes.
  return grpc::Status(static_cast<grpc::StatusCode>(status.code()), std::string(status.message()));
}

// A tag for gRPC's completion queue. It stands for one operation on an incoming RPC, such as a read. When that
// operation completes, the tag calls GrpcServer::OnEvent.
class GrpcServer::Tag final : public Completion {
 public:
  enum What { kReceived, kRead, kWritten, kFinished, kOver };
  Tag(GrpcServer& server, CallId call, What what) : server_(server), call_(call), what_(what) {}
  void* get() { return static_cast<Completion*>(this); }
  // OnEvent() may destroy this object, so do not use any member after it.
  void OnDone(bool ok) override { server_.OnEvent(call_, what_, ok); }

 private:
  GrpcServer& server_;
  const CallId call_;
  const What what_;
};

class GrpcServer::Incoming {
 public:
  Incoming(GrpcServer& server, CallId id)
      : received_(server, id, Tag::kReceived),
        read_(server, id, Tag::kRead),
        written_(server, id, Tag::kWritten),
        finished_(server, id, Tag::kFinished),
        over_(server, id, Tag::kOver) {
    context_.AsyncNotifyWhenDone(over_.get());
  }
  virtual ~Incoming() = default;

  // Creates a new Incoming object that waits for the next call of this RPC method. Each object serves only one call.
  virtual void AwaitNext(GrpcServer& server) = 0;
  // Whether the call is a stream, which carries several messages.
  virtual bool streams() const { return false; }
  // Starts reading the next message of a stream, unless too many are unanswered. Does nothing for unary calls.
  virtual void ReadNext() {}
  // A request, and the number that identifies it on its stream (0 if the call is not a stream).
  struct Numbered {
    uint64_t number = 0;
    absl::StatusOr<Request> request;
  };
  virtual Numbered TakeRequest() = 0;
  virtual void Answer(uint64_t number, const absl::StatusOr<Reply>& reply) = 0;
  // Called when the request handler destroys its reply callback without having called it.
  virtual void OnReplyDropped() {}
  virtual void OnWritten() {}
  // Called when the client has sent its last message.
  virtual void OnHalfClose() {}
  // If this RPC was a stream of appends and it broke, returns the id of the leader that sent them. Otherwise returns an
  // empty id. Requires: the RPC has ended.
  virtual NodeId DisconnectedLeader() const { return {}; }

  // With mutual TLS: checks that the caller's certificate names `sender`, the node that the message claims to be from.
  // Returns an error message, or an empty string if the names match.
  std::string IdentityMismatch(const NodeId& sender) const {
    const auto auth = context_.auth_context();
    std::vector<std::string> uris;
    for (const grpc::string_ref& uri : auth->FindPropertyValues(GRPC_PEER_URI_PROPERTY_NAME))
      uris.emplace_back(uri.data(), uri.size());
    if (!sender.empty() && NodeIdFromUris(uris) == sender) return {};
    return absl::StrCat("message claims to be from ", sender.empty() ? "an unnamed node" : sender,
                        ", but the sender's ", DescribeWrongCertificate(uris, sender));
  }

  std::string peer() const { return context_.peer(); }

  // True once this node has recognized the caller as a member of the cluster.
  bool authenticated = false;

  bool receiving = true;   // true until a call has arrived and GrpcServer::OnReceived has handled it
  bool reading = false;    // a gRPC read is in progress, or its message is being handled
  bool writing = false;    // a gRPC write is in progress
  bool answered = false;   // the final status was passed to gRPC, so no other operation may start
  bool finishing = false;  // gRPC is sending the call's final status
  bool over = false;       // the call has ended: it was answered, or the caller is gone

 protected:
  // Marks the call as answered and returns the completion tag to pass to gRPC's Finish.
  void* Finishing() {
    answered = finishing = true;
    return finished_.get();
  }

  grpc::ServerContext context_;
  Tag received_;
  Tag read_;
  Tag written_;
  Tag finished_;
  Tag over_;
};

template <class Message, class Response>
class GrpcServer::IncomingCall : public Incoming {
 public:
  using Method = AwaitMethod<Message, Response>;

  IncomingCall(GrpcServer& server, CallId id, Method method, bool pre_vote)
      : Incoming(server, id), method_(method), pre_vote_(pre_vote), writer_(&context_) {}

  void Await(pb::RaftService::AsyncService& service, grpc::ServerCompletionQueue* queue) {
    (service.*method_)(&this->context_, &message_, &writer_, queue, queue, this->received_.get());
  }
  void AwaitNext(GrpcServer& server) override { server.Await<IncomingCall>(method_, pre_vote_); }

  Numbered TakeRequest() override {
    auto request = Decode(std::move(message_));
    if (!request.ok()) return {0, request.status()};
    // A pre-vote arrives either through the PreVote method, or as a RequestVote with the field `pre_vote`.
    if constexpr (std::is_same_v<Message, pb::VoteRequest>) request->pre_vote |= pre_vote_;
    return {0, Request(*std::move(request))};
  }

  void Answer(uint64_t, const absl::StatusOr<Reply>& reply) override {
    if (!reply.ok()) return writer_.FinishWithError(ToGrpc(reply.status()), this->Finishing());
    using Value = typename decltype(Decode(std::declval<Response>()))::value_type;
    const auto* value = std::get_if<Value>(&*reply);
    RAFTLY_CHECK(value != nullptr, "the reply's type must match the request's");
    writer_.Finish(Encode(*value), grpc::Status::OK, this->Finishing());
  }

 private:
  const Method method_;
  const bool pre_vote_;
  Message message_;
  grpc::ServerAsyncResponseWriter<Response> writer_;
};

// The server side of the streaming RPC Replicate, for one peer. Replies are sent as they become ready, in any order.
class GrpcServer::IncomingStream : public Incoming {
 public:
  // Maximum number of messages whose response has not been sent. At this limit the server stops reading, and gRPC's
  // flow control makes the sender wait.
  static constexpr size_t kMaxUnanswered = 256;

  IncomingStream(GrpcServer& server, CallId id) : Incoming(server, id), stream_(&context_) {}

  void Await(pb::RaftService::AsyncService& service, grpc::ServerCompletionQueue* queue) {
    service.RequestReplicate(&context_, &stream_, queue, queue, received_.get());
  }
  void AwaitNext(GrpcServer& server) override { server.Await<IncomingStream>(); }
  bool streams() const override { return true; }
  void ReadNext() override {
    if (reading || no_more_ || answered || unanswered_ + outgoing_.size() >= kMaxUnanswered) return;
    reading = true;
    stream_.Read(&message_, read_.get());
  }
  Numbered TakeRequest() override {
    ++unanswered_;
    const uint64_t number = message_.number();
    absl::StatusOr<Request> request = DecodeRequest(message_);
    message_.Clear();
    if (request.ok()) {
      if (const auto* append = std::get_if<AppendRequest>(&*request)) leader_ = append->leader;
    }
    return {number, std::move(request)};
  }
  NodeId DisconnectedLeader() const override { return context_.IsCancelled() ? leader_ : NodeId(); }
  void Answer(uint64_t number, const absl::StatusOr<Reply>& reply) override {
    --unanswered_;
    pb::ReplicateResponse response;
    response.set_number(number);
    if (reply.ok()) {
      EncodeReply(*reply, response);
    } else {
      response.set_code(static_cast<uint32_t>(reply.status().code()));
      response.set_error(std::string(reply.status().message()));
    }
    outgoing_.push_back(std::move(response));
    WriteNext();
    ReadNext();
  }
  void OnReplyDropped() override {
    --unanswered_;
    ReadNext();
  }
  void OnWritten() override {
    WriteNext();
    ReadNext();
  }
  void OnHalfClose() override {
    no_more_ = true;
    WriteNext();
  }

 private:
  void WriteNext() {
    if (writing) return;
    if (!outgoing_.empty()) {
      writing = true;
      stream_.Write(outgoing_.front(), written_.get());
      outgoing_.pop_front();
    } else if (no_more_ && !answered) {
      stream_.Finish(grpc::Status::OK, Finishing());
    }
  }

  pb::ReplicateRequest message_;
  NodeId leader_;  // sender of the last append; empty before the first
  size_t unanswered_ = 0;
  bool no_more_ = false;
  std::deque<pb::ReplicateResponse> outgoing_;
  grpc::ServerAsyncReaderWriter<pb::ReplicateResponse, pb::ReplicateRequest> stream_;
};

}  // namespace raftly
