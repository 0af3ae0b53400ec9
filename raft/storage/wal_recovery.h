// Reads the records of a log file, and finds out whether it is corrupt. Works on bytes, and uses no files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/core/types.h"
#include "raft/storage/entry_offset_index.h"
#include "raft/storage/wal.h"
#include "raft/storage/wal_record.h"

namespace raftly::wal {

// A part of a log file that was durable and is now unreadable. It extends from a corrupt record to the point where
// parsing can resume, or to the end of the file.
struct CorruptRange {
  std::string path;
  uint64_t offset = 0;
  uint64_t end = 0;
  // Which record of the file is corrupt, counting from 1. Records in earlier corrupt ranges are not counted.
  uint64_t record = 0;

  bool operator==(const CorruptRange&) const = default;
};

// How recovery handles a corrupt durable record. kFail returns an error. kCollect skips the corrupt range and
// records it for a later repair (log_repair.h).
enum class OnCorruption { kFail, kCollect };

// The contents of all log files that were read so far.
struct WalContents {
  HardState hard_state;
  LogPosition base;  // position before the first entry
  Entries entries;   // consecutive entries
  EntryOffsetIndex entry_offsets;

  // The corrupt parts of the log; empty unless OnCorruption is kCollect.
  std::vector<CorruptRange> corrupt_ranges;
  // True if `entries` starts directly after `base`. False if recovery skipped a corrupt part of the log: `entries` then
  // holds only the entries after the last such part.
  bool follows_base = true;
  // The intact entries that precede the first corrupt part of the log. Used only if `follows_base` is false.
  Entries entries_before;
  // Whether `hard_state` is known to be up to date. False if a corrupt part of the log may hide a newer term or vote.
  bool has_hard_state = true;

  LogPosition last() const { return entries.empty() ? base : entries.back().position(); }
  // Whether the log read so far could end at the given position. Always true if corruption hides the log's end. Used to
  // detect a gap between two log files.
  bool MayEndAt(LogPosition previous) const { return (!follows_base && entries.empty()) || previous == last(); }
};

struct SegmentEnd {
  uint64_t end = 0;        // where the next record will be written
  uint64_t synced_to = 0;  // everything before this offset is known to have been synced
  // False if the file's last records are not followed by a marker that confirms they are durable (see Wal::Seal).
  bool sealed = true;
  std::optional<TornTail> torn_tail;
};

// Returns the header of a log file, or nullopt if it is corrupt or missing. The first log file, raft.wal, has none.
std::optional<SegmentHeader> ReadSegmentHeader(std::string_view bytes);

// Adds the records of one log file to `contents`. `last` tells whether this is the log's last file, the only one that
// may end with an interrupted write. `path` is used in error messages. Returns DataLoss if a durable record is corrupt,
// or if a record has a valid checksum but invalid contents.
//
// With OnCorruption::kCollect, corrupt records are skipped instead, provided that parsing can resume later in this file
// or in the next one.
absl::StatusOr<SegmentEnd> Recover(std::string_view bytes, const std::string& path, const WalOptions& options,
                                   bool last, WalContents& contents, OnCorruption on_corruption = OnCorruption::kFail);

}  // namespace raftly::wal
