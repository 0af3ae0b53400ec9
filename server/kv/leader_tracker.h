// Tells threads which node is the leader, and lets them wait until the leader changes.
#pragma once

#include <cstdint>

#include "base/mutex.h"
#include "raft/state/observer.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

inline constexpr char kRemovedMessage[] = "this node was removed from the cluster; use another node";

class LeaderTracker : public NodeObserver {
 public:
  struct View {
    NodeId leader;         // id of the leader, or empty if no leader is known
    uint64_t version = 0;  // increases whenever the leader changes
    bool stopped = false;
    bool removed = false;  // this node was removed from the cluster, so no leader will contact it
  };

  void OnEvent(const NodeEvent& event) override;

  // Returns the current leader. Thread-safe.
  View view() const;
  // Blocks until the leader changes, `deadline` passes (steady clock), or Stop() is called. Then returns view().
  // Changes are detected by comparing with `seen`, the View::version that the caller last read. Thread-safe.
  View Await(uint64_t seen, Time deadline) const;
  // Makes all current and later calls of Await return immediately.
  void Stop();

 private:
  mutable Mutex mutex_;
  mutable CondVar changed_;
  View view_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
