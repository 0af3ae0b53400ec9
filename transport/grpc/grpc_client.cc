#include "transport/grpc/grpc_client.h"

#include <grpcpp/generic/generic_stub.h>

#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "transport/grpc/grpc_errors.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/grpc_versions.h"
#include "transport/grpc/request_parser.h"

namespace raftly {
namespace {

std::string PeerAddress(const std::string& address) {
  return address.rfind(':', 0) == 0 ? absl::StrCat("127.0.0.1", address) : address;
}

// Timeouts after which gRPC replaces an unresponsive connection. They speed up recovery from a network partition.
// Without them, we would wait for TCP's next retransmission, which can come two minutes after the partition has healed.
struct Keepalive {
  std::chrono::milliseconds silence;  // gRPC sends a ping after it has received nothing for this long
  // The time limit for the answer to a ping. gRPC also sets it as TCP_USER_TIMEOUT: the kernel closes the connection if
  // transmitted bytes are not acknowledged for this long.
  std::chrono::milliseconds timeout;
};
constexpr Keepalive kControlKeepalive{.silence = std::chrono::seconds(2), .timeout = std::chrono::seconds(2)};
// Detects network partitions on a connection that carries entries and snapshots: the connection is closed if sent bytes
// get no TCP acknowledgement for this long. Frequent pings would not work here, because a ping could time out while it
// is queued behind a large message.
constexpr std::chrono::seconds kDataKeepaliveTimeout{3};

grpc::ChannelArguments ChannelSettings(const Keepalive& keepalive, std::chrono::milliseconds connect_timeout) {
  grpc::ChannelArguments arguments;
  arguments.SetMaxReceiveMessageSize(kMaxReceiveBytes);
  arguments.SetMaxSendMessageSize(-1);
  // Turn off gRPC's bandwidth probing, which sends pings to tune the receive window. The client mostly receives small
  // replies, so it needs no such tuning.
  arguments.SetInt(GRPC_ARG_HTTP2_BDP_PROBE, 0);
  arguments.SetInt(GRPC_ARG_HTTP2_STREAM_LOOKAHEAD_BYTES, kReadAheadBytes);
  // gRPC must not retry: Transport::Call sends a request at most once, and the Raft core decides about retries.
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
  // Limit the pause between connection attempts to one second. By default it grows to two minutes, and a restarted peer
  // would get no messages for that long. Despite its name, MIN_RECONNECT_BACKOFF is the timeout of one attempt.
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 50);
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, static_cast<int>(connect_timeout.count()));
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, 1000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, static_cast<int>(keepalive.silence.count()));
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, static_cast<int>(keepalive.timeout.count()));
  arguments.SetInt(kPingTimeoutMsArgument, static_cast<int>(keepalive.timeout.count()));
  // Connect directly even if the variable http_proxy is set.
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  // Give each gRPC channel its own TCP connection. By default, channels to the same address may share one.
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  return arguments;
}

// Whether a call failed because the peer is unreachable or does not respond. Then its host name should be looked up
// again.
bool AddressMayBeStale(const grpc::Status& status) {
  return status.error_code() == grpc::StatusCode::UNAVAILABLE ||
         status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED;
}

}  // namespace

void GrpcClient::Connection::ConnectNow() const {
  if (channel->GetState(/*try_to_connect=*/true) == GRPC_CHANNEL_READY) return;
  grpc::experimental::ChannelResetConnectionBackoff(channel.get());
}

void GrpcClient::Connection::Forget(const std::shared_ptr<PeerStream>& ended) {
  MutexLock lock(mutex);
  if (stream == ended) stream = nullptr;
}

void GrpcClient::Connection::Close(const absl::Status& why) {
  MutexLock lock(mutex);
  closed = why;
  if (stream != nullptr) stream->Cancel(why);
}

// An RPC in progress that has one request and one response.
class GrpcClient::OpenCall : public Completion {
 public:
  OpenCall(GrpcClient& client, PeerPtr peer, std::string_view method, const google::protobuf::Message& request)
      : client_(client),
        peer_(std::move(peer)),
        method_(method),
        request_(client.checksums_.Add(method, Serialized(request))) {}
  virtual ~OpenCall() = default;

