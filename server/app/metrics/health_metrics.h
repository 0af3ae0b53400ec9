// Exports a node's assessment of the cluster's health as metrics. The alerts in docker/prometheus/rules.yml use them.
#pragma once

#include <vector>

#include "server/api/health/health.h"
#include "server/app/metrics/prometheus_helpers.h"

namespace raftly {

std::vector<prometheus::MetricFamily> HealthMetrics(const ClusterHealth& health);

}  // namespace raftly
