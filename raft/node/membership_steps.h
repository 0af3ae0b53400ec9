// Computes membership changes: the members after a requested change, and the next step of a change in progress. All
// functions here are pure: they only compute a result.
//
//   const Member node4{.peer_address = "host:7004", .client_address = "host:8004"};
//   node.ChangeMembers([=](const Members& members) { return AddMember(members, "node4", node4, false); }, ...);
//
// Every new node joins as a learner, which receives the log but does not vote. It becomes a voter once it has caught up
// (thesis §4.2.1).
//
// Errors: InvalidArgument, NotFound, or AlreadyExists if another change is in progress or the node is a member already.
#pragma once

#include <functional>
#include <optional>

#include "absl/status/statusor.h"
#include "raft/storage/members.h"

namespace raftly {

// Adds a node as a learner. Once it has caught up, it becomes a voter, unless `stays_learner` is set. If the node was
// added before, the members do not change.
absl::StatusOr<Members> AddMember(const Members& current, const NodeId& node, Member member, bool stays_learner);
// Replaces the member `old` by `node`.
//
// If `old` and `node` differ and `old` is a voter, `node` first joins as a learner. Once `node` has caught up, one step
// makes it a voter and removes `old`. If `old` is a learner, it is replaced immediately.
//
// If `old` and `node` are the same id and the incarnation (the id of the data directory) is unchanged, only the
// addresses change. With a new incarnation, the member is removed and then added again.
absl::StatusOr<Members> ReplaceMember(const Members& current, const NodeId& old, const NodeId& node, Member member);
absl::StatusOr<Members> RemoveMember(const Members& current, const NodeId& node);
// Makes a learner a voter as soon as it has caught up with the log.
absl::StatusOr<Members> PromoteMember(const Members& current, const NodeId& node);

// The state of a member, as the leader knows it from the member's replies.
struct MemberReport {
  bool caught_up = false;
  std::string incarnation = {};  // id of its data directory; empty: not reported yet
};

// Returns the members after the next automatic step of a membership change, or nullopt if there is nothing to do.
// Requires: the configuration `current` is committed.
//
// The steps are, in this order: leave a joint configuration, add joining nodes as learners, promote caught-up learners
// to voters, and record the ids of the members' data directories. If `joint` (Protections::joint_consensus) is false,
// promotions skip the joint configuration.
std::optional<Members> NextMembershipStep(const Members& current,
                                          const std::function<MemberReport(const NodeId&)>& report_for, bool joint);

}  // namespace raftly
