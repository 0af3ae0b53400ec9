// The events of one run of an experiment, as a JSON document. The story and the diagram are derived from them.
//
// A trace is an object with the fields `format`, `experiment`, `nodes`, `cast` (the nodes that L, F1, ... stand for),
// `events`, `verdicts` and `summary`. If nodes commit too early, `beliefs` lists those entries (beliefs.h), each with
// `index`, `term` and perhaps `until`.
//
// Each event is on a line of its own. It has `t`, the simulated time in milliseconds, `s`, the number of the
// simulator's step, and `e`, its type. Events with the same `s` happen together, and their order has no meaning for the
// protocol. The types and their other fields:
//
//   TYPE       FIELDS (a colon after a field introduces its meaning or its possible values)
//   action     action: its position in the experiment, do, nodes, its other fields; why: if it could not be done
//   links      cut: all links that are cut now, each as [from, to]
//   health     nodes: all nodes that now belong to a majority of healthy, connected nodes
//   process    node, what: started, killed, power_lost, paused, resumed, refused_to_start, aborted, lost_directory; why
//              cause: shutdown, disk_full, disk_error, corrupt_data
//   recovered  node, term, voted_for, base, entries, torn_bytes: what a node found on its disk when it started
//   sent       n: the message's number, from, to, kind, fields of the message; answers: the number of the request.
//              In an error reply, why; down: the sender is down; rejection: why the sender cannot vote
//   arrived    n. If a delayed message changes a node of another library, also what: late, duplicate; from, to, kind,
//              ms: the time at which it was sent
//   lost       n, why: cut, chance, dropped, down
//   role       node, role, term, reason, why
//   term       node, term: the node has adopted this term
//   transfer   node, to, reason, why: the leader starts a leadership transfer
//   leader     node, leader, term: the node follows this leader
//   campaign   node, role, term
//   vote       node, for, term
//   no_vote    node, for, term, pre_vote, rejection, why
//   log        node, entries: appended entries, each as [index, term, command]. An entry that is not a client's
//              write continues with its kind: no_op, clock, members, joint_members; the last two with their voters.
//              A write with a label continues with "write" and that label.
//   cut        node, from, entries, leader: the node truncated its log
//   base       node, index, term: the log now starts after this entry: it was compacted or replaced by a snapshot
//   durable    node, index, term, voted_for: how much of its log, and which term and vote, the node has synced
//   core       node, voted_for; deadline: when the election timer runs out, by the node's clock; progress: a leader's
//              [nextIndex, matchIndex] for each peer. Only experiments with `trace_cores` have this event.
//   commit     node, index
//   apply      node, index, term, key, value: one event for each key of a transaction; state: in a user's application
//   loaded     node, index, term, state: the node loaded a snapshot
//   snapshot   node, what: taken, sends, installed, own (another library loads it after a start); index, term, to
//   repair     node, what: found (corrupt data), waits, done; place: memory, disk; text
//   disk       node, what: synced, sync_failed, found_unsynced; bytes
//   members    node, at: index of the configuration entry, or 0 if none; voters, outgoing (if joint), learners
//   change     action, node, outcome, index, term, why: the response to a requested membership change
//   note       node, text: any other event of a node
//   call       op: the operation's number, client, attempt, node (absent if the client found no leader), do, key,
//              value, text; if_version: the condition of a write; lease; label: a short name, such as "k=v"
//   answer     op, outcome: ok, refused (no effect), rejected (a condition failed), unknown; text, value, index, term,
//              why; down: the node is down; retry: another attempt follows. An answer belongs to the latest call of its
//              operation. For random clients, by: the node that received the last attempt; version: of the key
//   fault      number, what: a random fault; without number: details, or the end of a fault (ends)
//   finding    checker, property, text: a checker reported a violation
//   adapter    the first event if the nodes run another Raft library (lab/adapter), whose reasons and disks are unknown
//   closing    the experiment's time is over: all faults are healed, and all keys are read again
//
// `why`, `text` and `label` are for people. Programs decide by the other fields.
//
// If two experiments are equal up to some time, their events up to that time are equal, byte for byte.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaos/checkers/violation.h"
#include "chaos/env/sim_scheduler.h"
#include "chaos/sim/sim_observer.h"
#include "chaos/trace/experiment.h"
#include "chaos/trace/trace_event.h"
#include "chaos/trace/trace_fields.h"
#include "raft/node/raft_node.h"

namespace raftly {

inline constexpr size_t kMaxTraceBytes = size_t{64} << 20;
// An experiment can have both scripted clients and random clients, and each group numbers its own operations. To keep
// the numbers in the trace unique, this offset is added to those of the random clients.
inline constexpr uint64_t kFirstOfTheSwarm = 1'000'000;

// Statistics of a whole run.
struct TraceSummary {
  uint64_t committed = 0;  // highest committed index
  uint64_t acknowledged = 0;
  uint64_t failed = 0;
  uint64_t unknown = 0;
  // The number of acknowledged writes that are in no log at the end. Nullopt if the logs could not be checked.
  std::optional<uint64_t> lost;
  Duration without_write{};  // the longest time during which clients tried to write and none succeeded
  uint64_t elections = 0;    // number of elections started, not counting pre-votes
  uint64_t leader_changes = 0;
  uint64_t highest_term = 0;
  uint64_t messages = 0;
  uint64_t messages_lost = 0;
  uint64_t snapshots_sent = 0;
  uint64_t aborted = 0;  // nodes that stopped because of a fatal error
};

// Records the events that all applications have. A derived class adds applied entries, loaded snapshots and clients.
class Trace : public SimObserver {
 public:
  using Fields = TraceFields;

