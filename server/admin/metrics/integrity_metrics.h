// Metrics of the checks for corrupt data and for differences between the nodes.
#pragma once

#include <atomic>
#include <chrono>
#include <vector>

#include "raft/node/node_status.h"
#include "raft/state/observer.h"
#include "server/admin/metrics/node_metrics.h"

namespace raftly {

class IntegrityMetrics : public NodeObserver {
 public:
  // `registry` must outlive this object.
  explicit IntegrityMetrics(prometheus::Registry& registry);

  void OnCorruption(const Corruption& corruption) override { found_.Increment(static_cast<size_t>(corruption.place)); }
  void OnStatesDiffer(const NodeId&, Index) override { differences_.Increment(); }
  void OnScrubbed() override { scrubbed_at_ = Clock::now(); }

  // Returns the metrics that are not in the registry, because they are computed for each scrape.
  std::vector<prometheus::MetricFamily> Collect(const NodeStatus& status) const;

 private:
  using Clock = std::chrono::steady_clock;

  CounterVec found_;
  prometheus::Counter& differences_;
  std::atomic<Clock::time_point> scrubbed_at_{Clock::now()};
};

}  // namespace raftly
