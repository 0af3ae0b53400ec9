// Convenience wrappers around the prometheus-cpp library.
//
//   prometheus::Gauge& term = AddGauge(registry, "raftly_current_term", "Current term");
#pragma once

#include <prometheus/counter.h>
#include <prometheus/family.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/metric_family.h>
#include <prometheus/registry.h>

#include <cstddef>
#include <string>
#include <vector>

#include "raftly/time.h"

namespace raftly {

// The next three functions create a metric, which lives as long as the registry and may be used from any thread.
prometheus::Counter& AddCounter(prometheus::Registry& registry, const std::string& name, const std::string& help);
prometheus::Gauge& AddGauge(prometheus::Registry& registry, const std::string& name, const std::string& help);
prometheus::Histogram& AddHistogram(prometheus::Registry& registry, const std::string& name, const std::string& help,
                                    const std::vector<double>& buckets);

// Returns a gauge without labels that has the given value.
prometheus::MetricFamily GaugeNow(const std::string& name, const std::string& help, double value);
prometheus::MetricFamily CounterNow(const std::string& name, const std::string& help, double value);

// Returns the upper bounds of the buckets: first, 2 * first, 4 * first …
std::vector<double> ExponentialBuckets(double first, size_t buckets);

double Seconds(Duration duration);
double Milliseconds(Duration duration);

}  // namespace raftly
