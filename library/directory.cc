#include "library/directory.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/machine/file_storage.h"
#include "raft/repair/application_file.h"
#include "raft/repair/new_cluster.h"

namespace raftly {

absl::Status CheckApplication(FileSystem& files, const NodeOptions& options) {
  const std::string& directory = options.directory;
  const absl::StatusOr<std::optional<std::string>> owner = ReadApplication(files, directory);
  if (!owner.ok()) return owner.status();
  if (*owner == options.application) return absl::OkStatus();
  if (*owner) {
    return absl::FailedPreconditionError(absl::StrCat(directory, ": belongs to the application \"", **owner,
                                                      "\", not to \"", options.application, "\""));
  }
  const auto paths = NodeFiles(files, directory);
  if (!paths.ok()) return paths.status();
  const auto interrupted = InterruptedRestore(files, directory);
  if (!interrupted.ok()) return interrupted.status();
  if (paths->empty() && !*interrupted) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(directory, ": belongs to raftly-server, not to \"",
                                                    options.application, "\", because it has a node's data but no ",
                                                    ApplicationPath(directory)));
}

absl::Status CheckNotInterrupted(FileSystem& files, const std::string& directory) {
  const auto interrupted = InterruptedRestore(files, directory);
  if (!interrupted.ok() || !*interrupted) return interrupted.status();
  const std::string& backup = (*interrupted)->backup;
  return absl::FailedPreconditionError(absl::StrCat(directory, ": is incomplete; finish it by repeating ",
                                                    backup.empty() ? "RecoverAlone" : "Restore with " + backup));
}

absl::Status ClaimDirectory(FileSystem& files, const NodeOptions& options) {
  absl::Status status = CheckApplication(files, options);
  if (status.ok()) status = CheckNotInterrupted(files, options.directory);
  if (status.ok()) status = files.CreateDirectory(options.directory);
  if (!status.ok()) return status;
  // An earlier process may have crashed before the file's name was durable.
  if (files.Read(ApplicationPath(options.directory)).ok()) return files.SyncDirectory(options.directory);
  return WriteApplication(files, options.directory, options.application);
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
