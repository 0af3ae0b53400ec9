// Keeps the latest changes of keys in memory, for clients that watch keys. The total size is limited. After a restart
// the log contains only changes that are newer than the latest snapshot.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/core/types.h"
#include "raft/env/mutex.h"

namespace raftly {

// One key that a log entry has written or deleted. A transaction produces one Change per modified key, sorted by key.
struct Change {
  std::string key = {};
  std::optional<Bytes> value = {};  // nullopt: the key was deleted
  // Index of the log entry that made the change. ChangeLog::Append fills in `index`, `sub_index` and `last`.
  Index index = {};
  uint32_t sub_index = 0;  // position of this change among all changes of the same entry
  bool last = true;        // whether this is the last change made by the log entry at `index`
};

// A cursor in the sequence of changes. It points just before change number `sub_index` (counted from 0) of the log
// entry at `index`. A position means the same on all nodes.
struct ChangePosition {
  Index index;
  uint32_t sub_index = 0;

  auto operator<=>(const ChangePosition&) const = default;
};
ChangePosition PositionBefore(const Change& change);
ChangePosition PositionAfter(const Change& change);

// Returns the event id with which a client can resume a watch at `position`. "17" means after all changes of log entry
// 17, and "17.2" means after its first two changes.
std::string ToEventId(ChangePosition position);
// Returns the position after the change with this event id, or InvalidArgument if `id` is malformed.
absl::StatusOr<ChangePosition> ParseEventId(std::string_view id);

class ChangeLog {
 public:
  // Deletes the oldest changes when the total size exceeds `max_bytes`, but never those of the latest entry.
  explicit ChangeLog(size_t max_bytes) : max_bytes_(max_bytes) {}

  // Records the changes made by the log entry at index `at`, moving them out of `changes`. They must be sorted by key.
  // Call this for every applied entry, even one that changes no key, on the executor that applies log entries.
  void Append(Index at, std::span<Change> changes);
  // Call this when a snapshot has replaced the key-value state. `at` is the index of the snapshot's last entry. Deletes
  // all stored changes: a snapshot does not list the changes that led to it, so the history would have a gap.
  void Reset(Index at);
  // Sets a callback that every Append and Reset calls, on the executor that applies log entries. The callback receives
  // the total size in bytes of all changes ever appended. Call Listen before the first Append.
  void Listen(std::function<void(uint64_t appended)> listener) { listener_ = std::move(listener); }

  struct Bounds {
    ChangePosition begin;   // the earliest position from which a watcher can still get all changes
    ChangePosition end;     // the position after the last applied entry
    uint64_t appended = 0;  // total size in bytes of all changes ever appended, including evicted ones
  };
  Bounds bounds() const;
  size_t max_bytes() const { return max_bytes_; }

  struct Batch {
    bool gone = false;    // some of the requested changes were already evicted, so nothing was read
    ChangePosition next;  // the position from which the next call should read
    std::vector<Change> changes;
  };
  // Returns the changes between `from` and `until` whose keys begin with `prefix`. Stops early after examining
  // `max_changes` changes or collecting `bytes` bytes of keys and values. Thread-safe.
  Batch Read(ChangePosition from, ChangePosition until, std::string_view prefix, size_t max_changes,
             size_t bytes) const;

 private:
  void EvictOldest() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const size_t max_bytes_;
  std::function<void(uint64_t)> listener_;
  mutable Mutex mutex_;
  std::deque<Change> changes_ ABSL_GUARDED_BY(mutex_);
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  Bounds bounds_ ABSL_GUARDED_BY(mutex_) = {.begin = {Index{1}}, .end = {Index{1}}};
};

}  // namespace raftly
