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
// An error carries a Remedy if one step removes its cause.
#pragma once

#include <functional>
#include <optional>

#include "absl/status/statusor.h"
#include "raft/storage/members.h"

namespace raftly {

// Adds a node as a learner. Once it has caught up, it becomes a voter, unless `stays_learner` is set. Repeating the
// same request changes nothing.
absl::StatusOr<Members> AddMember(const Members& current, const NodeId& node, Member member, bool stays_learner);
// Replaces the member `old` by `node`. The first matching case applies:
// - Same node id and same data directory: only the addresses change.
// - Same node id, but a new or unknown data directory: the member is removed and then added again. A learner whose
//   directory was never recorded is replaced immediately.
// - `old` is a learner: it is replaced immediately.
// - Otherwise `node` joins as a learner. Once it has caught up, one step makes it a voter and removes `old`.
absl::StatusOr<Members> ReplaceMember(const Members& current, const NodeId& old, const NodeId& node, Member member);
// Adds a node that asks for it. If a member with the same id and address has lost its data directory, replaces it.
absl::StatusOr<Members> JoinMember(const Members& current, const NodeId& node, Member member);
absl::StatusOr<Members> RemoveMember(const Members& current, const NodeId& node);
// Marks a learner for promotion. NextMembershipStep() makes it a voter later, once it has caught up with the log.
absl::StatusOr<Members> PromoteMember(const Members& current, const NodeId& node);

// The state of a member, as the leader knows it from the member's replies.
struct MemberReport {
  bool caught_up = false;
  std::string incarnation = {};  // id of the member's data directory; empty if not reported yet
  uint64_t run_id = 0;           // random id of the member's process, new after each restart; 0 if not reported yet
  LogPosition held = {};         // the last committed entry that the member is known to have stored
};

// Returns the members after the next automatic step of a membership change, or nullopt if there is nothing to do.
// Requires: the configuration `current` is committed.
//
// Takes the first of these steps that applies:
// 1. Leave a joint configuration.
// 2. Add the nodes in `current.joining` as learners.
// 3. Begin to remove and re-add a member whose data directory may have lost votes or entries (see IsLaterIncarnation).
// 4. Promote caught-up learners to voters. This uses joint consensus if `joint` is true.
// 5. Record the ids of the members' data directories.
std::optional<Members> NextMembershipStep(const Members& current,
                                          const std::function<MemberReport(const NodeId&)>& report_for, bool joint);

// Returns a copy of `current` that records each member's latest restart and how many committed entries it has stored. A
// member that later has fewer entries may be running on an old copy of its data directory.
// Returns nullopt if no update is due. One is due after a restart, or if `periodic` is set and the log has grown.
// `next_index` is the first unused index of the leader's log.
std::optional<Members> RecordProgress(const Members& current,
                                      const std::function<MemberReport(const NodeId&)>& report_for, Index next_index,
                                      bool periodic);

}  // namespace raftly
