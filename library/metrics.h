// Counts a node's events for NodeOptions::on_metrics. Thread-safe.
#pragma once

#include <map>
#include <string>

#include "base/mutex.h"
#include "raft/node/node_status.h"
#include "raft/state/observer.h"
#include "raftly/node.h"

namespace raftly {

class EventCounters : public NodeObserver {
 public:
  void OnEvent(const NodeEvent& event) override;
  // Returns the counters, together with the gauges of `status`. `raft` adds what the application cannot see there.
  std::map<std::string, double> Collect(const Node::Status& status, const NodeStatus& raft) const;

 private:
  struct Total {
    void Add(Duration took = {}) {
      ++count;
      seconds += std::chrono::duration<double>(took).count();
    }
    double count = 0;
    double seconds = 0;
  };

  mutable Mutex mutex_;
  Total proposals_ ABSL_GUARDED_BY(mutex_);
  Total failed_proposals_ ABSL_GUARDED_BY(mutex_);
  Total log_syncs_ ABSL_GUARDED_BY(mutex_);
  Total snapshots_ ABSL_GUARDED_BY(mutex_);
  Total leader_changes_ ABSL_GUARDED_BY(mutex_);
  Total corruptions_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
