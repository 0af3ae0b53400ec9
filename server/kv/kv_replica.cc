#include "server/kv/kv_replica.h"

namespace raftly {

KvReplica::KvReplica(const KvReplicaConfig& config, const Environment& environment, EventLoop& watch_loop)
    : store_({}, config.watch_bytes),
      hub_(store_.changes(), watch_loop),
      observers_({&leaders_}),
      node_(config.node, environment, store_, &observers_),
      consensus_(node_, environment.loop),
      clock_(consensus_, store_, environment.loop, config.idempotency, {}, config.node.wal.delete_reserve_bytes),
      watch_monitor_(hub_, consensus_, store_, watch_loop),
      service_(consensus_, store_, leaders_) {}

absl::Status KvReplica::Start() {
  if (auto status = node_.Start(); !status.ok()) return status;
  clock_.Start();
  watch_monitor_.Start();
  return absl::OkStatus();
}

}  // namespace raftly
