// Copies a snapshot file into a backup.
#pragma once

#include <istream>
#include <string>

#include "absl/functional/function_ref.h"
#include "raft/env/files.h"

namespace raftly {

// Verifies `snapshot` while it copies it, and makes the backup durable. After an error, a file at `path` is unchanged.
// Gives up with Cancelled when `is_wanted` returns false.
absl::Status WriteBackup(FileSystem& files, std::istream& snapshot, const std::string& path,
                         absl::FunctionRef<bool()> is_wanted);

}  // namespace raftly
