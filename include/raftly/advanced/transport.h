// The interface through which nodes send each other requests and replies. It does not depend on the Raft protocol.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raftly/advanced/messages.h"
#include "raftly/time.h"

namespace raftly {

// Receives the reply to a request, or an error. The transport calls it exactly once, on any thread. Must not block.
using ReplyFn = absl::AnyInvocable<void(absl::StatusOr<Reply>)>;

class Transport {
 public:
  // Handles an incoming request, on any thread. Must not block, but may call the ReplyFn later.
  using Handler = std::function<void(Request, ReplyFn)>;

  // Called when the process of a connected peer has probably died, on any thread. Must not block.
  using PeerFailureFn = std::function<void(const NodeId& peer)>;

  virtual ~Transport() = default;

  // Sets the function to call when a peer's process has probably died. Call this once, before Start. A transport that
  // cannot detect dead processes never calls the function.
  virtual void OnPeerFailureSuspected(PeerFailureFn on_failure) = 0;

  // Sets the addresses of the other nodes. If an address is empty, the transport keeps the previous one. Calls to nodes
  // that are not listed fail. May be called from any thread.
  virtual void SetPeers(const std::map<NodeId, std::string>& /*addresses*/) {}

  // Starts to receive requests. Call it once.
  virtual absl::Status Start(Handler handler) = 0;
  // Sends a request to a peer, at most once. May be called from any thread, and never blocks on the network. `done`
  // receives the reply or an error, for example:
  //   DeadlineExceeded   no reply within `timeout`
  //   Cancelled          the transport was stopped
  //   Aborted            the request was not sent, and the peer will never receive it
  //   Unimplemented      the peer does not support this request
  virtual void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) = 0;
  // Fails all unanswered calls with Cancelled. Once this returns, the transport no longer calls any handler or ReplyFn.
  virtual void Stop() = 0;
};

}  // namespace raftly
