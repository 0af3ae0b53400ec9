// The Raft operations that the key-value service needs. Production code uses a RaftNode, and tests use a fake.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/executor.h"
#include "raft/node/node_status.h"
#include "raft/node/raft_node.h"

namespace raftly {

// See RaftNode for a description of these functions. All are thread-safe.
class Consensus {
 public:
  using ProposeFn = absl::AnyInvocable<void(absl::StatusOr<Applied>)>;
  using ReadFn = absl::AnyInvocable<void(absl::Status)>;

  virtual ~Consensus() = default;
  virtual Time Now() const = 0;
  virtual void Propose(std::string command, Time deadline, ProposeFn done, Batching batching, Effect effect,
                       uint32_t features) = 0;
  virtual void Read(Time deadline, ReadFn done, Batching batching) = 0;
  virtual NodeStatus status() const = 0;
  virtual absl::Status CheckServesClients() const { return absl::OkStatus(); }
};

class RaftConsensus : public Consensus {
 public:
  // `node` and `loop` must outlive this object.
  RaftConsensus(RaftNode& node, const EventLoop& loop) : node_(node), loop_(loop) {}

  Time Now() const override { return loop_.Now(); }
  void Propose(std::string command, Time deadline, ProposeFn done, Batching batching, Effect effect,
               uint32_t features) override {
    node_.Propose(std::move(command), deadline, std::move(done), batching, effect, features);
  }
  void Read(Time deadline, ReadFn done, Batching batching) override { node_.Read(deadline, std::move(done), batching); }
  NodeStatus status() const override { return node_.status(); }
  absl::Status CheckServesClients() const override { return node_.CheckServesClients(); }

 private:
  RaftNode& node_;
  const EventLoop& loop_;
};

}  // namespace raftly
