// Reads the records of a log file, and finds out whether it is corrupt. Works on bytes, and uses no files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/storage/wal/entry_offset_index.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/log_fragment.h"
#include "raft/storage/wal/wal.h"
#include "raft/storage/wal/wal_record.h"
#include "raftly/types.h"

namespace raftly::wal {

// How recovery reacts to corruption in the log.
enum class OnCorruption {
  kFail,  // It returns an error.
  // It notes the location for a repair (log_repair.h), and continues at the next offset where a record must begin:
  // after a record whose two sizes still agree, or at an offset that does not come from the damaged file.
  kCollect,
  // The same, but it continues at the next bytes that look like a record. They may be part of a command.
  kSearch,
};

// The contents of all log files that were read so far.
struct WalContents {
  HardState hard_state;
  LogPosition base;  // position before the first entry
  Entries entries;
  EntryOffsetIndex entry_offsets;

  // One description for each corrupt part of the log. Always empty with OnCorruption::kFail.
  // Corrupt parts split the log into intact pieces. The piece after the last corrupt part is stored in `base` and
  // `entries`, and the earlier pieces in `fragments`.
  std::vector<std::string> corrupt_ranges;
  std::vector<LogFragment> fragments;
  // Whether `base` holds the index and term of the entry just before `entries`. False if corruption has destroyed them.
  bool follows_base = true;
  // Whether `hard_state` is known to be up to date. False if a corrupt part of the log may hide a newer term or vote.
  bool has_hard_state = true;
  // Whether recovery has skipped bytes in which OnCorruption::kSearch might find more.
  bool has_skipped_bytes = false;

  LogPosition last() const { return entries.empty() ? base : entries.back().position(); }
  // Whether the index and term of the log's last entry are known. They may have been lost in a corrupt part of the log.
  bool has_last() const { return follows_base || !entries.empty(); }
  // Sets the index and term of the last entry if they were lost to corruption. Does nothing if they are known.
  // `position` comes from a second copy that the log stores, for example in the header of the next log file.
  void RestoreLast(LogPosition position);
  // Ends the current run of consecutive intact entries, by moving `base` and `entries` to a new element of `fragments`.
  void EndFragment();
  // Call this when reading reaches a corrupt part of the log. Any number of records may have been lost there.
  void AddCorruptRange(std::string description);
};

struct SegmentEnd {
  uint64_t end = 0;        // where the next record will be written
  uint64_t synced_to = 0;  // everything before this offset is known to have been synced
  std::optional<TornTail> torn_tail;
};

// Returns the header of a log file, or nullopt if it is corrupt or missing. The first log file, raft.wal, has none.
std::optional<SegmentHeader> ReadSegmentHeader(std::string_view bytes);

// Parses one log file and adds its records to `contents`. Returns DataLoss if a record that was synced to disk is now
// corrupt, or if a record has a valid checksum but invalid contents.
// - `path` is used in error messages.
// - `last` is true for the log's last file. Only that file may end with an interrupted write.
// - `on_corruption` may be set to kCollect or kSearch, to skip corrupt records instead of failing.
// - `known_end`, if not null, is the record of raft.end that refers to this file.
// - `end_is_exact` is true if both records of raft.end are intact, so that nothing after them was acknowledged.
absl::StatusOr<SegmentEnd> Recover(std::string_view bytes, const std::string& path, const WalOptions& options,
                                   bool last, WalContents& contents, OnCorruption on_corruption = OnCorruption::kFail,
                                   const LogEnd* known_end = nullptr, bool end_is_exact = false);

}  // namespace raftly::wal
