// The file system operations that logs and snapshots need. All of them block, so a node never calls them on its event
// loop.
//
// Errors:
//   NotFound, AlreadyExists, PermissionDenied
//   ResourceExhausted    the disk or a quota is full
//   FailedPrecondition   another process holds the lock
//   DataLoss             the disk cannot read a part of the file (EIO from Read or ReadPart)
//   Internal             everything else, for example EIO from a write
// Messages name the path and the cause.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace raftly {

// Turns a "disk full" error (ResourceExhausted) into Internal, so that callers do not retry. Use it for failures that a
// retry cannot fix even after space has been freed.
inline absl::Status PermanentError(const absl::Status& status) {
  return absl::IsResourceExhausted(status) ? absl::InternalError(status.message()) : status;
}

// A file that is open for writing at any offset.
class File {
 public:
  virtual ~File() = default;
  // Writes all of `data`. The data is durable only after Sync().
  // Never retry a failed WriteAt() or Sync(), because the kernel may have dropped unwritten data. For this reason, both
  // functions treat even a full disk as a permanent error and return Internal.
  virtual absl::Status WriteAt(uint64_t offset, std::string_view data) = 0;
  // Allocates disk space for the range [from, to), so that later writes there cannot fail because the disk is full. New
  // bytes read as zeros; old bytes in the range may be kept or zeroed. If there is no space, returns ResourceExhausted
  // and leaves the size of the file unchanged.
  virtual absl::Status Reserve(uint64_t from, uint64_t to) = 0;
  virtual absl::Status Truncate(uint64_t size) = 0;
  // Begins to write the range [from, to) to the disk, so that the next Sync takes less time. Sync reports any errors.
  virtual void RangeSync(uint64_t /*from*/, uint64_t /*to*/) {}
  // Makes all earlier writes durable. After an error the caller must not retry: the kernel may have dropped the
  // unwritten data, so a second Sync could succeed without it (Rebello et al., ATC'20).
  virtual absl::Status Sync() = 0;
  // Checks that a restarted process would find at `path` what was written to this file. Writes and syncs still succeed
  // after another program has deleted, renamed, replaced or shortened the file. This function then returns an error.
  virtual absl::Status CheckStillAt(const std::string& /*path*/) { return absl::OkStatus(); }
};

// The lock on a directory. Destroying this object releases the lock.
class FileLock {
 public:
  virtual ~FileLock() = default;
  // Returns an error if the locked directory is no longer at its path, or is no longer writable.
  virtual absl::Status CheckDirectory() const { return absl::OkStatus(); }
};

struct FileInfo {
  uint64_t size = 0;
  int64_t changed_ns = 0;  // when the file or its attributes last changed, as Unix time
  bool is_directory = false;

  bool operator==(const FileInfo&) const = default;
};

struct SpaceInfo {
  uint64_t free_bytes = 0;  // for a process without privileges
  uint64_t total_bytes = 0;
  uint64_t device = 0;  // equal for paths on the same file system
};

class FileSystem {
 public:
  virtual ~FileSystem() = default;

  // Creates a directory and its missing parents, durably. If the directory already exists, its parent is still synced,
  // because the process that created it may have crashed before syncing.
  virtual absl::Status CreateDirectory(const std::string& path) = 0;
  virtual absl::StatusOr<std::string> Read(const std::string& path) = 0;
  // Returns `size` bytes of a file, beginning at `offset`. Returns fewer bytes, or none, at the end of the file.
  virtual absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) = 0;
  // Describes a file without opening it. Returns PermissionDenied if this process may not read the file.
  // A file system that no other program can change, such as a simulated one, may return Unimplemented. A node then does
  // not monitor its files (raft/repair/storage_monitor.h).
  virtual absl::StatusOr<FileInfo> Stat(const std::string& /*path*/) { return absl::UnimplementedError("stat"); }
  // Describes the disk that holds `path`.
  virtual absl::StatusOr<SpaceInfo> Space(const std::string& /*path*/) { return absl::UnimplementedError("space"); }
  // Asks the operating system to forget its cached copy of a file, so that the next read reaches the disk. macOS
  // offers no way to do that.
  virtual void DropCache(const std::string& /*path*/) {}
  // Makes sure that overwriting a future file of the directory needs no free space. Returns false if that is
  // impossible.
  virtual bool DisableCopyOnWrite(const std::string& /*directory*/) { return true; }
  // Returns the names in a directory, sorted, without "." and "..".
  virtual absl::StatusOr<std::vector<std::string>> List(const std::string& directory) = 0;
  // Opens a file, and creates it if it is missing. The name of a new file is durable only after SyncDirectory.
  virtual absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) = 0;
  // Replaces the contents of a file, durably. After a crash it has either the old or the new contents.
  virtual absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) = 0;
  // Renames a file within its directory, atomically. Replaces `to` if it exists. Durable only after SyncDirectory.
  virtual absl::Status Rename(const std::string& from, const std::string& to) = 0;
  // Deletes a file. Returns OK if there is none. Durable only after SyncDirectory.
  virtual absl::Status Remove(const std::string& path) = 0;
  virtual absl::Status SyncDirectory(const std::string& path) = 0;
  // Returns PermissionDenied if root runs this process, and an entry of the directory that `matters` belongs to another
  // user. That user could not read the files that root creates. The name "." stands for the directory itself.
  virtual absl::Status CheckOwner(const std::string& /*directory*/, bool (* /*matters*/)(std::string_view name)) {
    return absl::OkStatus();
  }
  // Locks a directory exclusively. Fails if any process, including this one, already holds the lock. The lock is on the
  // directory itself. A lock file would be less safe: if someone deleted it, a second process could take the lock.
  virtual absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) = 0;
};

// Returns an error if a file is missing, may not be read, or has fewer than `min_size` bytes.
inline absl::Status CheckFileSize(FileSystem& files, const std::string& path, uint64_t min_size) {
  const absl::StatusOr<FileInfo> info = files.Stat(path);
  if (absl::IsNotFound(info.status()) || absl::IsPermissionDenied(info.status())) return info.status();
  if (info.ok() && info->size < min_size) return absl::DataLossError(path + ": was shortened by another program");
  return absl::OkStatus();
}

}  // namespace raftly
