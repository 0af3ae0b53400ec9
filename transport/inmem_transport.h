// An in-memory network for nodes in one process.
//
//   InMemNetwork network;
//   InMemTransport transport(network, "node1", loop);
//   transport.Start(handler);
//
// It has no threads, random numbers or clock of its own. So it works with real threads, and is deterministic in a
// simulation with virtual time. A Carrier can add latency, loss, reordering or duplication.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "base/mutex.h"
#include "raft/env/executor.h"
#include "raftly/advanced/transport.h"
#include "transport/open_calls.h"

namespace raftly {

struct InMemEndpoint;

// Says who sends and who receives a request or reply, and which RPC it belongs to.
struct InMemEnvelope {
  NodeId caller;
  NodeId callee;
  Channel channel = Channel::kControl;
  bool is_reply = false;
  uint64_t bytes = 0;  // approximate size of the message on a real network
  std::weak_ptr<OpenCalls> calls;
  CallId call;

  const NodeId& from() const { return is_reply ? callee : caller; }
  const NodeId& to() const { return is_reply ? caller : callee; }
  // Passes `result` to the caller, unless the call has already completed.
  void CompleteCall(const absl::StatusOr<Reply>& result) const;
};

// The network that the transports of all nodes connect to. Must outlive its transports and every delivery in progress.
// Thread-safe.
class InMemNetwork {
 public:
  // Delivers one request or reply by running `deliver`, now or later and on any thread. The carrier may also not run it
  // (message loss) or run it several times (duplication). If a caller gets several replies, it uses the first.
  using Carrier = std::function<void(const InMemEnvelope& envelope, Task deliver)>;

  // All messages pass through `carrier`. If it is null, they are delivered immediately on the sending thread.
  explicit InMemNetwork(Carrier carrier = nullptr) : carrier_(std::move(carrier)) {}

  // Reports to `node` that the process of `peer` seems to be dead (Transport::OnPeerFailureSuspected). The callback
  // runs on the calling thread. Does not check whether the report is true.
  void ReportPeerFailure(const NodeId& node, const NodeId& peer);
  // Delivers a request directly to `node`, without any simulated delay or loss. Tests use this to play an attacker.
  void Inject(const NodeId& node, Request request, ReplyFn reply);

 private:
  friend class InMemTransport;

  absl::Status Register(const NodeId& node, std::shared_ptr<InMemEndpoint> endpoint);
  void Unregister(const NodeId& node, const std::shared_ptr<InMemEndpoint>& endpoint);
  std::shared_ptr<InMemEndpoint> Find(const NodeId& node);

  void SendRequest(const InMemEnvelope& envelope, Request&& request);
  void DeliverRequest(const InMemEnvelope& envelope, Request&& request);
  void SendReply(InMemEnvelope envelope, absl::StatusOr<Reply>&& reply);

  const Carrier carrier_;
  Mutex mutex_;
  std::map<NodeId, std::shared_ptr<InMemEndpoint>> nodes_ ABSL_GUARDED_BY(mutex_);
};

// Connects one node to an InMemNetwork. Do not call Stop from a callback.
//
// A call to a node that is not running fails with Unavailable. The network can delay or lose this error like any reply.
// A call times out if the receiving handler destroys its ReplyFn without calling it.
class InMemTransport : public Transport {
 public:
  // `network` and `loop` must outlive the transport. The clock of `loop` determines when calls time out.
  InMemTransport(InMemNetwork& network, NodeId self, EventLoop& loop);
  // Calls Stop.
  ~InMemTransport() override;

  void OnPeerFailureSuspected(PeerFailureFn on_peer_failure) override;
  // Returns AlreadyExists if the network has a running node with this id.
  absl::Status Start(Handler handler) override;
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override;
  void Stop() override;

 private:
  InMemNetwork& network_;
  const NodeId self_;
  const std::shared_ptr<OpenCalls> calls_;
  const std::shared_ptr<InMemEndpoint> endpoint_;
};

}  // namespace raftly
