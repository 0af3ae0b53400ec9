#include "library/directory.h"

#include <algorithm>

#include "raft/adapter/file_storage.h"
#include "raft/storage/data_directory.h"

namespace raftly {
namespace {

std::string MarkerOfNewState(const std::string& data_dir) { return StateDirectory(data_dir) + "/raftly-new"; }

}  // namespace

absl::Status ClaimDirectory(FileSystem& files, const NodeOptions& options) {
  absl::Status status = offline::CheckApplication(files, options.directory, options.application);
  if (status.ok()) status = offline::CheckNotInterrupted(files, options.directory, kLibraryNames);
  if (status.ok()) status = files.CheckOwner(options.directory, IsNodeFile);
  return status.ok() ? files.CreateDirectory(options.directory) : status;
}

absl::StatusOr<bool> HasStateFiles(FileSystem& files, const std::string& data_dir) {
  const auto names = files.List(StateDirectory(data_dir));
  if (absl::IsNotFound(names.status())) return false;
  if (!names.ok()) return names.status();
  // The directory may be the root of a file system.
  return std::ranges::any_of(
      *names, [](const std::string& name) { return !name.starts_with("raftly-") && name != "lost+found"; });
}

absl::Status ClaimState(FileSystem& files, const std::string& data_dir) {
  const auto own_files = offline::NodeFiles(files, data_dir);
  if (!own_files.ok() || !own_files->empty()) return own_files.status();
  const absl::StatusOr<bool> has_files = HasStateFiles(files, data_dir);
  if (!has_files.ok()) return has_files.status();
  if (*has_files && !files.Read(MarkerOfNewState(data_dir)).ok()) {
    return absl::FailedPreconditionError(
        StateDirectory(data_dir) +
        ": contains files, but the log is missing; to bootstrap a cluster from this data, call Adopt on one node; "
        "otherwise bring the log back, or join with an empty directory");
  }
  const absl::Status status = files.CreateDirectory(StateDirectory(data_dir));
  return status.ok() ? files.ReplaceAtomically(MarkerOfNewState(data_dir), "") : status;
}

absl::Status RemoveMarkerOfNewState(FileSystem& files, const std::string& data_dir) {
  return files.Remove(MarkerOfNewState(data_dir));
}

absl::StatusOr<std::unique_ptr<FileLock>> OpenState(const std::shared_ptr<FileSystem>& files,
                                                    const std::string& data_dir, RawStateMachine& machine) {
  const std::string directory = StateDirectory(data_dir);
  if (absl::Status status = files->CreateDirectory(directory); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<FileLock>> lock = files->Lock(directory);
  if (!lock.ok()) return lock.status();
  const absl::Status opened = machine.Open(NewFileStorage(files, directory, directory));
  if (opened.ok()) return lock;
  // Open may have missed its database. If the user now copies one here, it must not pass for the node's own files.
  if (!HasStateFiles(*files, data_dir).value_or(true)) RemoveMarkerOfNewState(*files, data_dir).IgnoreError();
  return opened;
}

}  // namespace raftly
