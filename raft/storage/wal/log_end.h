// The file <data-dir>/raft.end records where the durable part of the log ends. A node writes it for each batch, and
// acknowledges nothing before both are durable. So recovery knows that damage before that position is corruption, and
// that anything after it was never acknowledged.
//
//   file = slot slot                                                            32 KiB each
//   slot = head copy anything
//   head = crc:4  sequence:8  offset:8  copy_size:4  copy_crc:4  record*  zeros      512 bytes; crc of the 508 after it
//   copy = size:4  record*  batch                                                    empty if copy_size is 0
//
// The position is byte `offset` in log file number `sequence`. The records (wal_record.h) hold the node's term, its
// vote, and the index and term of its last entry, all as of that position.
//
// A head is written only when the log is durable up to its position. A small batch need not wait for that: its slot
// has the head of the previous batch, and a copy of the new one, with the records as of its end. Recovery puts an
// intact copy back into the log. It ignores any other copy, because a power failure may have torn it.
//
// The slots are overwritten in turn, so one of them survives if a write fails, and updates need no disk space.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"

namespace raftly::wal {

inline constexpr uint64_t kLogEndSlotBytes = 32 << 10;
// A head fills one disk sector, so a disk writes it completely or not at all.
inline constexpr uint64_t kLogEndHeadBytes = 512;
// The largest batch that fits into a slot, after the head and the batch's records.
inline constexpr uint64_t kMaxCopiedBatchBytes = kLogEndSlotBytes - 3 * kLogEndHeadBytes;

struct LogEnd {
  uint64_t sequence = 0;   // identifies a log segment
  uint64_t offset = 0;     // so many bytes of that segment were durable
  std::string summary;     // the result of EncodeSummary
  std::string batch = {};  // a copy of the bytes before `offset`, if the segment itself may lack them
  std::string summary_before_batch = {};
};

// The size and checksum of a torn or damaged copy, from the intact head of its slot.
struct LostCopy {
  uint32_t size = 0;
  uint32_t checksum = 0;

  // Whether it was the copy of `end.summary` and `end.batch`.
  bool Matches(const LogEnd& end) const;
};

// The contents of raft.end, as recovery finds them.
struct RecordedEnd {
  std::optional<LogEnd> newest;  // the later one of the valid records, if there is any
  int slot = 0;                  // the slot that holds `newest`
  // DataLoss if a record is missing, corrupt or unreadable. The log may then have been acknowledged beyond `newest`.
  absl::Status damage;
  std::vector<LostCopy> lost_copies = {};
};

std::string LogEndPath(const std::string& directory);
absl::StatusOr<RecordedEnd> ReadLogEnd(FileSystem& files, const std::string& directory);
// The same, but syncs the file and bypasses the cache. After a kill or a failed sync, the cache can show a record that
// the disk lacks. Use this before a step that destroys what the older record describes.
absl::StatusOr<RecordedEnd> ReadDurableLogEnd(FileSystem& files, const std::string& directory);

class LogEndWriter {
 public:
  // Stores `end` durably in both slots. Creates the file if it is missing, and replaces it if it is damaged. Returns
  // ResourceExhausted if the disk is too full for that.
  static absl::StatusOr<LogEndWriter> Open(FileSystem& files, const std::string& directory, const LogEnd& end);

  // Stores `end` durably in place of the older record. After an error, the writer must not be used again.
  absl::Status Write(const LogEnd& end);
  // The same in two steps, for an end whose batch is not durable in the log yet. Only the second step waits for the
  // disk. Requires: `end.batch` begins at the previous end, and has at most kMaxCopiedBatchBytes.
  absl::Status BeginWrite(LogEnd end);
  absl::Status FinishWrite() { return file_->Sync(); }
  absl::Status CheckStillAt(const std::string& path) { return file_->CheckStillAt(path); }

 private:
  LogEndWriter(std::unique_ptr<File> file, int newest_slot) : file_(std::move(file)), newest_slot_(newest_slot) {}

  std::unique_ptr<File> file_;
  int newest_slot_;
  LogEnd newest_;
};

}  // namespace raftly::wal
