// Settings for snapshots: when a node takes one, and how fast it writes and sends it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "raft/core/time.h"

namespace raftly {

struct SnapshotPolicy {
  // The node takes a snapshot when the log has grown by this many bytes since the last one. 0: no automatic snapshots.
  uint64_t log_bytes = 0;
  uint64_t keep_bytes = 0;  // how many bytes of the log are kept after a snapshot, for followers that lag slightly
  // A snapshot copies the state in slices of this size. No entries are applied while a slice is read.
  size_t slice_bytes = size_t{256} << 10;
  // Slows down taking a snapshot while clients write. After each slice of slice_bytes, copying pauses for
  // min(pause_factor × time spent on the slice, max_pause).
  int pause_factor = 20;
  Duration max_pause = std::chrono::milliseconds(250);
  uint64_t chunk_bytes = uint64_t{1} << 20;   // the maximum number of snapshot bytes in one message
  Duration retry = std::chrono::seconds(10);  // pause after a failed attempt to take a snapshot
};

// Whether to take a snapshot now. `idle` means that no client is waiting for a write. A busy node lets the log grow
// twice as much as an idle node before it takes the snapshot.
inline bool IsSnapshotDue(const SnapshotPolicy& policy, uint64_t bytes_since_snapshot, bool idle) {
  return policy.log_bytes > 0 && bytes_since_snapshot >= (idle ? 1 : 2) * policy.log_bytes;
}
// Whether the log has grown so much that the snapshot being taken must skip its pauses (see pause_factor).
inline bool IsSnapshotUrgent(const SnapshotPolicy& policy, uint64_t bytes_since_snapshot) {
  return policy.log_bytes > 0 && bytes_since_snapshot >= 4 * policy.log_bytes;
}

// A leader delays log compaction for a follower that is catching up. Returns the most bytes that it keeps for this
// purpose. If the follower lags further behind, sending it a snapshot is faster.
inline uint64_t MaxRetainedLogBytes(const SnapshotPolicy& policy, uint64_t snapshot_size) {
  return policy.keep_bytes + std::max(2 * snapshot_size, 4 * policy.log_bytes);
}

}  // namespace raftly
