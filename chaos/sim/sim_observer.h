// An interface that receives every event of a simulated cluster. The raftly-lab tool uses it to record a run.
//
// Nodes are identified by their index. Events arrive in the order in which they happen. An observer must only record
// them: a run must be the same with and without an observer.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "absl/status/statusor.h"
#include "chaos/env/sim_disk.h"
#include "raft/state/observer.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/core_event.h"
#include "raftly/advanced/raft_core.h"
#include "raftly/advanced/raw_state_machine.h"
#include "raftly/sim/operation.h"

namespace raftly {

class SimCluster;
class SimScheduler;
struct SimulationResult;

class SimObserver {
 public:
  virtual ~SimObserver() = default;

  // Called before all other events. Both arguments stay valid until the run ends.
  virtual void OnAttached(const SimScheduler&, SimCluster&) {}
  // Called by RunSimulation() when the verdict is known, and before the cluster is destroyed.
  virtual void OnFinished(const SimulationResult&) {}

  // ---- Messages, numbered from 1 in the order in which they are sent
  struct Message {
    uint64_t number = 0;
    int from = 0;
    int to = 0;
    uint64_t answers = 0;  // in a reply, the `number` field of the request that it answers; 0 in a request
    // An error reply means that the node is down or has rejected the request.
    std::variant<Request, absl::StatusOr<Reply>> content;
    bool sender_is_down = false;  // the network sends the error reply in the name of a node that is down
  };
  enum class Lost {
    kCut,
    kChance,   // lost at random
    kDropped,  // dropped by SimLinks::DropMessage
    kDown,
  };
  virtual void OnSent(const Message&) {}
  // Called when a message arrives, and again for each duplicate that the link delivers.
  virtual void OnArrived(uint64_t /*number*/) {}
  virtual void OnLost(uint64_t /*number*/, Lost) {}

  // ---- Nodes
  enum class Process { kStarted, kKilled, kPowerLost, kPaused, kResumed, kStartFailed, kAborted, kLostDirectory };
  // Why a process has ended, or has not started.
  enum class Cause { kOther, kShutdown, kDiskFull, kDiskError, kCorruptData };
  virtual void OnProcess(int /*node*/, Process, Cause, const std::string& /*why*/) {}
  virtual void OnRecovered(int /*node*/, const Wal::OpenResult&) {}
  virtual void OnInput(int /*node*/, Time /*node_time*/, const Input&, const RaftCore&) {}
  virtual void OnInputsHandled(int /*node*/, const RaftCore&) {}
  virtual void OnOutput(int /*node*/, const Output&, const RaftCore&) {}
  // Called when a node tells a client that `command` was committed at the log position `at`.
  virtual void OnWriteConfirmed(int /*node*/, LogPosition /*at*/, const std::string& /*command*/) {}
  virtual void OnCoreEvent(int /*node*/, const CoreEvent&) {}
  virtual void OnStep(int /*node*/, const RaftCore&) {}
  virtual void OnApplied(int /*node*/, const Entry&, const RawStateMachine&) {}
  virtual void OnStateLoaded(int /*node*/, LogPosition, const RawStateMachine&) {}
  virtual void OnSnapshotTaken(int /*node*/, LogPosition) {}
  virtual void OnStreamFailed(int /*node*/, const StreamFailed&) {}
  virtual void OnCorruption(int /*node*/, const Corruption&) {}
  virtual void OnRepair(int /*node*/, const RepairEvent&) {}

  virtual void OnDisk(int /*node*/, SimDisk::Seen, uint64_t /*bytes*/) {}

  // ---- Random clients (Workload) and faults (Nemesis)

  virtual void OnCall(int /*node*/, const sim::Operation&) {}
  // `node` is the node to which the client sent its last attempt.
  virtual void OnAnswer(int /*node*/, const sim::Operation&) {}
  // Reports an event of an injected fault, described by the text `what`. When a fault begins, `number` is its nonzero
  // id. For other events, such as the details of a fault, `number` is 0.
  virtual void OnFault(uint64_t /*number*/, const std::string& /*what*/) {}
  virtual void OnFaultEnded(const std::string& /*what*/) {}
};

}  // namespace raftly
