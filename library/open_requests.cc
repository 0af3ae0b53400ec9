#include "library/open_requests.h"

#include <algorithm>
#include <vector>

#include "raft/state/errors.h"

namespace raftly {

OpenRequests::Key OpenRequests::NewKey(Duration timeout) {
  // Messages between nodes hold a timeout as 32 bits of milliseconds.
  constexpr Duration kLongest = std::chrono::hours(24 * 20);
  MutexLock lock(mutex_);
  return {loop_.Now() + std::clamp(timeout, Duration(0), kLongest), ++count_};
}

absl::Status OpenRequests::Add(const Key& key, Fail fail) {
  MutexLock lock(mutex_);
  if (!closed_.ok()) return closed_;
  open_.Insert(key, std::move(fail));
  ArmTimer();
  return absl::OkStatus();
}

bool OpenRequests::Remove(const Key& key) {
  MutexLock lock(mutex_);
  return open_.Take(key).has_value();
}

bool OpenRequests::IsOpen(const Key& key) {
  MutexLock lock(mutex_);
  return open_.Find(key) != nullptr;
}

void OpenRequests::Close(const absl::Status& why) {
  SortedQueue<Key, Fail> open;
  {
    MutexLock lock(mutex_);
    closed_.Update(why);
    std::swap(open, open_);
  }
  for (auto& [key, fail] : open) fail(why);
}

void OpenRequests::ArmTimer() {
  if (open_.empty() || open_.first_key().first >= armed_for_) return;
  armed_for_ = open_.first_key().first;
  loop_.PostAt(armed_for_, [this, armed_for = armed_for_] { Expire(armed_for); });
}

void OpenRequests::Expire(Time armed_for) {
  std::vector<Fail> expired;
  {
    MutexLock lock(mutex_);
    if (armed_for != armed_for_) return;
    const Time now = loop_.Now();
    while (!open_.empty() && open_.first_key().first <= now) expired.push_back(*open_.Take(open_.first_key()));
    armed_for_ = kNever;
    ArmTimer();
  }
  for (Fail& fail : expired) fail(TimedOutError());
}

}  // namespace raftly
