#include "library/directory.h"

#include <utility>

#include "raft/machine/file_storage.h"
#include "raft/storage/data_directory.h"

namespace raftly {

absl::Status ClaimDirectory(FileSystem& files, const NodeOptions& options) {
  absl::Status status = offline::CheckApplication(files, options.directory, options.application);
  if (status.ok()) status = offline::CheckNotInterrupted(files, options.directory, kLibraryNames);
  if (status.ok()) status = files.CheckOwner(options.directory, IsNodeFile);
  return status.ok() ? files.CreateDirectory(options.directory) : status;
}

absl::StatusOr<std::unique_ptr<FileLock>> OpenState(std::shared_ptr<FileSystem> files, const std::string& data_dir,
                                                    RawStateMachine& machine) {
  const std::string directory = StateDirectory(data_dir);
  if (absl::Status status = files->CreateDirectory(directory); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<FileLock>> lock = files->Lock(directory);
  if (!lock.ok()) return lock.status();
  const absl::Status opened = machine.Open(NewFileStorage(std::move(files), directory, directory));
  if (!opened.ok()) return opened;
  return lock;
}

}  // namespace raftly
