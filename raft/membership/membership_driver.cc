#include "raft/membership/membership_driver.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "raft/membership/admission.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

constexpr size_t kMaxWaitingChanges = kMaxMembers;

bool ReplacesEntries(const Output& output) {
  return std::any_of(output.events.begin(), output.events.end(), [](const CoreEvent& event) {
    return std::holds_alternative<LogTruncated>(event) || std::holds_alternative<SnapshotInstalled>(event);
  });
}

}  // namespace

// ---- Changes that clients request ----------------------------------------------------------------------------------

std::optional<MembershipDriver::Proposal> MembershipDriver::Begin(MembershipChangeRequest& request,
                                                                  const RaftCore& core, Time now) {
  const auto answer = [&](absl::StatusOr<Applied> result) {
    request.done(std::move(result));
    return std::nullopt;
  };
  if (!config_.members_may_change) return answer(MembershipChangesDisabledError());
  if (core.role() != Role::kLeader) return answer(NotLeaderError(core.leader()));
  // If the previous membership change is not committed yet, try to queue this request instead of rejecting it. The
  // leader may have started that change automatically, so the client has no reason to expect a conflict.
  if (core.configuration_index() > core.commit() || core.configuration_index() != members_.index()) {
    if (members().configuration.joint() || now >= request.deadline || waiting_.size() >= kMaxWaitingChanges)
      return answer(ChangeInProgressError());
    waiting_.push_back(std::move(request));
    return std::nullopt;
  }
  absl::StatusOr<Members> next = request.change(members());
  if (!next.ok()) return answer(next.status());
  if (*next == members()) return answer(Applied{.at = {.term = {}, .index = members_.index()}, .result = {}});
  absl::StatusOr<Members> step = FirstStepTo(*std::move(next), core);
  if (!step.ok()) return answer(step.status());
  return Proposal{Encode(*std::move(step), core), request.deadline};
}

absl::StatusOr<Members> MembershipDriver::FirstStepTo(Members next, const RaftCore& core) const {
  if (members().configuration.joint()) return ChangeInProgressError();
  // Do not let a node vote before it has nearly the whole log. Otherwise it would count for the majority, but could not
  // help to commit entries (thesis §4.2.1).
  for (const NodeId& node : next.configuration.voters) {
    if (!core.configuration().IsVoter(node) && !core.CaughtUp(node))
      return IllegalChangeError(node + " cannot become a voter before it has caught up with the log");
  }
  const bool joint = config_.protections.joint_consensus;
  const Configuration step = joint ? EnterJoint(members().configuration, next.configuration) : next.configuration;
  const std::string why = CheckTransition(members().configuration, step);
  if (joint && !why.empty()) return IllegalChangeError(why);
  // Keep the addresses of members that leave, because they still receive the log until the change is complete.
  std::map<NodeId, Member> known = members().nodes;
  for (auto& [node, member] : next.nodes) known.insert_or_assign(node, std::move(member));
  Members proposed = BuildMembers(step, known);
  proposed.joining = std::move(next.joining);
  return proposed;
}

Time MembershipDriver::next_deadline() const {
  Time next = kNever;
  for (const MembershipChangeRequest& request : waiting_) next = std::min(next, request.deadline);
  return next;
}

std::string MembershipDriver::Encode(Members next, const RaftCore& core) const {
  next = WithAdmissionKeys(members(), std::move(next), core.self(), config_.new_admission_key);
  if (!config_.protections.admission_key_rotation) next.admission_keys.resize(1);
  return EncodeMembers(next);
}

// ---- Entries that a leader proposes by itself ----------------------------------------------------------------------

std::optional<MembershipDriver::Proposal> MembershipDriver::NextClusterId(const RaftCore& core, Time now) {
  // A leader that is not current could overlook a cluster id that an earlier leader has committed.
  if (!LeadsAndIsCurrent(core) || !cluster_id_pacer_.MayPropose(now)) return std::nullopt;
  std::optional<std::string> command = identity_.ClusterIdProposal();
  if (!command) return std::nullopt;
  const Time deadline = now + config_.call_timeout;
  cluster_id_pacer_.OnProposed(deadline);
  return Proposal{*std::move(command), deadline};
}

std::optional<MembershipDriver::Proposal> MembershipDriver::NextFeatures(const RaftCore& core, Time now) {
  if ((config_.features & ~identity_.features()) == 0) return std::nullopt;
  if (!LeadsAndIsCurrent(core) || identity_.ClusterIdProposal()) return std::nullopt;
  uint32_t common = config_.features;
  for (const auto& [peer, progress] : core.progress()) common &= progress.features();
  if ((common & ~identity_.features()) == 0 || !features_pacer_.MayPropose(now)) return std::nullopt;
  const Time deadline = now + config_.call_timeout;
  features_pacer_.OnProposed(deadline);
  return Proposal{identity_.FeaturesProposal(common), deadline};
}

