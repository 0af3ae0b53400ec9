// Keeps a history of recent key changes in memory, for clients that watch keys. Its size is limited. After a restart,
// the history contains only changes that are newer than the latest snapshot.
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
#include "base/mutex.h"
#include "raftly/types.h"
#include "server/kv/store/lease.h"

namespace raftly {

// One key that a log entry has written or deleted. A transaction produces one Change per modified key, sorted by key.
struct Change {
  std::string key = {};
  std::optional<Bytes> value = {};  // nullopt: the key was deleted
  LeaseId lease = {};               // see VersionedValue
  uint64_t expires_ms = 0;
  // Index of the log entry that made the change. ChangeLog::Append fills in `index`, `sub_index` and `last`.
  Index index = {};
  // One log entry can change several keys. This field numbers those changes, starting at 0.
  uint32_t sub_index = 0;
  bool last = true;  // whether this is the last change made by the log entry at `index`
};

// A position in the history of key changes, valid on every node. It identifies the next change to read: `index` is its
// log entry, and `sub_index` is its number within that entry, counted from 0.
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
  // By how much the changes that Retain() protects may exceed `max_bytes`.
  static constexpr size_t kMaxRetainedBytes = size_t{32} << 20;

  // `max_bytes` limits the total size of the stored changes; the oldest are deleted first. The newest changes (all
  // those made by one Raft log entry) are always kept, even if they exceed the limit.
  explicit ChangeLog(size_t max_bytes) : max_bytes_(max_bytes) {}

  // Records the key changes made by the Raft log entry at index `at`. `changes` must be sorted by key, and its elements
  // are moved from. Call this for every applied entry, even one that changes no key. Must run on the state machine's
  // executor. `clock_ms` is the replicated clock after the entry.
  void Append(Index at, std::span<Change> changes, uint64_t clock_ms);
  // Sets the time that readers add to the replicated clock; see KvStore::CountDown. Thread-safe.
  void CountDown(uint64_t ms);
  // Deletes all stored changes. Call this after loading a snapshot whose last log index is `at`. A snapshot does not
  // list individual changes, so keeping the older ones would leave a gap in the history.
  void Reset(Index at);
  // Protects the changes from position `from` on from eviction, within kMaxRetainedBytes. Replaces the previous
  // position; nullopt protects nothing. Thread-safe.
  void Retain(std::optional<ChangePosition> from);
  // Sets a callback that runs at the end of every Append() and Reset(), on the same thread. Its argument is the total
  // size in bytes of all changes ever appended. Set the callback before the first Append().
  void Listen(std::function<void(uint64_t appended)> listener) { listener_ = std::move(listener); }

  struct Bounds {
    ChangePosition begin;   // the earliest position from which a watcher can still get all changes
    ChangePosition end;     // the position after all changes recorded so far
    uint64_t appended = 0;  // total size in bytes of all changes ever appended, including evicted ones
  };
  Bounds bounds() const;
  size_t max_bytes() const { return max_bytes_; }

  struct Batch {
    bool gone = false;    // some of the requested changes were already evicted, so nothing was read
    ChangePosition next;  // the position from which the next call should read
    std::vector<Change> changes;
    uint64_t clock_ms = 0;  // the replicated clock when the batch was read
  };
  // Returns the changes between `from` and `until` whose keys begin with `prefix`. Stops early after examining
  // `max_changes` changes or collecting `bytes` bytes of keys and values. Thread-safe.
  Batch Read(ChangePosition from, ChangePosition until, std::string_view prefix, size_t max_changes,
             size_t bytes) const;

 private:
  bool MustEvict() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void EvictOldest() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const size_t max_bytes_;
  std::function<void(uint64_t)> listener_;
  mutable Mutex mutex_;
  std::deque<Change> changes_ ABSL_GUARDED_BY(mutex_);
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t clock_ms_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t counted_down_ms_ ABSL_GUARDED_BY(mutex_) = 0;
  std::optional<ChangePosition> retained_from_ ABSL_GUARDED_BY(mutex_);
  Bounds bounds_ ABSL_GUARDED_BY(mutex_) = {.begin = {Index{1}}, .end = {Index{1}}};
};

}  // namespace raftly
