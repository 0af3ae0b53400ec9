// Reports what a data directory contains and what is corrupt, without changing it (raftly-server -inspect, -recover).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raft/storage/wal/wal.h"
#include "raftly/types.h"

namespace raftly {

struct SnapshotReport {
  LogPosition last_included;
  uint64_t bytes = 0;
  absl::Status status;    // DataLoss if the snapshot is corrupt
  bool has_state = true;  // see SnapshotHeader
};

struct DirectoryReport {
  std::optional<Identity> identity;
  absl::Status identity_status;  // DataLoss if the identity file is corrupt

  bool has_log = false;  // there is a log, and it is not empty
  size_t segments = 0;
  uint64_t file_bytes = 0;  // total size of the log files, including preallocated space
  uint64_t log_bytes = 0;   // total size of the log's records
  // DataLoss if the log is corrupt. Then the other fields about the log are empty.
  absl::Status log_status;
  // Set only if the log is corrupt. Describes which entries a repair would have to fetch from peers. Holds an error if
  // peers cannot repair the log.
  absl::StatusOr<std::string> repair = std::string();
  HardState hard_state;
  LogPosition base;  // position before the first entry in `entries`
  Entries entries;
  std::vector<SnapshotReport> snapshots;  // oldest first
  std::optional<TornTail> torn_tail;
  absl::Status end_damage;                       // DataLoss if raft.end is missing or damaged
  std::optional<std::string> cluster_id_in_log;  // the cluster id that the log or a snapshot contains, if any
  // The latest cluster membership in the log. If the log contains none, it comes from the newest intact snapshot.
  std::optional<Members> members_in_log = {};

  bool lost_log() const { return (identity || !identity_status.ok()) && !has_log && log_status.ok(); }
};

// Reports the contents of a data directory without locking it. If a node is writing there, the last log record may
// therefore appear incomplete.
// Returns NotFound if the directory does not exist, or contains neither an identity file nor a log.
absl::StatusOr<DirectoryReport> InspectDataDirectory(FileSystem& files, const std::string& directory);

}  // namespace raftly
