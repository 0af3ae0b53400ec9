// The check that a leader applies to each membership change that an operator requests, through HTTP or through Node.
// The simulator skips it, to test the protocol with any change.
#pragma once

#include "absl/status/statusor.h"
#include "raft/node/node_status.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/members.h"

namespace raftly {

// The moment at which a request for a change has arrived, and the commit index of that moment.
struct ChangeArrival {
  Time at;
  Index commit;
};

// Returns `next` if the leader with the status `leader` may change the members from `now` to it. Otherwise returns:
// - InvalidArgument, with a Remedy, if members could not connect to each other's addresses.
// - OutOfRange if no majority of the future voters could commit an entry. If the voters change, a voter counts once it
//   has answered after the arrival, and has stored what was committed then.
absl::StatusOr<Members> CheckChange(const Members& now, absl::StatusOr<Members> next, const NodeStatus& leader,
                                    ChangeArrival arrival, AddressForm form);

// Whether the cause of this error of CheckChange() may pass by itself. The caller should then retry with the same
// arrival.
bool AwaitsVoters(const absl::Status& error);

// Whether `node` is the leader itself, or has replied to it after `asked_at`. Returns Aborted if a reply may still
// arrive.
absl::StatusOr<bool> MemberAnswers(const NodeId& node, const NodeStatus& leader, Time asked_at);

}  // namespace raftly
