// Translates the flags into the configuration of this node's replica of the key-value store.
#pragma once

#include "server/admin/options.h"
#include "server/kv/kv_replica.h"

namespace raftly {

// Each call generates new random ids for the cluster and the data directory. The node uses them only if its data
// directory is new.
KvReplicaConfig ReplicaConfig(const Options& options);

}  // namespace raftly
