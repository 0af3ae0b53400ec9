#include "server/admin/replica_config.h"

#include <algorithm>

#include "base/clock.h"
#include "server/admin/offline/addresses.h"
#include "server/admin/randomness.h"

namespace raftly {
namespace {

NodeConfig MakeNodeConfig(const Options& options) {
  NodeConfig config;
  config.data_dir = options.data_dir;
  config.core.self = options.id;
  config.fresh_ids = {.incarnation = NewUniqueId(), .cluster_id = NewUniqueId()};
  for (const auto& [id, address] : options.peers) config.core.peers.push_back(id);
  config.core.timings = options.timings;
  config.core.protections.pre_vote = options.pre_vote;
  config.core.joins = options.join.has_value();
  config.members_may_change = true;
  config.needs_introduction = true;
  if (!options.join) config.first_members = FirstMembers(options);
  config.version = RAFTLY_VERSION;
  config.core.limits.bytes_in_memory = Mebibytes(options.log_cache_mib);
  // Some disk space is set aside for recovering from a full disk. The log gets three quarters, to store the commands
  // that delete keys. The rest is for the snapshot that the node takes afterwards.
  config.snapshots.reserve_bytes = Mebibytes(options.reserve_mib) / 4;
  config.wal.delete_reserve_bytes = Mebibytes(options.reserve_mib) - config.snapshots.reserve_bytes;
  config.limits.memory_bytes = Mebibytes(options.memory_limit_mib);
  config.forward = true;
  config.snapshots.log_bytes = Mebibytes(options.snapshot_log_mib);
  config.snapshots.keep_bytes = Mebibytes(options.keep_log_mib);
  config.scrub_interval = std::chrono::seconds(options.scrub_seconds);
  config.core.limits.snapshot_rate = Mebibytes(options.snapshot_rate_mib);
  // Keep log files small, so that compaction frees disk space promptly: it can delete only whole files.
  if (options.snapshot_log_mib > 0) {
    config.wal.segment_bytes = std::clamp(config.snapshots.log_bytes / 4, Mebibytes(1), config.wal.segment_bytes);
  }
  return config;
}

}  // namespace

KvReplicaConfig ReplicaConfig(const Options& options) {
  return {.node = MakeNodeConfig(options),
          .watch_bytes = Mebibytes(options.watch_cache_mib),
          .idempotency = {options.idempotency_keys, options.idempotency_minutes * 60'000}};
}

}  // namespace raftly