  Trace(std::vector<NodeId> nodes, DescribeCommand describe)
      : describe_(std::move(describe)), ids_(std::move(nodes)), nodes_(ids_.size()) {}

  // Adds an event and returns its position. Once the trace has reached kMaxTraceBytes, events are dropped, and full()
  // returns true. Requires: the schema of `type` lists all of `fields`.
  size_t Add(EventType type, const Fields& fields);
  // Adds the event "finding", and returns its position.
  size_t AddFinding(const char* checker, const Violation& violation);
  size_t size() const { return size_; }
  bool full() const { return full_; }
  const std::string& events() const { return events_; }
  // Returns all events except the most frequent ones: "apply", "core", and messages other than error replies, late
  // arrivals and losses by the action "drop_message".
  const TraceEvents& notable_events() const { return notable_events_; }
  // Returns the time of every event.
  const std::vector<Duration>& times() const { return times_; }

  // Stops updating summary(). The statistics must not include the final phase of a run, in which all faults are healed
  // and all keys are read back.
  void EndOfExperiment() { ended_ = true; }
  const TraceSummary& summary() const { return summary_; }

  void OnAttached(const SimScheduler& scheduler, SimCluster&) override { UseClockOf(scheduler); }
  void OnSent(const Message& message) override;
  void OnArrived(uint64_t number) override;
  void OnLost(uint64_t number, Lost why) override;
  void OnProcess(int node, Process what, Cause cause, const std::string& why) override;
  void OnRecovered(int node, const Wal::OpenResult& opened) override;
  void OnOutput(int node, const Output& output, const RaftCore& core) override;
  void OnCoreEvent(int node, const CoreEvent& event) override;
  void OnStep(int node, const RaftCore& core) override;
  void OnSnapshotTaken(int node, LogPosition at) override;
  void OnCorruption(int node, const Corruption& corruption) override;
  void OnRepair(int node, const RepairEvent& event) override;
  void OnDisk(int node, SimDisk::Seen what, uint64_t bytes) override;
  void OnFault(uint64_t number, const std::string& what) override;
  void OnFaultEnded(const std::string& what) override;

 protected:
  void UseClockOf(const SimScheduler& scheduler) { scheduler_ = &scheduler; }
  // Gives the following events a new step number. Needed for actions, which happen between the scheduler's events.
  void BeginStep() { scheduler_events_.reset(); }
  // Adds the event "links" if the set of cut links has changed.
  void NoteLinks(SimCluster& cluster);
  void NoteLog(int node, const Log& log);
  // Adds a "core" event if the node's vote, election deadline or replication progress has changed.
  void NoteCore(int node, const RaftCore& core);
  // Returns the node's log from index 1. Entries before `tail`, which the node may have compacted, come from the trace.
  Entries CompleteLog(int node, Entries tail) const;
  const NodeId& id(int node) const { return ids_[static_cast<size_t>(node)]; }
  Duration now() const { return scheduler_->now().time_since_epoch(); }

 private:
  // The state of a node according to the latest events.
  struct Node {
    Index last;
    LogPosition base;
    Term term;
    Index durable;
    Term durable_term;
    NodeId durable_vote;
    std::optional<Configuration> members;  // the node's cluster configuration; nullopt until the node first starts
    Fields core;                           // the fields of the node's latest "core" event
    bool installs_snapshot = false;        // the core's latest output reports an installed snapshot
    std::optional<Index> deferred_commit;  // a commit index that OnStep() has yet to add
  };

  struct KnownEntry {
    Entry entry;
    Term previous;  // the term of the preceding entry
  };

  struct SentMessage {
    int to = 0;
    Duration request_time{};  // see TraceEvent::request_time
    Duration arrived{};
  };

  Node& of(int node) { return nodes_[static_cast<size_t>(node)]; }
  void NoteDurable(int node, const RaftCore& core);
  void NoteConfiguration(int node, const RaftCore& core);

  const SimScheduler* scheduler_ = nullptr;
  const DescribeCommand describe_;
  const std::vector<NodeId> ids_;
  std::vector<Node> nodes_;
  std::string events_;
  TraceEvents notable_events_;
  std::vector<Duration> times_;
  std::map<uint64_t, SentMessage> messages_;     // by number
  std::map<NodeId, SentMessage> last_arrivals_;  // by receiver
  std::map<LogPosition, KnownEntry> entries_;    // every entry that was ever in a log
  std::vector<std::pair<NodeId, NodeId>> cut_links_;
  size_t size_ = 0;
  uint64_t step_ = 0;
  std::optional<uint64_t> scheduler_events_;  // the scheduler's events plus its time when the current step began
  bool full_ = false;
  bool ended_ = false;
  TraceSummary summary_;
};

}  // namespace raftly
