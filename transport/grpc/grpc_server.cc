#include "transport/grpc/grpc_server.h"

#include <chrono>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "transport/gate.h"
#include "transport/grpc/grpc_incoming.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/inline_completion.h"

namespace raftly {
namespace {

// How many incoming calls the server is ready to accept at once for each of RequestVote, PreVote and AppendEntries.
// Further calls queue inside gRPC.
constexpr int kAwaitedPerMethod = 16;

void SetOptions(grpc::ServerBuilder& builder) {
  builder.SetMaxReceiveMessageSize(kMaxReceiveBytes);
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

// Infers from our node's reply whether the caller is a cluster member. A non-member gets either an error or a VoteReply
// with no term and no member list.
bool IsReplyToMember(const absl::StatusOr<Reply>& reply) {
  if (!reply.ok()) return false;
  const auto* vote = std::get_if<VoteReply>(&*reply);
  return vote == nullptr || vote->term != Term{} || !vote->members.empty();
}

}  // namespace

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
    InlineCompletion inline_completion(*queue);
    MutexLock lock(mutex);
    Incoming* call = Find(id);
    if (call == nullptr) return;
    if (to_member && !std::exchange(call->authenticated, true)) acceptor->Authenticate(call->peer());
    call->Answer(number, reply);
  }

  // Called when a request's reply callback is destroyed unused. Do not use InlineCompletion here: it runs gRPC
  // callbacks on the calling thread, which could deadlock because the caller may hold locks.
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
                       GrpcAcceptorConfig limits)
    : credentials_(std::move(credentials)),
      on_identity_mismatch_(std::move(on_identity_mismatch)),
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
  using Service = pb::RaftService::AsyncService;
  using IncomingVote = IncomingCall<pb::VoteRequest, pb::VoteResponse>;
  for (int i = 0; i < kAwaitedPerMethod; ++i) {
    Await<IncomingVote>(&Service::RequestRequestVote, /*pre_vote=*/false);
    Await<IncomingVote>(&Service::RequestPreVote, /*pre_vote=*/true);
    Await<IncomingCall<pb::AppendEntriesRequest, pb::AppendEntriesResponse>>(&Service::RequestAppendEntries, false);
  }
  Await<IncomingCall<pb::TimeoutNowRequest, pb::TimeoutNowResponse>>(&Service::RequestTimeoutNow, false);
  Await<IncomingCall<pb::FetchEntriesRequest, pb::FetchEntriesResponse>>(&Service::RequestFetchEntries, false);
  Await<IncomingCall<pb::FetchSnapshotRequest, pb::FetchSnapshotResponse>>(&Service::RequestFetchSnapshot, false);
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
  while (completions_->Next(&tag, &ok)) static_cast<Completion*>(tag)->OnDone(ok);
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
