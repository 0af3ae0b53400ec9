// Notices a state machine that hangs or falls behind. Heartbeats do not need the state machine, so followers would keep
// such a leader forever, although it answers no client.
//
// The watchdog picks a committed entry that this node has not applied yet, and measures how long a voter has been done
// with that entry. So a command that is equally slow on all nodes causes a warning, but no leadership transfer.
//
// Used only on the node's event loop. It needs no timer, because heartbeats wake that loop.
#pragma once

#include <chrono>
#include <map>
#include <vector>

#include "raft/state/events.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class ApplyWatchdog {
 public:
  static constexpr Duration kTimeout = std::chrono::seconds(5);
  // The wait before a transfer doubles each time. It returns to kTimeout once the node has not lagged for this long.
  static constexpr Duration kCalmPeriod = std::chrono::minutes(10);

  // The wait before a transfer if an export has caused the lag. The next leader would have to repeat that export.
  static constexpr Duration kExportTimeout = std::chrono::minutes(2);

  struct Verdict {
    std::vector<NodeEvent> events = {};
    NodeId transfer_to = {};  // empty: no transfer
  };

  // Records the applied index from a peer's AppendRequest or AppendReply.
  void OnPeerApplied(const NodeId& peer, Index applied) { peers_[peer].applied = applied; }
  Index AppliedBy(const NodeId& peer) const { return peers_.contains(peer) ? peers_.at(peer).applied : Index{}; }
  // Call this after each RaftCore::TakeOutput. `applied` is the last entry that this node's state machine has applied.
  // For `exports`, see SnapshotDriver::waits_for_application.
  Verdict Check(Time now, Index applied, const RaftCore& core, bool exports = false);

  // Whether entries have been waiting for kTimeout, and the state machine has applied none of them.
  bool stalled() const { return stalled_; }
  // Whether a voter has been ahead for kTimeout, and the state machine has not caught up since: it has neither applied
  // all committed entries, nor come within kTimeout of them.
  bool lags() const { return lags_; }

 private:
  struct Peer {
    Index applied;
    Time ahead_since = kNever;  // since when this voter is known to have applied `goal_`
  };

  void CheckProgress(Time now, Index applied, const RaftCore& core, Verdict& verdict);
  void UpdateGoal(Time now, Index applied, const RaftCore& core);
  void ComparePeers(Time now, Index applied, const RaftCore& core, Verdict& verdict);
  NodeId ChooseSuccessor(Time now, const RaftCore& core) const;

  Index last_applied_;
  Time waiting_since_ = kNever;  // since when entries have been waiting without any progress
  bool stalled_ = false;

  Index goal_;  // the entry that the nodes are compared by; 0 while this node has applied all committed entries
  Time goal_set_at_;
  bool goal_ends_batch_ = false;
  std::map<NodeId, Peer> peers_;
  Time next_comparison_ = Time::min();
  bool lags_ = false;
  bool delayed_by_export_ = false;  // until the state machine reaches a goal in time again
  Time last_lagged_ = Time::min();

  Duration transfer_wait_ = kTimeout;
  Time last_transfer_ = Time::min();
};

}  // namespace raftly
