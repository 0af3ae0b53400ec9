// Decides whether a peer's request may reach the core, and writes the headers with which this node's own requests pass
// that check on its peers. docs/identity.md explains the ids, and which mistake each of them exposes.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "raft/membership/admission.h"
#include "raft/membership/member_table.h"
#include "raft/membership/node_identity.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class PeerVerifier {
 public:
  struct Config {
    Protections protections = {};
    bool members_may_change = false;
    Duration call_timeout{};
  };
  // `identity` and `members` must outlive this object.
  PeerVerifier(const Config& config, const NodeIdentity& identity, const MemberTable& members)
      : config_(config), identity_(identity), members_(members) {}

  // ---- Requests from peers

  struct Verdict {
    // In the order of the checks.
    enum class Kind {
      kMisdirected,    // the request is for another node, directory or cluster; reject it
      kStillJoining,   // this node knows no members yet, so the sender must try again
      kNonMember,      // only the core may answer: it rejects the request, or reports that the sender was removed
      kOldCopy,        // the request proves that this node has lost data; begin a new incarnation, and reject it
      kWantsPeerInfo,  // answer with this node's PeerInfo
      kMayBeClone,     // send RequestForPeerInfo() to the sender's address, and pass the answer to IsClone()
      kMember,
    };
    Kind kind = Kind::kMember;
    std::string why = {};        // the error for the sender, if the request is rejected
    bool proven_member = false;  // see RequestReceived::proven_member
    absl::Status error = {};     // the reply to a misdirected request
  };
  Verdict Check(const Request& request, const RaftCore& core, Time now) const;

  // Whether `request` comes from a clone, given the process that has answered at the sender's address. If it does not,
  // Check() lets the sender's process pass for a while.
  bool IsClone(const Request& request, const std::optional<PeerInfo>& at_address, const RaftCore& core, Time now);
  // See RaftNode::IntroduceMembers.
  void IntroduceMembers(std::set<NodeId> members) { admission_.IntroduceByOperator(std::move(members)); }

  // ---- Requests to peers

  MessageHeader HeaderFor(const NodeId& to, const RaftCore& core) const;
  // Like HeaderFor(), but adds the admission keys if the receiver may not know yet that this node is a member.
  MessageHeader HeaderOfCall(const Call& call, const RaftCore& core) const;
  // Returns the question which process runs at the address of `peer`, on whatever data directory.
  IdentifyRequest RequestForPeerInfo(const NodeId& peer, const RaftCore& core) const;

  // Takes the voters that a reply names as members.
  void OnReply(const Reply& reply);
  // Returns AlreadyExists if `reply` says that this process is a clone, which must stop.
  static absl::Status CheckNotClone(const NodeId& self, const NodeId& peer, const Reply& reply);
  // Whether a leader whose request `peer` has rejected should ask if that peer has a later incarnation.
  bool MayHaveLaterIncarnation(const NodeId& peer, const RaftCore& core, Time now) const;

 private:
  const Members& members() const { return *members_.current(); }
  std::string FindEvidenceOfOldCopy(const NodeId& from, const MessageHeader& header, const RaftCore& core) const;
  bool MayBeClone(const NodeId& from, const MessageHeader& header, Time now) const;
  bool NeedsAdmissionKeys(const Call& call, const RaftCore& core) const;

  // A process that IsClone() has cleared. `run_id` is its random id.
  struct CheckedRun {
    uint64_t run_id = 0;
    Time until;
  };

  const Config config_;
  const NodeIdentity& identity_;
  const MemberTable& members_;
  Admission admission_;
  std::map<NodeId, CheckedRun> checked_runs_;
};

}  // namespace raftly
