// Finds the files that make up a log, called segments, and reads the log from them. Does not change any file.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/storage/wal/wal_recovery.h"
#include "raftly/types.h"

namespace raftly::wal {

struct RecoveredSegment {
  std::string path;
  uint64_t sequence = 0;  // orders the segments; 0 for the first file, raft.wal
  // The index of the log's last entry after replaying all segments up to and including this one.
  Index last;
  uint64_t size = 0;  // size of the file, including preallocated space
  SegmentEnd recovery;
};

// A segment whose header is lost, so that its place in the log is unknown.
struct HeaderlessSegment {
  std::string path;
  std::string bytes;  // contents of the file, as far as they are readable
  uint64_t end = 0;   // where its records end, if raft.end shows that
};

// A part of a log file that the disk could not read.
struct UnreadableBlock {
  std::string path;
  uint64_t offset = 0;
  uint64_t size = 0;
};

struct RecoveredLog {
  WalContents contents;
  std::vector<RecoveredSegment> segments;  // the log's files, in order; at least one
  std::string last_bytes;                  // contents of the last segment's file
  // Set if `last_bytes` contains a batch from raft.end, which the file itself may lack.
  std::optional<LogEnd> copy;
  // Files left over from a crash, which the caller may delete. They are temporary segments, or segments of a log that
  // was discarded.
  std::vector<std::string> obsolete_files;
  // Log files whose header is lost. Always empty with OnCorruption::kFail.
  std::vector<HeaderlessSegment> headerless;
  std::vector<UnreadableBlock> unreadable;
  uint64_t next_sequence = 1;  // higher than the sequence number in any file of the directory
  // DataLoss if raft.end is missing or damaged, although the log has records.
  absl::Status end_damage;
  bool exists = false;  // there is at least one segment file, even if it is empty
};

std::string FirstSegmentPath(const std::string& directory);
std::string SegmentPath(const std::string& directory, Index first);
inline constexpr std::string_view kTemporarySuffix = ".tmp";

// Reads the whole log. Returns DataLoss if a durable record is corrupt or unreadable, a segment is missing, too short
// or has the wrong name, or there is no log although `options.must_exist` is set.
absl::StatusOr<RecoveredLog> RecoverLog(FileSystem& files, const std::string& directory, const WalOptions& options,
                                        OnCorruption on_corruption = OnCorruption::kFail);

}  // namespace raftly::wal
