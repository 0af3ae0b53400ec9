// The calls that the jobs of a node make to its event loop. RaftNode::Impl implements them, owns the jobs, and
// passes each of them its inputs. A job has no other way to call back.
//
//   job              owns
//   Proposer         a client's command until it reaches the leader's log: limits, overload and forwarding
//   PeerGate         who may talk to this node: identities, clones and addresses
//   BootstrapDriver  whether an empty node may help to bootstrap a cluster
//   MemberKeeper     the members and the identity file: joins, membership changes and the right to vote
//   RepairResponder  the entries and snapshots that a peer fetches for its repair
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <variant>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/executor.h"
#include "raft/node/raft_node.h"
#include "raft/state/pending.h"
#include "raft/state/snapshot_stream.h"
#include "raftly/advanced/raft_core.h"
#include "raftly/advanced/transport.h"

namespace raftly {

class NodeLoop {
 public:
  // ---- The items that wait in the node's inbox

  struct PeerRequest {
    Request request;
    ReplyFn reply;
  };
  struct PeerReply {
    CallId call;
    NodeId peer;
    absl::StatusOr<Reply> reply;
  };
  struct ProposeRequest {
    Bytes command;
    Effect effect;
    Time deadline;
    ProposalCompletion done;
    uint32_t features = 0;
  };
  struct ReadRequest {
    Time deadline;
    ReadCompletion done;
  };
  struct TransferLeadershipRequest {
    NodeId to = {};  // empty: the leader chooses a voter
    Time deadline;
    ProposalCompletion done = {};  // receives the new leader's id in the `by` field of the result
  };
  struct LogTailRequest {
    size_t n;
    absl::AnyInvocable<void(Entries)> done;
  };
  struct TakeSnapshotRequest {
    absl::AnyInvocable<void(absl::StatusOr<SnapshotInfo>)> done;
  };
  struct StreamSnapshotRequest {
    SnapshotStream::OnOpened done;
  };
  // A Task continues the work of a job, in order with the other items. It needs no KeepAlive(), because the node owns
  // the inbox. If the node halts first, the task is destroyed without running.
  using Item = std::variant<Input, Task, PeerRequest, PeerReply, ProposeRequest, ReadRequest, TransferLeadershipRequest,
                            LogTailRequest, TakeSnapshotRequest, StreamSnapshotRequest>;

  virtual ~NodeLoop() = default;

  // ---- On any thread

  // A callback that uses a job must hold this pointer, or lock a weak_ptr to it. It keeps all jobs alive, but the node
  // may have halted by the time the callback runs.
  virtual std::shared_ptr<NodeLoop> KeepAlive() = 0;
  // Queues `item` for the next iteration of the loop. Fails it if the node is not running yet, or has halted.
  virtual void Enqueue(Item&& item, Batching batching) = 0;
  void Enqueue(Item&& item) { Enqueue(std::move(item), Batching::kImmediate); }
  // See the functions of the same names in RaftNode.
  virtual void Abort(absl::Status why) = 0;
  virtual NodeStatus status() const = 0;

  // ---- On the loop, once the data directory is loaded

  // Whether the node has stopped or failed. It must then make no more decisions.
  virtual bool halted() const = 0;
  virtual const RaftCore& core() const = 0;
  // Passes `input` to the core now, ahead of the queued items. The next Drain() acts on the core's output.
  virtual void StepCore(Input input) = 0;
  // Runs one iteration of the loop. Do not call it from within an iteration.
  virtual void Drain() = 0;
  // Updates status() without waiting for the next iteration.
  virtual void Publish() = 0;
};

}  // namespace raftly
