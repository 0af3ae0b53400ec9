// Keeps the list of cluster members up to date, and carries out membership changes step by step (§6, thesis chapter 4).
// raft/membership/membership_steps.h computes the steps, and the core decides whether each one is allowed.
#include <algorithm>
#include <random>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "raft/membership/membership_steps.h"
#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

bool ReplacesEntries(const Output& output) {
  return std::any_of(output.events.begin(), output.events.end(), [](const NodeEvent& event) {
    return std::holds_alternative<LogTruncated>(event) || std::holds_alternative<SnapshotInstalled>(event);
  });
}

}  // namespace

NodeConfig RaftNode::Impl::WithDefaults(NodeConfig config, uint64_t seed) {
  std::mt19937_64 random(seed);
  if (config.fresh_ids.incarnation.empty()) {
    const uint64_t high = random();
    config.fresh_ids.incarnation = UniqueId(high, random());
  }
  // Draw a random id for this run of the node. Use only 52 bits, because JSON readers may round integers above 2^53.
  if (config.fresh_ids.start == 0) config.fresh_ids.start = 1 + (random() >> 12);
  if (config.members_may_change) config.core.parse_configuration = DecodeConfiguration;
  config.core.limits.bytes_per_chunk =
      std::min<uint64_t>(config.core.limits.bytes_per_chunk, config.snapshots.chunk_bytes);
  return config;
}

// ---- Current members -----------------------------------------------------------------------------------------------

void RaftNode::Impl::RecordConfiguration(const Entry& entry) {
  if (entry.type == EntryType::kConfig) member_table_.Record(entry.index, entry.data.view());
}

void RaftNode::Impl::UpdateMembers() {
  const Index at = core_->configuration_index();
  const Log& log = core_->log();
  if (at && log.IsInMemory(at)) RecordConfiguration(log.At(at));
  const bool has_addresses = member_table_.SwitchTo(core_->configuration(), at, core_->commit());
  record_progress_at_ = environment_.loop.Now() + config_.record_progress_every;
  UpdateVotingRight();
  if (observer_ != nullptr) observer_->OnMembersChanged(WithNewAddresses(members(), address_changes_));
  // Give the transport the peer addresses from the log or snapshot. If there are none yet, it keeps using the addresses
  // from the command line (-peers).
  if (has_addresses) environment_.transport.SetPeers(AddressesOf(members().nodes));
}

// Deletes the operator's address overrides once they are no longer needed. An override maps a member's old address to a
// new one (address_changes.h). It is needed as long as the committed configuration still contains the old address.
void RaftNode::Impl::DropCommittedAddressChanges() {
  if (address_changes_.empty() || member_table_.index() > core_->commit()) return;
  if (WithNewAddresses(members(), address_changes_) != members()) return;
  address_changes_.clear();
  environment_.disk.Post([self = shared_from_this()] {
    // Delete the file that stores the address changes. If that fails, the node tries again after a restart.
    WriteAddressChanges(self->environment_.files, self->config_.data_dir, {}).IgnoreError();
  });
}

std::map<NodeId, std::string> RaftNode::Impl::AddressesOf(const std::map<NodeId, Member>& members) const {
  std::map<NodeId, std::string> addresses;
  for (const auto& [node, member] : members) {
    if (node != config_.core.self)
      addresses.emplace(node, WithNewAddresses(node, member, address_changes_).peer_address);
  }
  return addresses;
}

// Forbids voting if the cluster configuration lists another data directory id for this node: the node has then lost its
// data, including past votes. Allows voting again once a committed configuration lists the current id.
void RaftNode::Impl::UpdateVotingRight() {
  if (!config_.core.protections.new_directory_cannot_vote) return;
  // Until the node has processed the core's output, members() may come from an entry that the core has just removed.
  if (ReplacesEntries(core_->pending_output())) return;
  const auto self_member = members().nodes.find(config_.core.self);
  if (self_member == members().nodes.end() || self_member->second.incarnation.empty()) return;
  const bool incarnation_matches = self_member->second.incarnation == identity_.incarnation();
  if (incarnation_matches && member_table_.index() > core_->commit()) return;
  StepCore(environment_.loop.Now(), VotingRightChanged{incarnation_matches});
}

