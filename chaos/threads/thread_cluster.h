// A cluster in one process, with real threads and files, and an in-memory network. Tests, benchmarks and the scenarios
// with REAL=1 use it.
//
//   ThreadCluster<Counter> cluster(3, directory);
//   for (const NodeId& id : cluster.ids()) cluster.Start(id, *files);
//   cluster.Propose("node1", "x", 5s);
//   cluster.Crash("node1");
#pragma once

#include <algorithm>
#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "raft/env/node_threads.h"
#include "raft/node/raft_node.h"
#include "transport/inmem_transport.h"
#include "transport/network_proxy.h"
#include "transport/network_rules.h"

namespace raftly {

// Returns the settings of Raft as the paper first presents it: fixed members, no entries but commands and no-ops, and
// only the leader serves clients. Scenarios and tests that count entries need that.
inline NodeConfig TextbookConfig() {
  return {.members_may_change = false, .draws_cluster_id = false, .forward = false};
}

// One process of a node whose state machine is a `Machine`. Destroying it without node.Stop() simulates a crash.
template <class Machine>
struct ThreadNode : NodeThreads {
  // If `lasting_rules` is null, the process has network rules of its own. `arguments` go to the state machine.
  ThreadNode(InMemNetwork& network, FileSystem& files, const NodeConfig& config, uint64_t seed, NodeObserver* observer,
             NetworkRules* lasting_rules = nullptr, const auto&... arguments)
      : own_rules(config.core.self),
        rules(lasting_rules != nullptr ? *lasting_rules : own_rules),
        inner(network, config.core.self, loop),
        transport(inner, config.core.self, rules, loop, seed),
        state(arguments...),
        node(config, With(files, transport, seed), state, observer) {}
  ~ThreadNode() {
    transport.Stop();
    loop.Stop();
    Stop();
  }

  NetworkRules own_rules;
  NetworkRules& rules;
  InMemTransport inner;
  NetworkProxy transport;
  Machine state;
  RaftNode node;
};

// Not thread-safe.
template <class Machine>
class ThreadCluster {
 public:
  using Node = ThreadNode<Machine>;

  // Configures the members, but does not start them. Each keeps its data in a subdirectory of `root`.
  ThreadCluster(const std::vector<NodeId>& members, std::filesystem::path root, const NodeConfig& config = {})
      : root_(std::move(root)) {
    for (const NodeId& id : members) {
      std::vector<NodeId>& peers = Add(id, config).core.peers = members;
      std::erase(peers, id);
    }
  }
  // The members are called "node1", "node2" and so on.
  ThreadCluster(size_t members, std::filesystem::path root, const NodeConfig& config = {})
      : ThreadCluster(Names(members), std::move(root), config) {}

  // Adds a node with a copy of `config`, in which it sets the id and the data directory.
  NodeConfig& Add(const NodeId& id, NodeConfig config) {
    ids_.push_back(id);
    config.core.self = id;
    config.data_dir = directory(id).string();
    return configs_[id] = std::move(config);
  }
  const std::vector<NodeId>& ids() const { return ids_; }
  const std::filesystem::path& root() const { return root_; }
  std::filesystem::path directory(const NodeId& id) const { return root_ / id; }
  // Changes take effect when the node next starts.
  NodeConfig& config(const NodeId& id) { return configs_.at(id); }

  // Starts a node that is down. `more` are the last arguments of ThreadNode's constructor.
  absl::Status Start(const NodeId& id, FileSystem& files, NodeObserver* observer = nullptr, const auto&... more) {
    auto started = std::make_unique<Node>(network_, files, config(id), ++seed_, observer, more...);
    absl::Status status = started->node.Start();
    if (status.ok()) running_[id] = std::move(started);
    return status;
  }
  // Shuts a running node down properly.
  void Stop(const NodeId& id) {
    at(id).node.Stop();
    running_.erase(id);
  }
  // Stops a node like a killed process.
  void Crash(const NodeId& id) { running_.erase(id); }
  // Each start of a node uses the next number after `seed`.
  void SetSeed(uint64_t seed) { seed_ = seed; }

  bool running(const NodeId& id) const { return running_.contains(id); }
  const std::map<NodeId, std::unique_ptr<Node>>& running() const { return running_; }
  Node& at(const NodeId& id) const { return *running_.at(id); }

  // Proposes `command` on a running node, and waits for the result.
  absl::StatusOr<Applied> Propose(const NodeId& id, const std::string& command, Duration timeout) {
    std::promise<absl::StatusOr<Applied>> completed;
    Node& on = at(id);
    on.node.Propose(command, on.loop.Now() + timeout,
                    [&](absl::StatusOr<Applied> applied) { completed.set_value(std::move(applied)); });
    return completed.get_future().get();
  }

 private:
  static std::vector<NodeId> Names(size_t count) {
    std::vector<NodeId> names;
    for (size_t i = 1; i <= count; ++i) names.push_back("node" + std::to_string(i));
    return names;
  }

  const std::filesystem::path root_;
  std::vector<NodeId> ids_;
  std::map<NodeId, NodeConfig> configs_;
  uint64_t seed_ = 0;
  InMemNetwork network_;
  std::map<NodeId, std::unique_ptr<Node>> running_;
};

}  // namespace raftly
