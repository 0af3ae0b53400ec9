// Describes an application to the simulator: its state machine, what its clients do, and what must always be true.
//
//   class CounterTest : public sim::Application<Counter> {
//     std::unique_ptr<Counter> NewStateMachine() override { return std::make_unique<Counter>(); }
//     uint64_t Digest(const Counter& counter) override { return counter.value(); }
//     sim::Request NextRequest(Random& random, const sim::Client&) override {
//       return random.Chance(500) ? sim::Request::Write("increment") : sim::Request::Read("value");
//     }
//     std::string Read(const Counter& counter, std::string_view) override { return std::to_string(counter.value()); }
//     std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(CounterModel{}); }
//   };
//
// Each run creates its own Application and uses it on one thread, so the object may keep state. Several runs may
// execute in parallel. A seed must always give the same run, so no method may depend on real clocks, addresses, global
// variables or random numbers of its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "raftly/advanced/raw_state_machine.h"
#include "raftly/options.h"
#include "raftly/sim/model.h"
#include "raftly/sim/operation.h"
#include "raftly/sim/random.h"

namespace raftly {
class EventLoop;
class FileSystem;
class RaftNode;
}  // namespace raftly

namespace raftly::sim {

// The client for which Application::NextRequest chooses a request. Each client waits for one request at a time.
struct Client {
  int id = 0;              // Clients are numbered from 0.
  uint64_t operation = 0;  // The request will get this Operation::number, which is unique in the run.
  // One client sends only writes, so that the cluster always has something to commit. If NextRequest returns a read for
  // that client, the simulator calls NextRequest again.
  bool only_writes = false;
  // True while the simulator removes requests from a failing run. Removal works best if a request then depends only on
  // the generator that NextRequest receives.
  bool is_planned = false;
};

// Suggestions for the workload, which differ from seed to seed. Runs with different workloads find more bugs than runs
// that all use every kind of request. An application that wants the suggestions takes a Profile as the first argument
// of its constructor.
struct Profile {
  uint64_t seed = 0;
  int keys = 1;                // how many keys, accounts or other objects the clients should compete for
  uint32_t read_permille = 0;  // how many of 1000 requests should be reads
  bool retries = false;        // whether all clients should set Request::retry
  // Clients with a lower id than this should use the most complex requests, and should set Request::retry.
  int complex_clients = 0;
  // A client stops repeating a write within this time. The cluster can commit the last attempt somewhat later.
  Duration retry_window = {};
  Random random{0};             // a generator for further choices about the run
  int64_t clock_drift_ppm = 0;  // each node's clock runs fast or slow by up to this many parts per million
};

// The result of Application::BeforePropose.
struct Proposal {
  std::string command;
  // If set, the node proposes nothing and gives the client this response.
  std::optional<std::string> response = {};
};

// The arguments of Application::Restore.
struct RestoreRequest {
  NodeId node;            // the only member of the new cluster
  std::string directory;  // the data directory of that node
  std::string backup;     // the path of a snapshot file of the old cluster
  // These fields replace the random numbers and the clock that a real restore would use.
  std::string incarnation;
  std::string cluster_id;
  int64_t wall_clock_ms = 0;
};

// `Machine` derives from MemoryStateMachine, DiskStateMachine or RawStateMachine. A DiskStateMachine gets simulated
// files, and crashes can strike between any two operations on them. Its states are compared at the ends of batches.
template <class Machine>
class Application {
 public:
  using MachineType = Machine;
  virtual ~Application() = default;

  // ---- Required

  // Returns a state machine in its initial state. The simulator calls this method whenever a node starts.
  virtual std::unique_ptr<Machine> NewStateMachine() = 0;
  // Returns a hash of all replicated state; HashOf hashes a string. Nodes that have applied the same entries must have
  // the same digest, even if one of them has loaded a snapshot.
  virtual uint64_t Digest(const Machine& machine) = 0;
  virtual Request NextRequest(Random& random, const Client& client) = 0;
  // Returns the response to Request::Read(query).
  virtual std::string Read(const Machine& machine, std::string_view query) = 0;

  // Returns the options of the application's nodes in production. The simulator uses small sizes and short times. It
  // changes them by the same factors by which these options differ from the defaults. It uses tick_interval as it is.
  virtual NodeOptions Options() { return {}; }

  // ---- Checks. A status other than OK fails the run, and the report shows its message.

  // Runs on every node after each applied entry and after each loaded snapshot.
  virtual absl::Status CheckInvariants(const Machine&) { return absl::OkStatus(); }
  // Returns the initial state of the model (see model.h). Without a model, linearizability is not checked. The model
  // sees only the requests of clients, so the commands of StateMachine::Tick must not change any response.
  virtual std::unique_ptr<Model> NewModel() { return nullptr; }
  // Partitions the history: returns the keys, accounts or other objects that the request reads or changes. Requests
  // that are not connected by common keys are checked separately, each group with a new model. An empty list stands for
  // all keys.
  virtual std::vector<std::string> KeysOf(const Operation&) { return {}; }

  // ---- Texts for reports and for the lab. Bytes that are not printable are escaped afterwards.

