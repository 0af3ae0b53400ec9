#include "raft/membership/bootstrap_rule.h"

#include <utility>

#include "raft/storage/node_id.h"

namespace raftly {

BootstrapRule::BootstrapRule(NodeId self, const std::vector<NodeId>& peers, Caution caution, const Vetoes& earlier,
                             Time now)
    : self_(std::move(self)), listed_(peers.begin(), peers.end()), caution_(std::move(caution)), unanswered_(listed_) {
  RestartWait(now);
  if (!caution_.every_veto_suspends_vote) return;
  for (const auto& [from, incarnation] : earlier) {
    // A node that has never called us, and that we may no longer ask, was listed by mistake.
    if (listed_.contains(from) || !incarnation.empty()) Add(from, {now, incarnation}, /*refuses=*/false);
  }
}

void BootstrapRule::OnRequest(const Request& request, bool for_older_directory, Time now) {
  const NodeId& from = SenderOf(request);
  const MessageHeader& header = HeaderOf(request);
  if (header.to != self_ || from == self_ || !CheckNodeId(from).ok()) return;
  if (!header.cluster_id.empty() || for_older_directory) {
    Add(from, {now, header.incarnation}, for_older_directory);
    // A leader that no longer names the older directory has replaced it.
    if (for_older_directory || std::holds_alternative<AppendRequest>(request)) lost_directory_ = for_older_directory;
  } else {
    OnCallWithoutCluster(from, header.incarnation, now);
  }
}

// This matters for a sender that we cannot ask. Its call may have been overtaken by its veto, unless the directory is
// new.
void BootstrapRule::OnCallWithoutCluster(const NodeId& from, const std::string& incarnation, Time now) {
  const auto found = vetoes_.find(from);
  if (found != vetoes_.end() && !listed_.contains(from) && !IsSameDirectory(incarnation, found->second.incarnation))
    Withdraw(from, now);
}

void BootstrapRule::OnReply(const NodeId& peer, const Reply& reply, Time asked_at, Time now) {
  unanswered_.erase(peer);
  caution_.must_answer.erase(peer);
  const MembershipStatus& membership = *MembershipOf(reply);
  if (membership.has_cluster) return Add(peer, {now, {}}, !membership.refusal.empty());
  const auto* identify = std::get_if<IdentifyReply>(&reply);
  if (identify == nullptr || !identify->is_empty) return;
  // The answer to an earlier question may be older than the veto.
  const auto found = vetoes_.find(peer);
  if (found != vetoes_.end() && asked_at > found->second.heard_at) Withdraw(peer, now);
}

Vetoes BootstrapRule::LastingVetoes() const {
  Vetoes lasting;
  if (!caution_.every_veto_suspends_vote) return lasting;
  for (const auto& [node, veto] : vetoes_) lasting[node] = veto.incarnation;
  return lasting;
}

std::vector<NodeId> BootstrapRule::BlockedBy(Time now) const {
  std::vector<NodeId> nodes;
  if (!refused_ && now < first_veto_at_ + 2 * kAnswerTimeout) return nodes;
  for (const auto& [node, veto] : vetoes_) nodes.push_back(node);
  return nodes;
}

std::vector<NodeId> BootstrapRule::WaitsFor(Time now) const {
  if (!vetoes_.empty() || now < waits_until_) return {};
  return {caution_.must_answer.begin(), caution_.must_answer.end()};
}

void BootstrapRule::Add(const NodeId& from, Veto veto, bool refuses) {
  if (vetoes_.empty()) first_veto_at_ = veto.heard_at;
  if (vetoes_.size() >= kMaxMembers && !listed_.contains(from) && !vetoes_.contains(from)) return;
  Veto& known = vetoes_[from];
  known.heard_at = veto.heard_at;
  // A reply names no incarnation. Keep that of a request, or the identity file would change with every message.
  if (IsUniqueId(veto.incarnation)) known.incarnation = std::move(veto.incarnation);
  refused_ |= refuses;
}

void BootstrapRule::Withdraw(const NodeId& from, Time now) {
  vetoes_.erase(from);
  if (!vetoes_.empty()) return;
  refused_ = lost_directory_ = false;
  // The other members of that cluster may not have called yet.
  if (listed_.empty()) RestartWait(now);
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
