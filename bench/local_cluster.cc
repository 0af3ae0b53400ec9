#include "bench/local_cluster.h"

#include <chrono>
#include <future>
#include <thread>

#include "base/check.h"
#include "base/clock.h"

namespace raftly::bench {
namespace {

using namespace std::chrono_literals;

NodeId Name(size_t node_index) { return "node" + std::to_string(node_index + 1); }

NodeConfig MakeConfig(size_t node_index, size_t nodes, Timings timings, std::string directory) {
  NodeConfig config;
  config.core.self = Name(node_index);
  for (size_t other = 0; other < nodes; ++other) {
    if (other != node_index) config.core.peers.push_back(Name(other));
  }
  config.core.timings = timings;
  config.data_dir = std::move(directory);
  return config;
}

}  // namespace

LocalCluster::Server::Server(LocalCluster& cluster, size_t node_index)
    : loop("loop"),
      disk("disk"),
      apply("apply"),
      transport(cluster.network_, Name(node_index), loop),
      node(MakeConfig(node_index, cluster.nodes_, cluster.timings_, cluster.directory_.Path(Name(node_index))),
           Environment{loop, disk, disk, apply, *cluster.files_, transport, cluster.seed_++}, sink, nullptr) {}

LocalCluster::Server::~Server() {
  transport.Stop();
  loop.Stop();
  disk.Stop();
  apply.Stop();
}

LocalCluster::LocalCluster(size_t nodes, Timings timings)
    : timings_(timings), nodes_(nodes), files_(NewPosixFileSystem()) {
  servers_.resize(nodes);
  for (size_t node_index = 0; node_index < nodes; ++node_index) Restart(node_index);
}

LocalCluster::~LocalCluster() {
  for (auto& server : servers_) server.reset();
}

void LocalCluster::Crash(size_t node_index) { servers_[node_index].reset(); }

void LocalCluster::Restart(size_t node_index) {
  servers_[node_index] = std::make_unique<Server>(*this, node_index);
  RAFTLY_CHECK(servers_[node_index]->node.Start().ok(), "a benchmark node does not start");
}

size_t LocalCluster::AwaitLeader() {
  while (true) {
    for (size_t node_index = 0; node_index < servers_.size(); ++node_index) {
      if (!up(node_index) || node(node_index).status().role != Role::kLeader) continue;
      if (Propose(node_index, "first")) return node_index;
    }
    std::this_thread::yield();
  }
}

std::optional<Duration> LocalCluster::Propose(size_t node_index, const std::string& command) {
  std::promise<bool> answered;
  const Time begin = SteadyNow();
  node(node_index).Propose(command, begin + 5s, [&](const absl::StatusOr<Applied>& applied) {
    answered.set_value(applied.ok());
  });
  const bool ok = answered.get_future().get();
  if (!ok) return std::nullopt;
  return SteadyNow() - begin;
}

}  // namespace raftly::bench
