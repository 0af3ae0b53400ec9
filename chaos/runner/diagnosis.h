// Finds out why a run of a user's application has failed, and says so in plain words.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "chaos/sim/simulation.h"
#include "chaos/trace/result.h"
#include "raftly/sim/any_application.h"

namespace raftly::sim {

using NamedValues = std::map<std::string, std::string>;

struct TakenSnapshot {
  NodeId node;
  Index index;
  TracePoint reached;     // when the node's state reached `index`
  TracePoint finished;    // when the snapshot was complete
  Index applied_by_then;  // the last entry that the node had applied when the snapshot was complete
};

struct LoadedSnapshot {
  Index index;
  TracePoint moment;
  Index applied_before;                 // the last entry in the state that the snapshot replaced
  std::optional<TakenSnapshot> origin;  // nullopt if it is unknown which node has taken the snapshot
};

// The state of one node after the node has applied an entry or loaded a snapshot.
struct ObservedState {
  NodeId node;
  Index index;
  TracePoint moment;
  uint64_t digest = 0;
  NamedValues values;
  std::optional<LoadedSnapshot> snapshot;  // the last snapshot that the node has loaded since it started
};

// The facts about a failed run from which Diagnose() draws its conclusions.
struct Evidence {
  SimulationResult simulation;
  TracePoint end;                        // the event that reports the violation
  std::map<Index, Entry> log;            // all entries that any node has applied
  std::vector<TakenSnapshot> snapshots;  // sorted by the time of their completion
  // The state that has ended the run comes first. If an earlier state at the same index differs, that state follows.
  // The list is empty if the violation is not about a node's state.
  std::vector<ObservedState> suspects;
  std::string broken_invariant;                 // the application's complaint about the first suspect; may be empty
  std::vector<size_t> contradicting_events;     // the calls and answers that prove a violation of linearizability
  std::map<uint64_t, Operation> operations;     // all operations of clients, by their numbers
  std::map<Index, ObservedState> first_states;  // for each index, the state of the first node that reached it
  bool has_faults = false;                      // whether the simulator has injected a fault
};

// A table that shows states side by side. Each row holds one named value for each column.
struct StateTable {
  std::vector<std::string> columns;
  std::map<std::string, std::vector<std::string>> rows;
};

struct Diagnosis {
  std::vector<LabVerdict> verdicts;  // the violated guarantees, with the most telling one first
  StateTable states;
  std::vector<std::string> advice;  // paragraphs that say which part of the application to examine
};

// `application` must be new, because the diagnosis repeats parts of the run with it.
Diagnosis Diagnose(AnyApplication& application, const Evidence& evidence);

}  // namespace raftly::sim
