#include "transport/grpc/grpc_server.h"

#include <google/protobuf/arena.h>
#include <grpc/grpc_security_constants.h>
#include <grpc/support/time.h>
#include <grpcpp/grpcpp.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "base/net/tls_files.h"
#include "raftly/advanced/check.h"
#include "transport/gate.h"
#include "transport/grpc/completion.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/grpc_versions.h"
#include "transport/grpc/request_parser.h"

namespace raftly {
namespace {

// How many incoming calls the server is ready to accept at once for each of RequestVote, PreVote, AppendEntries
// and Identify. Further calls queue inside gRPC.
constexpr int kAwaitedPerMethod = 16;

// The longest time for which a stream postpones its next read.
constexpr std::chrono::milliseconds kMaxReadPause{50};

void SetOptions(grpc::ServerBuilder& builder) {
  builder.SetMaxReceiveMessageSize(kMaxRequestBytes);
  builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kMaxCallsPerConnection);
  // Without this protection, a client can load the server by starting and cancelling calls rapidly. We accept that,
  // because with TLS every client needs a trusted certificate.
  builder.AddChannelArgument(kOverloadProtectionArgument, 0);
  // No node compresses its messages, and gRPC would unpack one before it checks the size.
  builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_GZIP, false);
  builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_DEFLATE, false);
  builder.AddChannelArgument(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
  builder.SetMaxSendMessageSize(-1);
  // Enable gRPC's bandwidth probing for higher throughput. With it, a connection's flow control window starts at 4 MiB
  // and can grow. Without it, the window is fixed at 64 KiB.
  builder.AddChannelArgument(GRPC_ARG_HTTP2_BDP_PROBE, 1);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_STREAM_LOOKAHEAD_BYTES, kReadAheadBytes);
  // Allow the keepalive pings that peers send every two seconds. By default gRPC closes connections that ping so often.
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 500);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0);
  // Ping connected clients, to detect dead ones and free their connections and calls. The pings also show a client
  // that its idle connection still works.
  // The ping timeout is long, because a client's answer may be queued behind a large message.
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, 10'000);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, static_cast<int>(kMaxDataSilence.count()));
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
}

// Infers from our node's reply whether the caller is a cluster member. A non-member gets an error, a JoinReply, or a
// MembershipStatus with neither a term nor the voters.
bool IsReplyToMember(const absl::StatusOr<Reply>& reply) {
  if (!reply.ok() || std::holds_alternative<JoinReply>(*reply)) return false;
  const MembershipStatus* membership = MembershipOf(*reply);
  return membership == nullptr || TermOfReply(*reply) != Term{} || !membership->voters.empty();
}

grpc::Status ToGrpc(const absl::Status& status) {
  // gRPC and Abseil use the same numbers for status codes.
  return grpc::Status(static_cast<grpc::StatusCode>(status.code()), std::string(status.message()));
}

size_t LongestName(const Request& request) {
  const MessageHeader& header = HeaderOf(request);
  const auto* join = std::get_if<JoinRequest>(&request);
  return std::max({SenderOf(request).size(), header.to.size(), header.cluster_id.size(), header.incarnation.size(),
                   header.to_incarnation.size(), header.application.size(),
                   join == nullptr ? 0 : join->address.size()});
}

}  // namespace

// A tag for gRPC's completion queue. It stands for one operation on an incoming RPC, such as a read. When that
// operation completes, the tag calls GrpcServer::OnEvent.
class GrpcServer::Tag final : public Completion {
 public:
  enum What { kReceived, kRead, kWritten, kFinished, kOver };
  Tag(GrpcServer& server, CallId call, What what) : server_(server), call_(call), what_(what) {}
  // OnEvent() may destroy this object, so do not use any member after it.
  void OnDone(bool ok) override { server_.OnEvent(call_, what_, ok); }

 private:
  GrpcServer& server_;
  const CallId call_;
  const What what_;
};

// The state of one incoming call. It is created before its call arrives, because gRPC needs a place to store the
// request. It is destroyed when the call and all its operations have ended.
class GrpcServer::Incoming {
 public:
  Incoming(GrpcServer& server, CallId id, std::string_view method)
      : checksums_(server.checksums_),
        method_(method),
        received_(server, id, Tag::kReceived),
        read_(server, id, Tag::kRead),
        written_(server, id, Tag::kWritten),
        finished_(server, id, Tag::kFinished),
        over_(server, id, Tag::kOver) {
    context_.AsyncNotifyWhenDone(over_.AsTag());
    checksums_.Announce(context_);
  }
  virtual ~Incoming() = default;

