// A fake of the Raft node that responds as the test specifies.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "base/clock.h"
#include "base/mutex.h"
#include "raft/state/errors.h"
#include "server/kv/consensus.h"
#include "server/kv/leader_tracker.h"
#include "server/kv/store/kv_store.h"

namespace raftly {

// A fake Raft node that completes every request immediately. Requests fail with the statuses that were queued with
// Reject. When none is queued, they succeed and their commands are applied to the store.
class FakeConsensus : public Consensus {
 public:
  explicit FakeConsensus(KvStore& store) : store_(store) {}

  std::atomic<bool> deadlines_pass = true;

  Time Now() const override { return deadlines_pass ? SteadyNow() : Time(); }

  void Propose(std::string command, Time, ProposeFn done, Batching, Effect, uint32_t features) override {
    if (features != 0) return done(absl::UnimplementedError("a member lacks this feature"));
    absl::Status rejection = Next();
    if (!rejection.ok()) return done(std::move(rejection));
    MutexLock lock(mutex_);
    ++applied_.index;
    done(Applied{applied_, store_.Apply({applied_.index, Term{1}, EntryType::kNormal, Bytes(std::move(command))}),
                 helper_});
  }
  void Read(Time, ReadFn done, Batching) override { done(Next()); }
  NodeStatus status() const override {
    MutexLock lock(mutex_);
    return status_;
  }

  void Reject(absl::Status status) {
    MutexLock lock(mutex_);
    rejections_.push_back(std::move(status));
  }
  // Simulates a follower: from now on, the result of each proposal says that it was forwarded to `leader`.
  void Follow(NodeId leader) {
    MutexLock lock(mutex_);
    helper_ = std::move(leader);
  }
  void SetStatus(NodeStatus status) {
    MutexLock lock(mutex_);
    status_ = std::move(status);
  }
  int calls() const {
    MutexLock lock(mutex_);
    return calls_;
  }

 private:
  absl::Status Next() {
    MutexLock lock(mutex_);
    ++calls_;
    if (rejections_.empty()) return absl::OkStatus();
    absl::Status next = std::move(rejections_.front());
    rejections_.pop_front();
    return next;
  }

  KvStore& store_;
  mutable Mutex mutex_;
  std::deque<absl::Status> rejections_ ABSL_GUARDED_BY(mutex_);
  NodeId helper_ ABSL_GUARDED_BY(mutex_);
  NodeStatus status_ ABSL_GUARDED_BY(mutex_);
  LogPosition applied_ ABSL_GUARDED_BY(mutex_){Term{1}, Index{0}};
  int calls_ ABSL_GUARDED_BY(mutex_) = 0;
};

inline void Elect(LeaderTracker& watch, const NodeId& leader) {
  watch.OnEvent(RaftEvent{Time(), LeaderChanged{leader, Term{1}}});
}

}  // namespace raftly
