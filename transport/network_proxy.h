// Wraps a transport and injects network faults: drops or delays a node's messages according to its NetworkRules.
//
//   NetworkProxy proxy(grpc_transport, "node1", rules, loop, seed);
//   proxy.Start(handler);            // also starts the wrapped transport; Stop stops it
//
// The rules apply separately to a request (from caller to peer) and to its reply (from peer to caller). A proxy applies
// its node's rules to all messages that the node sends or receives. So a rule that is installed on both nodes of a link
// acts twice: a delay doubles, and a loss rule can drop each message at either node.
//
// A delay without jitter keeps the order of messages. Only when a delay is shortened or removed can new messages
// overtake those that still wait.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "raft/env/executor.h"
#include "raftly/advanced/transport.h"
#include "transport/network_rules.h"

namespace raftly {

// Counts the messages in one direction of a link since the proxy was created.
struct LinkTraffic {
  NodeId from;
  NodeId to;
  uint64_t appends = 0;  // append requests, including heartbeats and snapshot chunks
  uint64_t votes = 0;    // vote requests, including pre-votes
  uint64_t losses = 0;   // requests and replies that this proxy dropped

  bool operator==(const LinkTraffic&) const = default;
};

// A transport that drops or delays messages. A call whose message is dropped or late fails with DeadlineExceeded after
// its timeout. But a ForwardRequest that is dropped before sending fails at once with Aborted, which means "not sent".
//
// Do not call Stop from a callback.
class NetworkProxy : public Transport {
 public:
  // All references must outlive the proxy. `self` is the node that uses `inner`. `loop` runs the timers for delayed
  // messages. `seed` determines all random choices.
  NetworkProxy(Transport& inner, NodeId self, const NetworkRules& rules, EventLoop& loop, uint64_t seed);
  // Calls Stop.
  ~NetworkProxy() override;

  // Registers a callback that reports a peer that seems to have died. Detecting a dead peer takes a network round trip.
  // So faults injected on the link to that peer also delay or drop the report.
  void OnPeerFailureSuspected(PeerFailureFn on_peer_failure) override;
  void SetPeers(const std::map<NodeId, std::string>& addresses) override;
  absl::Status Start(Handler handler) override;
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override;
  void Stop() override;

  // traffic() keeps statistics for at most this many pairs of sender and receiver.
  static constexpr size_t kMaxLinks = 256;
  // Returns the traffic of each link, sorted by `from` and `to`. Thread-safe.
  std::vector<LinkTraffic> traffic() const;

 private:
  class Links;
  // The proxy's state. Pending timers and ReplyFns share it, because they may outlive the proxy.
  struct State;

  const std::shared_ptr<State> state_;
};

}  // namespace raftly