  // Creates a new Incoming object that waits for the next call of this RPC method. Each object serves only one call.
  virtual void AwaitNext(GrpcServer& server) = 0;
  // Whether the call is a stream, which carries several messages.
  virtual bool streams() const { return false; }
  // Starts reading the next message of a stream, unless too many are unanswered. Does nothing for unary calls.
  virtual void ReadNext() {}
  // Like ReadNext, but also ends a pause that waits for a reply.
  virtual void ResumeReading() {}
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
    return finished_.AsTag();
  }

  // Parses the request in `bytes_`.
  absl::Status Parse(google::protobuf::Message& request) {
    const absl::Status intact = checksums_.VerifyRequest(method_, bytes_, context_);
    return intact.ok() ? ParseRequest(bytes_, request) : intact;
  }
  grpc::ByteBuffer Serialize(const google::protobuf::Message& reply) const {
    return checksums_.Add(method_, Serialized(reply));
  }

  const MessageChecksums& checksums_;
  const std::string_view method_;
  grpc::ServerContext context_;
  grpc::ByteBuffer bytes_;
  Tag received_;
  Tag read_;
  Tag written_;
  Tag finished_;
  Tag over_;
};

template <class Message, class Response>
class GrpcServer::IncomingCall : public Incoming {
 public:
  IncomingCall(GrpcServer& server, CallId id, AwaitMethod await, std::string_view method)
      : Incoming(server, id, method), await_(await), writer_(&context_) {}

  void Await(Service& service, grpc::ServerCompletionQueue* queue) {
    (service.*await_)(&this->context_, &bytes_, &writer_, queue, queue, this->received_.AsTag());
  }
  void AwaitNext(GrpcServer& server) override { server.Await<IncomingCall>(await_, method_); }

  Numbered TakeRequest() override {
    Message message;
    if (absl::Status status = Parse(message); !status.ok()) return {0, std::move(status)};
    if constexpr (std::is_same_v<Message, pb::VoteRequest>) {
      // A pre-vote arrives either through the PreVote method, or as a RequestVote with the field `pre_vote`.
      if (method_ == "PreVote") message.set_pre_vote(true);
    }
    auto request = Decode(std::move(message));
    if (!request.ok()) return {0, request.status()};
    return {0, Request(*std::move(request))};
  }

  void Answer(uint64_t, const absl::StatusOr<Reply>& reply) override {
    if (!reply.ok()) {
      const grpc::Status error = ToGrpc(reply.status());
      checksums_.AddToError(error, context_);
      return writer_.FinishWithError(error, this->Finishing());
    }
    using Value = typename decltype(Decode(std::declval<Response>()))::value_type;
    const auto* value = std::get_if<Value>(&*reply);
    RAFTLY_CHECK(value != nullptr, "the reply's type must match the request's");
    writer_.Finish(Serialize(Encode(*value)), grpc::Status::OK, this->Finishing());
  }

 private:
  const AwaitMethod await_;
  grpc::ServerAsyncResponseWriter<grpc::ByteBuffer> writer_;
};

// The server side of the streaming RPC Replicate, for one peer. Replies are sent as they become ready, in any order.
class GrpcServer::IncomingStream : public Incoming {
 public:
  // Maximum number of messages whose response has not been sent. At this limit the server stops reading, and gRPC's
  // flow control makes the sender wait.
  static constexpr size_t kMaxUnanswered = 256;

  IncomingStream(GrpcServer& server, CallId id) : Incoming(server, id, kReplicate), stream_(&context_) {}

