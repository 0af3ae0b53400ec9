// Writes a snapshot of a running node into a backup.
#pragma once

#include <string>

#include "absl/functional/function_ref.h"
#include "raft/env/files.h"
#include "raft/node/raft_node.h"

namespace raftly {

// Streams the state of `node` into a durable backup, and blocks meanwhile. After an error, a file at `path` is
// unchanged. Gives up with Cancelled when `is_wanted` returns false, and with ResourceExhausted before a disk is full.
absl::Status WriteBackup(FileSystem& files, RaftNode& node, const std::string& path,
                         absl::FunctionRef<bool()> is_wanted);

}  // namespace raftly
