// Implements raftly-server -restore: creates the data directory of a new one-node cluster from a backup.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "raft/core/types.h"
#include "raft/env/files.h"
#include "raft/node/node_identity.h"

namespace raftly {

// Creates the data directory `directory` from the file `backup`. The restored cluster gets the new id
// `fresh.cluster_id`, so that its nodes cannot mix with those of the original cluster. Returns AlreadyExists if the
// directory is not empty. Returns DataLoss, before creating anything, if the backup is corrupt or incomplete.
absl::Status RestoreBackup(FileSystem& files, const std::string& backup, const std::string& directory,
                           const NodeId& self, const FreshIds& fresh);

}  // namespace raftly
