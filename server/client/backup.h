// The commands `backup` and `verify` of raftly-client: download a snapshot of the cluster's state over HTTP, and check
// such a file.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/storage/snapshot_format.h"
#include "server/client/endpoints.h"

namespace raftly {

struct BackupReport {
  SnapshotHeader header;
  std::string cluster_id;  // empty if the snapshot contains none
  uint64_t bytes = 0;
  std::optional<uint32_t> format = {};  // of the keys; set only by VerifyBackup, for a backup of raftly-server
};

// Whether `path` is "-" or another name of this process's standard output, such as /dev/stdout.
bool IsStandardOutput(const std::string& path);

// Downloads a snapshot from the first node that provides one, checks it, and syncs it to `path`. Calls `progress` with
// the number of bytes written so far. Follows symbolic links.
//
// A regular file is replaced only by a complete backup, with mode 0600. Until then the data is kept in "<path>.part",
// which keeps out a second backup to `path`. Pipes, devices and standard output are written directly.
absl::StatusOr<BackupReport> TakeBackup(const client::Endpoints& endpoints, const std::string& path,
                                        const std::function<void(uint64_t)>& progress);

// Checks a downloaded snapshot. Returns DataLoss if the file is corrupt or incomplete; the error says at which offset.
absl::StatusOr<BackupReport> VerifyBackup(const std::string& path);

// Returns a text like "index 12, term 3, cluster …, 4567 bytes, format 1".
std::string Describe(const BackupReport& report);

}  // namespace raftly
