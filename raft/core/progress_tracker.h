// A leader's Progress for each of its peers, and the quorum arithmetic over them.
#pragma once

#include <map>
#include <vector>

#include "raft/core/membership.h"
#include "raft/core/progress.h"

namespace raftly {

class ProgressTracker {
 public:
  ProgressTracker() = default;
  // A tracker cannot be copied, because electorate_ points into peers_.
  ProgressTracker(ProgressTracker&&) = default;
  ProgressTracker& operator=(ProgressTracker&&) = default;

  // Tracks exactly the members of `configuration` other than `self`. New peers start as copies of `initial`.
  void SetConfiguration(const Configuration& configuration, const NodeId& self, const Progress& initial);

  const std::map<NodeId, Progress>& peers() const { return peers_; }
  auto begin() { return peers_.begin(); }
  auto end() { return peers_.end(); }
  auto begin() const { return peers_.begin(); }
  auto end() const { return peers_.end(); }
  Progress& at(const NodeId& peer) { return peers_.at(peer); }
  // Returns null if the node is not a peer.
  Progress* Find(const NodeId& peer);
  const Progress* Find(const NodeId& peer) const;

  // The highest index that is durable on a quorum. `ours` is the last durable index on the leader itself.
  Index QuorumMatch(Index ours) const;
  // The latest time at which the leader was in contact with a quorum.
  Time LastQuorumContact(Time now) const;
  // Returns the highest call id N such that each node of a quorum has answered call N or a later one. This confirms our
  // leadership for reads that arrived before call N was sent. The leader and the peer `confirming` count as having
  // answered every call.
  CallId QuorumConfirmed(const NodeId& confirming = {}) const;
  // Whether a quorum has at least the disk space `needed`. `ours` is the leader's own space.
  bool QuorumHasSpace(DiskSpace needed, DiskSpace ours) const;
  // Whether the responding peers with free disk space form a quorum without the leader.
  bool PeersHaveSpace(Time now) const;
  // Whether heartbeats reach a quorum, but entries and snapshot chunks do not.
  bool IsQuorumStalled(Time now) const;
  // The total of bytes sent but not yet acknowledged. Unresponsive peers are not counted.
  size_t BytesInFlight(Time now) const;
  size_t SnapshotTransfers() const;
  // If heartbeats to all responding voters are slow, returns since when, and otherwise kNever. Also returns kNever if
  // only one voter responds, because that voter's network could be the slow one rather than the leader's.
  Time NetworkSlowSince(Time now) const;

 private:
  // Points to the Progress of each voter, which saves a lookup by name at nearly every step. A null pointer stands for
  // the leader.
  struct Electorate {
    std::vector<const Progress*> voters;
    std::vector<const Progress*> outgoing;

    bool joint() const { return !outgoing.empty(); }
  };

  std::map<NodeId, Progress> peers_;
  Electorate electorate_;
};

}  // namespace raftly
