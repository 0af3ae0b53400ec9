#include "transport/inmem_transport.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "transport/gate.h"

namespace raftly {

// Receives the requests for one node. Shared with the ReplyFns that the node holds, because these may be called after
// the transport is destroyed.
struct InMemEndpoint {
  Gate gate;                   // keeps callbacks from running after the node's transport has stopped
  Transport::Handler handler;  // set before the endpoint is registered
  Transport::PeerFailureFn on_peer_failure = [](const NodeId&) {};
};

absl::Status InMemNetwork::Register(const NodeId& node, std::shared_ptr<InMemEndpoint> endpoint) {
  MutexLock lock(mutex_);
  if (!nodes_.emplace(node, std::move(endpoint)).second) {
    return absl::AlreadyExistsError(absl::StrCat("the network already has a node ", node));
  }
  return absl::OkStatus();
}

void InMemNetwork::Unregister(const NodeId& node, const std::shared_ptr<InMemEndpoint>& endpoint) {
  MutexLock lock(mutex_);
  const auto found = nodes_.find(node);
  // If the node has restarted, its id already belongs to a new endpoint, which must not be removed.
  if (found != nodes_.end() && found->second == endpoint) nodes_.erase(found);
}

std::shared_ptr<InMemEndpoint> InMemNetwork::Find(const NodeId& node) {
  MutexLock lock(mutex_);
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? nullptr : found->second;
}

void InMemNetwork::ReportPeerFailure(const NodeId& node, const NodeId& peer) {
  const std::shared_ptr<InMemEndpoint> endpoint = Find(node);
  if (endpoint == nullptr) return;
  Gate::Pass pass(endpoint->gate);
  if (pass) endpoint->on_peer_failure(peer);
}

void InMemNetwork::SendRequest(ReturnPath&& path, Request&& request) {
  if (!carrier_) return DeliverRequest(path, std::move(request));
  const NodeId from = path.caller;
  const NodeId to = path.callee;
  // Each delivery copies the request, because the carrier may deliver it several times.
  carrier_(from, to,
           [this, path = std::move(path), request = std::move(request)] { DeliverRequest(path, Request(request)); });
}

void InMemNetwork::DeliverRequest(const ReturnPath& path, Request&& request) {
  const std::shared_ptr<InMemEndpoint> callee = Find(path.callee);
  const auto reject = [&] { SendReply(path, absl::UnavailableError(absl::StrCat(path.callee, " is not running"))); };
  if (callee == nullptr) return reject();
  Gate::Pass pass(callee->gate);
  if (!pass) return reject();
  callee->handler(std::move(request), [this, path, callee](absl::StatusOr<Reply>&& reply) {
    // Drop the reply if the replying node has stopped: the network may be destroyed by then.
    Gate::Pass reply_pass(callee->gate);
    if (reply_pass) SendReply(path, std::move(reply));
  });
}

void InMemNetwork::SendReply(const ReturnPath& path, absl::StatusOr<Reply>&& reply) {
  Task deliver = [calls = path.calls, call = path.call, reply = std::move(reply)] {
    if (const auto caller = calls.lock()) caller->Complete(call, reply);
  };
  if (!carrier_) return deliver();
  carrier_(path.callee, path.caller, std::move(deliver));
}

InMemTransport::InMemTransport(InMemNetwork& network, NodeId self, EventLoop& loop)
    : network_(network),
      self_(std::move(self)),
      calls_(std::make_shared<OpenCalls>(loop)),
      endpoint_(std::make_shared<InMemEndpoint>()) {}

InMemTransport::~InMemTransport() { Stop(); }

void InMemTransport::OnPeerFailureSuspected(PeerFailureFn on_peer_failure) {
  endpoint_->on_peer_failure = std::move(on_peer_failure);
}

absl::Status InMemTransport::Start(Handler handler) {
  endpoint_->handler = std::move(handler);
  return network_.Register(self_, endpoint_);
}

void InMemTransport::Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) {
  const CallId call = calls_->Open(timeout, std::move(done));
  if (call) network_.SendRequest({self_, to, calls_, call}, std::move(request));
}

void InMemTransport::Stop() {
  network_.Unregister(self_, endpoint_);
  endpoint_->gate.Close();
  calls_->Close();
}

}  // namespace raftly
