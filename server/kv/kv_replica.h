// One node's replica of the key-value store. Combines the Raft node, the store to which it applies the log, and the
// services for clients.
#pragma once

#include <cstdint>

#include "absl/status/status.h"
#include "raft/env/environment.h"
#include "raft/env/executor.h"
#include "raft/node/raft_node.h"
#include "raft/state/observer.h"
#include "server/kv/cluster_clock.h"
#include "server/kv/consensus.h"
#include "server/kv/kv_service.h"
#include "server/kv/leader_tracker.h"
#include "server/kv/store/kv_store.h"
#include "server/kv/watch_hub.h"
#include "server/kv/watch_monitor.h"

namespace raftly {

struct KvReplicaConfig {
  NodeConfig node;
  uint64_t watch_bytes = 0;  // maximum size of the change log, which keeps the latest changes for watchers
  IdempotencyLimits idempotency;
};

class KvReplica {
 public:
  // `watch_loop` is the event loop that notifies watchers of changes. Both `watch_loop` and `environment` must outlive
  // the replica. Stop their threads before destroying the replica.
  KvReplica(const KvReplicaConfig& config, const Environment& environment, EventLoop& watch_loop);

  // Call this before Start. `observer` must outlive the replica.
  void AddObserver(NodeObserver& observer) { observers_.Add(observer); }
  // Reads the data directory and starts the node. Call it once. Returns the errors of RaftNode::Start.
  absl::Status Start();

  RaftNode& node() { return node_; }
  KvService& service() { return service_; }
  WatchHub& watch_hub() { return hub_; }
  const KvStore& store() const { return store_; }
  const LeaderTracker& leaders() const { return leaders_; }

 private:
  KvStore store_;
  WatchHub hub_;
  LeaderTracker leaders_;
  Observers observers_;
  RaftNode node_;
  RaftConsensus consensus_;
  ClusterClock clock_;
  WatchMonitor watch_monitor_;
  KvService service_;
};

}  // namespace raftly
