// Takes a client's command to the leader's log, or refuses it. This class has both ends of forwarding (thesis §6.2),
// and all checks that a command must pass: the limits on open requests, overload, memory and the reserved disk space.
//
//   on the leader:   Propose, inbox, Route, ProposeHere, core
//   on a follower:   Propose, inbox, Route, queue, ForwardBatch; then on the leader ProposeForwarded, ProposeHere, core
//
// Once the core has a command, PendingRequests delivers its result.
//
// Used on the node's loop, unless a comment says otherwise.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/membership/membership_driver.h"
#include "raft/membership/peer_verifier.h"
#include "raft/node/bootstrap_driver.h"
#include "raft/node/forward_queue.h"
#include "raft/node/forwarding.h"
#include "raft/node/memory_budget.h"
#include "raft/node/node_loop.h"
#include "raft/node/overload_guard.h"
#include "raft/node/request_limiter.h"
#include "raft/repair/integrity.h"
#include "raft/state/applier.h"
#include "raft/state/log_sizes.h"
#include "raft/state/pending.h"

namespace raftly {

class Proposer {
 public:
  struct Parts {
    const NodeConfig& config;
    Environment environment;
    NodeObserver& observer;
    NodeLoop& node;
    RequestLimiter& limiter;
    PendingRequests& pending;
    const PeerVerifier& verifier;
    // The checks read the following parts.
    const std::atomic<bool>& repairing;
    const BootstrapDriver& bootstrap;
    const MembershipDriver& membership;
    const Integrity& integrity;
    const Applier& applier;
    const LogSizes& log_sizes;
  };
  explicit Proposer(const Parts& parts) : parts_(parts) {}

  // ---- Commands of this node's clients

  // Checks the limits, and puts the command into the inbox; see RaftNode::Propose. May be called on any thread.
  void Propose(Bytes command, Time deadline, ProposalCompletion::Callback done, Batching batching, Effect effect,
               uint32_t features);
  // Passes a command from the inbox to the core, or queues it if it must wait or be forwarded.
  void Route(NodeLoop::ProposeRequest& item);

  // ---- Forwarding

  // Sends the queued commands to the leader, or passes them to the core, unless they must still wait. Call it before
  // each output of the core is taken.
  void ForwardCommands(Time now);
  // Proposes the commands that a follower has forwarded, and replies when all of them have a result.
  void ProposeForwarded(ForwardRequest request, ReplyFn reply);
  // These two keep NodeStatus::forwards_idle_since. They may be called on any thread.
  void OnTransferEvent() { forwards_.OnTransferEvent(); }
  Time forwards_idle_since() const { return forwards_.idle_since(); }

  // ---- The leader's checks

  // Notes how far the state machine is behind. Call it after each output of the core.
  void WatchBacklog(Time now);
  // The NodeLimits::memory_bytes that a peer has reported.
  void SetMemoryLimit(const NodeId& peer, uint64_t limit) { memory_budget_.SetLimit(peer, limit); }
  uint64_t MemoryLimitOf(const NodeId& peer) const { return memory_budget_.LimitOf(peer); }

 private:
  ProposalCompletion::Callback TrackProposal(size_t bytes, ProposalCompletion::Callback done);
  absl::Status CheckCapacity(size_t command_bytes) const;
  bool CommandsMustWait() const;
  bool ShouldForward() const;

  void ForwardBatch(ForwardQueue::Batch batch, Time now);
  void OnLeaderReplied(const NodeId& leader, const std::vector<RequestId>& ids, absl::StatusOr<Reply> reply);

  void ProposeHere(ForwardQueue::Command command);
  absl::Status CheckAsLeader(const ForwardQueue::Command& command, Time now);
  absl::Status CheckUseOfReserve(std::string_view command) const;

  const RaftCore& core() const { return parts_.node.core(); }
  Time Now() const { return parts_.environment.loop.Now(); }

  const Parts parts_;
  ForwardQueue forward_queue_;
  ForwardActivity forwards_{parts_.environment.loop};
  OverloadGuard overload_guard_;
  MemoryBudget memory_budget_{parts_.config.core.self, parts_.config.limits.memory_bytes};
};

}  // namespace raftly
