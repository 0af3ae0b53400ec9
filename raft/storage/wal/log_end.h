// The file <data-dir>/raft.end records where the durable part of the log ends. A node writes it after each sync of the
// log, and acknowledges nothing before both are durable. So recovery knows that damage before that position is
// corruption, and that anything after it was never acknowledged.
//
//   file = slot slot
//   slot = crc:4  sequence:8  offset:8  record*  zeros      4096 bytes; crc of the 508 bytes after it
//
// The position is byte `offset` in log file number `sequence`. The records (wal_record.h) hold the node's term, its
// vote, and the index and term of its last entry, all as of that position.
// The slots are overwritten in turn, so one of them survives if a write fails, and updates need no disk space.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"

namespace raftly::wal {

inline constexpr uint64_t kLogEndSlotBytes = 4096;

struct LogEnd {
  uint64_t sequence = 0;  // identifies a log segment
  uint64_t offset = 0;    // so many bytes of that segment were durable
  std::string summary;    // the result of EncodeSummary
};

// The contents of raft.end, as recovery finds them.
struct RecordedEnd {
  std::optional<LogEnd> newest;  // the later one of the valid records, if there is any
  int slot = 0;                  // the slot that holds `newest`
  // DataLoss if a record is missing, corrupt or unreadable. The log may then have been acknowledged beyond `newest`.
  absl::Status damage;
};

std::string LogEndPath(const std::string& directory);
absl::StatusOr<RecordedEnd> ReadLogEnd(FileSystem& files, const std::string& directory);

class LogEndWriter {
 public:
  // Stores `end` durably in both slots. Creates the file if it is missing, and replaces it if it is damaged. Returns
  // ResourceExhausted if the disk is too full for that.
  static absl::StatusOr<LogEndWriter> Open(FileSystem& files, const std::string& directory, const LogEnd& end);

  // Stores `end` durably in place of the older record. After an error, the writer must not be used again.
  absl::Status Write(const LogEnd& end);
  absl::Status CheckStillAt(const std::string& path) { return file_->CheckStillAt(path); }

 private:
  LogEndWriter(std::unique_ptr<File> file, int newest_slot) : file_(std::move(file)), newest_slot_(newest_slot) {}

  std::unique_ptr<File> file_;
  int newest_slot_;
};

}  // namespace raftly::wal
