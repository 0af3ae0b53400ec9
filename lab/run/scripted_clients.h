// The clients of an experiment. They send the reads and writes that its actions list, and record them in the trace.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "chaos/kv/guarantees.h"
#include "chaos/kv/kv_simulation.h"
#include "lab/run/kv_trace.h"

namespace raftly {

class ScriptedClients {
 public:
  struct Invocation {
    Action action;
    Operation operation;
    std::string command;     // for a write: the encoded command
    int node = 0;            // -1 if the client found no leader
    int attempt = 1;         // number of the current attempt; responses to earlier ones are ignored
    bool uncertain = false;  // an earlier attempt of this operation may have taken effect
    bool waiting = false;    // the current attempt has been sent, and has no response yet
    bool answered = false;
    bool node_is_down = false;  // the current attempt has found its node down
    LogPosition at;             // for a write: index and term from the response
    size_t call = 0;            // index of the request in the run's recorded events
    size_t answer = 0;          // index of the response in the run's recorded events
  };

  // `on_answer` runs after each answer has been added to `trace`.
  ScriptedClients(KvCluster& cluster, SafetyChecker& safety_checker, KvTrace& trace, std::function<void()> on_answer)
      : scheduler_(cluster.scheduler()),
        cluster_(cluster),
        safety_checker_(safety_checker),
        trace_(trace),
        on_answer_(std::move(on_answer)) {}

  // Starts the read or write of `action` with a new client. `node` is -1 if there is no leader.
  void StartOperation(const Action& action, int node);
  // Records an unknown outcome for each request without a response. Later responses are ignored.
  void AbandonOpenOperations();

  // In the order of their start.
  const std::vector<Invocation>& invocations() const { return invocations_; }
  std::vector<AcknowledgedWrite> acknowledged() const;

 private:
  void Send(size_t number);
  bool Awaited(size_t number, int attempt) const;
  void OnReply(size_t number, int attempt, const absl::Status& status);
  void RecordAnswer(size_t number, const absl::Status& status, bool retry);

  SimScheduler& scheduler_;
  KvCluster& cluster_;
  SafetyChecker& safety_checker_;
  KvTrace& trace_;
  const std::function<void()> on_answer_;
  std::vector<Invocation> invocations_;
  bool over_ = false;
};

}  // namespace raftly
