// Finds out when this node leads and its state is current, which is once it has applied an entry of its own term (§8).
#pragma once

#include <atomic>
#include <functional>
#include <stop_token>

#include "base/mutex.h"
#include "raft/state/observer.h"

namespace raftly {

class LeadershipWatch : public NodeObserver {
 public:
  // Both functions run on any thread, and must not block. Each call of `began` is followed by one of `ended`, which
  // must request the stop. This class cannot do so itself, because that runs the application's stop callbacks.
  LeadershipWatch(std::function<void(Term, std::stop_token)> began, std::function<void(std::stop_source)> ended)
      : began_(std::move(began)), ended_(std::move(ended)) {}

  void OnEvent(const NodeEvent& event) override;
  void OnApplied(const Entry& entry) override;
  // Ends the current leadership, and reports no further one.
  void Stop();

 private:
  void Await(Term term) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::function<void(Term, std::stop_token)> began_;
  const std::function<void(std::stop_source)> ended_;
  Mutex mutex_;
  std::atomic<uint64_t> awaited_term_ = 0;  // The node leads in this term, but has applied none of its entries.
  std::stop_source current_ ABSL_GUARDED_BY(mutex_){std::nostopstate};
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace raftly
