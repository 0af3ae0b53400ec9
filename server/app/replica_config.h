// Translates the flags into the configuration of this node's replica of the key-value store.
#pragma once

#include "server/app/config/options.h"
#include "server/kv/kv_replica.h"

namespace raftly {

// Returns the flags that the library has too.
NodeOptions NodeOptionsOf(const Options& options);
// Builds the replica's configuration from the flags. The result includes new random ids for the cluster and the data
// directory, which the node uses only if its data directory is new.
KvReplicaConfig ReplicaConfig(const Options& options);

}  // namespace raftly
