// The state of a RaftCore that is valid only in one role. The core resets it when the role ends.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "raft/core/node_event.h"
#include "raft/core/time.h"
#include "raft/core/types.h"

namespace raftly {

struct Candidacy {
  std::set<NodeId> pre_votes;  // the nodes that have granted our latest pre-vote request
  std::set<NodeId> votes;      // the nodes that have voted for us in the current term
  bool on_suspicion = false;   // the pre-vote began early, because the leader seemed to be dead
  Time election_began;
  WriteId own_vote_write;  // the write that makes our vote for ourselves durable; 0: none in flight
};

struct Leadership {
  Index first_index;  // index of the no-op with which this leader's term began
  size_t uncommitted_bytes = 0;
  Time heartbeat_deadline = kNever;
  Time send_deadline = kNever;  // when flow control permits the next message that is waiting
  // Used to detect that the leader's disk is slow. At `disk_lag_since`, the entry at this index was committed but not
  // yet durable on the leader. 0 if the leader's disk does not lag.
  Index disk_lag_index;
  Time disk_lag_since;
  Duration network_timeout{};  // how long heartbeats may be slow before the leader transfers leadership
};

// A leadership transfer in progress. The old leader keeps this after it has stepped down, until another node leads or
// the transfer times out.
struct LeadershipTransfer {
  std::vector<RequestId> ids;  // the requests for this transfer; empty if the leader started it itself
  NodeId to;
  Term term;  // our term when the transfer began
  Time deadline;
  CallId timeout_now_call;                     // 0 until the TimeoutNowRequest is sent
  std::optional<RoleReason> step_down_reason;  // if set, this node steps down even if the transfer fails
};

}  // namespace raftly