  void Start(Channel channel, Duration timeout, ReplyFn done) {
    done_ = std::move(done);
    const auto whole = std::chrono::ceil<std::chrono::system_clock::duration>(timeout);
    context_.set_deadline(std::chrono::system_clock::now() + whole);
    client_.checksums_.Announce(context_);
    reader_ =
        grpc::GenericStub(peer_->connection(channel).channel)
            .PrepareUnaryCall(&context_, std::string(kMethodPrefix).append(method_), request_, &client_.completions_);
    reader_->StartCall();
    reader_->Finish(&response_, &status_, AsTag());
  }
  const Peer& peer() const { return *peer_; }
  bool AddressMayBeStale() const { return raftly::AddressMayBeStale(status_); }
  void OnDone(bool) override { client_.OnDone(this); }
  void Cancel() { context_.TryCancel(); }
  void Answer(bool stopping) {
    done_(stopping ? absl::StatusOr<Reply>(absl::CancelledError("the transport stopped")) : Result());
  }

 private:
  virtual absl::StatusOr<Reply> DecodeResponse(grpc::ByteBuffer& bytes) const = 0;

  absl::StatusOr<Reply> Result() {
    absl::Status intact = client_.checksums_.VerifyStatus(status_, context_);
    if (intact.ok() && status_.ok()) intact = client_.checksums_.VerifyReply(method_, response_, context_);
    if (!intact.ok()) return absl::UnavailableError(absl::StrCat(peer_->name, ": ", intact.message()));
    if (!status_.ok()) return FromGrpc(peer_->name, status_);
    return DecodeResponse(response_);
  }

  GrpcClient& client_;
  const PeerPtr peer_;
  const std::string_view method_;
  const grpc::ByteBuffer request_;
  grpc::ClientContext context_;
  grpc::ByteBuffer response_;
  grpc::Status status_;
  ReplyFn done_;
  std::unique_ptr<grpc::GenericClientAsyncResponseReader> reader_;
};

template <class Response>
class GrpcClient::TypedCall : public OpenCall {
 public:
  using OpenCall::OpenCall;

 private:
  absl::StatusOr<Reply> DecodeResponse(grpc::ByteBuffer& bytes) const override {
    Response response;
    if (!ParseReply(bytes, response)) return absl::InternalError(peer().name + ": the reply cannot be parsed");
    auto reply = Decode(std::move(response));
    if (!reply.ok()) return reply.status();
    return Reply(*std::move(reply));
  }
};

GrpcClient::GrpcClient(const GrpcTransportConfig& config, const std::map<NodeId, std::string>& peers,
                       grpc::CompletionQueue& completions)
    : config_(config),
      completions_(completions),
      checksums_(/*sends=*/config.credentials == nullptr, config.on_corrupt_message),
      encoder_(checksums_.sends()) {
  resolver_ = std::make_unique<Resolver>(
      std::map<NodeId, std::string>{}, config.lookup,
      [this](const NodeId& id, const absl::StatusOr<std::string>& target) { OnResolved(id, target); });
  SetPeers(peers);
}

GrpcClient::~GrpcClient() { Stop(); }

// Peers whose address is unchanged keep their connections. Streams to peers that were removed or have moved are
// cancelled.
void GrpcClient::SetPeers(const std::map<NodeId, std::string>& peers) {
  std::map<NodeId, std::string> names;
  std::map<NodeId, PeerPtr> gone;
  {
    MutexLock lock(peers_mutex_);
    gone = std::exchange(peers_, {});
    for (const auto& [id, listed] : peers) {
      const std::string address = PeerAddress(listed);
      if (!NumericTarget(address)) names.emplace(id, address);
      const auto known = gone.find(id);
      if (known != gone.end() && known->second->address == address) {
        peers_.insert(gone.extract(known));
      } else {
        peers_[id] = NewPeer(id, address);
      }
    }
  }
  for (const auto& [id, peer] : gone) Disconnect(*peer);
  resolver_->SetAddresses(names);
}

std::shared_ptr<GrpcClient::Peer> GrpcClient::NewPeer(const NodeId& id, const std::string& address) const {
  auto peer = std::make_shared<Peer>();
  peer->id = id;
  peer->address = address;
  peer->name = absl::StrCat(id, " (", address, ")");
  peer->unresolved = absl::UnavailableError("its address is being looked up");
  if (const auto target = NumericTarget(address)) Connect(*peer, *target);
  return peer;
}

void GrpcClient::Disconnect(const Peer& peer) {
  if (peer.control == nullptr) return;
  const auto why = absl::UnavailableError(absl::StrCat(peer.name, ": is no longer a peer or has a new address"));
  peer.control->Close(why);
  peer.data->Close(why);
}

