// Checks after every step of a core that it violates no invariant, and that it never contradicts its earlier votes and
// commits.
//
//   CoreChecker checker(node, 3);
//   checker.OnRequest(call, request);
//   node.Step(RequestReceived{call, request});
//   checker.Check();
//   EXPECT_EQ(checker.violation(), "");
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "tests/core/support/driver.h"

namespace raftly {

class CoreChecker {
 public:
  struct Tally {
    uint64_t accepted = 0;              // number of appends that the node has accepted
    uint64_t rejected = 0;              // number of messages that the node has rejected as invalid
    uint64_t committed = 0;             // number of committed entries that were passed to the state machine
    uint64_t truncated = 0;             // how often the node has truncated its log
    uint64_t led = 0;                   // number of terms in which the node was leader
    uint64_t installed = 0;             // number of snapshots that the node has installed from a leader
    uint64_t sent = 0;                  // number of snapshot chunks that the node has sent
    uint64_t leadership_transfers = 0;  // number of leadership transfers to or from the node
  };

  // `node` must have the id "a" and must outlive the checker. `servers` is the number of nodes in the cluster.
  CoreChecker(DrivenNode& node, size_t servers) : node_(node), term_(node.core().term()) {
    for (size_t i = 1; i < servers; ++i) peers_.emplace_back(1, static_cast<char>('a' + i));
  }

  // Records a request, so that its reply can be checked. Call this before the node receives the request.
  void OnRequest(CallId call, const Request& request) { asked_.emplace(call, request); }
  // Call this after each step. Checks the messages, events and entries that the step has produced, and then clears
  // them.
  void Check();
  // Call this after DrivenNode::Crash. The checker then no longer expects replies to earlier requests.
  void OnCrash();

  // Describes the first violation; empty if there was none.
  const std::string& violation() const { return violation_; }
  const std::vector<NodeId>& peers() const { return peers_; }
  // The node's recent requests to its peers. A test may answer them and remove them from this queue.
  std::deque<Call>& open_calls() { return open_calls_; }
  const Tally& tally() const { return tally_; }

 private:
  static constexpr size_t kMaxOpenCalls = 24;

  void CheckState();
  void CheckRole();
  void CheckProgress();
  void CheckCommitted();
  void CheckMessages();
  void CheckAnswer(const Answer& answer);
  void CheckAppend(const AppendRequest& append);
  void CheckChunk(const InstallSnapshotRequest& chunk);
  void Require(bool holds, const char* what) {
    if (!holds && violation_.empty()) violation_ = what;
  }
  // Returns a pseudo-random number below `n`. Some checks use it to examine one random entry instead of the whole log.
  uint64_t Any(uint64_t n) { return (sample_state_ += 0x9E3779B97F4A7C15) % n; }

  const RaftCore& core() const { return node_.core(); }

  DrivenNode& node_;
  std::vector<NodeId> peers_;
  std::deque<Call> open_calls_;
  std::map<CallId, Request> asked_;  // requests that the node has not answered yet
  std::map<Term, NodeId> votes_;     // the candidate that the node voted for in each term; kept across restarts
  std::map<Term, NodeId> leaders_;   // the leader that the node saw in each term since its last restart
  // Last index of the snapshot that the node has loaded. committed_ starts at the next index.
  Index snapshot_index_;
  // Entries that were passed to the state machine since the node last restarted or loaded a snapshot.
  Entries committed_;
  // The node's term, vote and commit index at the last check.
  Term term_;
  NodeId voted_for_;
  Index commit_;
  uint64_t sample_state_ = 0;
  std::string violation_;
  Tally tally_;
};

}  // namespace raftly
