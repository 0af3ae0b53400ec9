// Checks the rules of Raft on what an adapter reports. The checks must hold for every correct library, so they allow
// more than Raftly itself does.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "chaos/checkers/guarantee.h"
#include "lab/adapter/protocol.h"

namespace raftly::foreign {

// Causes come before their effects. If one reply breaks several rules, the first of them is reported.
enum class Rule {
  kOneVote,
  kStoredLog,
  kOneLeader,
  kElection,
  kLeaderCompleteness,
  kLogMatching,
  kCommit,
  kSameCommands,
  kProposedCommands,
  kAppliedOnce,
  kNoAbort,
  kNoSnapshotLoop,
  kProgress,
  kMajorityProgress,
};

struct RuleCheck {
  Rule rule;
  Guarantee guarantee;
  std::string missing = {};  // what the adapter would have to report for this check; empty if the check can run
};
std::vector<RuleCheck> ChecksFor(const Greeting& greeting);

struct BrokenRule {
  Rule rule;
  std::string text;
  CommandId command = kNoCommand;  // the write that the text is about, if any
};

// A log from index 1, including the entries that a snapshot has replaced. An entry is nullopt if no node has reported
// it, as happens if a library starts from a snapshot.
using WholeLog = std::vector<std::optional<ReportedEntry>>;

struct ReportedNode {
  NodeId id;
  uint64_t term = 0;
  Role role = Role::kFollower;
  NodeId vote = {};
  uint64_t commit = 0;
  uint64_t applied = 0;
  uint64_t snapshot = 0;  // the index of the last snapshot that the node has loaded
  WholeLog log = {};

  std::optional<ReportedEntry> At(uint64_t index) const {
    return index - 1 < log.size() ? log[index - 1] : std::nullopt;
  }
};

class RuleChecker {
 public:
  struct CommittedEntry {
    std::optional<ReportedEntry> entry;
    uint64_t known_in = 0;  // the term of the first node that treated the entry as committed
  };

  // `nodes` must outlive the checker.
  explicit RuleChecker(const std::vector<ReportedNode>& nodes) : nodes_(nodes) {}

  void OnVote(const ReportedNode& node, bool restarted);
  // Call this before `node.term` changes.
  void OnRestart(const ReportedNode& node, const WholeLog& before);
  void OnElected(const ReportedNode& leader);
  // Call these two once the reply that has elected the leader is recorded, and only if the adapter reports enough.
  void CheckVotesOf(const ReportedNode& leader);
  void CheckLogOf(const ReportedNode& leader);
  void OnAppended(const ReportedNode& node, uint64_t index);
  void OnLeaderCommits(const ReportedNode& leader);
  // Notes that the node's log is committed up to `index`.
  void OnCommitted(const ReportedNode& node, uint64_t index);
  // Call these two before `node.applied` changes.
  void OnApply(const ReportedNode& node, uint64_t index, CommandId command);
  void OnRestore(const ReportedNode& node, uint64_t index, const std::vector<CommandId>& commands);
  void OnOneWayCut(bool exists) { has_one_way_cut_ = exists; }
  void OnProposed(CommandId command) { proposed_.try_emplace(command); }
  void OnConfirmed(CommandId command) { confirmed_.insert(command); }
  void Report(Rule rule, std::string text, CommandId command = kNoCommand);

  const std::vector<CommittedEntry>& committed() const { return committed_; }
  const std::optional<BrokenRule>& broken() const { return broken_; }

 private:
  struct FirstSeen {
    NodeId node;
    CommandId command = kNoCommand;
    std::optional<ReportedEntry> previous = {};
  };

  void CheckApplied(const ReportedNode& node, uint64_t index, CommandId command, bool skipped);
  void CheckProposedOnce(const ReportedNode& node, uint64_t index, CommandId command);
  std::vector<NodeId> HoldersOf(const ReportedNode& leader, uint64_t index) const;
  // Returns words such as "the confirmed write x=3".
  std::string NameOf(CommandId command) const;

  const std::vector<ReportedNode>& nodes_;
  std::map<NodeId, std::pair<uint64_t, NodeId>> last_votes_;        // term and candidate, by voter
  std::map<std::pair<uint64_t, NodeId>, std::set<NodeId>> voters_;  // by term and candidate
  std::map<uint64_t, NodeId> leaders_;                              // by term
  std::map<std::pair<uint64_t, uint64_t>, FirstSeen> entries_;      // by index and term
  std::vector<CommittedEntry> committed_;                           // from index 1
  std::vector<FirstSeen> applied_;                                  // from index 1
  std::map<std::pair<NodeId, uint64_t>, int> loaded_snapshots_;     // by node and index
  std::map<CommandId, uint64_t> proposed_;                          // the index at which it was applied, or 0
  std::set<CommandId> confirmed_;
  bool has_one_way_cut_ = false;
  std::optional<BrokenRule> broken_;
};

}  // namespace raftly::foreign
