// Checks the safety properties of Raft on all nodes of a simulated cluster, after every step.
//
//   SafetyChecker safety_checker(scheduler, SimCluster::Ids(3));
//   safety_checker.OnStep(0, core);   // called by the nodes' observers and by a tap on their transports
//   if (safety_checker.first_violation()) ...
//
// It checks the properties of Figure 3 of the paper: Election Safety, Leader Append-Only (through Log Matching), Log
// Matching, Leader Completeness and State Machine Safety. It also checks that
// - a node votes at most once per term, even if it restarts;
// - entries that a node reported as durable survive a crash;
// - terms, commit indexes and applied indexes never decrease;
// - every leader was elected by a quorum, and every committed entry is durable on a quorum;
// - all nodes have the same state after applying the same index;
// - every write that was acknowledged to a client is in the committed log.
//
// Quorums are computed with the configuration that was in effect: the latest one in the log of the candidate, or of the
// node that commits. The first violation is kept and stops the scheduler. The cost of OnStep depends on what changed
// since the last step, not on the length of the log.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "chaos/checkers/membership_checker.h"
#include "chaos/checkers/offset_vector.h"
#include "chaos/checkers/violation.h"
#include "chaos/env/sim_scheduler.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class SafetyChecker {
 public:
  // `members` is the size of the initial configuration, which consists of the first elements of `nodes`. The remaining
  // nodes do not count towards a quorum until a membership change adds them.
  SafetyChecker(SimScheduler& scheduler, std::vector<NodeId> nodes, size_t members);
  SafetyChecker(SimScheduler& scheduler, const std::vector<NodeId>& members)
      : SafetyChecker(scheduler, members, members.size()) {}

  // ---- Called by a node's observer. `node_index` is a position in the constructor's `nodes`.

  // Checks what a starting node found on its disk. `first` is the configuration that the node uses until its log
  // contains a configuration entry.
  void OnRecovered(int node_index, const Wal::OpenResult& opened, const Configuration& first);
  void OnTruncated(int node_index, Index from);
  void OnStep(int node_index, const RaftCore& core);
  void OnApplied(int node_index, const Entry& entry, std::optional<uint64_t> state_hash);
  // Call this after a node has loaded its state from a snapshot. `at` is the last log position in the snapshot.
  void OnStateLoaded(int node_index, LogPosition at, std::optional<uint64_t> state_hash);
  // The node has started with a state on disk that claims to contain the entries up to `stored`.
  void OnStateOpened(int node_index, Index stored, uint64_t state_hash);
  // ---- Called by a node's transport, for votes and acknowledgements that the node sends
  void OnVote(int node_index, Term term, const NodeId& candidate);
  void OnAppendAcknowledged(int node_index, LogPosition up_to);
  // ---- Called by clients and by the simulator
  void OnClientAcknowledged(LogPosition at, const std::string& command);
  // Call this before a restored cluster starts. `first` has the position and the configuration of its first snapshot.
  void OnRestored(const Entry& first, uint64_t state_hash);
  void OnDirectoryLost(int node_index);
  // Call this after a removed node's data directory was deleted. A later node with the same name counts as a new one.
  void OnRetired(int node_index);
  void OnVoteRegained(int node) { nodes_[node].lost_data = false; }
  // Records a violation that another checker has found, and stops the scheduler.
  void ReportViolation(Violation violation);

  const std::optional<Violation>& first_violation() const { return violation_; }
  // The text of the first violation, or an empty string.
  std::string violation() const { return violation_ ? ToString(*violation_) : ""; }
  // Discards the recorded violation, so that the next one is kept.
  void ForgetViolation() { violation_.reset(); }
  Index highest_commit() const { return Index{committed_.size()}; }
  // The index at which the log begins: 1, or the index of a restored cluster's first snapshot.
  Index first_index() const { return first_index_; }
  // Returns the digest of the state at `index`, or nullopt if no node has reported one.
  std::optional<uint64_t> StateHashAt(Index index) const {
    return index.value <= state_hashes_.size() ? state_hashes_[index.value - 1] : std::nullopt;
  }
  // Returns the hash (HashOf) of the data in the committed entry at `index`.
  uint64_t CommittedHash(Index index) const { return committed_[index.value - 1].data; }
  uint64_t HashOfCommandsAndStates() const;
  const MembershipChecker& members() const { return members_; }
  std::vector<const MembershipChecker::Known*> ActiveConfigurations() const;
  // Number of terms that had a leader.
  size_t leaderships() const { return leaders_.size(); }

 private:
  bool AgreesWithOthers(uint64_t index, std::optional<uint64_t> state_hash);
  // The checker's record of one node. A restart of the node resets all fields, unless their comment says otherwise.
  struct Node {
    NodeId id;
    Configuration first;              // initial configuration, used until the log contains one
    std::vector<Index> changes = {};  // indexes of the configuration entries in the log
    // The cluster configurations that the node used while it handled the current input, newest last. There can be
    // several, because one input can change the configuration. An election or a commit needs a quorum in at least one
    // of them.
    std::vector<QuorumConfig> quorum_configs = {};
    OffsetVector<Term> terms;  // element i is the term of the log entry at index i + 1
    LogPosition durable;       // highest entry that the node reported as durable; kept across restarts
    // A snapshot that has replaced the log, until the node acknowledges it. Kept across restarts.
    LogPosition unacknowledged_snapshot;
    std::map<Term, NodeId> votes;  // votes that the node sent, by term; kept across restarts
    // The highest term in which the node has voted. Kept across restarts, but reset if the data directory is lost.
    Term last_vote_term;
    // True if the node lost its data directory and may not vote yet. Kept across restarts.
    // A leader may still commit entries based on acknowledgements that the node sent before the loss. To avoid a false
    // alarm, the checker pretends that such a node stores every entry.
    bool lost_data = false;
    Index commit;
    Index applied;
    Role role = Role::kFollower;
    Term term;

    bool Holds(LogPosition position) const {
      return !position.index ||
             (position.index.value <= terms.size() && terms[position.index.value - 1] == position.term);
    }
  };
  // A log entry as the checker first saw it, on any node. Every entry with the same index and term must match this one
  // (Log Matching Property).
  struct Known {
    Term term;
    Term previous;
    uint64_t data = 0;
    int node = 0;
  };
  struct Committed {
    Term term;
    uint64_t data = 0;
    // The term during which the entry was committed. Leaders of all later terms must have the entry.
    Term seen_in;
    int node = 0;
  };

  void FollowLog(Node& node, const Log& log);
  void Push(Node& node, Term term);
  void CutTo(Node& node, uint64_t entries);
  const Configuration& ConfigurationOf(const Node& node) const;
  void CheckConfiguration(Node& node, const RaftCore& core);
  bool BeginWith(Node& node, LogPosition base);
  void CheckEntry(const Node& node, const Entry& entry, Term previous);
  void RecordDurable(Node& node, LogPosition position);
  void CheckRole(Node& node, const RaftCore& core);
  void CheckLeader(Node& node, const RaftCore& core);
  void CheckCommit(Node& node, const RaftCore& core);
  // Returns the checker's record of the entry at `position`, or nullptr if no log ever contained that entry.
  const Known* KnownAt(LogPosition position) const;
  void CheckCommitted(const Node& node, LogPosition position, Term seen_in);
  bool MayCampaign(const Node& node) const;
  void CheckElection(const Node& node);
  void CheckDurableOnQuorum(const Node& node, LogPosition position);
  bool AnyHolds(LogPosition position) const;
  std::string NamesOf(NodeSet nodes) const;
  int IndexOf(const Node& node) const { return static_cast<int>(&node - nodes_.data()); }

  SimScheduler& scheduler_;
  std::vector<Node> nodes_;
  MembershipChecker members_;
  std::map<Term, int> leaders_;
  std::map<std::pair<Term, NodeId>, NodeSet> granted_;  // (term, candidate) -> the nodes that voted for it
  // Element i lists every entry that any node has ever had at log index i + 1.
  OffsetVector<std::vector<Known>> known_;
  OffsetVector<Committed> committed_;  // element i is the committed entry at index i + 1
  // Element i is the hash of the state after index i + 1. A state on disk has a hash only at the end of a batch.
  OffsetVector<std::optional<uint64_t>> state_hashes_;
  Index first_index_{1};
  std::optional<Violation> violation_;
};

}  // namespace raftly
