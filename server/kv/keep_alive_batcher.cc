#include "server/kv/keep_alive_batcher.h"

#include <utility>

namespace raftly {

void KeepAliveBatcher::Propose(std::string command, Time deadline, Consensus::ProposeFn done) {
  {
    MutexLock lock(mutex_);
    if (timer_set_ || std::exchange(awaits_lone_one_, true)) {
      waiting_.push_back({std::move(command), deadline, std::move(done)});
      if (!std::exchange(timer_set_, true)) loop_.PostAt(loop_.Now() + kMaxDelay, [this] { Flush(); });
      return;
    }
  }
  auto answer = [this, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
    {
      MutexLock lock(mutex_);
      awaits_lone_one_ = false;
    }
    done(std::move(applied));
  };
  Send({std::move(command), deadline, std::move(answer)}, Batching::kImmediate);
}

void KeepAliveBatcher::Flush() {
  std::vector<KeepAlive> batch;
  {
    MutexLock lock(mutex_);
    batch.swap(waiting_);
    timer_set_ = batch.size() > 1;  // otherwise the wait has gained nothing
    if (timer_set_) loop_.PostAt(loop_.Now() + kMaxDelay, [this] { Flush(); });
  }
  for (KeepAlive& one : batch) Send(std::move(one), &one == &batch.back() ? Batching::kImmediate : Batching::kBatched);
}

// A keep-alive needs no memory and no feature.
void KeepAliveBatcher::Send(KeepAlive keep_alive, Batching batching) {
  consensus_.Propose(std::move(keep_alive.command), keep_alive.deadline, std::move(keep_alive.done), batching,
                     Effect::kShrinksState, /*features=*/0);
}

}  // namespace raftly