  void Await(Service& service, grpc::ServerCompletionQueue* queue) {
    service.RequestReplicate(&context_, &stream_, queue, queue, received_.AsTag());
  }
  void AwaitNext(GrpcServer& server) override { server.Await<IncomingStream>(); }
  bool streams() const override { return true; }
  void ReadNext() override {
    if (reading || read_postponed_ || no_more_ || answered || unanswered_ + outgoing_.size() >= kMaxUnanswered) return;
    reading = true;
    stream_.Read(&bytes_, read_.AsTag());
  }
  void ResumeReading() override {
    read_postponed_ = false;
    ReadNext();
  }
  Numbered TakeRequest() override {
    ++unanswered_;
    pb::ReplicateRequest& message = *pb::ReplicateRequest::default_instance().New(&arena_);
    parsed_ = Parse(message);
    const uint64_t number = message.number();
    // Write before reading (docs/decisions/consensus/0002-streams-for-appends.md).
    read_postponed_ = message.alone();
    // The sender cannot match an error with its request if the number is lost, so the stream ends after that error.
    no_more_ = !parsed_.ok();
    absl::StatusOr<Request> request = parsed_.ok() ? DecodeRequest(message) : parsed_;
    arena_.Reset();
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
      response.mutable_error()->set_code(static_cast<uint32_t>(reply.status().code()));
      response.mutable_error()->set_message(std::string(reply.status().message()));
    }
    outgoing_.push_back(std::move(response));
    WriteNext();
    ResumeReading();
  }
  void OnReplyDropped() override {
    --unanswered_;
    ResumeReading();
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
      stream_.Write(Serialize(outgoing_.front()), written_.AsTag());
      outgoing_.pop_front();
    } else if (no_more_ && !answered) {
      stream_.Finish(ToGrpc(parsed_), Finishing());
    }
  }

  google::protobuf::Arena arena_;  // holds the parsed request, which saves two allocations for each entry
  absl::Status parsed_;            // why the last request could not be read
  bool read_postponed_ = false;
  NodeId leader_;  // sender of the last append; empty before the first
  size_t unanswered_ = 0;
  bool no_more_ = false;
  std::deque<pb::ReplicateResponse> outgoing_;
  grpc::ServerAsyncReaderWriter<grpc::ByteBuffer, grpc::ByteBuffer> stream_;
};

// The server's incoming calls, by id. To start a gRPC operation on a call, hold `mutex` and check that `stopped` is
// false.
struct GrpcServer::Calls {
  grpc::CompletionQueue* queue = nullptr;  // set by Listen, before any call can arrive
  GrpcAcceptor* acceptor = nullptr;        // set by Listen, and valid until `stopped` is true
  Gate answering;                          // lets Stop wait for threads that are sending a reply
  Mutex mutex;
  bool stopped ABSL_GUARDED_BY(mutex) = false;
  CallId last ABSL_GUARDED_BY(mutex);
  std::map<CallId, std::unique_ptr<Incoming>> open ABSL_GUARDED_BY(mutex);

  // Returns the call if gRPC operations may be started on it. Returns nullptr if the call has ended or was answered, or
  // if the server has stopped.
  Incoming* Find(CallId id) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    const auto found = open.find(id);
    if (stopped || found == open.end()) return nullptr;
    Incoming& call = *found->second;
    return call.over || call.answered ? nullptr : &call;
  }

  void Answer(CallId id, uint64_t number, const absl::StatusOr<Reply>& reply, bool to_member) {
    Gate::Pass pass(answering);
    if (!pass) return;
    MutexLock lock(mutex);
    Incoming* call = Find(id);
    if (call == nullptr) return;
    if (to_member && !std::exchange(call->authenticated, true)) acceptor->Authenticate(call->peer());
    call->Answer(number, reply);
  }

  // Called when a request's reply callback is destroyed unused.
  void OnReplyDropped(CallId id) {
    Gate::Pass pass(answering);
    if (!pass) return;
    MutexLock lock(mutex);
    if (Incoming* call = Find(id)) call->OnReplyDropped();
  }

  void Read(CallId id) {
    MutexLock lock(mutex);
    if (Incoming* call = Find(id)) call->ReadNext();
  }

  void ResumeReading() {
    MutexLock lock(mutex);
    for (const auto& [id, call] : open) {
      if (!call->receiving && Find(id) != nullptr) call->ResumeReading();
    }
  }

  // OnReceived() calls this when it has finished with the incoming RPC `id`. Destroys the RPC's state if gRPC has
  // finished with it too.
  void OnHandled(CallId id) {
    std::unique_ptr<Incoming> ended;  // declared before the lock, so that the call is destroyed after unlocking
    MutexLock lock(mutex);
    open.at(id)->receiving = false;
    ended = TakeIfEnded(id);
  }
  std::unique_ptr<Incoming> TakeIfEnded(CallId id) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    const auto found = open.find(id);
    const Incoming& call = *found->second;
    if (!call.over || call.receiving || call.finishing || call.reading || call.writing) return nullptr;
    std::unique_ptr<Incoming> ended = std::move(found->second);
    open.erase(found);
    return ended;
  }

  // Records that a gRPC operation on a call has finished, and destroys the call if it is no longer in use. If the call
  // was a leader's AppendEntries stream and it broke, returns that leader's id. Otherwise returns an empty id.
  NodeId OnEnd(CallId id, Tag::What what, bool ok) {
    std::unique_ptr<Incoming> ended;  // declared before the lock, so that the call is destroyed after unlocking
    MutexLock lock(mutex);
    Incoming& call = *open.at(id);
    if (what == Tag::kRead) call.reading = false;
    if (what == Tag::kWritten) call.writing = false;
    if (what == Tag::kFinished) call.finishing = false;
    if (what == Tag::kOver) call.over = true;
    NodeId broken = what == Tag::kOver && !stopped ? call.DisconnectedLeader() : NodeId();
    if (Incoming* live_call = Find(id)) {
      if (what == Tag::kRead && ok) live_call->ReadNext();
      if (what == Tag::kRead && !ok) live_call->OnHalfClose();
      if (what == Tag::kWritten && ok) live_call->OnWritten();
    }
    ended = TakeIfEnded(id);
    return broken;
  }
};

