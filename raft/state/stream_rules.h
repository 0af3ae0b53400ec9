// The rules for beginning and ending a snapshot stream. A node has one stream at a time, and can neither sync its state
// nor compact its log meanwhile. These rules keep a slow, full or hung reader from harming the cluster:
//
// - Peers take turns, and come before backups. Each pauses after its stream.
// - A voter comes first, and ends the stream of a non-voter or a backup, unless its own last stream has failed.
// - A stream ends when it has cost half of the space that was free above the margin, or when nobody reads it.
// - A leader whose exports keep failing transfers leadership.
//
// Both classes only decide. They do no I/O and read no clock.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "absl/status/status.h"
#include "raft/env/files.h"
#include "raft/state/snapshot_policy.h"
#include "raftly/advanced/membership.h"

namespace raftly {

// Decides who gets the stream. `waiting` are the peers that answer and need one. An empty id stands for a backup.
class StreamTurns {
 public:
  explicit StreamTurns(const SnapshotPolicy& policy) : pause_(policy.retry) {}

  // Returns the peer whose turn it is, or nullopt if a backup may run.
  std::optional<NodeId> Next(const std::set<NodeId>& waiting, const Configuration& members, Time now);
  // Returns Aborted if the stream of `reader` must make way for a voter.
  absl::Status CheckMayContinue(const NodeId& reader, const std::set<NodeId>& waiting, const Configuration& members,
                                Time now);

  // Returns whether this node should transfer leadership. The stream counts as failed until OnDelivered().
  bool OnEnded(const NodeId& reader, bool export_failed, Time now);
  void OnDelivered(const NodeId& peer) {
    if (failed_.erase(peer) > 0) failed_exports_ = 0;
  }

 private:
  bool ComesFirst(const NodeId& peer, const Configuration& members) const;

  const Duration pause_;
  std::map<NodeId, Time> turn_at_;
  std::set<NodeId> failed_;
  uint64_t failed_exports_ = 0;  // since the last delivery
  uint64_t max_failed_exports_ = 3;
};

// Decides whether an open stream has become too expensive.
class StreamLimits {
 public:
  // `disk` describes the sender's disk when the stream begins, or is nullopt if its space is unknown.
  StreamLimits(const SnapshotPolicy& policy, const std::optional<SpaceInfo>& disk);

  // `own_bytes` is what the reader has written to the same disk. Returns ResourceExhausted or DeadlineExceeded.
  absl::Status Check(const std::optional<SpaceInfo>& disk, uint64_t own_bytes, Duration unread_for) const;

 private:
  Duration timeout_;
  uint64_t free_at_begin_ = 0;
  uint64_t margin_ = 0;
};

}  // namespace raftly