void GrpcClient::Connect(Peer& peer, const std::string& target) const {
  const auto credentials =
      config_.credentials == nullptr ? grpc::InsecureChannelCredentials() : config_.credentials->ForChannelTo(peer.id);
  const auto connection = [&](const Keepalive& keepalive) {
    return std::make_unique<Connection>(
        grpc::CreateCustomChannel(target, credentials, ChannelSettings(keepalive, config_.connect_timeout)));
  };
  peer.target = target;
  peer.control = connection(kControlKeepalive);
  peer.data = connection({.silence = config_.max_data_silence, .timeout = kDataKeepaliveTimeout});
}

void GrpcClient::OnResolved(const NodeId& id, const absl::StatusOr<std::string>& target) {
  const PeerPtr known = Find(id);
  if (known == nullptr) return;
  auto peer = NewPeer(id, known->address);
  peer->unresolved = target.status();
  if (target.ok()) Connect(*peer, *target);
  {
    MutexLock lock(peers_mutex_);
    const auto current = peers_.find(id);
    // Give up if a concurrent SetPeers() has removed or replaced this peer.
    if (current == peers_.end() || current->second != known) return;
    current->second = std::move(peer);
  }
  Disconnect(*known);
}

GrpcClient::PeerPtr GrpcClient::Find(const NodeId& id) {
  MutexLock lock(peers_mutex_);
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : found->second;
}

std::string GrpcClient::TargetOf(const NodeId& id) {
  const PeerPtr peer = Find(id);
  return peer == nullptr ? std::string() : peer->target;
}

bool GrpcClient::CheckConnection(const NodeId& id) {
  const PeerPtr peer = Find(id);
  return peer != nullptr && peer->control != nullptr &&
         peer->control->channel->GetState(/*try_to_connect=*/true) == GRPC_CHANNEL_READY;
}

void GrpcClient::ResetConnectBackoff(const NodeId& id) {
  const PeerPtr peer = Find(id);
  if (peer == nullptr || peer->control == nullptr) return;
  peer->data->ConnectNow();
  peer->control->ConnectNow();
}

void GrpcClient::Call(const NodeId& to, const Request& request, Duration timeout, ReplyFn done) {
  const PeerPtr peer = Find(to);
  if (peer == nullptr) return done(absl::NotFoundError(absl::StrCat(to, " is not a peer")));
  if (peer->control == nullptr) {
    const absl::Status why(peer->unresolved.code(), absl::StrCat(peer->name, ": ", peer->unresolved.message()));
    return done(UnsentError(why, std::holds_alternative<ForwardRequest>(request)));
  }
  Gate::Pass pass(starting_);  // makes a concurrent Stop wait until this call has been started
  if (!pass) return done(absl::CancelledError("the transport has stopped"));
  // Connect early, because this node will send entries if it wins an election.
  if (IsVoteOrIdentify(request)) peer->data->ConnectNow();
  std::unique_ptr<OpenCall> owned = NewCall(peer, request);
  OpenCall* const call = owned.get();
  if (call == nullptr) return CallOnStream(peer, request, timeout, std::move(done));
  {
    MutexLock lock(mutex_);
    calls_.emplace(call, std::move(owned));
  }
  call->Start(ChannelOf(request), timeout, std::move(done));
}

// ---- Streams -------------------------------------------------------------------------------------------------------

void GrpcClient::CallOnStream(const PeerPtr& peer, const Request& request, Duration timeout, ReplyFn done) {
  const Channel channel = ChannelOf(request);
  if (const auto* append = std::get_if<AppendRequest>(&request)) {
    const EncodedEntries entries = encoder_.Encode(append->entries);
    const auto encode = [&](uint64_t number, bool alone) {
      return checksums_.Add(kReplicate, EncodeReplicate(number, *append, entries, alone),
                            {entries.bytes, entries.checksum});
    };
    return SendOnStream(peer, channel, {.encode = encode, .bytes = entries.bytes}, timeout, std::move(done));
  }
  pb::ReplicateRequest message;
  EncodeRequest(request, message);
  const auto encode = [&](uint64_t number, bool /*alone*/) {
    message.set_number(number);
    return checksums_.Add(kReplicate, Serialized(message));
  };
  const PeerStream::Outgoing outgoing{
      .encode = encode, .bytes = message.ByteSizeLong(), .report_unsent = message.has_forward()};
  SendOnStream(peer, channel, outgoing, timeout, std::move(done));
}