GrpcServer::GrpcServer(std::shared_ptr<PeerCredentials> credentials, OnPeerIdentityMismatch on_identity_mismatch,
                       GrpcAcceptorConfig limits, MessageChecksums::OnCorrupt on_corrupt_message)
    : credentials_(std::move(credentials)),
      on_identity_mismatch_(std::move(on_identity_mismatch)),
      checksums_(/*sends=*/credentials_ == nullptr, std::move(on_corrupt_message)),
      acceptor_(std::move(limits)),
      calls_(std::make_shared<Calls>()) {}

GrpcServer::~GrpcServer() { Stop(); }

void GrpcServer::Serve(Transport::Handler handler, OnStreamBroken on_broken) {
  handler_ = std::move(handler);
  on_broken_ = std::move(on_broken);
  AwaitEach();
  thread_ = std::thread([this] { ServeCompletions(); });
  acceptor_.Start([this](int fd, int listener) {
    grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
    connection.fd = fd;
    connection.listener_fd = listener;
    connection_sink_->HandleNewConnection(&connection);
  });
}

absl::Status GrpcServer::Listen(const std::string& address) {
  if (absl::Status status = acceptor_.Open(address); !status.ok()) return status;
  grpc::ServerBuilder builder;
  SetOptions(builder);
  builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS,
                             static_cast<int>(acceptor_.config().timeout.count()));
  const auto credentials = credentials_ == nullptr ? grpc::InsecureServerCredentials() : credentials_->ForServer();
  connection_sink_ = builder.experimental().AddExternalConnectionAcceptor(
      grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD, credentials);
  builder.RegisterService(&service_);
  completions_ = builder.AddCompletionQueue();
  calls_->queue = completions_.get();
  calls_->acceptor = &acceptor_;
  server_ = builder.BuildAndStart();
  if (server_ != nullptr) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat("cannot listen on ", address, ": gRPC did not start"));
}

void GrpcServer::AwaitEach() {
  using IncomingVote = IncomingCall<pb::VoteRequest, pb::VoteResponse>;
  for (int i = 0; i < kAwaitedPerMethod; ++i) {
    Await<IncomingVote>(&Service::RequestRequestVote, "RequestVote");
    Await<IncomingVote>(&Service::RequestPreVote, "PreVote");
    Await<IncomingCall<pb::AppendEntriesRequest, pb::AppendEntriesResponse>>(&Service::RequestAppendEntries,
                                                                             "AppendEntries");
    Await<IncomingCall<pb::IdentifyRequest, pb::IdentifyResponse>>(&Service::RequestIdentify, "Identify");
  }
  Await<IncomingCall<pb::TimeoutNowRequest, pb::TimeoutNowResponse>>(&Service::RequestTimeoutNow, "TimeoutNow");
  Await<IncomingCall<pb::FetchEntriesRequest, pb::FetchEntriesResponse>>(&Service::RequestFetchEntries, "FetchEntries");
  Await<IncomingCall<pb::FetchSnapshotRequest, pb::FetchSnapshotResponse>>(&Service::RequestFetchSnapshot,
                                                                           "FetchSnapshot");
  Await<IncomingCall<pb::JoinRequest, pb::JoinResponse>>(&Service::RequestJoin, "Join");
  Await<IncomingStream>();
}

template <class Kind, class... Arguments>
void GrpcServer::Await(Arguments... arguments) {
  MutexLock lock(calls_->mutex);
  if (calls_->stopped) return;
  const CallId id = ++calls_->last;
  auto call = std::make_unique<Kind>(*this, id, arguments...);
  call->Await(service_, completions_.get());
  calls_->open.emplace(id, std::move(call));
}

