// Reads metrics of this process, such as CPU time and memory, from /proc. They have the standard Prometheus names.
#pragma once

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include <optional>
#include <string>
#include <vector>

namespace raftly {

// Provides this process's metrics to Prometheus. Collect() reads /proc at each call, and omits values that are missing
// or invalid. Thread-safe.
class ProcessMetrics : public prometheus::Collectable {
 public:
  explicit ProcessMetrics(std::string proc = "/proc");

  std::vector<prometheus::MetricFamily> Collect() const override;

  // The next three functions return nullopt if the value is unknown.
  std::optional<double> CountDescriptors() const;
  static std::optional<double> MaxDescriptors();
  std::optional<double> ResidentBytes() const;

 private:
  // Values from /proc/self/stat.
  struct Stat {
    double cpu_seconds = 0;
    double threads = 0;
    double started_at = 0;  // when the process started, in seconds since the machine booted
    double virtual_bytes = 0;
    double resident_bytes = 0;
  };

  std::optional<Stat> ReadStat() const;

  const std::string proc_;
  const std::optional<double> booted_at_;  // when the machine booted, in seconds since 1970
};

}  // namespace raftly
