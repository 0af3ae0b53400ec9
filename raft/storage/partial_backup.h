// The temporary file of a backup, which only one backup at a time can have.
#pragma once

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/storage/identity.h"

namespace raftly {

inline absl::Status BackupIsRunningError(const std::string& backup) {
  return absl::FailedPreconditionError(backup + ": another backup to this file is running");
}

// Owns the file "<backup>.part". Write the backup to path(), and rename it while this object exists. The destructor
// deletes the file unless it was renamed.
class PartialBackup {
 public:
  // Creates the file, or empties one that an interrupted backup has left. Returns FailedPrecondition if another backup
  // to the same file is running, or if the file would be in a data directory.
  static absl::StatusOr<std::unique_ptr<PartialBackup>> Create(const std::string& backup) {
    const std::filesystem::path directory = std::filesystem::path(backup).parent_path() / ".";
    if (IsDataDirectory(directory))
      return absl::FailedPreconditionError(backup + ": is in the data directory of a node; choose another directory");
    std::unique_ptr<PartialBackup> part(new PartialBackup(backup + ".part"));
    if (part->fd_ < 0) return part->WriteError();
    const bool locked = flock(part->fd_, LOCK_EX | LOCK_NB) == 0;
    if (!locked && errno != EWOULDBLOCK) return part->WriteError();
    // The other backup may have renamed the file between our open and our lock. The file is then its result.
    if (!locked || !part->IsStillAtPath()) return BackupIsRunningError(backup);
    part->owned_ = true;
    // Ignore an error, because some file systems have no permissions.
    fchmod(part->fd_, 0600);
    if (ftruncate(part->fd_, 0) != 0) return part->WriteError();
    return part;
  }

  PartialBackup(const PartialBackup&) = delete;
  PartialBackup& operator=(const PartialBackup&) = delete;
  ~PartialBackup() {
    if (owned_ && IsStillAtPath()) unlink(path_.c_str());
    if (fd_ >= 0) close(fd_);
  }

  const std::string& path() const { return path_; }
  int fd() const { return fd_; }  // open for appending

  // Returns an error if somebody has deleted the file. The file at path() may then be that of another backup.
  absl::Status CheckStillOurs() const {
    return IsStillAtPath() ? absl::OkStatus() : absl::AbortedError(path_ + ": was deleted during the backup");
  }

 private:
  explicit PartialBackup(std::string name)
      : path_(std::move(name)),
        fd_(open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600)) {}

  static bool IsDataDirectory(const std::string& directory) {
    std::error_code error;
    return std::filesystem::is_regular_file(IdentityPath(directory), error);
  }

  bool IsStillAtPath() const {
    struct stat opened = {}, named = {};
    return fstat(fd_, &opened) == 0 && lstat(path_.c_str(), &named) == 0 && opened.st_dev == named.st_dev &&
           opened.st_ino == named.st_ino;
  }

  absl::Status WriteError() const {
    const std::string why = std::generic_category().message(errno);
    return absl::InternalError(path_ + ": cannot be written: " + why);
  }

  const std::string path_;
  const int fd_;
  bool owned_ = false;
};

}  // namespace raftly
