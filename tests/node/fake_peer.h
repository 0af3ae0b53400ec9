// A fake peer on the in-memory network. The test decides how it replies.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <future>
#include <utility>
#include <vector>

#include "tests/node/node_cluster.h"

namespace raftly::testing {

class FakePeer {
 public:
  using PeerHandler = std::function<absl::StatusOr<Reply>(const Request&)>;
  FakePeer(InMemNetwork& network, const NodeId& id, PeerHandler handler)
      : loop_(id), transport_(network, id, loop_), handler_(std::move(handler)) {
    EXPECT_TRUE(transport_
                    .Start([this](const Request& request, ReplyFn reply) {
                      MutexLock lock(mutex_);
                      if (const auto* entries = std::get_if<FetchEntriesRequest>(&request)) asked_.push_back(*entries);
                      reply(handler_(request));
                    })
                    .ok());
  }
  ~FakePeer() {
    transport_.Stop();
    loop_.Stop();
  }

  void SetPeerHandler(PeerHandler handler) {
    MutexLock lock(mutex_);
    handler_ = std::move(handler);
  }
  std::vector<FetchEntriesRequest> asked() const {
    MutexLock lock(mutex_);
    return asked_;
  }
  absl::StatusOr<Reply> Ask(const NodeId& node, Request request) {
    std::promise<absl::StatusOr<Reply>> answer;
    transport_.Call(node, std::move(request), kTimeout,
                    [&](absl::StatusOr<Reply> reply) { answer.set_value(std::move(reply)); });
    return answer.get_future().get();
  }

 private:
  ThreadLoop loop_;
  InMemTransport transport_;
  mutable Mutex mutex_;
  PeerHandler handler_ ABSL_GUARDED_BY(mutex_);
  std::vector<FetchEntriesRequest> asked_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly::testing
