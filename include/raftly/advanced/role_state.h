// The state of a RaftCore that is valid only in one role. The core resets it when the role ends.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "raftly/advanced/core_event.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

struct Candidacy {
  std::set<NodeId> pre_votes;  // the nodes that have granted our latest pre-vote request
  std::set<NodeId> votes;      // the nodes that have voted for us in the current term
  bool on_suspicion = false;   // whether we began our pre-vote early, because the leader seemed to have crashed
  Time election_began;
  // The disk write that stores our vote for ourselves. 0 if that write is not in progress.
  WriteId own_vote_write;
};

struct Leadership {
  Index first_index;  // index of the no-op with which this leader's term began
  size_t uncommitted_bytes = 0;
  Time heartbeat_deadline = kNever;
  Time send_deadline = kNever;  // when to send the next message that flow control is holding back
  // These two fields detect that the leader's disk is slower than its followers' disks. `disk_lag_index` is an entry
  // that is committed but not yet on the leader's disk, or 0 if there is none. `disk_lag_since` is when the leader
  // noticed that entry.
  Index disk_lag_index;
  Time disk_lag_since;
  // If the leader's network stays slow for this long, the leader tries to transfer leadership to another node.
  Duration network_timeout{};
  // The transfer targets that have not taken over, and why. The leader does not choose them again during the same
  // transfer. A stopping leader never does, except for a late one if a request finds no other.
  std::map<NodeId, LeadershipTransferEvent::Phase> failed_targets = {};
};

// A leadership transfer in progress. The old leader keeps this after it has stepped down, until another node leads or
// the transfer times out.
struct LeadershipTransfer {
  // The requests that wait for this leadership transfer to end. May be empty if the leader started it on its own.
  std::vector<RequestId> ids;
  NodeId to;
  Term term;  // our term when the leadership transfer began
  Time deadline;
  CallId timeout_now_call;  // identifies the TimeoutNowRequest to the transfer's target; 0 until it is sent
  // Normally the leader keeps leading after a failed transfer. If a reason is set here, it steps down instead.
  std::optional<RoleReason> step_down_reason;
  bool target_is_named = false;  // a request has asked for `to`, so no other node may replace it
};

}  // namespace raftly
