// Lets keep-alives share their syncs and messages. Each is a log entry, and thousands of leases send them too far apart
// to fall into one batch by themselves. They are not urgent, so they can wait for each other.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "raft/env/executor.h"
#include "server/kv/consensus.h"

namespace raftly {

// Thread-safe.
class KeepAliveBatcher {
 public:
  static constexpr Duration kMaxDelay = std::chrono::milliseconds(20);

  // Both arguments must outlive this object. Stop `loop` before destroying it.
  KeepAliveBatcher(Consensus& consensus, EventLoop& loop) : consensus_(consensus), loop_(loop) {}

  // Like Consensus::Propose, but waits for up to kMaxDelay while keep-alives overlap. So a single client that renews
  // one lease after the other never waits.
  void Propose(std::string command, Time deadline, Consensus::ProposeFn done);

 private:
  struct KeepAlive {
    std::string command;
    Time deadline;
    Consensus::ProposeFn done;
  };

  void Send(KeepAlive keep_alive, Batching batching);
  void Flush();

  Consensus& consensus_;
  EventLoop& loop_;
  Mutex mutex_;
  bool awaits_lone_one_ ABSL_GUARDED_BY(mutex_) = false;  // a keep-alive that did not wait is unanswered
  bool timer_set_ ABSL_GUARDED_BY(mutex_) = false;
  std::vector<KeepAlive> waiting_ ABSL_GUARDED_BY(mutex_);  // at most one for each HTTP connection
};

}  // namespace raftly
