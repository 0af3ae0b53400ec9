#include "raft/membership/bootstrap_rule.h"

#include <utility>

#include "raft/storage/node_id.h"

namespace raftly {

void BootstrapRule::OnRequest(const Request& request, bool for_older_directory, Time now) {
  const NodeId& from = SenderOf(request);
  const MessageHeader& header = HeaderOf(request);
  if (header.to != self_ || from == self_ || !CheckNodeId(from).ok()) return;
  if (!header.cluster_id.empty() || for_older_directory) {
    Add(from, {now, header.incarnation}, for_older_directory);
    // A leader that no longer names the older directory has replaced it.
    if (for_older_directory || std::holds_alternative<AppendRequest>(request)) lost_directory_ = for_older_directory;
  } else if (const auto found = vetoes_.find(from); found != vetoes_.end() && !listed_.contains(from)) {
    // We cannot ask this sender. Its request may have been overtaken by its veto, unless the directory is new.
    if (!IsSameDirectory(header.incarnation, found->second.incarnation)) Withdraw(from);
  }
}

void BootstrapRule::OnReply(const NodeId& peer, const Reply& reply, Time asked_at, Time now) {
  unanswered_.erase(peer);
  const MembershipStatus& membership = *MembershipOf(reply);
  if (membership.has_cluster) return Add(peer, {now, {}}, !membership.refusal.empty());
  const auto* identify = std::get_if<IdentifyReply>(&reply);
  if (identify == nullptr || !identify->is_empty) return;
  // The answer to an earlier question may be older than the veto.
  const auto found = vetoes_.find(peer);
  if (found != vetoes_.end() && asked_at > found->second.heard_at) Withdraw(peer);
}

std::vector<NodeId> BootstrapRule::BlockedBy(Time now) const {
  std::vector<NodeId> nodes;
  if (!vote_suspended_ && now < first_veto_at_ + 2 * kAnswerTimeout) return nodes;
  for (const auto& [node, veto] : vetoes_) nodes.push_back(node);
  return nodes;
}

void BootstrapRule::Add(const NodeId& from, Veto veto, bool suspends_vote) {
  if (vetoes_.empty()) first_veto_at_ = veto.heard_at;
  if (vetoes_.size() < kMaxMembers || listed_.contains(from)) vetoes_[from] = std::move(veto);
  vote_suspended_ |= suspends_vote;
}

void BootstrapRule::Withdraw(const NodeId& from) {
  vetoes_.erase(from);
  if (vetoes_.empty()) vote_suspended_ = lost_directory_ = false;
}

bool ShowsSecondCluster(const MessageHeader& header, const Identity& own, const Members& members, Index last) {
  // A restored or recovered cluster starts above this index (IndexAfterRestore). It expects calls from the old cluster.
  constexpr Index kLowestRestoredIndex{10'000'000'000'000};
  if (last >= kLowestRestoredIndex || members.nodes.size() != 1) return false;
  const bool other_cluster = !header.cluster_id.empty() && header.cluster_id != own.cluster_id;
  const bool other_directory =
      !header.to_incarnation.empty() && !IsSameDirectory(header.to_incarnation, own.incarnation);
  return header.to == members.nodes.begin()->first && other_cluster && other_directory;
}

}  // namespace raftly
