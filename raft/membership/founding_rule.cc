#include "raft/membership/founding_rule.h"

#include <utility>

#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raft/storage/node_id.h"

namespace raftly {

void FoundingRule::OnRequest(const Request& request, bool for_older_directory, Time now) {
  const NodeId& from = SenderOf(request);
  const MessageHeader& header = HeaderOf(request);
  if (header.to != self_ || from == self_ || !CheckNodeId(from).ok()) return;
  if (!header.cluster_id.empty() || for_older_directory) {
    Add(from, {now, header.incarnation}, for_older_directory);
    // A leader that no longer names the older directory has replaced it.
    if (for_older_directory || std::holds_alternative<AppendRequest>(request)) lost_directory_ = for_older_directory;
  } else if (const auto found = objections_.find(from); found != objections_.end() && !listed_.contains(from)) {
    // We cannot ask this sender. Its request may have been overtaken by its objection, unless the directory is new.
    if (!IsSameDirectory(header.incarnation, found->second.incarnation)) Withdraw(from);
  }
}

void FoundingRule::OnReply(const NodeId& peer, const VoteReply& reply, Time asked_at, Time now) {
  unanswered_.erase(peer);
  if (reply.has_cluster) return Add(peer, {now, {}}, !reply.refusal.empty());
  // The answer to an earlier question may be older than the objection.
  const auto found = objections_.find(peer);
  if (reply.is_empty && found != objections_.end() && asked_at > found->second.heard_at) Withdraw(peer);
}

std::vector<NodeId> FoundingRule::HeldBackBy(Time now) const {
  std::vector<NodeId> nodes;
  if (!barred_ && now < first_objection_at_ + 2 * kAnswerTimeout) return nodes;
  for (const auto& [node, objection] : objections_) nodes.push_back(node);
  return nodes;
}

void FoundingRule::Add(const NodeId& from, Objection objection, bool bars) {
  if (objections_.empty()) first_objection_at_ = objection.heard_at;
  if (objections_.size() < kMaxMembers || listed_.contains(from)) objections_[from] = std::move(objection);
  barred_ |= bars;
}

void FoundingRule::Withdraw(const NodeId& from) {
  objections_.erase(from);
  if (objections_.empty()) barred_ = lost_directory_ = false;
}

}  // namespace raftly
