// Finds out whether this node can still deliver changes to its watchers, and tells the WatchHub.
//
// A watcher cannot tell a quiet cluster from a node that receives no changes. So while there are watchers, the monitor
// keeps making linearizable reads. A read succeeds only if a quorum confirms the leader, and this node has applied
// everything that the leader has committed. This one check therefore notices a node that is cut off, removed,
// repairing, far behind or unable to apply, and a leader without a quorum
// (docs/decisions/server/0080-watches-are-reads.md).
#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "raft/env/executor.h"
#include "raftly/time.h"
#include "server/kv/consensus.h"
#include "server/kv/store/kv_store.h"
#include "server/kv/watch_hub.h"

namespace raftly {

// How long a node tries to catch up with a leader before it ends or refuses a watch. An election usually takes less.
inline constexpr std::chrono::seconds kMaxWatchLag{3};

class WatchMonitor {
 public:
  // All references must outlive the monitor. `loop` is the hub's event loop, and must be stopped before the monitor is
  // destroyed.
  WatchMonitor(WatchHub& hub, Consensus& consensus, const KvStore& store, EventLoop& loop)
      : hub_(hub), consensus_(consensus), store_(store), loop_(loop) {}

  // Call it once, after the node has started.
  void Start();

 private:
  enum class ReadState { kInProgress, kSucceeded, kFailed };

  void Poll();
  void StartRead(Time now);

  WatchHub& hub_;
  Consensus& consensus_;
  const KvStore& store_;
  EventLoop& loop_;
  // The state of the latest read. It is shared with the read's callback, which may outlive the monitor.
  const std::shared_ptr<std::atomic<ReadState>> read_ = std::make_shared<std::atomic<ReadState>>(ReadState::kSucceeded);
  Time trying_since_ = kNever;  // when the first read after the last successful one began; kNever: none has begun
};

}  // namespace raftly
