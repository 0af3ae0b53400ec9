#include "raft/storage/data_directory.h"

namespace raftly {

bool IsNodeFile(std::string_view name) {
  return name == "identity" || name == "addresses" || name.starts_with("raft.end") || name.starts_with("raft.wal") ||
         name.starts_with("raft-0000") || name.starts_with("snapshot-0000") || name == "snapshot.reserve" ||
         name == "snapshot.loading";
}

absl::StatusOr<std::unique_ptr<FileLock>> LockDataDirectory(FileSystem& files, const std::string& directory) {
  if (absl::Status status = files.CheckOwner(directory, IsNodeFile); !status.ok()) return status;
  return files.Lock(directory);
}

}  // namespace raftly
