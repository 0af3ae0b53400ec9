#include "server/kv/leader_tracker.h"

#include <chrono>
#include <variant>

namespace raftly {

void LeaderTracker::OnEvent(const NodeEvent& event) {
  const auto* raft = std::get_if<RaftEvent>(&event);
  if (raft == nullptr) return;
  const auto* changed = std::get_if<LeaderChanged>(&raft->what);
  const bool removed = std::holds_alternative<RemovalLearned>(raft->what);
  if (changed == nullptr && !removed) return;
  MutexLock lock(mutex_);
  if (changed != nullptr) view_.leader = changed->leader;
  view_.removed = removed;
  ++view_.version;
  changed_.NotifyAll();
}

LeaderTracker::View LeaderTracker::view() const {
  MutexLock lock(mutex_);
  return view_;
}

LeaderTracker::View LeaderTracker::Await(uint64_t seen, Time deadline) const {
  const std::chrono::steady_clock::time_point until(deadline.time_since_epoch());
  MutexLock lock(mutex_);
  while (view_.version == seen && !view_.stopped) {
    if (!changed_.WaitUntil(mutex_, until)) break;
  }
  return view_;
}

void LeaderTracker::Stop() {
  MutexLock lock(mutex_);
  view_.stopped = true;
  changed_.NotifyAll();
}

}  // namespace raftly
