// Asks a running cluster to add this node, until the node is a member (§6).
#pragma once

#include <atomic>
#include <map>
#include <string>

#include "library/logging/log.h"
#include "raft/node/raft_node.h"
#include "raftly/options.h"

namespace raftly {

class Joiner {
 public:
  // All arguments must outlive this object, and the executors must stop before it is destroyed.
  Joiner(const NodeOptions& options, RaftNode& node, Environment environment, const Logger& log);

  // Does nothing if the node has joined with this directory before. Otherwise a node that was removed while it was down
  // would come back by itself. Requires: the node has started.
  void Start();
  // May be called from any thread.
  void Stop() { stopped_ = true; }

 private:
  // These methods run on the loop.
  void Step();
  void Ask(const NodeStatus& status);
  void OnReply(const NodeId& asked, const absl::StatusOr<Reply>& reply);
  void Introduce();
  void Finish(const std::string& incarnation);

  const NodeId self_;
  const std::string address_;
  const std::string marker_;  // the file that holds the incarnation with which the node has joined
  RaftNode& node_;
  const Environment environment_;
  const Logger& log_;
  std::map<NodeId, std::string> peers_;  // the addresses of the members that this node has heard of
  std::atomic<bool> stopped_ = false;
  NodeId next_;  // Of these, ask the first one whose id is at least this.
  std::map<NodeId, std::string> logged_reasons_;
};

}  // namespace raftly
