// Runs a real node on one thread with a simulated clock. The test supplies the messages of the node's peers.
#pragma once

#include <memory>
#include <utility>

#include "tests/node/node_cluster.h"
#include "tests/support/manual_loop.h"

namespace raftly::testing {

class ScriptedTransport : public Transport {
 public:
  explicit ScriptedTransport(EventLoop& loop) : loop_(loop) {}

  void OnPeerFailureSuspected(PeerFailureFn) override {}
  absl::Status Start(Handler handler) override {
    handler_ = std::move(handler);
    return absl::OkStatus();
  }
  void Call(const NodeId&, Request request, Duration timeout, ReplyFn done) override {
    const auto once = [open = std::make_shared<ReplyFn>(std::move(done))](absl::StatusOr<Reply> reply) {
      if (*open) std::exchange(*open, nullptr)(std::move(reply));
    };
    loop_.PostAt(loop_.Now() + timeout, [once] { once(absl::DeadlineExceededError("no reply")); });
    peers(std::move(request), once);
  }
  void Stop() override {}

  // Passes a request to the node.
  void Deliver(
      Request request, ReplyFn reply = [](const absl::StatusOr<Reply>&) {}) {
    handler_(std::move(request), std::move(reply));
  }

  // Receives the node's requests to all peers. A request that gets no reply times out.
  Handler peers = [](const Request&, ReplyFn) {};

 private:
  EventLoop& loop_;
  Handler handler_;
};

struct ScriptedNode {
  ScriptedNode(const NodeConfig& config, FileSystem& files)
      : node(config, Environment{loop, loop, loop, loop, files, transport, /*seed=*/1}, state, nullptr) {}

  Recorder state;
  ManualLoop loop;
  ScriptedTransport transport{loop};
  RaftNode node;
};

}  // namespace raftly::testing
