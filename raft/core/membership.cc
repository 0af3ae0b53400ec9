// Membership changes: §6, and chapter 4 of the thesis.
#include "raftly/advanced/membership.h"

#include <algorithm>
#include <iterator>

#include "raftly/advanced/check.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {
namespace {

bool Disjoint(const std::set<NodeId>& a, const std::set<NodeId>& b) {
  return std::none_of(a.begin(), a.end(), [&](const NodeId& node) { return b.contains(node); });
}

std::string Names(const std::set<NodeId>& nodes) {
  std::string names;
  for (const NodeId& node : nodes) names += (names.empty() ? "" : ",") + node;
  return names;
}

}  // namespace

// ---- Configurations ------------------------------------------------------------------------------------------------

std::set<NodeId> Configuration::OtherMembers(const NodeId& self) const {
  std::set<NodeId> others = voters;
  others.insert(outgoing.begin(), outgoing.end());
  others.insert(learners.begin(), learners.end());
  others.erase(self);
  return others;
}

Configuration EnterJoint(const Configuration& current, const Configuration& next) {
  RAFTLY_CHECK(!next.joint() && !current.joint(), "a membership change would begin during another one");
  Configuration step = next;
  if (next.voters == current.voters) return step;
  step.outgoing = current.voters;
  return step;
}

std::string ToString(const Configuration& configuration) {
  std::string text = Names(configuration.voters);
  if (configuration.joint()) text += ", outgoing " + Names(configuration.outgoing);
  if (!configuration.learners.empty()) text += ", learners " + Names(configuration.learners);
  return text;
}

Configuration LeaveJoint(const Configuration& joint) { return {.voters = joint.voters, .learners = joint.learners}; }

std::string CheckTransition(const Configuration& current, const Configuration& next) {
  if (next.voters.empty()) return "the configuration has no voters";
  if (!Disjoint(next.learners, next.voters) || !Disjoint(next.learners, next.outgoing))
    return "a learner is also a voter";
  for (const std::set<NodeId>* nodes : {&next.voters, &next.outgoing, &next.learners}) {
    if (nodes->contains(NodeId())) return "a member has an empty id";
  }
  if (current.joint()) return next == LeaveJoint(current) ? "" : "the membership change in progress must finish first";
  if (next.joint()) return next.outgoing == current.voters ? "" : "the outgoing voters are not the current voters";
  return next.voters == current.voters ? "" : "voters can only change through a joint configuration";
}

// ---- The configuration in effect -----------------------------------------------------------------------------------

// If a new log entry contains a cluster configuration, that configuration takes effect immediately (§6: "a server
// always uses the latest configuration in its log, regardless of whether the entry is committed").
void RaftCore::AdoptConfiguration(const Entry& entry) {
  if (entry.type != EntryType::kConfig || config_.parse_configuration == nullptr) return;
  auto found = config_.parse_configuration(entry);
  if (!found) return;
  configurations_.Append(entry.index, *std::move(found));
  OnConfigurationChanged();
}

// Restores the previous configuration after the log was truncated from index `from` on.
void RaftCore::RollBackConfigurations(Index from) {
  if (configurations_.TruncateFrom(from)) OnConfigurationChanged();
}

// Uses the configuration from a snapshot, and forgets all earlier ones.
void RaftCore::ReplaceConfigurations(Index at, std::optional<Configuration> configuration) {
  if (!configuration) {
    // The snapshot has no configuration, so it was taken while the cluster still had its initial members. Go back to
    // the initial configuration.
    return RollBackConfigurations(Index{1});
  }
  configurations_.Reset(at, *std::move(configuration));
  OnConfigurationChanged();
}

void RaftCore::OnConfigurationChanged() {
  out_.events.push_back(ConfigurationChanged{configuration_index(), configuration()});
  if (role_ == Role::kLeader) SyncProgressWithConfiguration();
}

// Starts tracking replication to added members, and forgets removed members and the pending calls to them.
void RaftCore::SyncProgressWithConfiguration() {
  // Send nothing to a new learner until the entry that adds it is committed. If that entry were lost, a non-member
  // would be left with a copy of the log and the secrets in it.
  Configuration receivers = configuration();
  if (configuration_index() > commit_)
    std::erase_if(receivers.learners, [&](const NodeId& node) { return progress_.Find(node) == nullptr; });
  progress_.SetConfiguration(receivers, config_.self,
                             Progress(config_.timings, config_.limits, log().last().index + 1, now_));
  std::erase_if(calls_, [&](const auto& pending) { return !configuration().IsMember(pending.second.peer); });
}

