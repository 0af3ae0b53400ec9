// Remembers the digest of the state machine after each recently applied entry. Followers lag behind their leader, so
// the leader needs its earlier digests to compare the states at the same index.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "base/mutex.h"
#include "raftly/advanced/messages.h"

namespace raftly {

// The hashes of the state machine after each recently applied entry. Thread-safe.
class DigestHistory {
 public:
  static constexpr size_t kMaxDigests = 65536;

  // Records the hash of the state at one log index. The history holds only consecutive indexes, so a jump in the index
  // discards all hashes recorded so far.
  void Add(StateDigest digest) {
    MutexLock lock(mutex_);
    if (digest.index != last_ + 1) hashes_.clear();
    if (hashes_.size() == kMaxDigests) hashes_.pop_back();
    hashes_.push_front(digest.hash);
    last_ = digest.index;
  }
  StateDigest Latest() const {
    MutexLock lock(mutex_);
    return {last_, hashes_.empty() ? 0 : hashes_.front()};
  }
  std::optional<uint64_t> Find(Index index) const {
    MutexLock lock(mutex_);
    if (index > last_ || last_ - index >= hashes_.size()) return std::nullopt;
    return hashes_[last_ - index];
  }

 private:
  mutable Mutex mutex_;
  Index last_ ABSL_GUARDED_BY(mutex_);
  std::deque<uint64_t> hashes_ ABSL_GUARDED_BY(mutex_);  // newest first
};

}  // namespace raftly
