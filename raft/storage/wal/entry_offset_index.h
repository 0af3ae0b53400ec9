// Finds a log entry on disk by its index. To save memory, only some file offsets are stored: one about every 16 KiB,
// and one for the first entry after each log truncation. A reader scans forward from the nearest stored offset.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "raftly/types.h"

namespace raftly::wal {

class EntryOffsetIndex {
 public:
  struct Location {
    Index index;
    uint64_t sequence = 0;  // sequence number of the log segment
    uint64_t offset = 0;    // where the entry's record begins in the segment's file

    bool operator==(const Location&) const = default;
  };
  // The byte range in the log files that holds the entries from `begin` up to, but not including, `end`. If `end` is
  // unset, the range extends to the end of the log.
  //
  // Entries that were truncated from the log remain in the files. So the range may also contain obsolete entries whose
  // indexes lie beyond its end, which readers must skip.
  struct LocationRange {
    Location begin;
    std::optional<Location> end;
  };

  // Must be called when the log continues in another segment. Later calls of Add refer to that segment.
  void StartSegment(uint64_t sequence) { sequence_ = sequence; }
  // Records that the entry `index` is stored at `offset`. If the entry overwrites an existing one, the old locations
  // from `index` on are discarded.
  void Add(Index index, uint64_t offset);
  void DropBefore(uint64_t sequence);
  void Clear() { locations_.clear(); }

  // Returns the part of the log files that contains the entry at `index`. Returns nullopt if the log is empty or begins
  // after `index`.
  std::optional<LocationRange> Find(Index index) const;

 private:
  std::deque<Location> locations_;  // sorted by log index, which is also their order on disk
  uint64_t sequence_ = 0;
  Index last_;
};

}  // namespace raftly::wal
