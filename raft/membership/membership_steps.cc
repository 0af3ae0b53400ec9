#include "raft/membership/membership_steps.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/membership/remedy.h"
#include "raft/storage/identity.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/node_id.h"

namespace raftly {
namespace {

absl::Status AnotherChangeError() {
  return absl::AlreadyExistsError("another membership change is in progress; try again when it has finished");
}

absl::Status NoMember(const Members& current, const NodeId& node) {
  return absl::NotFoundError(absl::StrCat(node, " is not a member; the members are ", ToString(current.configuration)));
}

absl::Status MemberAlreadyError(const Members& current, const NodeId& node, const Member& member) {
  return WithRemedy(
      absl::AlreadyExistsError(absl::StrCat(node, " is a member already, at ", current.nodes.at(node).peer_address,
                                            "; if its data directory or address has changed, replace it")),
      ReplaceByItself(current, node, member));
}

absl::Status OnlyVoterError(const NodeId& node) {
  const std::string address = absl::StrCat(kUnknownHost, ":<port>");
  return WithRemedy(absl::InvalidArgumentError(node + " is the only voter; add another one first"),
                    {.kind = Remedy::Kind::kAdd, .nodes = {{"<id>", {address, address}}}});
}

bool IsChangeInProgress(const Members& current) { return current.configuration.joint() || !current.joining.empty(); }

// Returns an error if another member already uses one of the addresses in `member`. If `node` replaces a member,
// `replaced` is that member's id, and its addresses may be reused.
absl::Status CheckAddressesUnused(const Members& current, const NodeId& node, const Member& member,
                                  const NodeId& replaced) {
  for (const auto& [other, known] : current.nodes) {
    // A node and the voter that it replaces may share an address until the replacement is complete.
    const bool is_partner =
        known.replaces == node || (!replaced.empty() && current.nodes.at(replaced).replaces == other);
    if (other == node || other == replaced || is_partner) continue;
    for (const auto& [theirs, ours] :
         {std::pair(known.peer_address, member.peer_address), std::pair(known.client_address, member.client_address)}) {
      if (ours.empty() || CanonicalAddress(ours) != CanonicalAddress(theirs)) continue;
      const std::string why = absl::StrCat(ours, " is the address of ", other, "; if ", other, " is gone for good, ");
      if (!replaced.empty())
        return absl::InvalidArgumentError(why + "remove it first (docs/operations/members.md#remove-a-node)");
      return WithRemedy(absl::InvalidArgumentError(why + "replace it"),
                        {Remedy::Kind::kReplace, other, {{node, member}}});
    }
  }
  return absl::OkStatus();
}

Members AddLearner(Members next, const NodeId& node, Member member) {
  next.configuration.learners.insert(node);
  next.nodes.insert_or_assign(node, std::move(member));
  return next;
}

std::optional<Members> PromoteCaughtUpLearners(const Members& current,
                                               const std::function<MemberReport(const NodeId&)>& report_for,
                                               bool joint) {
  if (current.configuration.learners.empty()) return std::nullopt;
  Members next = current;
  for (const NodeId& node : current.configuration.learners) {
    Member& member = next.nodes[node];
    if (!member.promote || !report_for(node).caught_up || member.incarnation.empty()) continue;
    next.configuration.learners.erase(node);
    next.configuration.voters.insert(node);
    next.configuration.voters.erase(std::exchange(member.replaces, {}));
    member.promote = false;
  }
  if (next.configuration == current.configuration) return std::nullopt;
  if (!joint) return BuildMembers(next.configuration, next.nodes);
  return BuildMembers(EnterJoint(current.configuration, next.configuration), next.nodes);
}

// Begins to remove and re-add a member that may have lost votes or entries, for example after a disk rollback.
// This removal cannot cost the cluster its quorum, so we do not check that the other voters are reachable. The member
// has already stopped voting, so any working majority consists of other voters. They remain a majority afterwards.
std::optional<Members> ReplaceEarlierIncarnation(const Members& current,
                                                 const std::function<MemberReport(const NodeId&)>& report_for) {
  for (const auto& [node, member] : current.nodes) {
    const MemberReport report = report_for(node);
    if (!IsLaterIncarnation(report.incarnation, member.incarnation)) continue;
    absl::StatusOr<Members> next = ReplaceMember(current, node, node,
                                                 {.peer_address = member.peer_address,
                                                  .client_address = member.client_address,
                                                  .incarnation = report.incarnation,
                                                  .run_id = report.run_id});
    if (!next.ok()) continue;
    Members step = BuildMembers(EnterJoint(current.configuration, next->configuration), current.nodes);
    step.joining = std::move(next->joining);
    return step;
  }
  return std::nullopt;
}

// Fills in each member's incarnation (the id of its data directory) where it is missing. Returns nullopt if nothing
// changes.
std::optional<Members> RecordIncarnations(const Members& current,
                                          const std::function<MemberReport(const NodeId&)>& report_for) {
  std::optional<Members> next;
  for (const auto& [node, member] : current.nodes) {
    if (!member.incarnation.empty()) continue;
    const MemberReport report = report_for(node);
    if (report.incarnation.empty() && report.run_id == member.run_id) continue;
    if (!next) next = current;
    next->nodes[node].incarnation = report.incarnation;
    next->nodes[node].run_id = report.run_id;
  }
  return next;
}

bool HasRestarted(const Member& member, const MemberReport& report) {
  return report.incarnation == member.incarnation && report.run_id != member.run_id;
}

}  // namespace

absl::StatusOr<Members> AddMember(const Members& current, const NodeId& node, Member member, bool stays_learner) {
  if (node.empty()) return absl::InvalidArgumentError("a member needs an id");
  if (const auto known = current.nodes.find(node); known != current.nodes.end()) {
    // This is the node's first request to join. It keeps the addresses with which an operator has added it.
    if (known->second.incarnation.empty() && !member.incarnation.empty()) return current;
    const bool same_directory = IsSameDirectory(member.incarnation, known->second.incarnation);
    // If the node is already a learner but now has a different data directory, treat the request as a replacement of
    // that learner. This is safe because learners do not vote.
    if (!same_directory && !member.incarnation.empty() && current.configuration.learners.contains(node)) {
      return ReplaceMember(current, node, node, std::move(member));
    }
    if (same_directory || (known->second.incarnation.empty() && known->second.peer_address == member.peer_address))
      return current;
    return MemberAlreadyError(current, node, member);
  }
  if (current.joining.contains(node)) return current;
  if (IsChangeInProgress(current)) return AnotherChangeError();
  if (absl::Status status = CheckAddressesUnused(current, node, member, {}); !status.ok()) return status;
  if (current.nodes.size() >= kMaxMembers) {
    return absl::InvalidArgumentError(absl::StrCat("the cluster has ", kMaxMembers, " members, which is the maximum"));
  }
  member.promote = !stays_learner;
  return AddLearner(current, node, std::move(member));
}

absl::StatusOr<Members> ReplaceMember(const Members& current, const NodeId& old, const NodeId& node, Member member) {
  if (node.empty()) return absl::InvalidArgumentError("a member needs an id");
  if (IsChangeInProgress(current)) return AnotherChangeError();
  const auto old_member = current.nodes.find(old);
  const bool is_other_member = node != old && current.nodes.contains(node);
  if (old_member == current.nodes.end()) {
    if (is_other_member) return NoMember(current, old);
    return WithRemedy(
        absl::NotFoundError(absl::StrCat(NoMember(current, old).message(), "; you can add ", node, " instead")),
        {.kind = Remedy::Kind::kAdd, .nodes = {{node, member}}});
  }
  if (is_other_member)
    return absl::AlreadyExistsError(absl::StrCat(node, " is a member already, so it cannot replace ", old));
  if (absl::Status status = CheckAddressesUnused(current, node, member, old); !status.ok()) return status;
  if (current.nodes.size() >= kMaxMembers && node != old) {
    return absl::InvalidArgumentError(absl::StrCat("the cluster has ", kMaxMembers, " members, which is the maximum"));
  }
  const bool is_voter = current.configuration.voters.contains(old);
  member.promote = is_voter || old_member->second.promote;
  // If `old` is a learner that was meant to replace a voter, the new node takes over that task.
  member.replaces = old_member->second.replaces;
  if (node != old && is_voter) {
    member.replaces = old;
    return AddLearner(current, node, std::move(member));
  }
  Members next = current;
  if (node == old && !member.incarnation.empty() && member.incarnation == old_member->second.incarnation) {
    next.nodes[node].peer_address = std::move(member.peer_address);
    next.nodes[node].client_address = std::move(member.client_address);
    return next;
  }
  next.configuration.learners.erase(old);
  next.configuration.voters.erase(old);
  if (next.configuration.voters.empty()) return OnlyVoterError(old);
  // A learner does not vote, so one configuration change can both remove it and add its replacement.
  // Exception: a learner that returns with the same id but a new data directory is removed first and added later.
  // Otherwise the leader would assume that the learner still has the entries that it acknowledged earlier.
  if (!is_voter && (node != old || old_member->second.incarnation.empty())) {
    next.nodes.erase(old);
    return AddLearner(std::move(next), node, std::move(member));
  }
  next.joining.insert_or_assign(node, std::move(member));
  return next;
}

absl::StatusOr<Members> JoinMember(const Members& current, const NodeId& node, Member member) {
  if (absl::Status status = CheckNodeId(node); !status.ok()) return status;
  if (member.peer_address.empty() || member.incarnation.empty())
    return absl::InvalidArgumentError("a node that joins needs an address and an incarnation");
  const auto known = current.nodes.find(node);
  const bool lost_directory = known != current.nodes.end() && known->second.peer_address == member.peer_address &&
                              !known->second.incarnation.empty() &&
                              !IsSameDirectory(member.incarnation, known->second.incarnation);
  return lost_directory ? ReplaceMember(current, node, node, std::move(member))
                        : AddMember(current, node, std::move(member), /*stays_learner=*/false);
}

absl::StatusOr<Members> RemoveMember(const Members& current, const NodeId& node) {
  if (current.configuration.joint()) return AnotherChangeError();
  if (current.joining.contains(node)) {
    Members next = current;
    next.joining.erase(node);
    return next;
  }
  if (!current.joining.empty()) return AnotherChangeError();
  if (!current.configuration.IsMember(node)) return NoMember(current, node);
  Members next = current;
  next.configuration.voters.erase(node);
  next.configuration.learners.erase(node);
  if (next.configuration.voters.empty()) return OnlyVoterError(node);
  return next;
}

absl::StatusOr<Members> PromoteMember(const Members& current, const NodeId& node) {
  if (current.configuration.voters.contains(node)) return current;
  if (!current.configuration.learners.contains(node)) return NoMember(current, node);
  if (IsChangeInProgress(current)) return AnotherChangeError();
  Members next = current;
  next.nodes[node].promote = true;
  return next;
}

std::optional<Members> NextMembershipStep(const Members& current,
                                          const std::function<MemberReport(const NodeId&)>& report_for, bool joint) {
  if (current.configuration.joint()) {
    Members next = BuildMembers(LeaveJoint(current.configuration), current.nodes);
    next.joining = current.joining;
    return next;
  }
  if (!current.joining.empty()) {
    Members next = current;
    for (auto& [node, member] : std::exchange(next.joining, {})) {
      if (!next.configuration.IsMember(node)) next = AddLearner(std::move(next), node, std::move(member));
    }
    return next;
  }
  // The admission key (the secret that proves membership) has changed, so propose the same configuration again. A node
  // that has this second entry knows that the key change is committed, and may reject the old key. The commit index
  // cannot serve as that proof, because a node forgets it on restart.
  if (!current.key_changed_by.empty()) return current;
  if (auto next = ReplaceEarlierIncarnation(current, report_for)) return next;
  if (auto next = PromoteCaughtUpLearners(current, report_for, joint)) return next;
  return RecordIncarnations(current, report_for);
}

std::optional<Members> RecordProgress(const Members& current,
                                      const std::function<MemberReport(const NodeId&)>& report_for, Index next_index,
                                      bool periodic) {
  const auto has_news = [&](const auto& entry) {
    const auto& [node, member] = entry;
    const MemberReport report = report_for(node);
    // After a member has restarted, we want to detect any copy of its data directory from before the restart. For that,
    // its recorded log position (`member.held`) must reach the entry that recorded the restart. So update the position
    // as soon as the member has stored that entry.
    const bool stored_restart = member.held.index < member.restarted_at && member.restarted_at <= report.held.index;
    // The leader records how far each member's log has reached, and that record is itself a log entry. So ignore growth
    // by just one entry. Otherwise each record would trigger the next, even in an idle cluster.
    const bool log_has_grown = report.held.index > member.held.index + 1;
    return HasRestarted(member, report) || stored_restart || (periodic && log_has_grown);
  };
  if (std::none_of(current.nodes.begin(), current.nodes.end(), has_news)) return std::nullopt;
  Members next = current;
  for (auto& [node, member] : next.nodes) {
    const MemberReport report = report_for(node);
    member.held = std::max(member.held, report.held);
    if (!HasRestarted(member, report)) continue;
    if (member.run_id != 0) member.restarted_at = next_index;
    member.run_id = report.run_id;
  }
  return next;
}

}  // namespace raftly
