// Keeps the list of cluster members up to date, and carries out membership changes step by step (§6, thesis chapter 4).
// raft/node/membership_steps.h computes the steps, and the core decides whether each one is allowed.
#include <algorithm>
#include <chrono>
#include <iterator>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/node/errors.h"
#include "raft/node/membership_steps.h"
#include "raft/node/raft_node_impl.h"

namespace raftly {

NodeConfig RaftNode::Impl::WithDefaults(NodeConfig config, uint64_t seed) {
  if (config.fresh_ids.incarnation.empty()) {
    std::mt19937_64 random(seed);
    const uint64_t high = random();
    config.fresh_ids.incarnation = UniqueId(high, random());
  }
  if (config.members_may_change) config.core.parse_configuration = DecodeConfiguration;
  return config;
}

// ---- Current members -----------------------------------------------------------------------------------------------

void RaftNode::Impl::UpdateMembers() {
  const Index at = core_->configuration_index();
  const Log& log = core_->log();
  members_by_index_.erase(members_by_index_.upper_bound(at), members_by_index_.end());
  if (at && log.IsInMemory(at)) {
    if (auto members = DecodeMembers(log.At(at).data.view()))
      members_by_index_.insert_or_assign(at, *std::move(members));
  }
  // Forget the configurations before the latest committed one: a committed configuration is never rolled back.
  const auto beyond = members_by_index_.upper_bound(core_->commit());
  if (beyond != members_by_index_.begin()) members_by_index_.erase(members_by_index_.begin(), std::prev(beyond));
  const auto found = members_by_index_.find(at);
  const bool said = found != members_by_index_.end() && found->second.configuration == core_->configuration();
  const std::shared_ptr<const Members> before = std::move(members_);
  members_ = std::make_shared<const Members>(
      said ? found->second
           : BuildMembers(core_->configuration(), before != nullptr && at ? before->nodes : config_.first_members));
  members_index_ = at;
  RemoveDepartedPeers(before.get());
  UpdateVotingRight();
  if (observer_ != nullptr) observer_->OnMembersChanged(*members_);
  // Until the log or a snapshot contains addresses, the transport keeps those of the -peers flag.
  if (said) environment_.transport.SetPeers(AddressesOf(members_->nodes));
}

// Removes the PeerInfo of nodes that have left the cluster. Otherwise it would be used for a new node with the same id.
void RaftNode::Impl::RemoveDepartedPeers(const Members* before) {
  std::erase_if(peer_info_, [&](const auto& one) {
    const auto now = members_->nodes.find(one.first);
    if (now == members_->nodes.end()) return true;
    if (before == nullptr || !now->second.incarnation.empty()) return false;
    const auto then = before->nodes.find(one.first);
    return then == before->nodes.end() || !then->second.incarnation.empty();
  });
}

// Stores the members that a snapshot contains. `at` is the index of the snapshot's last entry.
void RaftNode::Impl::RecordMembers(Index at, const std::string& configuration) {
  if (auto members = DecodeMembers(configuration)) members_by_index_.insert_or_assign(at, *std::move(members));
}

std::map<NodeId, std::string> RaftNode::Impl::AddressesOf(const std::map<NodeId, Member>& members) const {
  std::map<NodeId, std::string> addresses;
  for (const auto& [node, member] : members) {
    if (node != config_.core.self) addresses.emplace(node, member.peer_address);
  }
  return addresses;
}

// Tells the core whether this node may vote. It loses this right when a configuration names another data directory for
// it, and regains it when a configuration with its current directory is committed.
void RaftNode::Impl::UpdateVotingRight() {
  if (!config_.core.protections.new_directory_cannot_vote) return;
  const auto own = members_->nodes.find(config_.core.self);
  if (own == members_->nodes.end() || own->second.incarnation.empty()) return;
  const bool is_named = own->second.incarnation == identity_.incarnation();
  if (is_named && members_index_ > core_->commit()) return;
  core_->Step(environment_.loop.Now(), VotingRightChanged{is_named});
}

MessageHeader RaftNode::Impl::HeaderFor(const NodeId& to) const {
  MessageHeader header = identity_.HeaderFor(to);
  if (const auto member = members_->nodes.find(to); member != members_->nodes.end()) {
    header.to_incarnation = member->second.incarnation;
  }
  header.wants_peer_info = config_.members_may_change && core_->role() == Role::kLeader && !peer_info_.contains(to);
  return header;
}

void RaftNode::Impl::UpdatePeerInfo(const NodeId& peer, const absl::StatusOr<Reply>& reply) {
  // The peer may return with another version. So forget its version, and ask again later.
  if (!reply.ok()) {
    peer_info_.erase(peer);
    return;
  }
  const auto* append = std::get_if<AppendReply>(&*reply);
  if (append != nullptr && append->peer_info) peer_info_.insert_or_assign(peer, *append->peer_info);
}

void RaftNode::Impl::FillPeerStatus(const NodeId& peer, const Progress& progress, PeerStatus& peer_status) const {
  using Kind = PeerStatus::Progress;
  const auto info = peer_info_.find(peer);
  const bool lately = environment_.loop.Now() < progress.last_contact() + core_->timings().election_timeout;
  peer_status.id = peer;
  peer_status.match = progress.match();
  peer_status.progress = progress.snapshot_transfer()                      ? Kind::kSnapshot
                         : progress.state() != Progress::State::kReplicate ? Kind::kProbe
                                                                           : Kind::kReplicate;
  peer_status.reachable = progress.confirmed() && lately;
  peer_status.awaiting_first_reply = !progress.confirmed() && lately;
  peer_status.caught_up = progress.IsCaughtUp(environment_.loop.Now());
  if (info == peer_info_.end()) {
    peer_status.version.clear();
  } else {
    peer_status.version = info->second.version;
  }
}

// How long a membership change waits before it checks again whether the previous configuration is committed.
constexpr std::chrono::milliseconds kUncommittedPause{2};

// ---- Membership changes --------------------------------------------------------------------------------------------

void RaftNode::Impl::Handle(MembershipChangeRequest& item) {
  const auto reject = [&](absl::Status why) { item.done(std::move(why)); };
  if (!config_.members_may_change) return reject(MembershipChangesDisabledError());
  if (core_->role() != Role::kLeader) return reject(NotLeaderError(core_->leader()));
  // A change can only start from a committed configuration. An uncommitted one is usually an automatic update by the
  // leader and committed soon, so wait for it.
  if (core_->configuration_index() > core_->commit() || core_->configuration_index() != members_index_) {
    const Time now = environment_.loop.Now();
    if (members_->configuration.joint() || now >= item.deadline) return reject(ChangeInProgressError());
    const Time next = std::min(item.deadline, now + kUncommittedPause);
    return environment_.loop.PostAt(next, [weak = weak_from_this(), item = std::move(item)]() mutable {
      if (const auto self = weak.lock()) self->Enqueue(std::move(item));
    });
  }
  absl::StatusOr<Members> next = item.change(*members_);
  if (!next.ok()) return reject(next.status());
  if (*next == *members_) return item.done(Applied{.at = {.term = {}, .index = members_index_}, .result = {}});
  if (members_->configuration.joint()) return reject(ChangeInProgressError());
  // Do not let a node vote before it has nearly the whole log. Otherwise it would count for the majority, but could not
  // help to commit entries (thesis §4.2.1).
  if (const NodeId node = FindLaggingNewVoter(next->configuration); !node.empty()) {
    return reject(IllegalChangeError(node + " cannot become a voter before it has caught up with the log"));
  }
  const bool joint = config_.core.protections.joint_consensus;
  const Configuration step = joint ? EnterJoint(members_->configuration, next->configuration) : next->configuration;
  const std::string why = CheckTransition(members_->configuration, step);
  if (joint && !why.empty()) return reject(IllegalChangeError(why));
  // Keep the addresses of members that leave, because they still receive the log until the change is complete.
  std::map<NodeId, Member> known = members_->nodes;
  for (auto& [node, member] : next->nodes) known.insert_or_assign(node, std::move(member));
  Members members = BuildMembers(step, known);
  members.joining = std::move(next->joining);
  // Pass the proposal directly to the core instead of queueing it. Another change that was requested at the same time
  // is then computed from the new members.
  ProposeRequest proposal =
      ConfigurationProposal(EncodeMembers(members), item.deadline, std::move(item.done), Effect::kShrinksState);
  Handle(proposal);
}

// Returns a new voter that does not have nearly the whole log yet, or an empty id if there is none.
NodeId RaftNode::Impl::FindLaggingNewVoter(const Configuration& next) const {
  for (const NodeId& node : next.voters) {
    if (!core_->configuration().IsVoter(node) && !core_->CaughtUp(node)) return node;
  }
  return {};
}

// Proposes the next step of a membership change once the previous one is committed. If the leader changes, the new
// leader continues the change.
void RaftNode::Impl::AdvanceMembershipChange() {
  if (!config_.members_may_change || core_->role() != Role::kLeader || delivered_term_ != core_->term()) return;
  if (members_index_ > core_->commit()) return;
  const Time now = environment_.loop.Now();
  // If the last step was rejected or its entry was replaced, propose it again, but only after a pause.
  if (no_step_after_ == members_index_ && now < next_membership_step_) return;
  const auto next = NextMembershipStep(
      *members_, [this](const NodeId& node) { return MemberReportFor(node); },
      config_.core.protections.joint_consensus);
  if (!next) return;
  no_step_after_ = members_index_;
  next_membership_step_ = now + config_.call_timeout;
  const auto done = [self = shared_from_this()](const absl::StatusOr<Applied>& applied) {
    if (!applied.ok()) self->environment_.loop.Post([self] { self->RetryMembershipStep(); });
  };
  ProposeConfiguration(EncodeMembers(*next), next_membership_step_, ProposalCompletion(done), Effect::kShrinksState);
}

// Proposes the last step again after a heartbeat interval, because it was rejected or another leader replaced its
// entry.
void RaftNode::Impl::RetryMembershipStep() {
  const Time soon = environment_.loop.Now() + core_->timings().heartbeat;
  next_membership_step_ = std::min(next_membership_step_, soon);
}

MemberReport RaftNode::Impl::MemberReportFor(const NodeId& node) const {
  if (node == config_.core.self) return {.caught_up = true, .incarnation = identity_.incarnation()};
  const auto info = peer_info_.find(node);
  return {.caught_up = core_->CaughtUp(node),
          .incarnation = info == peer_info_.end() ? std::string() : info->second.incarnation};
}

}  // namespace raftly