MessageHeader RaftNode::Impl::HeaderFor(const NodeId& to) const {
  MessageHeader header = identity_.HeaderFor(to);
  if (const auto member = members().nodes.find(to); member != members().nodes.end()) {
    header.to_incarnation = member->second.incarnation;
    header.to_held = HeldBy(to);
  }
  header.wants_peer_info =
      config_.members_may_change && core_->role() == Role::kLeader && member_table_.FindPeerInfo(to) == nullptr;
  return header;
}

void RaftNode::Impl::UpdatePeerInfo(const NodeId& peer, const absl::StatusOr<Reply>& reply) {
  // An unreachable peer may be restarting with another program version. Forget what it has reported about itself, so
  // that the leader asks again.
  if (!reply.ok()) {
    member_table_.ForgetPeerInfo(peer);
    if (IsPeerRejected(reply.status())) LookForLaterIncarnation(peer);
    return;
  }
  const auto* append = std::get_if<AppendReply>(&*reply);
  if (append != nullptr) memory_budget_.SetLimit(peer, append->memory_limit);
  if (append != nullptr && append->peer_info) member_table_.SetPeerInfo(peer, *append->peer_info);
  if (const auto* vote = std::get_if<VoteReply>(&*reply)) admission_.IntroduceByPeer(vote->members);
}

void RaftNode::Impl::FillPeerStatus(const NodeId& peer, const Progress& progress, PeerStatus& peer_status) const {
  using Kind = PeerStatus::Progress;
  const PeerInfo* info = member_table_.FindPeerInfo(peer);
  const bool recent_contact = environment_.loop.Now() < progress.last_contact() + core_->timings().election_timeout;
  peer_status.id = peer;
  peer_status.last_contact = progress.last_contact();
  peer_status.match = progress.match();
  peer_status.memory_limit = memory_budget_.LimitOf(peer);
  peer_status.progress = progress.snapshot_transfer()                      ? Kind::kSnapshot
                         : progress.state() != Progress::State::kReplicate ? Kind::kProbe
                                                                           : Kind::kReplicate;
  peer_status.reachable = progress.confirmed() && recent_contact;
  peer_status.awaiting_first_reply = !progress.confirmed() && recent_contact;
  peer_status.caught_up = progress.IsCaughtUp(environment_.loop.Now());
  if (info == nullptr) {
    peer_status.version.clear();
  } else {
    peer_status.version = info->version;
  }
}

// ---- Admission -----------------------------------------------------------------------------------------------------

void RaftNode::Impl::IntroduceMembers(std::set<NodeId> members) {
  environment_.loop.Post([self = shared_from_this(), ids = std::move(members)]() mutable {
    self->admission_.IntroduceByOperator(std::move(ids));
  });
}

// Whether `call` must carry the secret keys that prove our membership. They are needed if the receiver may not know yet
// that we are a member. They are never sent to a non-member.
bool RaftNode::Impl::NeedsAdmissionKeys(const Call& call) const {
  if (!config_.core.protections.admission_keys || !members().nodes.contains(call.to)) return false;
  if (const auto* vote = std::get_if<VoteRequest>(&call.request)) return !vote->IsInquiry();
  const auto peer = core_->progress().find(call.to);
  return peer != core_->progress().end() &&
         (peer->second.match() < member_table_.index() || member_table_.FindPeerInfo(call.to) == nullptr);
}

// Returns the data of the log entry that proposes the configuration `next`.
std::string RaftNode::Impl::EncodeProposal(Members next) const {
  next = WithAdmissionKeys(members(), std::move(next), config_.core.self, config_.new_admission_key);
  if (!config_.core.protections.admission_key_rotation) next.admission_keys.resize(1);
  return EncodeMembers(next);
}

// A membership change waits in a queue until the previous one is committed. This is the queue's maximum length.
constexpr size_t kMaxWaitingChanges = kMaxMembers;

// ---- Membership changes --------------------------------------------------------------------------------------------

