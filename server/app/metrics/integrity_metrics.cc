#include "server/app/metrics/integrity_metrics.h"

#include "library/metrics.h"

namespace raftly {

IntegrityMetrics::IntegrityMetrics(prometheus::Registry& registry)
    : found_(prometheus::BuildCounter()
                 .Name("raftly_corruptions_total")
                 .Help("Times that the running node found corrupt or unreadable data, by place")
                 .Register(registry),
             {}, "place", CorruptionPlaceNames()),
      differences_(AddCounter(registry, "raftly_state_differences_total",
                              "Times that the state of a peer began to differ from the state of this leader")) {}

std::vector<prometheus::MetricFamily> IntegrityMetrics::Collect(const NodeStatus& status) const {
  return {GaugeNow("raftly_scrub_age_seconds",
                   "Time since the last complete check of the state, log and snapshots, or since the process started",
                   Seconds(Clock::now() - scrubbed_at_.load())),
          GaugeNow("raftly_state_corrupt", "1 while this node serves no reads because of corrupt data",
                   status.state_corrupt ? 1 : 0),
          GaugeNow("raftly_state_differing_peers", "Peers whose state differs from the state of this leader",
                   static_cast<double>(status.state_differs_from.size()))};
}

}  // namespace raftly
