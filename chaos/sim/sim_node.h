// One run of a node's process in a SimCluster, from start to crash: its executors, its RaftNode and its observers.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "chaos/checkers/checked_machine.h"
#include "chaos/sim/sim_cluster.h"
#include "raft/node/joiner.h"
#include "raft/node/ticker.h"
#include "transport/network_proxy.h"

namespace raftly {

// Describes an event for traces, for example "becomes Leader in term 3 (election won)".
std::string Describe(const CoreEvent& event);

// Watches one node. Reports its state changes to the simulator's correctness checks, and logs notable events.
class SimCluster::Observer : public NodeObserver {
 public:
  Observer(SimCluster& cluster, NodeRun& run) : cluster_(cluster), run_(run) {}

  void OnRecovered(const Wal::OpenResult& opened, Duration took) override;
  void OnEvent(const NodeEvent& event) override {
    std::visit([this](const auto& one) { On(one); }, event);
  }
  void OnStep(Time, const RaftCore& core) override;
  void OnInput(Time now, const Input& input, const RaftCore& core) override;
  void OnInputsHandled(const RaftCore& core) override;
  void OnOutput(const Output& output, const RaftCore& core) override;
  void OnApplied(const Entry& entry) override;

 private:
  void On(const RaftEvent& raft);
  void On(const StateLoaded& event);
  void On(const SnapshotAttempted& event);
  void On(const StreamFailed& event);
  void On(const SnapshotDamaged& event);
  void On(const StateOutdated& event);
  void On(const Corruption& corruption);
  void On(const StatesDiffer& event);
  void On(const ClusterIdLearned& event);
  void On(const OldCopyFound& event);
  void On(const RepairEvent& event);
  void On(const FatalError& event);
  void On(const auto&) {}

  void CheckInvariants(Violation::Kind kind, Index index);
  void CompareReadsWithCopy(Index loaded);

  SimCluster& cluster_;
  NodeRun& run_;
};

// Wraps a node's transport to see which votes the node grants and which entries it acknowledges. Reports both to the
// safety checker, because the node must not forget them, even in a crash.
class SimCluster::Tap : public Transport {
 public:
  Tap(Transport& inner, SimCluster& cluster, NodeRun& run) : inner_(inner), cluster_(cluster), run_(run) {}

  void SetPeers(const std::map<NodeId, std::string>& addresses) override { inner_.SetPeers(addresses); }
  void OnPeerFailureSuspected(PeerFailureFn on_peer_failure) override {
    inner_.OnPeerFailureSuspected(std::move(on_peer_failure));
  }
  absl::Status Start(Handler handler) override;
  void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override;
  void Stop() override { inner_.Stop(); }

 private:
  // A vote for `candidate`, or an acknowledgement of the log entries through position `up_to`.
  struct VoteOrAck {
    bool is_vote = false;
    // Whether the node must remember this vote or acknowledgement after a crash. False for a pre-vote, for example.
    bool binds = true;
    Term term;
    NodeId candidate;
    LogPosition up_to;
  };
  static VoteOrAck VoteOrAckFor(const Request& request);
  void Check(const VoteOrAck& vote_or_ack, const Reply& reply);

  Transport& inner_;
  SimCluster& cluster_;
  NodeRun& run_;
};

struct SimCluster::NodeRun {
  NodeRun(SimCluster& cluster, int node_index, uint64_t number, NodeConfig config);
  static SimExecutor::ServiceTime ServiceTimeOf(SimCluster& cluster, int node_index);

  // Opens the files of a state machine that has some, and checks them. Returns `checked_machine`.
  CheckedMachine& OpenMachine(SimCluster& cluster);

  void StartTicker(Duration interval) { ticker.emplace(*node, checked_machine, loop, interval).Start(); }

  std::array<SimExecutor*, 4> executors() { return {&loop, &disk, &snapshots, &apply}; }
  Environment environment(uint64_t seed = 0) { return {loop, disk, snapshots, apply, *files, tap, seed}; }
  // Runs the remaining tasks of a dead node, so that its pending requests complete, and destroys the RaftNode. Keeps
  // the rest of this object, because pending timers refer to it.
  void TearDown();
  // Injects or undoes simulated memory corruption, by flipping the last bit of `flipped_value` in place. Does nothing
  // if that value is empty.
  void ToggleFlippedBit();

  const int index;
  bool alive = true;
  bool stopping = false;
  // The value in `machine` that FlipMemoryBit has corrupted. Empty again once the node has loaded a snapshot.
  Bytes flipped_value;
  bool has_applied = false;
  bool memory_was_flipped = false;
  bool disk_was_damaged = false;  // during this run
  SimExecutor loop;
  SimExecutor disk;
  SimExecutor snapshots;
  SimExecutor apply;
  bool apply_stalled = false;
  const std::unique_ptr<FileSystem> files;
  const std::unique_ptr<RawStateMachine> machine;
  CheckedMachine checked_machine;
  Observer observer;
  InMemTransport transport;
  NetworkProxy proxy;
  Tap tap;
  std::optional<Ticker> ticker;
  std::unique_ptr<RaftNode> node;
  std::optional<Joiner> joiner;
  std::shared_ptr<void> background_work;  // the result of Application::StartBackgroundWork
};

}  // namespace raftly
