// RaftNode: one member of a Raft cluster. It replicates a log of commands and applies them to a state machine.
//
//   RaftNode node({.core = {.self = "node1", .peers = {"node2", "node3"}}, .data_dir = "data/node1"},
//                 environment, state_machine, &observer);
//   if (absl::Status started = node.Start(); !started.ok()) return started;
//   node.Propose(command, deadline, [](absl::StatusOr<Applied> applied) { ... });
//
// RaftNode combines the protocol (include/raftly/advanced/raft_core.h) with a clock, a disk, a network and a state
// machine. These come from the caller (Environment), so the same class runs in production, in tests and in the
// simulator.
//
// A node stops if its disk fails, and within a second if its data directory disappears (raft/repair/storage_monitor.h).
// A FatalError event reports both.
//
// Threads: every method may be called from any thread, unless its comment says otherwise.
//
// Results: each `done` callback runs exactly once, on any thread, possibly before the method returns. It must not
// block, because it often runs on one of the node's own executors. Deadlines are times of `environment.loop`; a request
// without a result at its deadline fails.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/environment.h"
#include "raft/node/node_config.h"
#include "raft/node/node_status.h"
#include "raft/state/observer.h"
#include "raft/state/results.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/raw_state_machine.h"

namespace raftly {

class SnapshotStream;

// Chooses when a node processes a request. kImmediate wakes the node's event loop at once. With kBatched, the request
// may wait until EndBatch() is called, so that several requests can share one disk sync.
enum class Batching { kImmediate, kBatched };

// Whether a command can make the state larger. If not, propose it with kShrinksState. The node then accepts it even if
// the memory is full. On a full disk it may use the reserved space, provided that RawStateMachine::FreesSpace agrees.
// kExpiresState is the same for a command that rests on this leader's clock, so that no later leader may accept it.
enum class Effect { kGrowsState, kShrinksState, kExpiresState };

class RaftNode {
 public:
  // `state_machine`, `observer` and everything that `environment` refers to must outlive the node. `observer` may be
  // null. RawStateMachine::Open must have been called if the state lives on disk.
  RaftNode(NodeConfig config, Environment environment, RawStateMachine& state_machine, NodeObserver* observer);
  // Fails all open requests with Unavailable.
  // Requires: the executors are not running any task of this node, and will not run one later.
  // For a clean shutdown, call Stop() before destroying the node. Otherwise its files look as if it had crashed.
  ~RaftNode();

  // Reads the data directory, which blocks, and then joins the cluster. Call it once. Before it has succeeded, all
  // requests fail with Unavailable.
  //
  // If the log or the snapshots are corrupt but peers may have the missing data, Start returns OK and the node repairs
  // itself in the background. Until it has finished, it neither votes nor accepts requests, and NodeStatus::repairing
  // is true. If the repair fails, the node stops and reports a FatalError.
  //
  // Errors:
  //   DataLoss             the log or the snapshots are corrupt, and peers cannot help
  //   FailedPrecondition   the directory belongs to another node or cluster, or another process has locked it
  //                        (also if the state machine's own files belong to another log)
  //   Unimplemented        a newer version, or another state machine, wrote the snapshot
  //   other codes          from the file system or from Transport::Start
  absl::Status Start();
  // Stops the node: fails all open requests with Unavailable, completes the writes in progress and closes the log. Then
  // runs `stopped`. The environment's executors must run until then.
  //
  // Stop a node at most once, and never from one of the environment's executors.
  void Stop(absl::AnyInvocable<void()> stopped);
  // Stops the node, and returns when it has stopped.
  void Stop();
  // Makes the node fail as after a disk error: it reports a FatalError, and takes no further part in the cluster.
  void Abort(absl::Status why);

