// Settings for snapshots: when a node takes one, and how fast it writes and sends it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "raftly/time.h"

namespace raftly {

inline constexpr uint64_t kFreeMarginBytes = uint64_t{16} << 20;

struct SnapshotPolicy {
  // The node takes a snapshot when the log has grown by this many bytes since the last one. 0: no automatic snapshots.
  uint64_t log_bytes = 0;
  uint64_t keep_bytes = 0;  // how many bytes of the log are kept after a snapshot, for followers that lag slightly
  // A snapshot copies the state in pieces of this size. No log entries are applied while a piece is being copied.
  size_t slice_bytes = size_t{256} << 10;
  // Keeps a snapshot from slowing down client writes. While clients write, the node pauses each time it has copied
  // slice_bytes of the state. The pause is the copying time multiplied by pause_factor, but at most max_pause.
  int pause_factor = 20;
  Duration max_pause = std::chrono::milliseconds(250);
  uint64_t chunk_bytes = uint64_t{1} << 20;            // the maximum number of snapshot bytes in one message
  Duration retry = std::chrono::seconds(10);           // pause after a failed snapshot or stream
  Duration stream_timeout = std::chrono::seconds(30);  // a stream that nobody reads for this long ends
  // If the state lives on disk, a full snapshot is deleted when nobody has used it for this long.
  Duration keep_unused = std::chrono::seconds(10);
  // How much disk space to set aside, so that a snapshot of up to this size can be saved even if the disk fills up.
  uint64_t reserve_bytes = 0;
  // A full disk stops a node whose state lives on disk. So it gives up receiving or copying a snapshot when
  // less than this is free, or less than 5 % of the disk and less than 1 GiB. 0: never. For senders, see StreamLimits.
  uint64_t free_margin_bytes = kFreeMarginBytes;
};

// Whether the log has grown enough to take a snapshot. `idle` means that no client is waiting for a write. A snapshot
// slows down writes, so the threshold is doubled while the node is not idle.
inline bool IsSnapshotDue(const SnapshotPolicy& policy, uint64_t bytes_since_snapshot, bool idle) {
  return policy.log_bytes > 0 && bytes_since_snapshot >= (idle ? 1 : 2) * policy.log_bytes;
}
// Whether the log has grown so much that the snapshot in progress must be written at full speed, even if that slows
// down clients.
inline bool IsSnapshotUrgent(const SnapshotPolicy& policy, uint64_t bytes_since_snapshot) {
  return policy.log_bytes > 0 && bytes_since_snapshot >= 4 * policy.log_bytes;
}

// A leader keeps old log entries so that lagging followers can catch up. Returns the limit for these entries, in bytes.
// If a follower lags by more than that, sending it a snapshot is faster.
inline uint64_t MaxRetainedLogBytes(const SnapshotPolicy& policy, uint64_t snapshot_size) {
  return policy.keep_bytes + std::max(2 * snapshot_size, 4 * policy.log_bytes);
}

}  // namespace raftly
