#include "server/app/replica_config.h"

#include "library/host.h"
#include "server/app/offline/addresses.h"

namespace raftly {

NodeOptions NodeOptionsOf(const Options& options) {
  NodeOptions node{.id = options.id,
                   .directory = options.data_dir,
                   .application = "raftly/kv",  // no user of the library can choose a name with a slash
                   .join = options.join.has_value(),
                   .initial_cluster_state = options.initial_cluster_state,
                   .listen_address = ToString(GrpcListenAddress(options)),
                   .election_timeout = options.timings.election_timeout,
                   .heartbeat = options.timings.heartbeat,
                   .snapshot_log_bytes = Mebibytes(options.snapshot_log_mib),
                   .keep_log_bytes = Mebibytes(options.keep_log_mib),
                   .log_cache_bytes = Mebibytes(options.log_cache_mib),
                   .reserve_bytes = Mebibytes(options.reserve_mib),
                   .scrub_interval = std::chrono::seconds(options.scrub_seconds)};
  for (const auto& [id, address] : options.peers) node.members.emplace(id, ToString(address));
  return node;
}

KvReplicaConfig ReplicaConfig(const Options& options) {
  NodeConfig node = MakeNodeConfig(NodeOptionsOf(options));
  // The server's members have HTTP addresses too.
  if (!options.join && options.restore.empty()) node.first_members = FirstMembers(options);
  std::erase_if(node.first_members,
                [&](const auto& one) { return one.first != options.id && !options.peers.contains(one.first); });
  node.core.protections.pre_vote = options.pre_vote;
  node.limits.memory_bytes = Mebibytes(options.memory_limit_mib);
  node.core.limits.snapshot_rate = Mebibytes(options.snapshot_rate_mib);
  return {.node = std::move(node),
          .watch_bytes = Mebibytes(options.watch_cache_mib),
          .idempotency = {options.idempotency_keys, options.idempotency_minutes * 60'000}};
}

}  // namespace raftly
