// Finds out which cluster this node belongs to, and checks that its peers belong to the same one.
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {

// Returns a harmless request for checking a peer's identity: a pre-vote for term 0, which is never granted.
Request RaftNode::Impl::IdentityProbe(MessageHeader header) const {
  return VoteRequest{.term = {}, .candidate = config_.core.self, .pre_vote = true, .header = std::move(header)};
}

void RaftNode::Impl::UpdateIdentity(const Entries& committed) {
  for (const Entry& entry : committed) {
    OnIdentityLearned(identity_.OnCommitted(entry));
    if (halted_) return;
  }
  if (!committed.empty()) delivered_term_ = committed.back().term;
}

void RaftNode::Impl::OnIdentityLearned(const absl::StatusOr<bool>& learned) {
  if (!learned.ok()) {
    if (observer_ != nullptr) observer_->OnFatal(learned.status());
    return Halt(learned.status());
  }
  if (!*learned) return;
  if (observer_ != nullptr) observer_->OnClusterKnown(identity_.identity());
  SaveIdentity();
}

void RaftNode::Impl::SaveIdentity() {
  environment_.disk.Post([self = shared_from_this(), identity = identity_.identity()] {
    // A failed write is harmless. After a restart, the node can recover the ids that its identity file lacks, such as
    // the cluster id, from the log or a snapshot.
    WriteIdentity(self->environment_.files, self->config_.data_dir, identity).IgnoreError();
  });
}

void RaftNode::Impl::ProposeClusterId() {
  // Wait until we have committed an entry of our own term as leader. Before that, we could overlook a cluster id that
  // an earlier leader has committed.
  if (core_->role() != Role::kLeader || delivered_term_ != core_->term()) return;
  // Proposing the cluster id can fail, for example on a full disk. Leave a pause between attempts.
  const Time now = environment_.loop.Now();
  if (!cluster_id_pacer_.MayPropose(now)) return;
  std::optional<std::string> proposal = identity_.ClusterIdProposal();
  if (!proposal) return;
  const Time deadline = now + config_.call_timeout;
  cluster_id_pacer_.OnProposed(deadline);
  ProposeConfiguration(*std::move(proposal), deadline);
}

void RaftNode::Impl::ProposeConfiguration(std::string command, Time deadline, ProposalCompletion done, Effect effect) {
  Enqueue(ConfigurationProposal(std::move(command), deadline, std::move(done), effect));
}

RaftNode::Impl::ProposeRequest RaftNode::Impl::ConfigurationProposal(std::string command, Time deadline,
                                                                     ProposalCompletion done, Effect effect) {
  ProposeRequest item{.command = std::move(command), .effect = effect, .deadline = deadline, .done = std::move(done)};
  item.type = EntryType::kConfig;
  return item;
}

// Records in the log which optional features all members support. Future leaders can then use these features even while
// a member is down and cannot be asked.
void RaftNode::Impl::ProposeClusterFeatures() {
  const uint32_t supported = config_.core.features;
  if ((supported & ~identity_.features()) == 0) return;
  if (core_->role() != Role::kLeader || delivered_term_ != core_->term() || identity_.ClusterIdProposal()) return;
  uint32_t common = supported;
  for (const auto& [peer, progress] : core_->progress()) common &= progress.features();
  const Time now = environment_.loop.Now();
  if ((common & ~identity_.features()) == 0 || !features_pacer_.MayPropose(now)) return;
  const Time deadline = now + config_.call_timeout;
  features_pacer_.OnProposed(deadline);
  ProposeConfiguration(identity_.FeaturesProposal(common), deadline);
}

// Returns OK if all nodes support `features`. If some nodes have not reported their features yet, returns Aborted,
// which tells the client to try again.
absl::Status RaftNode::Impl::CheckFeatures(uint32_t features) const {
  if ((features & ~identity_.features()) == 0) return absl::OkStatus();
  if ((features & ~config_.core.features) != 0) return UnsupportedError(config_.core.self);
  if (delivered_term_ != core_->term())
    return absl::AbortedError("the leader has not processed its whole log yet; try again");
  for (const auto& [peer, progress] : core_->progress()) {
    if ((features & ~progress.features()) == 0) continue;
    const bool awaiting_first_reply =
        !progress.confirmed() && environment_.loop.Now() < progress.last_contact() + core_->timings().election_timeout;
    return awaiting_first_reply ? absl::AbortedError(absl::StrCat(peer, " has not responded yet; try again"))
                                : UnsupportedError(peer);
  }
  return absl::AbortedError("the cluster has not recorded yet that all nodes support this command; try again");
}

// Checks that the address of `peer` really leads to that node, and retries after any failure. Followers do not
// otherwise call each other, so a wrong address would go unnoticed until the next election.
void RaftNode::Impl::ProbePeerIdentity(const NodeId& peer) {
  const MessageHeader header = HeaderFor(peer);
  if (header.to.empty() || halted_) return;
  environment_.transport.Call(peer, IdentityProbe(header), config_.call_timeout,
                              [weak = weak_from_this(), peer](const absl::StatusOr<Reply>& reply) {
                                const auto self = weak.lock();
                                if (self == nullptr) return;
                                if (reply.ok()) return self->StopIfClone(peer, reply);
                                EventLoop& loop = self->environment_.loop;
                                if (IsPeerRejected(reply.status())) {
                                  loop.Post([weak, peer, why = reply.status()] {
                                    if (const auto node = weak.lock()) node->OnRejectedByPeer(peer, why);
                                  });
                                }
                                loop.PostAt(loop.Now() + self->config_.call_timeout, [weak, peer] {
                                  if (const auto node = weak.lock()) node->ProbePeerIdentity(peer);
                                });
                              });
}

void RaftNode::Impl::OnRejectedByPeer(const NodeId& peer, const absl::Status& why) {
  if (observer_ != nullptr) observer_->OnCallFailed(peer, why);
  published_.ShowError(environment_.loop.Now(), std::string(why.message()));
  Publish();
}

}  // namespace raftly
