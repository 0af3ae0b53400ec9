// Collects the violations during the run of an experiment, and gives a verdict on each guarantee at its end.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaos/trace/result.h"
#include "lab/run/scripted_clients.h"

namespace raftly {

// The state of a run after all faults have been healed and all keys have been read again.
struct EndOfRun {
  bool converged = false;        // whether all members have the same log
  std::optional<NodeLogs> logs;  // set if they have, and the trace knows all entries
  History history;               // first the operations of the ScriptedClients, then those of random clients
  // For each operation in `history`, the positions of its request and its response in the trace; 0 if there is none.
  std::vector<std::pair<size_t, size_t>> events;
};

class Verdicts {
 public:
  Verdicts(const Experiment& experiment, SimCluster& cluster, SafetyChecker& safety_checker,
           const ScriptedClients& clients, Trace& trace)
      : experiment_(experiment), cluster_(cluster), safety_checker_(safety_checker), clients_(clients), trace_(trace) {}

  // Adds the safety checker's first violation to the trace, as soon as there is one.
  void RecordSafetyViolation();
  // Sets aside a violation that occurred before the first action. It is reported only if no other follows. With a
  // protection off, even the first leader's no-op may cause a violation. A later one involves the experiment's writes
  // and faults, so it explains more.
  void SetStartupViolationAside();
  void RecordLivenessViolation(const Violation& violation);

  // Returns all verdicts, and completes `summary`.
  std::vector<LabVerdict> Judge(const EndOfRun& end, TraceSummary& summary);

 private:
  Finding FindDisagreement(const EndOfRun& end);
  Finding FindingOf(const std::vector<Counterexample>& found, const EndOfRun& end) const;
  size_t ExplainLostWrites(const std::vector<Counterexample>& found, const NodeLogs& logs, Finding& finding) const;
  std::optional<uint64_t> CountLostWritesInTrace() const;

  const Experiment& experiment_;
  SimCluster& cluster_;
  SafetyChecker& safety_checker_;
  const ScriptedClients& clients_;
  Trace& trace_;
  Finding safety_violation_;    // the first violation of Raft's safety properties
  Finding startup_violation_;   // a violation before the first action
  Finding liveness_violation_;  // set if the cluster stopped committing although a majority was healthy
};

// How long the nodes may take to agree after all faults are healed.
inline constexpr Duration kClosingTimeout = std::chrono::seconds(20);

}  // namespace raftly
