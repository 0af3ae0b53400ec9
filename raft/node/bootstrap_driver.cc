#include "raft/node/bootstrap_driver.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "raft/state/errors.h"

namespace raftly {
namespace {

BootstrapRule::Caution CautionOf(const NodeConfig& config) {
  // A member that has lost its peer calls again within this time, and one that must campaign first a little later.
  constexpr Duration kReconnectTime = std::chrono::milliseconds(1500);
  const Protections& protections = config.core.protections;
  // A node that joins has no vote to protect. And without membership changes, nobody could give a vote back.
  const bool can_be_admitted = config.members_may_change && protections.new_directory_cannot_vote;
  if (config.initial_cluster_state == InitialClusterState::kNew || config.core.joins || !can_be_admitted) return {};

  BootstrapRule::Caution caution{.every_veto_suspends_vote = protections.veto_suspends_vote,
                                 .votes_only_after_asking = protections.wait_for_peers};
  if (protections.listen_before_bootstrap)
    caution.listens_for = kReconnectTime + 2 * config.core.timings.election_timeout;
  for (const NodeId& peer : config.core.peers) {
    const auto member = config.first_members.find(peer);
    const bool is_local = config.address_form == AddressForm::kHostAndPort && member != config.first_members.end() &&
                          IsLoopbackAddress(member->second.peer_address);
    if (protections.wait_for_peers && !is_local) caution.must_answer.insert(peer);
  }
  return caution;
}

}  // namespace

// ---- The rule -------------------------------------------------------------------------------------------------------

void BootstrapDriver::Start() {
  const NodeConfig& config = parts_.config;
  if (config.fresh_ids.cluster_id.empty()) return;  // without cluster ids, nobody could veto
  const Vetoes& vetoes = parts_.identity.identity().vetoes;
  if (!vetoes.empty() && (config.core.joins || !IsEmpty())) {
    // Step() may not have recorded the suspension in the log before the restart.
    const auto& members = parts_.member_table.current()->nodes;
    const auto self = members.find(config.core.self);
    if (self == members.end() || self->second.incarnation != parts_.identity.incarnation())
      parts_.node.StepCore(VotingRightChanged{.granted = false});
  }
  const BootstrapRule::Caution caution = CautionOf(config);
  const bool is_alone = config.core.peers.empty() && !config.core.joins;
  if (!IsEmpty() || (is_alone && caution.listens_for == Duration::zero())) return;
  rule_.emplace(config.core.self, config.core.peers, caution, vetoes, Now());
  if (is_alone && vetoes.empty()) parts_.observer.OnEvent(BootstrapListens{caution.listens_for});
  Step();
}

void BootstrapDriver::RestartWait() {
  if (rule_) rule_->RestartWait(Now());
}

void BootstrapDriver::Step() {
  if (rule_ && !IsEmpty()) {
    // A vote that is suspended by now stays so until the cluster admits this node (MemberKeeper::UpdateVotingRight).
    // The log records that in the same write as its first entries.
    if (!rule_->LastingVetoes().empty()) parts_.node.StepCore(VotingRightChanged{.granted = false});
    rule_.reset();
  }
  lost_directory_ = rule_ && rule_->lost_directory();
  if (!IsBootstrapping()) return;
  const Time now = Now();
  if (rule_->MayBootstrap(now) != core().may_bootstrap())
    parts_.node.StepCore(BootstrapRightChanged{!core().may_bootstrap()});
  if ((rule_->IsSuspendedByVeto() || rule_->IsSuspendedBySilence(now)) != core().vote_suspended())
    parts_.node.StepCore(VotingRightChanged{.granted = core().vote_suspended(), .in_memory_only = true});
  if (now >= report_at_) Report(now);
}

Time BootstrapDriver::NextDeadline(Time now) const {
  return IsBootstrapping() && !core().may_bootstrap() ? std::min(rule_->NextDeadline(now), report_at_) : kNever;
}

Vetoes BootstrapDriver::LastingVetoes() const {
  if (IsBootstrapping()) return rule_->LastingVetoes();
  return core().may_vote() ? Vetoes() : parts_.identity.identity().vetoes;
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

void BootstrapDriver::OnJoinAttempt(const NodeId& from, const std::string& incarnation) {
  if (rule_) rule_->OnCallWithoutCluster(from, incarnation, Now());
}

void BootstrapDriver::LookForFirstCluster(const MessageHeader& header) {
  const NodeConfig& config = parts_.config;
  if (rule_ || !config.members_may_change || config.initial_cluster_state == InitialClusterState::kExisting) return;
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
  if (auto* identify = std::get_if<IdentifyReply>(&reply)) identify->is_empty = !has_cluster && IsEmpty();
}

// A node that waits to join answers nothing else. But its silence would not end a veto that it has sent earlier.
bool BootstrapDriver::AsksWhetherEmpty(const Request& request) const {
  return rule_ && std::holds_alternative<IdentifyRequest>(request) && HeaderOf(request).cluster_id.empty();
}

// A leader without a cluster id is just bootstrapping. Its cluster is not the one that has suspended our vote, and its
// entries would end the rule.
absl::Status BootstrapDriver::CheckMayFollow(const Request& request) const {
  if (!IsBootstrapping() || !HeaderOf(request).cluster_id.empty() || IsVoteOrIdentify(request)) return absl::OkStatus();
  if (rule_->IsSuspendedByVeto())
    return PeerRejectedError(core().self() + " knows of an older cluster, so it refuses to bootstrap a new one");
  if (rule_->IsSuspendedBySilence(Now()))
    return absl::UnavailableError(core().self() + " is still asking its peers whether they have a cluster");
  return absl::OkStatus();
}

// ---- Clients and operators ------------------------------------------------------------------------------------------

absl::Status BootstrapDriver::CheckServesClients() const {
  if (second_cluster_) return SecondClusterError();
  if (!lost_directory_) return absl::OkStatus();
  return absl::FailedPreconditionError("this node has lost its data directory; its log names the remedy");
}

// A node that knows a leader is a member, and only waits for its snapshot.
std::vector<NodeId> BootstrapDriver::BlockedBy() const {
  return IsBootstrapping() && core().leader().empty() ? rule_->BlockedBy(Now()) : std::vector<NodeId>();
}

std::vector<NodeId> BootstrapDriver::WaitsFor() const {
  return IsBootstrapping() ? rule_->WaitsFor(Now()) : std::vector<NodeId>();
}

void BootstrapDriver::Report(Time now) {
  report_at_ = now + BootstrapRule::kAnswerTimeout;
  if (std::vector<NodeId> by = BlockedBy(); !by.empty()) parts_.observer.OnEvent(BootstrapBlocked{std::move(by)});
  if (std::vector<NodeId> peers = WaitsFor(); !peers.empty()) parts_.observer.OnEvent(BootstrapWaits{std::move(peers)});
}

void BootstrapDriver::FillStatus(NodeStatus& status) const {
  status.second_cluster = second_cluster_;
  status.lost_directory = lost_directory_;
  status.bootstrap_blocked_by = BlockedBy();
  status.bootstrap_waits_for = WaitsFor();
}

}  // namespace raftly
