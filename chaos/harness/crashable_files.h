// Simulates power failures on real files: all data that was not synced is lost.
//
//   CrashableFiles files(NewPosixFileSystem());
//   files.CutPower();        // from now on, every write and sync fails
//   ... end the process ...
//   files.RestorePower();    // every file has its last synced contents again
//
// Killing a process is not enough for such a test, because the kernel keeps the data that a dead process wrote. So this
// class remembers the last synced contents of each file and restores them.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "raft/env/files.h"

namespace raftly {

// A file system that can lose its unsynced data. Thread-safe. Creating, renaming or removing a file is durable
// immediately, without a sync of the directory.
class CrashableFiles : public FileSystem {
 public:
  explicit CrashableFiles(std::unique_ptr<FileSystem> real) : real_(std::move(real)) {}

  // Makes every write and sync fail until RestorePower is called.
  void CutPower();
  // Restores the last synced contents of every file. No file may be open. Returns the first error.
  absl::Status RestorePower();

  absl::Status CreateDirectory(const std::string& path) override { return real_->CreateDirectory(path); }
  absl::StatusOr<std::string> Read(const std::string& path) override { return real_->Read(path); }
  absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
    return real_->ReadPart(path, offset, size);
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& directory) override {
    return real_->List(directory);
  }
  // Opens a file. Whatever it already contains is treated as synced, and so survives CutPower.
  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status Remove(const std::string& path) override;
  absl::Status SyncDirectory(const std::string& path) override { return real_->SyncDirectory(path); }
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override { return real_->Lock(path); }

 private:
  class OpenFile;

  struct Change {
    uint64_t offset = 0;
    std::string data;
    bool resize = false;  // true: set the file's size to `offset`; false: write `data` at `offset`
  };
  struct Image {
    std::string synced;
    std::vector<Change> unsynced;
  };
  static void Apply(std::string& bytes, const Change& change);

  const std::unique_ptr<FileSystem> real_;
  Mutex mutex_;
  bool power_ ABSL_GUARDED_BY(mutex_) = true;
  std::map<std::string, Image> images_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
