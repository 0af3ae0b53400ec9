// The check that a leader applies to each membership change that an operator requests, through HTTP or through Node.
// The simulator skips it, to test the protocol with any change.
#pragma once

#include "absl/status/statusor.h"
#include "raft/node/node_status.h"
#include "raft/storage/members.h"

namespace raftly {

// Returns `next` if the leader with the status `leader` may change the members from `now` to it. Otherwise returns:
// - InvalidArgument if members could not connect to each other's addresses.
// - OutOfRange if no majority of the future voters is reachable.
// - Aborted if the missing replies may still arrive; the caller should then retry with the same `asked_at`.
absl::StatusOr<Members> CheckChange(const Members& now, absl::StatusOr<Members> next, const NodeStatus& leader,
                                    Time asked_at);

// Whether `node` is the leader itself, or has replied to it after `asked_at`. Returns Aborted if a reply may still
// arrive.
absl::StatusOr<bool> MemberAnswers(const NodeId& node, const NodeStatus& leader, Time asked_at);

}  // namespace raftly
