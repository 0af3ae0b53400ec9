// The events of one run of an experiment, as a JSON document. It is the input for the lab's text output, its web page
// and its Perfetto export.
//
// A trace is an object with the fields `format`, `experiment`, `nodes`, `events`, `verdicts` and `summary`. Each event
// is on a line of its own. It has `t`, the simulated time in milliseconds, and `e`, its type. The types and their other
// fields:
//
//   TYPE       FIELDS (a colon after a field introduces its meaning or its possible values)
//   action     action: its position in the experiment, do, nodes, membership changes; why: if it could not be done
//   process    node, what: started, killed, power_lost, paused, resumed, refused_to_start, aborted, lost_directory; why
//   recovered  node, term, voted_for, base, entries, torn_bytes: what a node found on its disk when it started
//   sent       n: the message's number, from, to, kind, fields of the message; answers: the number of the request
//   arrived    n
//   lost       n, why: cut, chance, dropped, down
//   role       node, role, term, why
//   leader     node, leader, term: the node follows this leader
//   campaign   node, role, term
//   vote       node, for, term
//   no_vote    node, for, term, pre_vote, why
//   log        node, entries: appended entries, each as [index, term, command]
//   cut        node, from, entries, leader: the node truncated its log
//   base       node, index, term: the log now starts after this entry: it was compacted or replaced by a snapshot
//   durable    node, index
//   commit     node, index
//   apply      node, index, term, key, value: one event for each key of a transaction
//   loaded     node, index, term, state: the node loaded a snapshot
//   disk       node, what: synced, sync_failed, found_unsynced; bytes
//   members    node, at: index of the configuration entry, or 0 if none; voters, outgoing (if joint), learners
//   change     action, node, outcome, index, term, why: the response to a requested membership change
//   note       node, text: any other event of a node
//   call       op: the operation's number, node, do, key, value
//   again      op, node, why: the client retries, because its request failed or got no response
//   answer     op, outcome: ok, refused, failed, unknown; value, index, term, why
//   fault      number, what: a random fault; without number: details or the end of a fault
//   finding    checker, text: a checker reported a violation
//   closing    the experiment's time is over: all faults are healed, and all keys are read again
//
// If two experiments are equal up to some time, their events up to that time are equal, byte for byte.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "chaos/sim/sim_observer.h"
#include "chaos/sim/sim_scheduler.h"
#include "lab/experiment.h"
#include "nlohmann/json.hpp"
#include "raft/node/raft_node.h"

namespace raftly {

inline constexpr size_t kMaxTraceBytes = size_t{64} << 20;

// Statistics of a whole run. They reveal failures that no checker reports, such as a stalled cluster.
struct TraceSummary {
  uint64_t committed = 0;  // highest committed index
  uint64_t acknowledged = 0;
  uint64_t failed = 0;
  uint64_t unknown = 0;
  uint64_t elections = 0;  // number of elections started, not counting pre-votes
  uint64_t leader_changes = 0;
  uint64_t highest_term = 0;
  Duration without_leader{};
  uint64_t messages = 0;
  uint64_t messages_lost = 0;
  uint64_t snapshots_sent = 0;
  uint64_t aborted = 0;                // nodes that stopped because of a fatal error
  uint64_t max_undurable_entries = 0;  // highest number of entries that a leader had not yet synced to its own disk
};

class Trace : public SimObserver {
 public:
  using Fields = nlohmann::ordered_json;

  // `scheduler` provides the time. It must outlive the trace.
  Trace(const SimScheduler& scheduler, std::vector<NodeId> nodes)
      : scheduler_(scheduler), ids_(std::move(nodes)), nodes_(ids_.size()) {}

  // Adds an event and returns its position. Once the trace has reached kMaxTraceBytes, events are dropped, and full()
  // returns true.
  size_t Add(std::string_view what, const Fields& fields);
  size_t size() const { return size_; }
  bool full() const { return full_; }
  const std::string& events() const { return events_; }

  // Stops updating summary(). The statistics must not include the final phase of a run, in which all faults are healed
  // and all keys are read back.
  void EndOfExperiment();
  const TraceSummary& summary() const { return summary_; }

  void OnSent(const Message& message) override;
  void OnArrived(uint64_t number) override;
  void OnLost(uint64_t number, Lost why) override;
  void OnProcess(int node, Process what, const std::string& why) override;
  void OnRecovered(int node, const Wal::OpenResult& opened) override;
  void OnNodeEvent(int node, const NodeEvent& event) override;
  void OnStep(int node, const RaftCore& core) override;
  void OnApplied(int node, const Entry& entry, const KvMachine& machine) override;
  void OnStateLoaded(int node, LogPosition at, const KvMachine& machine) override;
  void OnDisk(int node, SimDisk::Seen what, uint64_t bytes) override;
  void OnFault(uint64_t number, const std::string& what) override;

 protected:
  Fields CallOf(uint64_t op, int node, const Operation& operation) const;
  Fields AnswerOf(uint64_t op, const Operation& operation) const;
  Fields ChangeOf(size_t action, int node, const absl::StatusOr<Applied>& began) const;

 private:
  // The state of a node according to the latest events.
  struct Node {
    Index last;
    Index base;
    Index durable;
    bool leads = false;
    std::optional<Configuration> members;  // the node's cluster configuration; nullopt until the node first starts
  };

  const NodeId& id(int node) const { return ids_[static_cast<size_t>(node)]; }
  Node& of(int node) { return nodes_[static_cast<size_t>(node)]; }
  void NoteLeading(int node, bool leads);
  void NoteConfiguration(int node, const RaftCore& core);

  const SimScheduler& scheduler_;
  const std::vector<NodeId> ids_;
  std::vector<Node> nodes_;
  std::string events_;
  size_t size_ = 0;
  bool full_ = false;
  bool ended_ = false;
  TraceSummary summary_;
  Time no_leader_since_{};
  int leading_ = 0;  // number of nodes that consider themselves leader
};

}  // namespace raftly
