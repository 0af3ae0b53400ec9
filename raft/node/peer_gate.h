// Controls who may talk to a node, and checks whom the node is talking to (docs/identity.md). The peers' requests pass
// this class on their way to the core, and so do the replies to the core's calls. PeerVerifier judges the ids in them.
// This class acts on its verdicts: it refuses requests, asks whether a sender is a clone, and checks the peers'
// addresses. It passes everything that concerns the bootstrap to BootstrapDriver.
//
// Used on the node's loop, unless a comment says otherwise.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/membership/peer_verifier.h"
#include "raft/node/bootstrap_driver.h"
#include "raft/node/incoming_calls.h"
#include "raft/node/member_keeper.h"
#include "raft/node/node_loop.h"
#include "raft/node/published_status.h"

namespace raftly {

class PeerGate {
 public:
  struct Parts {
    const NodeConfig& config;
    Environment environment;
    NodeObserver& observer;
    NodeLoop& node;
    const NodeIdentity& identity;
    MemberTable& member_table;
    PublishedStatus& published;
    BootstrapDriver& bootstrap;
    MemberKeeper& member_keeper;
  };
  explicit PeerGate(const Parts& parts);

  // Writes the headers of this node's own requests.
  const PeerVerifier& verifier() const { return verifier_; }
  // See RaftNode::IntroduceMembers. May be called on any thread, even before the node has started.
  void IntroduceMembers(std::set<NodeId> members);

  // ---- Requests from peers

  struct Sender {
    bool is_member = false;      // if false, only the core may answer
    bool proven_member = false;  // see RequestReceived::proven_member
  };
  // Returns what is known about the sender if the caller must serve the request. Returns nullopt if this function has
  // answered it, or has taken it to enqueue it again later. Requires: it is not a JoinRequest.
  std::optional<Sender> Admit(NodeLoop::PeerRequest& item, Time now);
  // Adds to a reply of the core what `caller` may learn about this node and its cluster.
  void AddIdentity(Reply& reply, const IncomingCalls::Caller& caller) const;

  // ---- Replies from peers

  // Learns what a reply to the core's call says about `peer`, and reports a failed call. Replaces a refusal in `reply`
  // by an error.
  void OnReply(const NodeId& peer, absl::StatusOr<Reply>& reply);

  // ---- The addresses of peers

  // Checks that each member's address really leads to that node, and retries after any failure. Followers do not
  // otherwise call each other, so a wrong address would go unnoticed until the next election. An empty node keeps
  // asking, because the answer also tells whether the peer has a cluster.
  void CheckAddresses();
  // Checks the leader's address if this follower has a new leader, or the leader has a new address.
  void CheckAddressOfLeader();
  // See NodeStatus::rejected_by_leader.
  bool IsRejectedByLeader() const;

 private:
  bool HoldsUpRepair(const Request& request, Time now) const;
  void OnMisdirected(const Request& request, const absl::Status& error);
  void CheckForClone(NodeLoop::PeerRequest item);
  void AskForPeerInfo(const NodeId& peer, absl::AnyInvocable<void(std::optional<PeerInfo>)> done);
  PeerInfo OwnPeerInfo() const;

  void NoteClusterOfPeer(const NodeId& peer, const absl::StatusOr<Reply>& reply, Time asked_at);
  void StopIfClone(const NodeId& peer, const Reply& reply);
  void OnCallFailed(const NodeId& peer, const absl::Status& why);
  void LookForLaterIncarnation(const NodeId& peer);

  void CheckAddressOf(const NodeId& peer);
  void OnAddressChecked(const NodeId& peer, Time asked_at, absl::StatusOr<Reply> reply);
  void OnRejectedByPeer(const NodeId& peer, const absl::Status& why);

  const Members& members() const { return *parts_.member_table.current(); }
  const RaftCore& core() const { return parts_.node.core(); }
  Time Now() const { return parts_.environment.loop.Now(); }

  const Parts parts_;
  PeerVerifier verifier_;
  Time admitted_at_;  // when the latest request of a member arrived; at first, when this node was created
  std::pair<NodeId, std::string> checked_leader_;  // the leader that was checked last, and its address
  std::map<NodeId, Time> check_rejected_at_;
};

}  // namespace raftly
