#include "library/directory.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/machine/file_storage.h"
#include "raft/repair/new_cluster.h"

namespace raftly {

absl::Status CheckNotInterrupted(FileSystem& files, const std::string& directory) {
  const auto interrupted = InterruptedRestore(files, directory);
  if (!interrupted.ok() || !*interrupted) return interrupted.status();
  const std::string& backup = (*interrupted)->backup;
  return absl::FailedPreconditionError(absl::StrCat(directory, ": is incomplete; finish it by repeating ",
                                                    backup.empty() ? "RecoverAlone" : "Restore with " + backup));
}

absl::Status ClaimDirectory(FileSystem& files, const NodeOptions& options) {
  absl::Status status = CheckApplication(files, options.directory, options.application);
  if (status.ok()) status = CheckNotInterrupted(files, options.directory);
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
