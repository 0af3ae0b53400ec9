#include "transport/grpc/grpc_transport.h"

#include <utility>
#include <variant>

#include "transport/grpc/grpc_client.h"
#include "transport/grpc/grpc_server.h"
#include "transport/grpc/wire.h"

namespace raftly {

GrpcTransport::GrpcTransport(GrpcTransportConfig config)
    : config_(std::move(config)),
      peers_(config_.peers),
      server_(std::make_unique<GrpcServer>(config_.credentials, config_.on_identity_mismatch, config_.acceptor,
                                           config_.on_corrupt_message)) {}

GrpcTransport::~GrpcTransport() { Stop(); }

absl::Status GrpcTransport::Start(Handler handler) {
  if (absl::Status status = server_->Listen(config_.listen_address); !status.ok()) return status;
  {
    MutexLock lock(mutex_);
    client_ = std::make_unique<GrpcClient>(config_, peers_, server_->completions());
    started_ = client_.get();
  }
  GrpcServer::OnStreamBroken on_broken;
  if (on_peer_failure_) {
    probe_ = std::make_unique<PeerProbe>(on_peer_failure_);
    on_broken = [this](const NodeId& leader) { probe_->Probe(leader, client_->TargetOf(leader)); };
  }
  // A peer that asks for a vote may have just restarted. Reconnect to it now, because gRPC's backoff could otherwise
  // delay our messages to it by up to a second.
  auto handle = [this, handler = std::move(handler)](Request request, ReplyFn reply) {
    if (IsVoteOrIdentify(request)) client_->ResetConnectBackoff(SenderOf(request));
    handler(std::move(request), std::move(reply));
  };
  server_->Serve(std::move(handle), std::move(on_broken));
  return absl::OkStatus();
}

void GrpcTransport::SetPeers(const std::map<NodeId, std::string>& addresses) {
  MutexLock lock(mutex_);
  std::map<NodeId, std::string> peers;
  for (const auto& [node, address] : addresses) {
    const auto known = peers_.find(node);
    if (!address.empty()) {
      peers.emplace(node, address);
    } else if (known != peers_.end()) {
      peers.emplace(node, known->second);
    }
  }
  peers_ = std::move(peers);
  if (GrpcClient* const client = started_) client->SetPeers(peers_);
}

void GrpcTransport::Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) {
  GrpcClient* const client = started_;
  if (client == nullptr) return done(absl::UnavailableError("the transport has not started"));
  client->Call(to, request, timeout, std::move(done));
}

void GrpcTransport::Stop() {
  if (client_ != nullptr) client_->Stop();
  server_->Stop();
  if (probe_ != nullptr) probe_->Stop();
}

bool GrpcTransport::CheckConnection(const NodeId& peer) {
  GrpcClient* const client = started_;
  return client != nullptr && client->CheckConnection(peer);
}

int GrpcTransport::bound_port() const { return server_->acceptor().port(); }
GrpcAcceptorStatus GrpcTransport::acceptor_status() const { return server_->acceptor().status(); }

}  // namespace raftly
