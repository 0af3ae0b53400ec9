// Tracks a leader's replication to each peer, and computes what a quorum of the nodes has acknowledged.
#pragma once

#include <map>
#include <vector>

#include "raftly/advanced/membership.h"
#include "raftly/advanced/progress.h"

namespace raftly {

class ProgressTracker {
 public:
  ProgressTracker() = default;
  // Move-only: a copy would keep pointers into the original's peers_ map.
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
  // The latest time at which the leader was in contact with a quorum of nodes that have the right to vote.
  Time LastQuorumContact(Time now) const;
  // Returns the highest RPC id N such that each node of a quorum has answered RPC N or a later one. This proves that we
  // were still the leader when we sent RPC N.
  // The leader counts as having answered every RPC. So does the peer `confirming`, if given. Non-voters never count.
  CallId QuorumConfirmed(const NodeId& confirming = {}) const;
  // Whether a quorum has at least the disk space `needed`. `ours` is the leader's own space. As long as the
  // responding voters form a quorum, only they count, because the others store nothing.
  bool QuorumHasSpace(Time now, DiskSpace needed, DiskSpace ours) const;
  // Whether the responding peers with free disk space form a quorum without the leader.
  bool PeersHaveSpace(Time now) const;
  // Whether heartbeats reach a quorum, but entries and snapshot chunks do not.
  bool IsQuorumStalled(Time now) const;
  // The total of bytes sent but not yet acknowledged. Unresponsive peers are not counted.
  size_t BytesInFlight(Time now) const;
  // Detects a problem in the leader's own network. Returns since when heartbeats to all responding voters have been
  // slow. Returns kNever if heartbeats to any of them are fast, or if fewer than two other voters respond.
  Time NetworkSlowSince(Time now) const;

 private:
  // Pointers to the Progress of each voter, so that quorum checks need no lookups by node id. The leader has no
  // Progress, so its pointer is null.
  struct Electorate {
    std::vector<const Progress*> voters;
    std::vector<const Progress*> outgoing;

    bool joint() const { return !outgoing.empty(); }
  };

  std::map<NodeId, Progress> peers_;
  Electorate electorate_;
};

}  // namespace raftly
