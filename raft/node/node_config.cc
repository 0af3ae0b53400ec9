#include "raft/node/node_config.h"

#include <algorithm>
#include <random>

namespace raftly {

NodeConfig WithDefaults(NodeConfig config, uint64_t seed) {
  std::mt19937_64 random(seed);
  if (config.fresh_ids.incarnation.empty()) {
    const uint64_t high = random();
    config.fresh_ids.incarnation = UniqueId(high, random());
  }
  // Draw a random id for this run of the node. Use only 52 bits, because JSON readers may round integers above 2^53.
  if (config.fresh_ids.run_id == 0) config.fresh_ids.run_id = 1 + (random() >> 12);
  if (config.draws_cluster_id && config.fresh_ids.cluster_id.empty()) {
    const uint64_t high = random();
    config.fresh_ids.cluster_id = UniqueId(high, random());
  }
  if (config.members_may_change) config.core.parse_configuration = DecodeConfiguration;
  config.core.limits.bytes_per_chunk =
      std::min<uint64_t>(config.core.limits.bytes_per_chunk, config.snapshots.chunk_bytes);
  return config;
}

}  // namespace raftly
