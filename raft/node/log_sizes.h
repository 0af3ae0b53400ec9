// Tracks the size of the log in bytes, because SnapshotPolicy counts bytes while the core counts entries.
#pragma once

#include <cstdint>
#include <deque>

#include "raft/core/types.h"

namespace raftly {

class LogSizes {
 public:
  // To save memory, the log's size is sampled only at intervals of about this many bytes. Results can be off by one
  // interval.
  static constexpr uint64_t kResolution = uint64_t{64} << 10;

  // Adds the size of newly written entries. Overwritten entries are not subtracted, because they remain on disk.
  void Append(const Entries& entries);
  void OnSnapshot(Index last_included);
  uint64_t bytes_since_snapshot() const { return total_ - snapshot_.total; }

  // Returns the index up to which the log can be compacted, or 0 if nothing can be compacted. The index lies about
  // `keep_bytes` before the last entry that the newest snapshot covers.
  Index CompactionPoint(uint64_t keep_bytes) const;
  void ForgetBefore(Index index);

 private:
  struct Sample {
    Index index;
    uint64_t total = 0;  // bytes appended up to and including the entry at `index`
  };

  std::deque<Sample> samples_;  // ordered by index
  uint64_t total_ = 0;
  // The index and the byte total at the last entry that the newest snapshot covers.
  Sample snapshot_;
};

}  // namespace raftly
