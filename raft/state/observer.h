// Lets other code watch a node.
#pragma once

#include <utility>
#include <vector>

#include "raft/state/events.h"
#include "raft/storage/members.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/raft_core.h"
#include "raftly/time.h"

namespace raftly {

// No method may block.
class NodeObserver {
 public:
  virtual ~NodeObserver() = default;

  // Receives everything that happens in the node, on the thread that events.h names.
  virtual void OnEvent(const NodeEvent&) {}

  // The remaining methods lend the node's internal state to the simulator and the server, until they return.

  // Called at startup, when the log has been read from disk.
  virtual void OnRecovered(const Wal::OpenResult&, Duration /*took*/) {}
  // Called at startup, and on the event loop whenever the members or their addresses change.
  virtual void OnMembersChanged(const Members&) {}
  // Called just before the Raft core handles an input: on the event loop, or at startup.
  virtual void OnInput(Time, const Input&, const RaftCore&) {}
  // Called just before the node takes the Raft core's output, and once at startup.
  virtual void OnInputsHandled(const RaftCore&) {}
  // Called on the event loop with the Raft core's output for a batch of inputs, before the node acts on that output.
  virtual void OnOutput(const Output&, const RaftCore&) {}
  // Called on the event loop after each batch of inputs, when the Raft state is consistent.
  virtual void OnStep(Time, const RaftCore&) {}
  // Called on the apply executor for each applied entry, in log order.
  virtual void OnApplied(const Entry&) {}
};

// Returns an observer that ignores everything.
inline NodeObserver& NoObserver() {
  static NodeObserver& none = *new NodeObserver;
  return none;
}

// Forwards each call to all added observers, in the order in which they were added. They must outlive this object.
class Observers : public NodeObserver {
 public:
  explicit Observers(std::vector<NodeObserver*> all) : all_(std::move(all)) {}
  // Must not be called after the node has started.
  void Add(NodeObserver& one) { all_.push_back(&one); }

  void OnEvent(const NodeEvent& event) override { Tell(&NodeObserver::OnEvent, event); }
  void OnRecovered(const Wal::OpenResult& opened, Duration took) override {
    Tell(&NodeObserver::OnRecovered, opened, took);
  }
  void OnMembersChanged(const Members& members) override { Tell(&NodeObserver::OnMembersChanged, members); }
  void OnInput(Time now, const Input& input, const RaftCore& core) override {
    Tell(&NodeObserver::OnInput, now, input, core);
  }
  void OnInputsHandled(const RaftCore& core) override { Tell(&NodeObserver::OnInputsHandled, core); }
  void OnOutput(const Output& output, const RaftCore& core) override { Tell(&NodeObserver::OnOutput, output, core); }
  void OnStep(Time now, const RaftCore& core) override { Tell(&NodeObserver::OnStep, now, core); }
  void OnApplied(const Entry& entry) override { Tell(&NodeObserver::OnApplied, entry); }

 private:
  template <class Method, class... Arguments>
  void Tell(Method method, const Arguments&... arguments) {
    for (NodeObserver* one : all_) (one->*method)(arguments...);
  }

  std::vector<NodeObserver*> all_;
};

}  // namespace raftly
