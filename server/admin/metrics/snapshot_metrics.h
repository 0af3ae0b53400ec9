// Metrics of snapshots, and of the part of the log that is in memory.
#pragma once

#include <map>
#include <vector>

#include "raft/core/types.h"
#include "raft/state/observer.h"
#include "server/admin/metrics/node_metrics.h"

namespace raftly {

class SnapshotMetrics : public NodeObserver {
 public:
  // `registry` must outlive this object.
  SnapshotMetrics(prometheus::Registry& registry, NodeId self);

  void OnEvent(Time now, const NodeEvent& event) override;
  void OnStep(Time now, const RaftCore& core) override;
  void OnSnapshotTaken(LogPosition at, uint64_t bytes, Duration took, const absl::Status& status) override;
  void OnApplyPaused(Duration paused) override;
  void OnMembersChanged(const Members& members) override;

 private:
  prometheus::Gauge& index_;
  prometheus::Gauge& taken_at_;
  prometheus::Gauge& bytes_;
  prometheus::Gauge& first_index_;
  prometheus::Gauge& memory_bytes_;
  prometheus::Histogram& duration_;
  prometheus::Histogram& pauses_;
  prometheus::Counter& received_;
  CounterVec taken_;
  prometheus::Family<prometheus::Counter>& sent_family_;
  const NodeId self_;
  // Counts the snapshot transfers to each peer. Counters of removed peers are kept.
  std::map<NodeId, CounterVec> sent_;
};

}  // namespace raftly
