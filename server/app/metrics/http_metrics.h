// Metrics of the HTTP server: how many requests it answered, and how long they took.
//
// Label values come from fixed lists, so that clients cannot create an unbounded number of time series. An unregistered
// route is counted as "unknown". An uncommon method or an invalid status code is counted as "other".
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/mutex.h"
#include "raftly/time.h"
#include "server/app/metrics/prometheus_helpers.h"

namespace raftly {

class HttpMetrics {
 public:
  // `registry` must outlive this object.
  explicit HttpMetrics(prometheus::Registry& registry);

  // Creates the metrics for these routes of the server (Router::paths). Call it before the first request.
  void AddRoutes(const std::vector<std::string>& routes);
  // Counts a completed request. Thread-safe. `route` is one of those passed to AddRoutes, or empty if none matched. If
  // the HTTP server rejected the request before routing, `method` is empty and `took` is ignored.
  void OnRequestCompleted(std::string_view route, std::string_view method, int status, Duration took);

 private:
  struct Route {
    std::string name;
    prometheus::Histogram* duration;
  };
  using Key = std::tuple<const Route*, size_t /*method*/, int /*status*/>;

  void AddRoute(const std::string& name);
  const Route& Find(std::string_view route) const;
  prometheus::Counter& CounterOf(const Key& key);

  prometheus::Family<prometheus::Counter>& requests_;
  prometheus::Family<prometheus::Histogram>& durations_;
  std::map<std::string, Route, std::less<>> routes_;
  Mutex mutex_;
  std::map<Key, prometheus::Counter*> counters_ ABSL_GUARDED_BY(mutex_);  // counters are created on first use
};

}  // namespace raftly