std::optional<MembershipDriver::Proposal> MembershipDriver::NextStep(const RaftCore& core, Time now) {
  if (!config_.members_may_change || !LeadsAndIsCurrent(core) || members_.index() > core.commit()) return std::nullopt;
  if (!step_pacer_.MayPropose(now, members_.index()) || IsSettled(core.self(), now)) return std::nullopt;
  const auto report_for = [&](const NodeId& node) { return ReportFor(node, core); };
  auto next = NextMembershipStep(members(), report_for, config_.protections.joint_consensus);
  // Record how much of the log each member has stored. Its peers can then notice if its data directory is replaced by
  // an old copy. A cluster of one node skips this, because there are no peers. On full disks it has to wait, because a
  // member that keeps restarting would use up the space that is reserved for deletes.
  if (!next && members().nodes.size() > 1 && core.LeadsWithSpace(DiskSpace::kAvailable))
    next = RecordProgress(members(), report_for, core.log().last().index + 1, now >= record_progress_at_);
  if (!next && MustProveClusterId() && !identity_.ClusterIdProposal()) next = members();
  if (!members_.address_changes().empty()) {
    Members moved = WithNewAddresses(next.value_or(members()), members_.address_changes());
    if (moved != members()) next = std::move(moved);
  }
  if (!next) return std::nullopt;
  const Time deadline = now + config_.call_timeout;
  step_pacer_.OnProposed(deadline, members_.index());
  return Proposal{Encode(*std::move(next), core), deadline};
}

// The leader calls NextStep() in every iteration of its loop. This check spares it the reports and the copies of the
// member list. Returning false is always safe.
bool MembershipDriver::IsSettled(const NodeId& self, Time now) const {
  if (members().configuration.joint() || !members().joining.empty() || !members().key_changed_by.empty()) return false;
  if (now >= record_progress_at_ || !members_.address_changes().empty() || MustProveClusterId()) return false;
  return std::all_of(members().nodes.begin(), members().nodes.end(), [&](const auto& entry) {
    const auto& [node, member] = entry;
    if (member.promote || member.held.index < member.restarted_at) return false;
    if (node == self) return member.incarnation == identity_.incarnation() && member.run_id == identity_.run_id();
    const PeerInfo* info = members_.FindPeerInfo(node);
    if (info == nullptr) return !member.incarnation.empty();
    return member.incarnation == info->incarnation && member.run_id == info->run_id;
  });
}

MemberReport MembershipDriver::ReportFor(const NodeId& node, const RaftCore& core) const {
  const LogPosition held = members_.HeldBy(node, core);
  if (node == core.self())
    return {.caught_up = true, .incarnation = identity_.incarnation(), .run_id = identity_.run_id(), .held = held};
  MemberReport report{.caught_up = core.CaughtUp(node), .held = held};
  if (const PeerInfo* info = members_.FindPeerInfo(node)) {
    report.incarnation = info->incarnation;
    report.run_id = info->run_id;
  }
  return report;
}

// ---- The state of the cluster --------------------------------------------------------------------------------------

bool MembershipDriver::MustProveClusterId() const {
  return config_.members_may_change && config_.protections.prove_cluster_id && !identity_.LogProvesClusterId();
}

absl::Status MembershipDriver::CheckFeatures(uint32_t features, const RaftCore& core, Time now) const {
  if ((features & ~identity_.features()) == 0) return absl::OkStatus();
  if ((features & ~config_.features) != 0) return UnsupportedError(core.self());
  if (delivered_term_ != core.term())
    return absl::AbortedError("the leader has not processed its whole log yet; try again");
  for (const auto& [peer, progress] : core.progress()) {
    if ((features & ~progress.features()) == 0) continue;
    const bool awaiting_first_reply =
        !progress.confirmed() && now < progress.last_contact() + core.timings().election_timeout;
    return awaiting_first_reply ? absl::AbortedError(absl::StrCat(peer, " has not responded yet; try again"))
                                : UnsupportedError(peer);
  }
  return absl::AbortedError("the cluster has not recorded yet that all nodes support this command; try again");
}

std::optional<bool> MembershipDriver::VotingRight(const RaftCore& core) const {
  if (!config_.protections.new_directory_cannot_vote) return std::nullopt;
  // Until the node has processed the core's output, members() may come from an entry that the core has just removed.
  if (ReplacesEntries(core.pending_output())) return std::nullopt;
  const auto self = members().nodes.find(core.self());
  if (self == members().nodes.end() || self->second.incarnation.empty()) return std::nullopt;
  if (self->second.incarnation != identity_.incarnation()) return false;
  if (members_.index() > core.commit()) return std::nullopt;
  return true;
}

}  // namespace raftly