void GrpcServer::ServeCompletions() {
  void* tag = nullptr;
  bool ok = false;
  const gpr_timespec pause = gpr_time_from_millis(kMaxReadPause.count(), GPR_TIMESPAN);
  while (true) {
    const gpr_timespec until = gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), pause);
    while (gpr_time_cmp(gpr_now(GPR_CLOCK_MONOTONIC), until) < 0) {
      const auto status = completions_->AsyncNext(&tag, &ok, until);
      if (status == grpc::CompletionQueue::SHUTDOWN) return;
      if (status == grpc::CompletionQueue::GOT_EVENT) Completion::Run(tag, ok);
    }
    calls_->ResumeReading();
  }
}

void GrpcServer::OnEvent(CallId id, int what, bool ok) {
  const auto happened = static_cast<Tag::What>(what);
  if (happened == Tag::kReceived) return OnReceived(id, ok);
  if (happened == Tag::kRead && ok) return OnRead(id);
  const NodeId broken = calls_->OnEnd(id, happened, ok);
  if (!broken.empty() && on_broken_) on_broken_(broken);
}

void GrpcServer::OnReceived(CallId id, bool ok) {
  if (ok) {
    Incoming* call = nullptr;
    {
      MutexLock lock(calls_->mutex);
      call = calls_->open.at(id).get();
    }
    // Using `call` without the lock is safe, because it cannot be destroyed before OnHandled() below.
    call->AwaitNext(*this);
    if (call->streams()) {
      calls_->Read(id);
    } else {
      auto message = call->TakeRequest();
      CheckSender(*call, message);
      Handle(id, std::move(message));
    }
  } else {
    calls_->OnEnd(id, Tag::kOver, false);  // the server shut down before a call arrived
  }
  calls_->OnHandled(id);
}

void GrpcServer::OnRead(CallId id) {
  std::optional<Incoming::Numbered> message;
  {
    MutexLock lock(calls_->mutex);
    if (Incoming* call = calls_->Find(id)) {
      message = call->TakeRequest();
      CheckSender(*call, *message);
    }
  }
  const bool received = message.has_value();
  if (received) Handle(id, *std::move(message));
  // OnEnd() starts reading the stream's next request. Call it after Handle(), so that requests are handled in order.
  calls_->OnEnd(id, Tag::kRead, received);
}

// The callback that sends the reply to one request. If it is destroyed without being called, it tells the server to
// stop counting the request as unanswered. This matters because the server stops reading from a stream that has too
// many unanswered requests.
class GrpcServer::Replier {
 public:
  Replier(std::shared_ptr<Calls> calls, CallId id, uint64_t number)
      : calls_(std::move(calls)), id_(id), number_(number) {}
  ~Replier() {
    if (calls_ != nullptr) calls_->OnReplyDropped(id_);
  }
  Replier(Replier&&) = default;
  Replier& operator=(Replier&&) = delete;

  void operator()(const absl::StatusOr<Reply>& reply) {
    std::exchange(calls_, nullptr)->Answer(id_, number_, reply, IsReplyToMember(reply));
  }

 private:
  std::shared_ptr<Calls> calls_;
  const CallId id_;
  const uint64_t number_;
};

template <class Numbered>
void GrpcServer::CheckSender(const Incoming& call, Numbered& message) const {
  if (message.request.ok() && LongestName(*message.request) > kMaxNameBytes)
    message.request =
        absl::InvalidArgumentError(absl::StrCat("ids and addresses have at most ", kMaxNameBytes, " bytes"));
  if (credentials_ == nullptr || !message.request.ok()) return;
  const NodeId claimed = SenderOf(*message.request);
  const std::string error = call.IdentityMismatch(claimed);
  if (error.empty()) return;
  message.request = absl::PermissionDeniedError(error);
  if (on_identity_mismatch_) on_identity_mismatch_(claimed, error);
}

template <class Numbered>
void GrpcServer::Handle(CallId id, Numbered message) {
  Replier reply(calls_, id, message.number);
  if (!message.request.ok()) return reply(message.request.status());
  handler_(*std::move(message.request), std::move(reply));
}

void GrpcServer::Stop() {
  {
    MutexLock lock(calls_->mutex);
    if (calls_->stopped) return;
    calls_->stopped = true;
  }
  calls_->answering.Close();
  acceptor_.Stop();  // gRPC would leak a socket that it receives after Shutdown
  if (server_ != nullptr) server_->Shutdown(std::chrono::system_clock::now());  // cancels calls in progress
  if (completions_ != nullptr) completions_->Shutdown();
  if (thread_.joinable()) {
    thread_.join();
  } else if (completions_ != nullptr) {
    ServeCompletions();  // no thread was started, but gRPC requires the queue to be drained
  }
}

}  // namespace raftly