void RaftCore::OnConfigurationsCommitted() {
  const bool committed = configurations_.CommitTo(commit_);
  if (committed) DetectLeaderRemoval();
  if (role_ != Role::kLeader) return;
  if (committed) SyncProgressWithConfiguration();
  // §6: a leader that is not a voter in the new configuration gives up leadership once that configuration is committed.
  if (!configurations_.IsChangeInProgress() && !configuration().IsVoter(config_.self))
    GiveUpLeadership(RoleReason::kRemoved);
}

void RaftCore::On(const VotingRightChanged& input) {
  if (role_ == Role::kLeader) return;
  const bool could_vote = may_vote();
  vote_suspended_ = input.in_memory_only && !input.granted;
  if (!input.in_memory_only && state_.hard_state().may_vote != input.granted) state_.SetVotingRight(input.granted);
  if (may_vote() == could_vote) return;
  if (input.granted) {
    if (!input.in_memory_only) out_.events.push_back(VotingRightGranted{commit_});
  } else {
    BecomeFollower(term(), RoleReason::kRemoved);
  }
  RestartElectionTimer();
}

void RaftCore::On(const BootstrapRightChanged& input) {
  may_bootstrap_ = input.granted;
  if (!may_bootstrap_ && !log().last().index) BecomeFollower(term(), RoleReason::kClusterFound);
}

void RaftCore::On(const IncarnationChanged& input) {
  state_.SetIncarnation(input.incarnation);
  BecomeFollower(term(), RoleReason::kRemoved);
}

bool RaftCore::CaughtUp(const NodeId& peer) const {
  const Progress* const progress = progress_.Find(peer);
  return progress != nullptr && progress->IsCaughtUp(now_);
}

// Returns why the membership change in `entry` must be rejected, or nullopt if it may begin.
std::optional<RejectReason> RaftCore::CheckMembershipChange(const Entry& entry) const {
  if (entry.type != EntryType::kConfig || config_.parse_configuration == nullptr) return std::nullopt;
  const auto next = config_.parse_configuration(entry);
  if (!next) return std::nullopt;  // the entry does not change the membership
  // A new leader must commit an entry of its own term before it changes the membership. Otherwise its change could
  // compete with an earlier leader's uncommitted change, and the two configurations could have disjoint majorities
  // (Ongaro, raft-dev, 2015).
  if (config_.protections.no_op_before_membership_change && log().TermAt(commit_) != term())
    return RejectReason::kNewLeader;
  if (configuration_index() > commit_) return RejectReason::kChangeInProgress;
  if (config_.protections.joint_consensus && !CheckTransition(configuration(), *next).empty())
    return RejectReason::kIllegalChange;
  return std::nullopt;
}

// ---- Learning of this node's own removal ---------------------------------------------------------------------------

bool RaftCore::MayHaveBeenRemoved() const {
  return !removed_ && configuration_index() && configurations_.LastMemberAt();
}

// Asks the peers whether this node is still a member, because a leader does not notify a node that it removes.
void RaftCore::AskWhetherRemoved() {
  for (const NodeId& peer : configuration().OtherMembers(config_.self)) {
    const CallId id = RegisterCall({.kind = CallKind::kIdentify, .peer = peer}).id;
    Send(Call{id, peer, IdentifyRequest{.from = config_.self}});
  }
  RestartElectionTimer();
}

// Decides whether we were removed from the cluster. Peer `by` has reported that the committed configuration at index
// `at` does not include us. Ignores the report as outdated if we know a later configuration that does include us.
void RaftCore::OnExcluded(const NodeId& by, Index at) {
  if (!config_.protections.removal_notice) return;
  const std::optional<Index> member_at = configurations_.LastMemberAt();
  if (removed_ || !leader_.empty() || !member_at || at <= *member_at) return;
  removed_ = true;
  BecomeFollower(term(), RoleReason::kRemoved);
  out_.events.push_back(RemovalLearned{by, at});
}

}  // namespace raftly
