// The queue through which all threads pass requests, replies and results to a node's loop.
#pragma once

#include <utility>
#include <vector>

#include "base/mutex.h"
#include "raft/node/raft_node.h"

namespace raftly {

// A thread-safe queue of items for an event loop. The loop is woken once per batch of items, not once per item. The
// caller does the waking: the results of Push() and EndBatch() tell it when.
template <class Item>
class Inbox {
 public:
  enum class PushResult {
    kQueued,
    kMustWake,  // the item is queued; the caller must wake the event loop, which then calls TakeAll()
    kClosed,
  };

  // A new inbox is closed until this is called.
  void Open() {
    MutexLock lock(mutex_);
    open_ = true;
  }
  // Refuses further items, and returns the queued ones.
  std::vector<Item> Close() {
    MutexLock lock(mutex_);
    open_ = false;
    return std::exchange(items_, {});
  }

  // Moves `item` into the queue. If the inbox is closed, the caller keeps the item.
  PushResult Push(Item& item, Batching batching) {
    MutexLock lock(mutex_);
    if (!open_) return PushResult::kClosed;
    items_.push_back(std::move(item));
    if (batching == Batching::kBatched || std::exchange(wake_pending_, true)) return PushResult::kQueued;
    return PushResult::kMustWake;
  }
  // Returns true if the caller must now wake the event loop. Call this after a series of pushes with
  // Batching::kBatched, because those pushes never ask for a wake-up.
  bool EndBatch() {
    MutexLock lock(mutex_);
    return !items_.empty() && !std::exchange(wake_pending_, true);
  }
  // The inbox goes on with the memory of `spare`, which must be empty.
  std::vector<Item> TakeAll(std::vector<Item> spare = {}) {
    MutexLock lock(mutex_);
    wake_pending_ = false;
    return std::exchange(items_, std::move(spare));
  }

 private:
  Mutex mutex_;
  std::vector<Item> items_ ABSL_GUARDED_BY(mutex_);
  bool wake_pending_ ABSL_GUARDED_BY(mutex_) = false;
  bool open_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace raftly
