// Knows which data of a running node is corrupt, and decides how to replace it.
//
// If a file is corrupt, the node replaces it by taking a new snapshot of its state machine. If the state machine is
// corrupt, the node loads a snapshot from the leader. Two nodes may also have different states although neither finds
// any corruption. Such a difference is only reported, because nobody knows which node is right.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "raft/state/digest_history.h"
#include "raft/state/events.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class Integrity {
 public:
  // See NodeConfig::repair_timeout.
  explicit Integrity(Duration repair_timeout) : repair_timeout_(repair_timeout) {}

  struct Action {
    enum class Kind {
      kAlreadyKnown,
      kOnlyReport,  // the code that found the damage repairs it
      kAskLeaderForSnapshot,
      kTakeSnapshot,
      kStop,
    };
    Kind kind = Kind::kAlreadyKnown;
    Index snapshot = {};               // with kTakeSnapshot: the index that the snapshot must cover
    bool transfer_leadership = false;  // with kTakeSnapshot: clients should not have to wait for it
    absl::Status why = {};             // with kStop
  };
  Action OnCorruption(const Corruption& found, const RaftCore& core, Time now);

  // ---- Corrupt files

  // Forgets the corrupt log files that a new snapshot at `snapshot` covers. Returns the index up to which the node must
  // delete its log, even if a lagging peer still needs the entries. Returns nullopt if there is no such file.
  std::optional<Index> TakeSegmentsCoveredBy(Index snapshot);
  // Reports that all snapshots which OnCorruption() has asked for exist.
  void OnFilesReplaced() { file_damage_ = {}; }
  // Describes the damaged files until they are replaced. Otherwise empty.
  const std::string& file_damage() const { return file_damage_.why; }
  // Whether the node must reject commands, because it could not start from its files until a snapshot has replaced a
  // lost one.
  bool WaitsForLostFile(const RaftCore& core) const;

  // ---- A corrupt state

  // Call this after each step of the core. Returns an error if the node must stop, because it leads with corrupt data
  // and so cannot get a snapshot. After a restart, it rebuilds its state from its own snapshot and log.
  absl::Status CheckStateCanBeReplaced(const RaftCore& core, Time now);
  void OnStateReplaced() { state_corrupt_ = false; }
  bool state_corrupt() const { return state_corrupt_; }  // see NodeStatus::state_corrupt

  // ---- The states of a leader's peers

  // If the peer's state has just begun to differ from ours, returns the index at which they were compared.
  std::optional<Index> Compare(const NodeId& peer, StateDigest theirs, const DigestHistory& ours);
  // Forgets the nodes that `core` does not replicate to.
  void ForgetFormerPeers(const RaftCore& core);
  const std::set<NodeId>& state_differs_from() const { return state_differs_from_; }

 private:
  bool StallsCluster(const Corruption& found, Index commit, Time now);
  Action OnFileDamaged(const Corruption& found, const RaftCore& core);

  struct FileDamage {
    std::string why;
    // Set if a lost file is needed for a restart: the index that the new snapshot must cover.
    std::optional<Index> lost_through;
  };
  // Since when reads of a corrupt log file have been failing while the commit index has stayed the same.
  struct FailingReads {
    Index commit;
    Time since;
  };

  const Duration repair_timeout_;
  std::set<Index> corrupt_segments_;  // one index per corrupt log file; compacting up to it deletes the file
  FileDamage file_damage_;
  std::optional<FailingReads> failing_reads_;
  bool state_corrupt_ = false;
  Time corrupt_leader_since_ = kNever;  // kNever unless this node leads with a corrupt state
  std::set<NodeId> state_differs_from_;
  // One digest of each peer that was ahead of us. Otherwise a peer that always is would never be compared.
  std::map<NodeId, StateDigest> postponed_;
};

}  // namespace raftly
