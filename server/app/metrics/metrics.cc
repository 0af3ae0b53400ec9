#include "server/app/metrics/metrics.h"

#include <prometheus/text_serializer.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/clock.h"

namespace raftly {
namespace {

void Append(std::vector<prometheus::MetricFamily>& all, std::vector<prometheus::MetricFamily> more) {
  std::move(more.begin(), more.end(), std::back_inserter(all));
}

void AppendFilesystem(std::vector<prometheus::MetricFamily>& all, const std::string& directory) {
  struct statvfs found {};
  if (statvfs(directory.c_str(), &found) != 0) return;
  const auto block = static_cast<double>(found.f_frsize);
  all.push_back(GaugeNow("raftly_disk_free_bytes",
                         "Free space for this process on the filesystem of the data directory",
                         static_cast<double>(found.f_bavail) * block));
  all.push_back(GaugeNow("raftly_disk_size_bytes", "Size of the filesystem of the data directory",
                         static_cast<double>(found.f_blocks) * block));
}

std::vector<prometheus::MetricFamily> StoreMetrics(const KvStats& stats) {
  return {GaugeNow("raftly_leases", "Leases that have not ended", static_cast<double>(stats.leases)),
          CounterNow("raftly_leases_expired_total", "Leases that ended because no client kept them alive",
                     static_cast<double>(stats.expired_leases)),
          GaugeNow("raftly_idempotency_records", "Writes with an Idempotency-Key whose outcome is stored",
                   static_cast<double>(stats.idempotency_records)),
          CounterNow("raftly_idempotency_records_dropped_total",
                     "Outcomes dropped after 60 s but before -idempotency-minutes, because of -idempotency-keys",
                     static_cast<double>(stats.early_drops.records)),
          CounterNow("raftly_idempotency_values_dropped_total",
                     "Returned values dropped before their outcome, because all values exceeded 64 MiB",
                     static_cast<double>(stats.early_drops.values))};
}

void AppendMemory(std::vector<prometheus::MetricFamily>& all, const MemoryUse& memory) {
  all.push_back(
      GaugeNow("raftly_memory_bytes", "Memory that the stored data needs", static_cast<double>(memory.bytes)));
  all.push_back(GaugeNow("raftly_memory_limit_bytes",
                         "Limit on the memory for stored data; 0 means no limit (-memory-limit-mib)",
                         static_cast<double>(memory.limit)));
}

void AppendPeerPort(std::vector<prometheus::MetricFamily>& all, const GrpcAcceptorStatus& port) {
  all.push_back(GaugeNow("raftly_peer_port_accepting", "1 if the gRPC port accepts new connections, otherwise 0",
                         port.error.empty() ? 1 : 0));
  all.push_back(GaugeNow("raftly_peer_port_unauthenticated_connections",
                         "Connections to the gRPC port on which no message of a member has arrived",
                         static_cast<double>(port.unauthenticated)));
  all.push_back(CounterNow("raftly_peer_port_evictions_total",
                           "Unauthenticated connections to the gRPC port that were closed to make room for new ones",
                           static_cast<double>(port.evicted)));
}

}  // namespace

Metrics::Metrics(MetricsConfig config)
    : config_(std::move(config)),
      node_(registry_, config_.self),
      snapshots_(registry_, config_.self),
      http_(registry_) {
  prometheus::BuildGauge()
      .Name("raftly_build_info")
      .Help("Always 1; the label shows the version that is running")
      .Register(registry_)
      .Add({{"version", config_.version}})
      .Set(1);
}

void Metrics::AppendStorage(std::vector<prometheus::MetricFamily>& all) const {
  if (config_.wal) {
    const WalStats wal = config_.wal();
    all.push_back(
        GaugeNow("raftly_wal_bytes", "Size of the records in the write-ahead log", static_cast<double>(wal.end)));
    all.push_back(GaugeNow("raftly_wal_segments", "Number of segment files of the write-ahead log",
                           static_cast<double>(wal.segments)));
    all.push_back(GaugeNow("raftly_wal_preallocated_bytes", "Space allocated for future records of the write-ahead log",
                           static_cast<double>(wal.reserved - std::min(wal.end, wal.reserved))));
  }
  if (config_.log_since_snapshot) {
    all.push_back(GaugeNow("raftly_log_since_snapshot_bytes", "Size of the log since the last snapshot",
                           static_cast<double>(config_.log_since_snapshot())));
    all.push_back(GaugeNow("raftly_snapshot_log_limit_bytes",
                           "Log size since the last snapshot that triggers the next one; 0 disables automatic "
                           "snapshots (-snapshot-log-mib)",
                           static_cast<double>(config_.snapshot_log_bytes)));
  }
  AppendFilesystem(all, config_.data_dir);
}

std::string Metrics::Render() const {
  std::vector<prometheus::MetricFamily> all = registry_.Collect();
  Append(all, process_.Collect());
  all.push_back(GaugeNow("raftly_time_seconds", "Wall clock of this node, for calculating the age of its timestamps",
                         static_cast<double>(WallClockMs()) / 1e3));
  Append(all, integrity_.Collect(config_.status ? config_.status() : NodeStatus{}));
  if (const auto health = config_.health ? config_.health() : nullptr) Append(all, HealthMetrics(*health));
  AppendStorage(all);
  if (config_.store) Append(all, StoreMetrics(config_.store()));
  if (config_.memory) AppendMemory(all, config_.memory());
  if (config_.peer_port) AppendPeerPort(all, config_.peer_port());
  if (config_.corrupt_messages) {
    all.push_back(CounterNow("raftly_corrupt_messages_total",
                             "Messages of peers that were dropped because their checksum was wrong",
                             static_cast<double>(config_.corrupt_messages())));
  }
  if (config_.event_streams) {
    all.push_back(GaugeNow("raftly_event_streams", "Open event streams", static_cast<double>(config_.event_streams())));
  }
  if (config_.watchers) {
    all.push_back(
        GaugeNow("raftly_watchers", "Clients that are watching keys", static_cast<double>(config_.watchers())));
  }
  if (config_.log_lines_dropped) {
    all.push_back(CounterNow("raftly_log_lines_dropped_total",
                             "Log lines dropped because the reader of stderr was too slow",
                             static_cast<double>(config_.log_lines_dropped())));
  }
  return prometheus::TextSerializer().Serialize(all);
}

}  // namespace raftly
