// Tracks the size of the log in bytes, because SnapshotPolicy counts bytes while the core counts entries.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "raftly/types.h"

namespace raftly {

class LogSizes {
 public:
  LogSizes() = default;
  // Uses a finer resolution than kResolution, unless `resolution` is 0.
  explicit LogSizes(uint64_t resolution)
      : resolution_(resolution == 0 ? kResolution : std::min(resolution, kResolution)) {}

  // The precision of this class's results, in bytes. To save memory, the log's size is not recorded after every entry,
  // but only when it has grown by about this much.
  static constexpr uint64_t kResolution = uint64_t{64} << 10;

  // Adds the size of newly written entries. Overwritten entries are not subtracted, because they remain on disk.
  void Append(const Entries& entries);
  void OnSnapshot(Index last_included);
  uint64_t bytes_since_snapshot() const { return total_ - snapshot_.total; }
  uint64_t BytesAfter(Index index) const;

  // Returns the last index that compaction may delete, or 0 if there is none. Of the entries that the newest snapshot
  // covers, roughly the last `keep_bytes` bytes are kept.
  Index CompactionPoint(uint64_t keep_bytes) const;
  void ForgetBefore(Index index);

 private:
  struct Sample {
    Index index;
    uint64_t total = 0;  // bytes appended up to and including the entry at `index`
  };

  std::deque<Sample> samples_;  // ordered by index
  uint64_t resolution_ = kResolution;
  uint64_t total_ = 0;
  // Where the newest snapshot ends: its last index, and the number of log bytes appended up to there.
  Sample snapshot_;
};

}  // namespace raftly
