#include "raft/node/bootstrap_driver.h"

#include <set>
#include <string>
#include <utility>
#include <variant>

#include "raft/state/errors.h"

namespace raftly {

// ---- The rule -------------------------------------------------------------------------------------------------------

void BootstrapDriver::Start() {
  const NodeConfig& config = parts_.config;
  // A sole initial member has nobody to ask. Without cluster ids, nobody could veto.
  if ((config.core.peers.empty() && !config.core.joins) || config.fresh_ids.cluster_id.empty()) return;
  rule_.emplace(config.core.self, config.core.peers, Now());
  Step();
}

void BootstrapDriver::RestartWait() {
  if (rule_) rule_->RestartWait(Now());
}

void BootstrapDriver::Step() {
  // A vote that is suspended by now stays so until the cluster admits this node (MemberKeeper::UpdateVotingRight).
  if (rule_ && core().log().last().index) rule_.reset();
  if (!IsBootstrapping()) return;
  if (rule_->MayBootstrap(Now()) != core().may_bootstrap())
    parts_.node.StepCore(BootstrapRightChanged{!core().may_bootstrap()});
  if (rule_->vote_suspended() != core().vote_suspended())
    parts_.node.StepCore(VotingRightChanged{.granted = !rule_->vote_suspended(), .in_memory_only = true});
}

Time BootstrapDriver::NextDeadline(Time now) const {
  return rule_ && !core().may_bootstrap() ? rule_->NextDeadline(now) : kNever;
}

// ---- What peers say -------------------------------------------------------------------------------------------------

void BootstrapDriver::OnRequest(const Request& request, const absl::Status& error, Time now) {
  if (!rule_) return;
  rule_->OnRequest(request, IsNewDirectory(error), now);
  Step();
}

void BootstrapDriver::OnReply(const NodeId& peer, const Reply& reply, Time asked_at) {
  rule_->OnReply(peer, reply, asked_at, Now());
  Step();
}

void BootstrapDriver::LookForFirstCluster(const MessageHeader& header) {
  if (!parts_.config.members_may_change || parts_.config.cluster_exists) return;
  if (ShowsSecondCluster(header, parts_.identity.identity(), *parts_.member_table.current(), core().log().last().index))
    second_cluster_ = true;
}

// ---- What this node answers -----------------------------------------------------------------------------------------

// A sole initial member asks nobody, so its cluster is certain before it has an id.
bool BootstrapDriver::HasCluster() const {
  return !parts_.identity.cluster_id().empty() || core().configuration().voters == std::set{core().self()};
}

void BootstrapDriver::SendRefusalAsVeto(const Request& request, ReplyFn& reply) const {
  if (!parts_.identity.MayComeFromEmptyNode(request) || !HasCluster()) return;
  reply = [veto = ReplyWith(request, {.has_cluster = true}),
           send = std::move(reply)](absl::StatusOr<Reply>&& answer) mutable {
    if (!IsPeerRejected(answer.status())) return send(std::move(answer));
    MembershipOf(veto)->refusal = std::string(answer.status().message());
    send(std::move(veto));
  };
}

absl::StatusOr<Reply> BootstrapDriver::WithRefusalAsError(absl::StatusOr<Reply> reply) {
  const MembershipStatus* membership = reply.ok() ? MembershipOf(*reply) : nullptr;
  if (membership != nullptr && !membership->refusal.empty()) return PeerRejectedError(membership->refusal);
  return reply;
}

void BootstrapDriver::AddClusterState(Reply& reply) const {
  const bool has_cluster = HasCluster();
  MembershipOf(reply)->has_cluster = has_cluster;
  if (auto* identify = std::get_if<IdentifyReply>(&reply))
    identify->is_empty = !has_cluster && !core().log().last().index;
}

// A node that waits to join answers nothing else. But its silence would not end a veto that it has sent earlier.
bool BootstrapDriver::AsksWhetherEmpty(const Request& request) const {
  return rule_ && std::holds_alternative<IdentifyRequest>(request) && HeaderOf(request).cluster_id.empty();
}

// A leader without a cluster id is just bootstrapping, so its cluster is not the one that has suspended our vote.
bool BootstrapDriver::ComesFromSecondCluster(const Request& request) const {
  return IsBootstrapping() && rule_->vote_suspended() && HeaderOf(request).cluster_id.empty() &&
         !IsVoteOrIdentify(request);
}

// ---- Clients and operators ------------------------------------------------------------------------------------------

absl::Status BootstrapDriver::CheckServesClients() const {
  return second_cluster_ ? SecondClusterError() : absl::OkStatus();
}

// A node that knows a leader is a member, and only waits for its snapshot.
std::vector<NodeId> BootstrapDriver::BlockedBy() const {
  return IsBootstrapping() && core().leader().empty() ? rule_->BlockedBy(Now()) : std::vector<NodeId>();
}

void BootstrapDriver::ReportVetoes() const {
  if (std::vector<NodeId> by = BlockedBy(); !by.empty()) parts_.observer.OnEvent(BootstrapBlocked{std::move(by)});
}

void BootstrapDriver::FillStatus(NodeStatus& status) const {
  status.second_cluster = second_cluster_;
  status.lost_directory = rule_ && rule_->lost_directory();
  status.bootstrap_blocked_by = BlockedBy();
}

}  // namespace raftly
