// Which files in a data directory belong to the node. It ignores all others, such as lost+found or a backup.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "raft/env/files.h"

namespace raftly {

// Whether a node stores its log, a snapshot or its identity in a file of this name.
bool IsNodeFile(std::string_view name);

// Like FileSystem::Lock, but refuses root if the node's files belong to another user.
absl::StatusOr<std::unique_ptr<FileLock>> LockDataDirectory(FileSystem& files, const std::string& directory);

}  // namespace raftly
