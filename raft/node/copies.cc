// Detects nodes that run on a copied data directory (docs/identity.md):
// - Old copy: a node's directory was replaced by an earlier copy, so the node has forgotten votes and entries.
// - Clone: a second process runs on a copy while the original node is still running.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/node/raft_node_impl.h"

namespace raftly {

// ---- Old copies ----------------------------------------------------------------------------------------------------

// Returns the last committed entry that a member is known to have stored. Uncommitted entries do not count, because a
// later leader may truncate them.
LogPosition RaftNode::Impl::HeldBy(const NodeId& node) const {
  const auto member = members().nodes.find(node);
  if (member == members().nodes.end() || member->second.incarnation.empty()) return {};
  Index stored = node == config_.core.self ? core_->stable() : Index{};
  if (const auto peer = core_->progress().find(node); peer != core_->progress().end()) stored = peer->second.match();
  const Index index = std::min(stored, core_->commit());
  const LogPosition recorded = member->second.held;
  if (index <= recorded.index || !core_->log().HasTermAt(index)) return recorded;
  return {core_->log().TermAt(index), index};
}

// Checks whether a request proves that our data directory was replaced by an old copy, such as a disk backup. If so,
// gives the directory a new id (incarnation) and returns an error message. The caller must then reject the request.
std::optional<std::string> RaftNode::Impl::RecognizeOldCopy(const NodeId& from, const MessageHeader& header) {
  const bool superseded = IsLaterIncarnation(header.to_incarnation, identity_.incarnation());
  const bool lacks_entry = config_.core.protections.old_copy_detection && core_->log().last() < header.to_held &&
                           header.to_incarnation == identity_.incarnation();
  if (!superseded && !lacks_entry) return std::nullopt;
  std::string evidence =
      absl::StrCat("the data directory of ", config_.core.self, " is an old copy: ", from,
                   superseded ? " knows a later incarnation of it"
                              : absl::StrCat(" knows that it held the entry at index ", header.to_held.index.value));
  identity_.AdvanceIncarnation(header.to_incarnation);
  StepCore(environment_.loop.Now(), IncarnationChanged{identity_.incarnation()});
  SaveIdentity();
  if (observer_ != nullptr) observer_->OnOldCopy(evidence);
  return evidence;
}

// Called when `peer` rejects a request. Asks the peer whether its data directory has a new id (incarnation), which
// means that it may have lost data. If so, this leader begins to admit the peer to the cluster again.
// Does nothing if the peer answered normally within the last election timeout. This keeps a second process, started
// from a copy of the peer's data, from displacing the healthy peer.
void RaftNode::Impl::LookForLaterIncarnation(const NodeId& peer) {
  const auto progress = core_->progress().find(peer);
  if (!config_.members_may_change || progress == core_->progress().end()) return;
  if (environment_.loop.Now() < progress->second.last_contact() + core_->timings().election_timeout) return;
  AskForPeerInfo(peer, [this, peer](std::optional<PeerInfo> info) {
    const auto member = members().nodes.find(peer);
    if (!info || member == members().nodes.end()) return;
    if (!IsLaterIncarnation(info->incarnation, member->second.incarnation)) return;
    member_table_.SetPeerInfo(peer, *std::move(info));
    AdvanceMembershipChange();
  });
}

// ---- Clones --------------------------------------------------------------------------------------------------------

// Whether the sender may be a clone: a second process that runs on a copy of a member's data directory. We suspect this
// if the request carries a member's directory id, but an unfamiliar id for the running process (`header.start`).
// Only vote requests need this check: a clone gets no heartbeats, so it soon asks for votes.
bool RaftNode::Impl::MayBeClone(const VoteRequest& request) const {
  const MessageHeader& header = request.header;
  const auto member = members().nodes.find(request.candidate);
  if (!config_.core.protections.clone_detection || member == members().nodes.end()) return false;
  if (header.start == member->second.start || !IsSameDirectory(header.incarnation, member->second.incarnation))
    return false;
  const auto checked = checked_starts_.find(request.candidate);
  return checked == checked_starts_.end() || checked->second.start != header.start ||
         checked->second.until <= environment_.loop.Now();
}

// Checks whether a vote request comes from a clone: a second process that uses a copy of a member's data directory.
// To find out, we ask the process at the member's known address to identify itself.
// - If it is not the candidate but has the same directory id, we tell the candidate to stop. A member that restarted
//   after asking for the vote also looks like this. That is harmless: our reply goes to its old, dead process.
// - Otherwise we handle the vote request as usual. We do so even if nobody answers, as the address may be outdated.
void RaftNode::Impl::CheckForClone(PeerRequest item) {
  const NodeId peer = SenderOf(item.request);
  // The peer may have restarted, so discard what we know about its process. If we are the leader, we will then ask the
  // peer again for the random id that identifies its process, and record that id.
  member_table_.ForgetPeerInfo(peer);
  AskForPeerInfo(peer, [this, peer, held = std::move(item)](const std::optional<PeerInfo>& at_address) mutable {
    const MessageHeader& header = HeaderOf(held.request);
    if (at_address && at_address->start != header.start &&
        IsSameDirectory(at_address->incarnation, header.incarnation)) {
      return held.reply(Reply(VoteReply{.candidate_is_clone = true}));
    }
    // We found no second process with the candidate's identity. Cache this result: the check can take so long that the
    // vote request times out, and the candidate's next request must not be delayed in the same way.
    const Duration valid_for = std::max(config_.call_timeout, 16 * core_->timings().election_timeout);
    checked_starts_[peer] = {header.start, environment_.loop.Now() + valid_for};
    Enqueue(std::move(held));
  });
}

// Stops this node if `peer` reports in a vote reply that we run on a copy of another process's data directory. The peer
// finds this out by calling our member address and reaching that other process. May be called on any thread.
void RaftNode::Impl::StopIfClone(const NodeId& peer, const absl::StatusOr<Reply>& reply) {
  const auto* vote = reply.ok() ? std::get_if<VoteReply>(&*reply) : nullptr;
  if (vote == nullptr || !vote->candidate_is_clone) return;
  const absl::Status why = absl::AlreadyExistsError(
      absl::StrCat(peer, " reaches another process with the same data directory at the address of ", config_.core.self,
                   "; to add a node, start it with a new id and an empty directory"));
  environment_.loop.Post([self = shared_from_this(), why] {
    if (!self->halted_) self->AbortStart(why);
  });
}

// Finds out which process is running at the address of `peer`. The process identifies itself by its data directory id
// and by a random number chosen at startup. Calls `done` on the event loop with this answer, or with nullopt if the RPC
// fails. If this node has stopped by then, `done` is not called.
void RaftNode::Impl::AskForPeerInfo(const NodeId& peer, absl::AnyInvocable<void(std::optional<PeerInfo>)> done) {
  MessageHeader header = HeaderFor(peer);
  header.to_incarnation.clear();
  header.wants_peer_info = true;
  // The peer may not know that we are a member, because it may be running on an old copy of its data directory. So
  // prove our membership by sending the secret keys that the members share.
  if (core_->progress().contains(peer) && config_.core.protections.admission_keys)
    header.admission_keys = members().admission_keys;
  auto on_reply = [self = shared_from_this(), done = std::move(done)](const absl::StatusOr<Reply>& reply) mutable {
    const auto* vote = reply.ok() ? std::get_if<VoteReply>(&*reply) : nullptr;
    self->environment_.loop.Post(
        [self, done = std::move(done), info = vote != nullptr ? vote->peer_info : std::nullopt]() mutable {
          if (!self->halted_) done(std::move(info));
        });
  };
  environment_.transport.Call(peer, IdentityProbe(std::move(header)), config_.call_timeout, std::move(on_reply));
}

}  // namespace raftly
