// Notices within a second that another program has taken away a part of the node's storage. The node would not notice
// by itself, because writes to an open file succeed even if a restarted node could no longer find that file.
//
//   what is lost                                              reaction
//   the data directory (deleted, renamed, replaced,           The node stops with StorageLostError. It creates no new
//   unmounted, hidden by a mount, read-only)                  directory, because that might be on the wrong disk.
//   a log file or a snapshot (deleted, replaced, shortened)   A new snapshot replaces it (integrity.h).
//   the identity file or raft.end                             The node writes the file again.
//
// A check costs a few system calls per file. Reading and verifying all bytes is the task of the Scrubber.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "raft/env/environment.h"
#include "raft/state/disk_writer.h"
#include "raft/state/observer.h"
#include "raft/state/snapshots.h"
#include "raft/storage/identity.h"

namespace raftly {

class StorageMonitor : public std::enable_shared_from_this<StorageMonitor> {
 public:
  static constexpr Duration kInterval = std::chrono::milliseconds(250);

  // These functions may be called on any thread.
  struct Callbacks {
    CorruptionHandler corrupt;
    std::function<void()> save_identity;  // writes the identity file again
  };

  StorageMonitor(Environment environment, std::string directory, Identity identity,
                 const std::shared_ptr<DiskWriter>& log, std::shared_ptr<Snapshots> snapshots, Callbacks callbacks)
      : environment_(environment),
        directory_(std::move(directory)),
        identity_(std::move(identity)),
        log_(log),
        snapshots_(std::move(snapshots)),
        callbacks_(std::move(callbacks)) {}

  // Checks the storage regularly, until the log is closed or has failed, or this object is destroyed.
  void Start();

 private:
  void CheckLog();
  void CheckOtherFiles();
  absl::Status CheckIdentityFile();

  const Environment environment_;
  const std::string directory_;
  const Identity identity_;
  // A weak pointer, so that this object does not keep the log open. That would keep the data directory locked.
  const std::weak_ptr<DiskWriter> log_;
  const std::shared_ptr<Snapshots> snapshots_;
  const Callbacks callbacks_;
  std::atomic<bool> checking_other_files_ = false;

  // The following fields are used only on the snapshots executor.
  std::optional<FileInfo> intact_identity_;  // the identity file when it was last read and found intact
  bool identity_lost_ = false;
};

}  // namespace raftly
