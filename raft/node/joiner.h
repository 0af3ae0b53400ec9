// Asks a running cluster to add this node, until the node is a member (§6).
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "raft/node/raft_node.h"

namespace raftly {

// Whether the node has been a member with its present data directory. Such a node must not ask to join, or it would
// undo its removal at its next start. The right to vote shows this, because it is durable and survives a removal.
inline bool HasJoined(const NodeStatus& status) {
  return status.may_vote && !status.repairing && !status.members->nodes.empty();
}

class Joiner {
 public:
  static constexpr Duration kCallTimeout = std::chrono::seconds(5);

  struct Config {
    NodeId self;
    std::string directory;
    std::map<NodeId, std::string> addresses;  // of this node, and of at least one member
    std::string application = {};
    // Runs on the loop, whenever the reason changes why a member has not added or reached this node.
    std::function<void(const NodeId& asked, const std::string& reason)> on_refusal = [](const auto&, const auto&) {};
    // Runs on the loop, once the node is a member. `was_refused` says whether on_refusal has run.
    std::function<void(bool was_refused)> on_joined = [](bool) {};
  };
  // `node` must outlive this object, and the executors must stop before it is destroyed.
  Joiner(Config config, RaftNode& node, Environment environment);

  // Does nothing if the node has joined with this directory before. Otherwise a node that was removed while it was down
  // would come back by itself. Requires: the node has started.
  void Start();
  // These two may be called from any thread.
  void Stop() { stopped_ = true; }
  bool has_joined() const { return has_joined_; }

 private:
  // These methods run on the loop.
  void Step();
  void Ask(const NodeStatus& status);
  void OnReply(const NodeId& asked, const absl::StatusOr<Reply>& reply);
  // Returns why this node is not a member yet, or nothing if there is no cause for concern.
  std::string ReasonIn(const JoinReply& answer);
  void Introduce();
  void Finish(const std::string& incarnation);

  const Config config_;
  const std::string marker_;  // the file that holds the incarnation with which the node has joined
  RaftNode& node_;
  const Environment environment_;
  std::map<NodeId, std::string> peers_;  // the addresses of the members that this node has heard of
  std::atomic<bool> stopped_ = false;
  std::atomic<bool> has_joined_ = false;
  NodeId next_;  // Of these, ask the first one whose id is at least this.
  std::map<NodeId, std::string> reported_reasons_;
  std::optional<Time> accepted_at_;
};

}  // namespace raftly
