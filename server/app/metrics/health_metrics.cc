#include "server/app/metrics/health_metrics.h"

#include <string>
#include <utility>

namespace raftly {

std::vector<prometheus::MetricFamily> HealthMetrics(const ClusterHealth& health) {
  prometheus::MetricFamily problems{
      .name = "raftly_health_problem",
      .help =
          "1 for each problem that the cluster has now; the label member is empty for a problem of the whole cluster",
      .type = prometheus::MetricType::Gauge};
  for (const HealthProblem& problem : health.problems) {
    prometheus::ClientMetric& metric = problems.metric.emplace_back();
    metric.label = {
        {"kind", problem.kind}, {"member", problem.node}, {"severity", std::string(ToString(problem.severity))}};
    metric.gauge.value = 1;
  }
  return {
      GaugeNow("raftly_health_state", "The cluster's health as this node sees it: 0 healthy, 1 degraded, 2 critical",
               static_cast<double>(health.severity)),
      GaugeNow("raftly_health_failures_tolerated",
               "How many more voters may fail before writes stop; -1 if this node sees no working majority",
               health.failures_tolerated),
      std::move(problems)};
}

}  // namespace raftly
