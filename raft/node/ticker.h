// Calls StateMachine::Tick on the leader, and proposes its commands. A real node and the simulator share this code.
#pragma once

#include <atomic>

#include "raft/node/raft_node.h"

namespace raftly {

class Ticker {
 public:
  // `machine` is the state machine of `node`, and `loop` its event loop. This object must outlive the node.
  Ticker(RaftNode& node, const RawStateMachine& machine, EventLoop& loop, Duration interval)
      : node_(node), machine_(machine), loop_(loop), interval_(interval) {}

  // Requires: the interval is positive.
  void Start();
  // Call this when the node has failed, because its status still shows its last role. Thread-safe.
  void Stop() { stopped_ = true; }

 private:
  void PollLater();
  void Poll();
  // Runs on the apply executor.
  void Tick(Term term, Duration elapsed);

  RaftNode& node_;
  const RawStateMachine& machine_;
  EventLoop& loop_;
  const Duration interval_;
  std::atomic<bool> stopped_ = false;
  // One step at a time is under way, so these need no lock.
  Term term_;              // the last term in which this node has led
  Index entry_of_term_;    // the state contains all commands of earlier leaders once this entry is applied
  bool measures_ = false;  // whether the pause before the next poll counts as elapsed time
  Time paused_at_;
};

}  // namespace raftly
