// A node that an operator runs by mistake, on a copy of a data directory. No fault strikes it, and one executor runs
// all its tasks. A derived class decides how it is connected, and checks that it does no harm.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "chaos/sim/sim_cluster.h"
#include "transport/network_proxy.h"

namespace raftly {

class StrayNode : public NodeObserver, public Transport {
 public:
  // Ends the process. Keep this object afterwards, because timers still refer to it.
  void End();

 protected:
  // The process uses the id and the links of `node`. `files` has the contents of its disk, by path.
  StrayNode(SimCluster& cluster, int node, const std::map<std::string, std::string>& files, uint64_t seed);
  absl::Status StartNode(NodeConfig config);
  bool running() const { return node_ != nullptr; }

  SimCluster& cluster_;
  const uint64_t seed_;
  SimDisk disk_;
  SimExecutor loop_;
  const std::unique_ptr<RawStateMachine> machine_;
  InMemTransport transport_;

 private:
  void OnPeerFailureSuspected(PeerFailureFn) override {}

  std::unique_ptr<RaftNode> node_;
};

// A second process of a running node. It sends requests over that node's links and receives the replies. Requests from
// other nodes still go to the original.
class Clone final : public StrayNode {
 public:
  Clone(SimCluster& cluster, int original, const std::map<std::string, std::string>& files, uint64_t seed);

  // Whether the process has stopped because a peer detected the duplicate.
  bool was_detected() const { return was_detected_; }

 private:
  void OnStep(Time, const RaftCore& core) override;
  void OnEvent(const NodeEvent& event) override;
  absl::Status Start(Handler) override { return absl::OkStatus(); }
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override;
  void Stop() override { proxy_.Stop(); }

  const std::string name_;
  NetworkProxy proxy_;
  bool was_detected_ = false;
};

}  // namespace raftly
