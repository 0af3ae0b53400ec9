// The commands `backup` and `verify` of raftly-client: download a snapshot of the cluster's state over HTTP, and check
// such a file.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/storage/snapshot_format.h"
#include "server/http/address.h"

namespace httplib {
class Client;
}

namespace raftly {

struct BackupReport {
  SnapshotHeader header;
  std::string cluster_id;  // empty if the snapshot contains none
  uint64_t bytes = 0;
  uint64_t resumed_at = 0;  // byte offset at which an interrupted download was resumed; 0 for a new download
};

// Downloads a snapshot from `server` to the file `path`, and checks it. Incomplete data is kept in "<path>.part", so
// that a later call can continue the download. Calls `progress` with the number of bytes written so far.
absl::StatusOr<BackupReport> TakeBackup(const Address& server, httplib::Client& client, const std::string& path,
                                        const std::function<void(uint64_t)>& progress);

// Checks a downloaded snapshot. Returns DataLoss if the file is corrupt or incomplete; the error says at which offset.
absl::StatusOr<BackupReport> VerifyBackup(const std::string& path);

// Returns a text like "index 12, term 3, cluster …, 4567 bytes".
std::string Describe(const BackupReport& report);

}  // namespace raftly
