// Decides what a node does about the bootstrap of a cluster (docs/identity.md). While the node is empty, this class
// runs the BootstrapRule, and tells the core whether it may campaign and vote. Once the node has a cluster, it vetoes
// the bootstrap of other nodes. If the node turns out to have bootstrapped a second cluster, it refuses clients.
//
// This class sends nothing. PeerGate asks the peers when it checks their addresses, and reports here what they say.
//
// Used on the node's loop, unless a comment says otherwise.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/membership/bootstrap_rule.h"
#include "raft/membership/member_table.h"
#include "raft/membership/node_identity.h"
#include "raft/node/node_loop.h"

namespace raftly {

class BootstrapDriver {
 public:
  struct Parts {
    const NodeConfig& config;
    Environment environment;
    NodeObserver& observer;
    NodeLoop& node;
    const NodeIdentity& identity;
    const MemberTable& member_table;
  };
  explicit BootstrapDriver(const Parts& parts) : parts_(parts) {}

  // ---- The rule

  // Begins to follow the rule if the node is empty. Call it when the data directory is loaded.
  void Start();
  // Call this when the peers are first asked, so that a slow start does not count as their silence.
  void RestartWait();
  // Passes the rule's decisions to the core, and ends the rule once the log has an entry. Call it before each output of
  // the core is taken, and no later than at NextDeadline().
  void Step();
  Time NextDeadline(Time now) const;
  // The vetoes that the identity file must contain.
  Vetoes LastingVetoes() const;

  // Whether the node is empty, and listens for vetoes. A node that joins does so only to report a lost directory.
  bool FollowsVetoes() const { return rule_.has_value(); }
  // Whether the rule decides about this node's vote. A node that joins bootstraps nothing anyway.
  bool IsBootstrapping() const { return rule_ && !parts_.config.core.joins; }
  // The pause before a peer is asked again. Requires: IsBootstrapping().
  Duration IdentifyInterval() const { return rule_->IdentifyInterval(Now()); }

  // ---- What peers say

  // `error` says why the request is misdirected, and is OK if it is not.
  void OnRequest(const Request& request, const absl::Status& error, Time now);
  // `asked_at` is no later than the time of the request. Requires: FollowsVetoes(), and `reply` has a MembershipStatus.
  void OnReply(const NodeId& peer, const Reply& reply, Time asked_at);
  // `from` has asked to join, with the data directory `incarnation`.
  void OnJoinAttempt(const NodeId& from, const std::string& incarnation);
  // Checks whether a misdirected request comes from an older cluster of this node; see ShowsSecondCluster.
  void LookForFirstCluster(const MessageHeader& header);

  // ---- What this node answers

  // If the sender may be empty, changes `reply` so that it sends a refusal as a veto. An error would not tell the
  // sender that this node has a cluster.
  void SendRefusalAsVeto(const Request& request, ReplyFn& reply) const;
  // Undoes SendRefusalAsVeto() on the sender's side. May be called on any thread.
  static absl::StatusOr<Reply> WithRefusalAsError(absl::StatusOr<Reply> reply);
  // Says in a reply of the core whether this node has a cluster, or is empty. Requires: `reply` has a MembershipStatus.
  void AddClusterState(Reply& reply) const;
  // Whether a node that waits to join must answer `request` by saying that it is empty.
  bool AsksWhetherEmpty(const Request& request) const;
  // Returns an error if this node must refuse a member's request, because an older cluster than the sender's may exist.
  absl::Status CheckMayFollow(const Request& request) const;

  // ---- Clients and operators

  // Returns the error with which the node refuses all clients, or OK. May be called on any thread.
  absl::Status CheckServesClients() const;
  void FillStatus(NodeStatus& status) const;

 private:
  bool HasCluster() const;
  bool IsEmpty() const { return !core().log().last().index; }
  std::vector<NodeId> BlockedBy() const;
  std::vector<NodeId> WaitsFor() const;
  // Tells the observer which nodes keep this one waiting, if any.
  void Report(Time now);
  const RaftCore& core() const { return parts_.node.core(); }
  Time Now() const { return parts_.environment.loop.Now(); }

  const Parts parts_;
  std::optional<BootstrapRule> rule_;  // exists while this node is empty
  Time report_at_ = Time::min();
  std::atomic<bool> second_cluster_ = false;
  std::atomic<bool> lost_directory_ = false;  // as the rule says
};

}  // namespace raftly