  // Proposes `command` for the replicated log. `done` receives the result once the command is committed and applied, or
  // an error from raft/state/errors.h. The error's code tells whether the command may still take effect.
  //
  // `features` is a bit mask of the optional features that the command uses (see CoreConfig::features). If any cluster
  // member does not support them all, the proposal fails with Unimplemented.
  void Propose(Bytes command, Time deadline, absl::AnyInvocable<void(absl::StatusOr<Applied>)> done,
               Batching batching = Batching::kImmediate, Effect effect = Effect::kGrowsState, uint32_t features = 0);
  void Propose(std::string command, Time deadline, absl::AnyInvocable<void(absl::StatusOr<Applied>)> done,
               Batching batching = Batching::kImmediate, Effect effect = Effect::kGrowsState, uint32_t features = 0) {
    Propose(Bytes(std::move(command)), deadline, std::move(done), batching, effect, features);
  }
  // Waits until this node can serve a linearizable read (thesis §6.4). When `done` receives OK, the state machine
  // contains every write that was acknowledged before this call. The state machine needs its own lock, because the node
  // may apply further entries while `done` reads the state.
  //
  // Fails with an error of raft/state/errors.h. It is always safe to try again.
  void Read(Time deadline, absl::AnyInvocable<void(absl::Status)> done, Batching batching = Batching::kImmediate);
  // Runs `task` on the apply executor, between two batches. It receives an error if the state machine has failed, if
  // the node is being repaired, or if too many reads are open.
  void WithState(absl::AnyInvocable<void(absl::Status)> task);
  // Wakes the node so that it processes the requests queued with Batching::kBatched. Call it at the end of each batch.
  void EndBatch();
  // Computes the desired members from the current ones (examples: raft/membership/membership_steps.h). Runs on the
  // node's event loop. If the function returns an error, ChangeMembers() fails with that error.
  //
  // The function must not create a joint configuration (§6), but may receive one while an earlier change is in
  // progress.
  using MembersChange = absl::AnyInvocable<absl::StatusOr<Members>(const Members& now)>;
  // Changes the cluster members. Only the leader can do this. A change may take several steps, such as adding a learner
  // and later making it a voter. `done` receives OK once the first step is committed and applied. The leader completes
  // the remaining steps automatically.
  //
  // Fails with AlreadyExists if another change is in progress. For other errors, see raft/state/errors.h.
  void ChangeMembers(MembersChange change, Time deadline, absl::AnyInvocable<void(absl::StatusOr<Applied>)> done);
  // Lets this node accept vote requests and entries from `members`, even if its log does not list them yet. A node that
  // joins accepts nobody else (joiner.h). Each call replaces the previous set.
  // Once this node has caught up, pass an empty set. Otherwise it could keep trusting nodes
  // that are later removed from the cluster.
  void IntroduceMembers(std::set<NodeId> members);
  // Reports a request to join that has not come over the transport. If `node` has a new data directory, its veto
  // against the bootstrap of this node ends.
  void NoteJoinAttempt(NodeId node, std::string incarnation);
  // Transfers leadership to the voter `to` (thesis §3.10). If `to` is empty, the leader chooses a voter. The transfer
  // takes at most one election timeout, during which proposals wait. `done` receives the new leader, which in rare
  // cases is not `to`.
  //
  // Errors:
  //   FailedPrecondition   this node is not the leader
  //   NotFound             `to` is not a voter
  //   AlreadyExists        a transfer to another voter is in progress
  //   Unavailable          no voter can take over, or none did in time
  void TransferLeadership(NodeId to, Time deadline, absl::AnyInvocable<void(absl::StatusOr<NodeId>)> done);
  // Changes this node's election timeout and heartbeat interval until it restarts. Requires: 0 < heartbeat <
  // election_timeout.
  void SetTimings(Timings timings);
  // Keeps this node from becoming or staying the leader; see StopBegun. PrepareToStop calls it.
  void BeginStop(Duration no_election_for);

  // Returns the error with which this node refuses all clients for now, or OK. Faster than status().
  absl::Status CheckServesClients() const;

  // Makes sure that a durable snapshot contains everything that this node has applied so far. Takes a new one if
  // necessary. The snapshot includes the state. Fails with Unavailable if nothing was applied yet.
  void TakeSnapshot(absl::AnyInvocable<void(absl::StatusOr<SnapshotInfo>)> done);
  // Opens a snapshot of everything that this node has applied, without writing a file. Waits for the snapshot or stream
  // in progress. The log is not compacted until the stream is destroyed, which must happen before the executors are.
  void StreamSnapshot(absl::AnyInvocable<void(absl::StatusOr<std::unique_ptr<SnapshotStream>>)> done);
  NodeStatus status() const;
  // Passes the last `n` entries of the log to `done`, or fewer if older ones are not in memory.
  void Tail(size_t n, absl::AnyInvocable<void(Entries)> done) const;
  // Returns the size of the log on disk, or zeros while the log is not open.
  WalStats wal_stats() const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace raftly
