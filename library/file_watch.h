// Reads files such as certificates and tokens again when they change, or when ReadNow is called.
//
//   FileWatch watch({{"the certificates of -tls-cert", {"node1.crt", "node1.key"}, [] { return ReadThem(); }}}, log,
//                   [](std::string error) { ... });
//   watch.Start();
//   watch.ReadNow();   // SIGHUP
//
// If a new file is invalid, logs a warning, and the node continues to use the previous contents.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "library/logging/log.h"
#include "raft/env/thread_loop.h"

namespace raftly {

class FileWatch {
 public:
  struct Files {
    std::string description;  // names these files in log messages
    std::vector<std::string> paths;
    // Reads the files. Returns whether their contents have changed, or an error if they are invalid. Runs on the thread
    // that watches the files.
    std::function<absl::StatusOr<bool>()> read;
    std::function<void()> after_check = [] {};  // runs on that thread once per second
  };

  // `log` must outlive this object. After files were read, `on_error` receives why some file is unusable, or an empty
  // string.
  FileWatch(
      std::vector<Files> files, const Logger& log,
      std::function<void(std::string)> on_error = [](const std::string&) {});
  ~FileWatch() { Stop(); }

  // Reads all files, which may have changed since the caller has read them, and starts checking for changes. Call once.
  void Start();
  // Reads all files, even if they have not changed. Callable from any thread.
  void ReadNow();
  // Stops watching. After this call, no file is read any more. Idempotent.
  void Stop() { loop_.Stop(); }

 private:
  struct Watched {
    Files files;
    // Fingerprint (inode, size, modification time) of the files when they were last loaded.
    std::string read;
    // The files' inodes, sizes and modification times at the previous check. Shows whether they are still changing.
    std::string seen;
    std::string error = {};  // why the files could not be used when they were last read
  };

  void CheckForChanges();
  void Read(Watched& watched) const;

  const Logger& log_;
  const std::function<void(std::string)> on_error_;
  std::vector<Watched> watched_;  // used only on the thread of loop_
  ThreadLoop loop_{"raftly-files"};
};

}  // namespace raftly