void GrpcClient::SendOnStream(const PeerPtr& peer, Channel channel, const PeerStream::Outgoing& message,
                              Duration timeout, ReplyFn done) {
  while (true) {
    const auto stream = StreamTo(peer, channel);
    if (!stream.ok()) return done(UnsentError(stream.status(), message.report_unsent));
    if ((*stream)->Send(message, timeout, done)) return;
    peer->connection(channel).Forget(*stream);
  }
}

absl::StatusOr<std::shared_ptr<PeerStream>> GrpcClient::StreamTo(const PeerPtr& peer, Channel channel) {
  Connection& connection = peer->connection(channel);
  MutexLock lock(connection.mutex);
  if (!connection.closed.ok()) return connection.closed;
  if (connection.stream != nullptr) return connection.stream;
  // We may be opening a new heartbeat stream (kControl) because the peer has restarted. Then the separate connection
  // for log entries is down too. Reconnect it now, so that the next entries need not wait.
  if (channel == Channel::kControl) peer->data->ConnectNow();
  auto stream = std::make_shared<PeerStream>(peer->name, checksums_, config_.max_stream_silence);
  connection.stream = stream;
  {
    MutexLock open(mutex_);
    streams_.insert(stream);
  }
  stream->Open(connection.channel, completions_,
               [this, peer, channel, stream](const grpc::Status& why) { OnStreamEnded(*peer, channel, stream, why); });
  return stream;
}

void GrpcClient::OnStreamEnded(const Peer& peer, Channel channel, const std::shared_ptr<PeerStream>& stream,
                               const grpc::Status& why) {
  if (AddressMayBeStale(why)) resolver_->ResolveAgain(peer.id);
  peer.connection(channel).Forget(stream);
  MutexLock lock(mutex_);
  streams_.erase(stream);
  ended_.NotifyAll();
}

// ---- Calls ---------------------------------------------------------------------------------------------------------

std::unique_ptr<GrpcClient::OpenCall> GrpcClient::NewCall(const PeerPtr& peer, const Request& request) {
  if (const auto* vote = std::get_if<VoteRequest>(&request)) {
    const char* const method = vote->pre_vote ? "PreVote" : "RequestVote";
    return std::make_unique<TypedCall<pb::VoteResponse>>(*this, peer, method, Encode(*vote));
  }
  if (const auto* identify = std::get_if<IdentifyRequest>(&request))
    return std::make_unique<TypedCall<pb::IdentifyResponse>>(*this, peer, "Identify", Encode(*identify));
  if (const auto* timeout_now = std::get_if<TimeoutNowRequest>(&request))
    return std::make_unique<TypedCall<pb::TimeoutNowResponse>>(*this, peer, "TimeoutNow", Encode(*timeout_now));
  if (const auto* entries = std::get_if<FetchEntriesRequest>(&request))
    return std::make_unique<TypedCall<pb::FetchEntriesResponse>>(*this, peer, "FetchEntries", Encode(*entries));
  if (const auto* chunk = std::get_if<FetchSnapshotRequest>(&request))
    return std::make_unique<TypedCall<pb::FetchSnapshotResponse>>(*this, peer, "FetchSnapshot", Encode(*chunk));
  if (const auto* join = std::get_if<JoinRequest>(&request))
    return std::make_unique<TypedCall<pb::JoinResponse>>(*this, peer, "Join", Encode(*join));
  return nullptr;
}

void GrpcClient::OnDone(OpenCall* call) {
  bool stopping = false;
  {
    MutexLock lock(mutex_);
    stopping = stopping_;
  }
  if (call->AddressMayBeStale()) resolver_->ResolveAgain(call->peer().id);
  call->Answer(stopping);
  MutexLock lock(mutex_);
  calls_.erase(call);
  ended_.NotifyAll();
}

void GrpcClient::Stop() {
  starting_.Close();
  MutexLock lock(mutex_);
  if (!std::exchange(stopping_, true)) {
    for (auto& [tag, call] : calls_) call->Cancel();
    for (const auto& stream : streams_) stream->Cancel(absl::CancelledError("the transport stopped"));
  }
  while (!calls_.empty() || !streams_.empty()) ended_.Wait(mutex_);
}

}  // namespace raftly
