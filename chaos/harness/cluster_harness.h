// The interface of a cluster under test. The fault injector and the scenarios use only this interface, so they run in
// simulated time as well as on real threads and files.
//
//   SimHarness harness({.nodes = 3, .seed = 7}, timeline);            // or ThreadHarness
//   for (int node = 0; node < harness.size(); ++node) harness.Start(node);
//   harness.RunUntil([&] { return harness.leader() >= 0; }, 5s);
//   harness.Crash(harness.leader());
//
// Nodes are numbered from 0 to size() - 1; node 0 has the id "n1".
//
// All calls must come from one thread, and all callbacks run on that thread:
// - Conditions and timers run only inside RunUntil(), RunFor() and LogOf().
// - The callbacks of client requests may also run inside Propose(), Read(), Stop() and Crash().
//
// The callback of a client request may only record its result. It must not call the harness, except for now().
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "chaos/harness/timeline.h"
#include "raft/env/executor.h"
#include "raft/env/files.h"
#include "raft/node/node_status.h"
#include "raft/node/raft_node.h"
#include "raftly/advanced/config.h"
#include "transport/network_rules.h"

namespace raftly {

struct HarnessOptions {
  int nodes = 3;
  uint64_t seed = 1;
  Timings timings;
  Protections protections;
};

class ClusterHarness {
 public:
  using Condition = std::function<bool()>;
  using ProposeCallback = absl::AnyInvocable<void(absl::StatusOr<Applied>)>;
  // Receives the key's value, or nullopt if the key does not exist.
  using ReadCallback = absl::AnyInvocable<void(absl::StatusOr<std::optional<std::string>>)>;

  // `timeline` must outlive the harness.
  ClusterHarness(const HarnessOptions& options, Timeline& timeline);
  virtual ~ClusterHarness() = default;
  ClusterHarness(const ClusterHarness&) = delete;
  ClusterHarness& operator=(const ClusterHarness&) = delete;

  const HarnessOptions& options() const { return options_; }
  int size() const { return options_.nodes; }
  const NodeId& id(int node) const { return ids_[static_cast<size_t>(node)]; }
  void Note(std::string what) { timeline_.Note(now(), std::move(what)); }

  // ---- Processes
  // Starts a node that is down; it recovers from its disk. Returns DataLoss if the node rejects its log as corrupt, and
  // leaves the node down.
  virtual absl::Status Start(int node) = 0;
  // Ends the node's process. All data that it wrote to files survives, even without a sync.
  virtual void Stop(int node) = 0;
  // Cuts the power of the node's machine: unsynced writes are lost.
  virtual void Crash(int node) = 0;
  virtual bool up(int node) const = 0;

  // ---- Clients

  // Proposes `command` at `node`. `done` runs exactly once, unless the harness is destroyed first. It receives
  // FailedPrecondition if the node is down, and Unavailable if the node dies before it has responded.
  virtual void Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) = 0;
  // Starts a linearizable read of `key` at `node`, and passes the result to `done`.
  virtual void Read(int node, const std::string& key, Duration timeout, ReadCallback done) = 0;
  // A stale read: returns the value from the node's own state machine, without contacting other nodes. Requires
  // up(node).
  virtual std::optional<std::string> ReadStale(int node, const std::string& key) const = 0;

  // ---- Node state. The node must be running for these calls.
  virtual NodeStatus status(int node) const = 0;
  virtual void SetTimings(int node, Timings timings) = 0;
  // Asks the node for the log entries that it has in memory, and runs the cluster until the answer arrives.
  Entries LogOf(int node);
  // The leader with the highest term, or -1 if there is no leader.
  int leader() const;

  // ---- Time, which starts at 0
  virtual Time now() const = 0;
  // Runs the cluster until `condition` holds. Returns false if it still does not hold after `limit`.
  virtual bool RunUntil(const Condition& condition, Duration limit) = 0;
  void RunFor(Duration duration);
  // Runs `task` after `delay`, during a call of RunUntil. The task may call the harness, but not RunUntil.
  virtual void After(Duration delay, Task task) = 0;

  // ---- Links and disks

  // Returns the rules that drop or delay the node's messages. They stay in effect when the node restarts.
  virtual NetworkRules& rules(int node) = 0;
  // Returns the file system of a node, for direct access to its files. The node must be down.
  virtual FileSystem& disk(int node) = 0;
  virtual std::string WalPath(int node) const = 0;

  // The first violation of Raft's safety properties, or an empty string. Only SimHarness checks them.
  virtual std::string violation() const { return {}; }

 protected:
  virtual void FetchLogTail(int node, absl::AnyInvocable<void(Entries)> done) = 0;
  static absl::Status DownError(const NodeId& id);
  void NoteAt(Time at, std::string what) { timeline_.Note(at, std::move(what)); }
  const std::vector<NodeId>& ids() const { return ids_; }

 private:
  const HarnessOptions options_;
  const std::vector<NodeId> ids_;
  Timeline& timeline_;
};

}  // namespace raftly
