// A cluster of Raft cores for tests. The test delivers, drops and repeats the messages between them one by one.
//
//   VirtualCluster cluster({.servers = 3});
//   cluster.Elect("a");
//   cluster.Isolate("a");
//   cluster["a"].Propose();
//   cluster.RunUntilIdle();                 // disks and network
//
// Time, disks and messages advance only when the test calls a method. Each node has its own clock. `trace` lists what
// has happened.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/core/support/driver.h"

namespace raftly {

struct InFlight {
  NodeId from;
  NodeId to;
  CallId call;  // the id that the calling node gave to the request
  // How often the calling node had restarted when it sent the request. The reply is dropped if the node has restarted
  // again since then.
  uint64_t caller_restarts = 0;
  std::variant<Request, std::optional<Reply>> content;
};

class VirtualCluster {
 public:
  explicit VirtualCluster(const NodeSetup& start);

  DrivenNode& operator[](const NodeId& node) { return nodes_.at(node); }
  std::vector<NodeId> names() const;
  NodeId leader() const;  // the leader with the highest term; empty if there is none

  // ---- The network
  const std::deque<InFlight>& network() const { return network_; }
  void Deliver(size_t position);
  void Drop(size_t position);
  void Repeat(size_t position);  // adds a duplicate of the message at `position` to the network
  void DeliverAll();             // delivers the messages that are in the network now, but not the replies to them
  void DropAll();
  void Isolate(const NodeId& node);  // cuts all connections of the node until Heal is called
  void Cut(const NodeId& a, const NodeId& b);
  void Heal() { cuts_.clear(); }

  // ---- Disks, clocks, restarts
  void FinishWrites(const NodeId& node);
  void RunUntilIdle();
  void Wait(Duration duration);  // advances all clocks; meanwhile disk writes complete and messages arrive
  void TimeOut(const NodeId& node);
  void Elect(const NodeId& node);  // makes the node leader, and replicates the first entry of its term to all nodes
  void Propose(const NodeId& node, std::string data = "x");
  void Read(const NodeId& node);
  void TransferLeadership(const NodeId& node, const NodeId& to = {});
  void Crash(const NodeId& node);  // restarts the node; only the data on its disk remains
  void LoseDirectory(const NodeId& node, bool joins);
  void Replace(const NodeId& node, const NodeSetup& start);

  // Moves the messages that the nodes have produced to the network, and records events in `trace`. Call this after you
  // have called a node directly.
  void Collect();

  std::vector<std::string> trace;

 private:
  bool IsCut(const InFlight& envelope) const { return cuts_.contains({envelope.from, envelope.to}); }
  void CollectFrom(const NodeId& name, DrivenNode& node);
  void Note(const NodeId& node, const std::string& what) { trace.push_back(node + ": " + what); }

  struct PendingRequest {
    NodeId from;
    NodeId to;
    CallId call;
    uint64_t caller_restarts;
  };

  NodeSetup start_;
  std::map<NodeId, DrivenNode> nodes_;
  std::map<NodeId, uint64_t> restarts_;
  std::map<NodeId, size_t> noted_commits_;
  std::deque<InFlight> network_;
  std::map<CallId, PendingRequest> asked_;  // unanswered requests, keyed by their call id at the receiving node
  CallId last_asked_;
  std::set<std::pair<NodeId, NodeId>> cuts_;
};

std::string Text(const InFlight& envelope);

}  // namespace raftly
