// Metrics of the checks for corrupt data and for differences between the nodes.
#pragma once

#include <atomic>
#include <chrono>
#include <vector>

#include "raft/node/node_status.h"
#include "raft/state/observer.h"
#include "server/app/metrics/node_metrics.h"

namespace raftly {

class IntegrityMetrics : public NodeObserver {
 public:
  // `registry` must outlive this object.
  explicit IntegrityMetrics(prometheus::Registry& registry);

  void OnEvent(const NodeEvent& event) override {
    if (const auto* corruption = std::get_if<Corruption>(&event))
      found_.Increment(static_cast<size_t>(corruption->place));
    if (std::holds_alternative<StatesDiffer>(event)) differences_.Increment();
    if (std::holds_alternative<ScrubCompleted>(event)) scrubbed_at_ = Clock::now();
  }

  // Returns the metrics that are not in the registry, because they are computed for each scrape.
  std::vector<prometheus::MetricFamily> Collect(const NodeStatus& status) const;

 private:
  using Clock = std::chrono::steady_clock;

  CounterVec found_;
  prometheus::Counter& differences_;
  std::atomic<Clock::time_point> scrubbed_at_{Clock::now()};
};

}  // namespace raftly