void RaftNode::Impl::Handle(MembershipChangeRequest& item) {
  const auto reject = [&](absl::Status why) { item.done(std::move(why)); };
  if (!config_.members_may_change) return reject(MembershipChangesDisabledError());
  if (core_->role() != Role::kLeader) return reject(NotLeaderError(core_->leader()));
  // If the previous membership change is not committed yet, try to queue this request instead of rejecting it. The
  // leader may have started that change automatically, so the client has no reason to expect a conflict.
  if (core_->configuration_index() > core_->commit() || core_->configuration_index() != member_table_.index()) {
    const bool may_wait = !members().configuration.joint() && environment_.loop.Now() < item.deadline &&
                          waiting_changes_.size() < kMaxWaitingChanges;
    if (!may_wait) return reject(ChangeInProgressError());
    return waiting_changes_.push_back(std::move(item));
  }
  absl::StatusOr<Members> next = item.change(members());
  if (!next.ok()) return reject(next.status());
  if (*next == members()) return item.done(Applied{.at = {.term = {}, .index = member_table_.index()}, .result = {}});
  if (members().configuration.joint()) return reject(ChangeInProgressError());
  // Do not let a node vote before it has nearly the whole log. Otherwise it would count for the majority, but could not
  // help to commit entries (thesis §4.2.1).
  if (const NodeId node = FindLaggingNewVoter(next->configuration); !node.empty()) {
    return reject(IllegalChangeError(node + " cannot become a voter before it has caught up with the log"));
  }
  const bool joint = config_.core.protections.joint_consensus;
  const Configuration step = joint ? EnterJoint(members().configuration, next->configuration) : next->configuration;
  const std::string why = CheckTransition(members().configuration, step);
  if (joint && !why.empty()) return reject(IllegalChangeError(why));
  // Keep the addresses of members that leave, because they still receive the log until the change is complete.
  std::map<NodeId, Member> known = members().nodes;
  for (auto& [node, member] : next->nodes) known.insert_or_assign(node, std::move(member));
  Members proposed = BuildMembers(step, known);
  proposed.joining = std::move(next->joining);
  // Propose the change right away instead of queueing it. Otherwise a second membership change could run in between,
  // and would start from the old member list.
  ProposeRequest proposal = ConfigurationProposal(EncodeProposal(std::move(proposed)), item.deadline,
                                                  std::move(item.done), Effect::kShrinksState);
  Handle(proposal);
}

// Tries again to start the queued membership changes, oldest first.
void RaftNode::Impl::ResumeWaitingChanges() {
  for (MembershipChangeRequest& change : std::exchange(waiting_changes_, {})) Handle(change);
}

// Returns a node that `next` would make a voter although its log has not caught up, or an empty id if there is none.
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
  if (member_table_.index() > core_->commit()) return;
  const Time now = environment_.loop.Now();
  // Do not propose the same membership step again while the previous attempt may still succeed. Retry only after a
  // failure or a timeout.
  if (!membership_step_pacer_.MayPropose(now, member_table_.index())) return;
  const auto report_for = [this](const NodeId& node) { return MemberReportFor(node); };
  auto next = NextMembershipStep(members(), report_for, config_.core.protections.joint_consensus);
  // Record how much of the log each member has stored. Its peers can then notice if its data directory is replaced by
  // an old copy. A cluster of one node skips this, because there are no peers. On full disks it has to wait, because a
  // member that keeps restarting would use up the space that is reserved for deletes.
  if (!next && members().nodes.size() > 1 && core_->LeadsWithSpace(DiskSpace::kAvailable)) {
    next = RecordProgress(members(), report_for, core_->log().last().index + 1, now >= record_progress_at_);
  }
  if (!address_changes_.empty()) {
    Members moved = WithNewAddresses(next.value_or(members()), address_changes_);
    if (moved != members()) next = std::move(moved);
  }
  if (!next) return;
  const Time deadline = now + config_.call_timeout;
  membership_step_pacer_.OnProposed(deadline, member_table_.index());
  const auto done = [self = shared_from_this()](const absl::StatusOr<Applied>& applied) {
    if (!applied.ok()) self->environment_.loop.Post([self] { self->RetryMembershipStep(); });
  };
  ProposeConfiguration(EncodeProposal(*next), deadline, ProposalCompletion(done), Effect::kShrinksState);
}

// Allows the leader to retry a failed step of a membership change after one heartbeat interval.
void RaftNode::Impl::RetryMembershipStep() {
  membership_step_pacer_.OnFailed(environment_.loop.Now() + core_->timings().heartbeat);
}

MemberReport RaftNode::Impl::MemberReportFor(const NodeId& node) const {
  if (node == config_.core.self) {
    return {
        .caught_up = true, .incarnation = identity_.incarnation(), .start = identity_.start(), .held = HeldBy(node)};
  }
  MemberReport report{.caught_up = core_->CaughtUp(node), .held = HeldBy(node)};
  if (const PeerInfo* info = member_table_.FindPeerInfo(node)) {
    report.incarnation = info->incarnation;
    report.start = info->start;
  }
  return report;
}

}  // namespace raftly
