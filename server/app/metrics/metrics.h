// All metrics of the server, in the text format of Prometheus.
//
//   Metrics metrics({.version = "0.1.0", .self = "node1", .data_dir = "data/node1", .wal = ..., ...});
//   replica.AddObserver(metrics.node());
//   metrics.http().AddRoutes(router.paths());
//   router.AddPriority("GET", "/metrics", [&](auto&) { return HttpResponse{.body = metrics.Render(), ...}; });
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "raft/node/node_status.h"
#include "raft/storage/wal/wal.h"
#include "raftly/types.h"
#include "server/app/metrics/health_metrics.h"
#include "server/app/metrics/http_metrics.h"
#include "server/app/metrics/integrity_metrics.h"
#include "server/app/metrics/node_metrics.h"
#include "server/app/metrics/process_metrics.h"
#include "server/app/metrics/prometheus_helpers.h"
#include "server/app/metrics/snapshot_metrics.h"
#include "server/kv/store/kv_stats.h"
#include "transport/grpc/grpc_acceptor.h"

namespace raftly {

struct MetricsConfig {
  std::string version;
  NodeId self;
  std::string data_dir;             // the disk space metrics describe this directory's file system
  uint64_t snapshot_log_bytes = 0;  // log size that triggers a snapshot; 0: automatic snapshots are off
  // Callbacks that supply current metric values. Metrics::Render() calls them for each scrape.
  std::function<KvStats()> store = {};
  std::function<WalStats()> wal;
  std::function<uint64_t()> log_since_snapshot;
  std::function<MemoryUse()> memory = {};
  std::function<GrpcAcceptorStatus()> peer_port = {};
  std::function<uint64_t()> corrupt_messages = {};
  std::function<NodeStatus()> status;
  std::function<size_t()> event_streams;
  std::function<size_t()> watchers;
  std::function<uint64_t()> log_lines_dropped;
  std::function<std::shared_ptr<const ClusterHealth>()> health = {};
};

class Metrics {
 public:
  static constexpr std::string_view kContentType = "text/plain; version=0.0.4; charset=utf-8";

  explicit Metrics(MetricsConfig config);

  NodeMetrics& node() { return node_; }
  SnapshotMetrics& snapshots() { return snapshots_; }
  IntegrityMetrics& integrity() { return integrity_; }
  HttpMetrics& http() { return http_; }

  // Returns the current values of all metrics as text. Omits those that cannot be read, for example if /proc does not
  // exist. Callable from any thread.
  std::string Render() const;

 private:
  void AppendStorage(std::vector<prometheus::MetricFamily>& all) const;

  const MetricsConfig config_;
  prometheus::Registry registry_;
  NodeMetrics node_;
  SnapshotMetrics snapshots_;
  IntegrityMetrics integrity_{registry_};
  HttpMetrics http_;
  const ProcessMetrics process_;
};

}  // namespace raftly
