// Metrics of snapshots, and of the part of the log that is in memory.
#pragma once

#include <map>
#include <vector>

#include "raft/state/observer.h"
#include "raftly/types.h"
#include "server/app/metrics/node_metrics.h"

namespace raftly {

class SnapshotMetrics : public NodeObserver {
 public:
  // `registry` must outlive this object.
  SnapshotMetrics(prometheus::Registry& registry, NodeId self);

  void OnEvent(const NodeEvent& event) override {
    std::visit([this](const auto& one) { On(one); }, event);
  }
  void OnStep(Time now, const RaftCore& core) override;
  void OnMembersChanged(const Members& members) override;

 private:
  void On(const RaftEvent& raft);
  void On(const SnapshotAttempted& event);
  void On(const ApplyPaused& event);
  void On(const auto&) {}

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
