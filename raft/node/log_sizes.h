// Tracks the size of the log in bytes, because SnapshotPolicy counts bytes while the core counts entries.
#pragma once

#include <cstdint>
#include <deque>

#include "raft/core/types.h"

namespace raftly {

class LogSizes {
 public:
  // To save memory, this class does not store the size of every entry, but one running total for about this many bytes
  // of log. The sizes that it computes can be off by about as much.
  static constexpr uint64_t kResolution = uint64_t{64} << 10;

  // Adds the size of newly written entries. Overwritten entries are not subtracted, because they remain on disk.
  void Append(const Entries& entries);
  void OnSnapshot(Index last_included);
  uint64_t bytes_since_snapshot() const { return total_ - snapshot_.total; }

  // Returns the last index that may be deleted from the log, or 0 if no entry may be deleted. Only entries that the
  // newest snapshot covers qualify, and about the last `keep_bytes` bytes of those are kept.
  Index CompactionPoint(uint64_t keep_bytes) const;
  void ForgetBefore(Index index);

 private:
  struct Sample {
    Index index;
    uint64_t total = 0;  // bytes appended up to and including the entry at `index`
  };

  std::deque<Sample> samples_;  // ordered by index
  uint64_t total_ = 0;
  // Where the newest snapshot ends: its last index, and the number of log bytes appended up to there.
  Sample snapshot_;
};

}  // namespace raftly
