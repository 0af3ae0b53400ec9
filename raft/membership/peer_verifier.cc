#include "raft/membership/peer_verifier.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

namespace raftly {

// ---- Requests from peers -------------------------------------------------------------------------------------------

PeerVerifier::Verdict PeerVerifier::Check(const Request& request, const RaftCore& core, Time now) const {
  using Kind = Verdict::Kind;
  const NodeId& from = SenderOf(request);
  const MessageHeader& header = HeaderOf(request);
  if (const absl::Status error = identity_.CheckHeader(from, header, members().nodes); !error.ok())
    return {.kind = Kind::kMisdirected, .why = std::string(error.message()), .error = error};

  const bool proven = admission_.IsProvenMember(request, members(), members_.index() <= core.commit());
  if (!core.Accepts(request, proven, now)) {
    if (!members().nodes.empty()) return {.kind = Kind::kNonMember, .proven_member = proven};
    // A leader often contacts a joining node before that node has the answer to its join request. This is no error.
    return {Kind::kStillJoining, "this node is still waiting for the answer to its join request"};
  }

  if (std::string evidence = FindEvidenceOfOldCopy(from, header, core); !evidence.empty())
    return {Kind::kOldCopy, std::move(evidence)};
  if (header.wants_peer_info && std::holds_alternative<IdentifyRequest>(request)) return {Kind::kWantsPeerInfo};
  // Other requests need no check for clones. A clone gets no heartbeats, so it soon asks for votes.
  if (IsVoteOrIdentify(request) && MayBeClone(from, header, now)) return {Kind::kMayBeClone};
  return {.kind = Kind::kMember, .proven_member = proven};
}

// Returns how `header` proves that our data directory was replaced by an old copy, or "" if it does not.
std::string PeerVerifier::FindEvidenceOfOldCopy(const NodeId& from, const MessageHeader& header,
                                                const RaftCore& core) const {
  const bool superseded = IsLaterIncarnation(header.to_incarnation, identity_.incarnation());
  const bool lacks_entry = config_.protections.old_copy_detection && core.log().last() < header.to_held &&
                           header.to_incarnation == identity_.incarnation();
  if (!superseded && !lacks_entry) return {};
  return absl::StrCat("the data directory of ", core.self(), " is an old copy: ", from,
                      superseded ? " knows a later incarnation of it"
                                 : absl::StrCat(" knows that it held the entry at index ", header.to_held.index.value));
}

// We suspect a clone if the request carries a member's directory id, but an unfamiliar id for the running process.
bool PeerVerifier::MayBeClone(const NodeId& from, const MessageHeader& header, Time now) const {
  const auto member = members().nodes.find(from);
  if (!config_.protections.clone_detection || member == members().nodes.end()) return false;
  if (header.run_id == member->second.run_id || !IsSameDirectory(header.incarnation, member->second.incarnation))
    return false;
  const auto checked = checked_runs_.find(from);
  return checked == checked_runs_.end() || checked->second.run_id != header.run_id || checked->second.until <= now;
}

// A member that restarted after sending the request also looks like a clone. That is harmless, because our reply goes
// to its old, dead process. If nobody has answered, the sender passes, as the address may be outdated.
bool PeerVerifier::IsClone(const Request& request, const std::optional<PeerInfo>& at_address, const RaftCore& core,
                           Time now) {
  const MessageHeader& header = HeaderOf(request);
  if (at_address && at_address->run_id != header.run_id && IsSameDirectory(at_address->incarnation, header.incarnation))
    return true;
  // Remember the result. The check can take so long that a vote request times out, and the candidate's next request
  // must not be delayed in the same way.
  const Duration valid_for = std::max(config_.call_timeout, 16 * core.timings().election_timeout);
  checked_runs_[SenderOf(request)] = {header.run_id, now + valid_for};
  return false;
}

// ---- Requests to peers ---------------------------------------------------------------------------------------------

MessageHeader PeerVerifier::HeaderFor(const NodeId& to, const RaftCore& core) const {
  MessageHeader header = identity_.HeaderFor(to);
  if (const auto member = members().nodes.find(to); member != members().nodes.end()) {
    header.to_incarnation = member->second.incarnation;
    header.to_held = members_.HeldBy(to, core);
  }
  header.wants_peer_info =
      config_.members_may_change && core.role() == Role::kLeader && members_.FindPeerInfo(to) == nullptr;
  return header;
}

MessageHeader PeerVerifier::HeaderOfCall(const Call& call, const RaftCore& core) const {
  MessageHeader header = HeaderFor(call.to, core);
  if (NeedsAdmissionKeys(call, core)) header.admission_keys = members().admission_keys;
  return header;
}

// The keys are never sent to a non-member.
bool PeerVerifier::NeedsAdmissionKeys(const Call& call, const RaftCore& core) const {
  if (!config_.protections.admission_keys || !members().nodes.contains(call.to)) return false;
  if (std::holds_alternative<IdentifyRequest>(call.request)) return false;
  if (std::holds_alternative<VoteRequest>(call.request)) return true;
  const auto peer = core.progress().find(call.to);
  return peer != core.progress().end() &&
         (peer->second.match() < members_.index() || members_.FindPeerInfo(call.to) == nullptr);
}

IdentifyRequest PeerVerifier::RequestForPeerInfo(const NodeId& peer, const RaftCore& core) const {
  MessageHeader header = HeaderFor(peer, core);
  header.to_incarnation.clear();
  header.wants_peer_info = true;
  // The peer may not know that we are a member, because it may be running on an old copy of its data directory.
  if (core.progress().contains(peer) && config_.protections.admission_keys)
    header.admission_keys = members().admission_keys;
  return {.from = core.self(), .header = std::move(header)};
}

void PeerVerifier::OnReply(const Reply& reply) {
  if (const MembershipStatus* membership = MembershipOf(reply)) admission_.IntroduceByPeer(membership->voters);
}

absl::Status PeerVerifier::CheckNotClone(const NodeId& self, const NodeId& peer, const Reply& reply) {
  const MembershipStatus* membership = MembershipOf(reply);
  if (membership == nullptr || !membership->sender_is_clone) return absl::OkStatus();
  return absl::AlreadyExistsError(
      absl::StrCat(peer, " reaches another process with the same data directory at the address of ", self,
                   "; to add a node, start it with a new id and an empty directory"));
}

// Not if the peer has answered normally within the last election timeout. This keeps a second process, started from a
// copy of the peer's data, from displacing the healthy peer.
bool PeerVerifier::MayHaveLaterIncarnation(const NodeId& peer, const RaftCore& core, Time now) const {
  const auto progress = core.progress().find(peer);
  return config_.members_may_change && progress != core.progress().end() &&
         now >= progress->second.last_contact() + core.timings().election_timeout;
}

}  // namespace raftly