  virtual std::string DescribeRequest(const Request& request) { return request.command; }
  virtual std::string DescribeResponse(const Request&, std::string_view response) { return std::string(response); }
  // Returns the state as named values, such as the balance of each account.
  virtual std::map<std::string, std::string> DescribeState(const Machine&) { return {}; }

  // ---- Large states. Few applications need the methods from here on.

  // Returns roughly how large a snapshot becomes in a run of about 1000 writes. The simulator fits its snapshot chunks
  // and deadlines to this size, or to the size of the initial state if that is larger. States of a few KiB need no
  // hint.
  virtual size_t ExpectedSnapshotBytes() { return 0; }

  // ---- Checks that follow a whole run

  // Runs before the nodes start. `now` returns the true time, as in Operation::invoked. Checks may use it, and
  // so may StateMachine::Tick in place of the leader's clock. Apply must not, because nodes apply at different times.
  virtual void OnClusterCreated(const std::function<Time()>& /*now*/) {}
  // Runs after the node with the number `node` has applied `entry`. Nodes are numbered from 0. For a DiskStateMachine,
  // `entry` is the last one of a batch.
  virtual absl::Status OnApplied(int /*node*/, const Entry&, const Machine&) { return absl::OkStatus(); }
  // Runs when a node responds to a write that was committed at `index`, even if the client no longer waits.
  virtual absl::Status OnResponse(std::string_view /*command*/, Index /*index*/, std::string_view /*response*/) {
    return absl::OkStatus();
  }
  // Runs when a client receives a response or gives up. Later requests can use what the client has learned.
  virtual absl::Status OnCompleted(const Operation&) { return absl::OkStatus(); }
  // Checks what StateMachine::Tick must achieve once the faults have ended and the clients have stopped. The run
  // continues until the status is OK. It may wait for as little as 16 s, and then fails, so shorten long timers.
  virtual absl::Status CheckEventually(const Machine&) { return absl::OkStatus(); }
  // Runs at the end of a run, on one node that has applied all committed entries, if there is such a node.
  virtual absl::Status CheckFinalState(const Machine&, const History&) { return absl::OkStatus(); }
  // Returns false if the response to a committed write is a refusal, such as a failed condition. A run fails unless
  // some write succeeds after the faults have ended.
  virtual bool Succeeded(const Operation&) { return true; }

  // ---- Server code around the state machine

  // Runs on the node that receives a write. The method may change the command, or answer from the node's local state.
  // Each attempt of a write calls this method, and the node may be a follower whose state is out of date.
  virtual Proposal BeforePropose(const Machine&, std::string command) { return {std::move(command)}; }
  // Internal: Raftly's own server starts its background work here. Applications use StateMachine::Tick. The simulator
  // destroys the returned object when the node's process ends. No timer or callback of that node runs afterwards.
  virtual std::shared_ptr<void> StartBackgroundWork(Machine&, RaftNode&, EventLoop&) { return nullptr; }

  // Whether the simulator makes snapshots take longer, so that nodes apply entries between the calls of
  // StateExporter::Read. Without this delay, a small state is usually exported before the next entry arrives.
  virtual bool StretchesSnapshots() { return true; }

  // ---- Faults that need the application's help. The writes must not change any response that a client receives.

  // Returns a command of about `bytes` bytes, which keeps slow links busy.
  virtual std::optional<std::string> LargeWrite(size_t /*bytes*/) { return std::nullopt; }
  // Returns a command that ends with the bytes of `value`. The simulator hides log records in them, and damages the
  // entry around them.
  virtual std::optional<std::string> WriteOfBytes(std::string_view /*value*/) { return std::nullopt; }
  // Returns a command that stores some value under `name`. The simulator later flips a bit of that value in the memory
  // of one node, and StateExporter::Verify must notice the damage.
  virtual std::optional<std::string> WriteToCorrupt(std::string_view /*name*/) { return std::nullopt; }
  // Returns the memory in which the state machine holds the value with this name, or no bytes if there is no such
  // value. The state machine must store the value as Bytes, because a flip in a copy of the data would have no effect.
  virtual Bytes MemoryToCorrupt(const Machine&, std::string_view /*name*/) { return {}; }

  // ---- Restores. If a seed has taken a backup and has passed, a second run begins with a cluster restored from it.

  virtual bool CanRestore() { return false; }
  // Creates the data directory of a new cluster, whose first snapshot holds the state of the backup. The simulator
  // interrupts and repeats the call. It also calls the method before each start of the node, which must keep its data.
  virtual absl::Status Restore(FileSystem&, const RestoreRequest&) { return absl::UnimplementedError("no restores"); }
  // Must fail while a restore of this directory is incomplete.
  virtual absl::Status CheckMayStart(FileSystem&, const std::string& /*directory*/) { return absl::OkStatus(); }
  // Returns the digest that a restore at `index` must produce from a state with the given digest.
  virtual uint64_t DigestAfterRestore(uint64_t digest, Index /*index*/) { return digest; }
  // Runs before the second run, whose log continues after `index`. Its times and operation numbers start again.
  virtual void OnRestored(const Machine&, Index /*index*/) {}
};

}  // namespace raftly::sim
