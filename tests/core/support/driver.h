// A Raft core for tests. The test controls its clock, its disk and its messages step by step.
//
//   auto a = Leader({.log = "1:1 1:2"});
//   a.Propose();
//   a.FinishWrites();
//   a.AnswerFrom("b", Accept(2));
//   EXPECT_EQ(a.core().commit(), Index{4});
//
// Nodes are called a, b, c and so on. The tested node is usually a.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftly/advanced/raft_core.h"
#include "tests/core/support/notation.h"
#include "tests/support/mutation.h"

namespace raftly {

struct NodeSetup {
  NodeId self = "a";
  size_t servers = 3;
  std::string_view log = {};
  uint64_t term = 0;  // the node's initial term; 0 selects the term of the last log entry
  NodeId voted_for = {};
  bool joins = false;
  uint64_t seed = 1;
  Timings timings = {};
  Limits limits = {};
  Protections protections = ProtectionsUnderTest();
};

class DrivenNode {
 public:
  explicit DrivenNode(const NodeSetup& start);

  // ---- Inputs
  // Passes the input to the core, adds the output to the fields below, and also returns it.
  Output Step(Input input);
  Output Receive(const Request& request);  // passes the request to the core, but completes no disk writes
  // Passes the request to the core, completes all disk writes, and returns the reply.
  std::optional<Reply> Ask(const Request& request);
  void Answer(const Call& call, std::optional<Reply> reply);
  // Removes all requests to `peer` from `outbox`, and answers each of them with `reply`.
  void AnswerFrom(const NodeId& peer, const std::optional<Reply>& reply);
  // Makes the oldest pending write durable and sends the messages that waited for it, but does not notify the core yet.
  void StoreWrite();
  void FinishWrite();                    // completes the oldest disk write, and reports it to the core
  void FinishWrites();                   // completes all disk writes, and all reads of the log from disk
  void FinishRead();                     // completes the oldest read of the log from disk
  void Wait(Duration duration);          // advances the clock and fires every timer that becomes due
  void TimeOut();                        // advances the clock to the core's next timer and fires it
  void AdvanceClock(Duration duration);  // advances the clock without firing timers
  RequestId Propose(std::string data = "x");
  // Proposes a configuration, written as "new voters/old voters+learners" with one letter per node: "abd/abc+e".
  RequestId ProposeMembers(std::string_view members);
  RequestId TransferLeadership(const NodeId& to = {});
  RequestId Read(bool ask_leader = false);
  // Takes a snapshot of the state up to `index`, and removes the entries up to `drop_through` from the log.
  void TakeSnapshot(uint64_t index, uint64_t drop_through);
  // Tells the core that the oldest pending snapshot chunk is stored. `offset` is the number of snapshot bytes that are
  // now on disk, and `complete` says whether they are the whole snapshot.
  void StoreChunk(uint64_t offset, bool complete = true);
  void Crash();  // restarts the node; only the data on its disk remains
  // Restarts the node with an empty disk. If `joins` is true, the node starts as one that joins an existing cluster.
  void LoseDirectory(bool joins);
  void BecomeLeader();

  // ---- State and output
  const RaftCore& core() const { return *core_; }
  Time now() const { return now_; }
  Duration until_deadline() const { return core_->next_deadline() - now_; }
  std::string log() const { return Text(core_->log()); }
  bool disk_is_busy() const { return !writes_.empty(); }
  const HardState& hard_state_on_disk() const { return disk_.hard_state; }
  std::vector<Call> TakeCalls();  // removes the node's outgoing requests from `outbox`, and returns them
  std::vector<Call> TakeCallsTo(const NodeId& peer);

  // If true, every request arrives with proof that its sender is a member. The node then accepts candidates and leaders
  // that its log does not list.
  bool senders_prove_membership = false;
  std::vector<Message> outbox;
  Entries committed;
  std::vector<SnapshotChunk> chunks;
  std::vector<LogReadRequest> reads;
  // For each snapshot that the state machine was told to load, the term and index of the snapshot's last entry.
  std::vector<LogPosition> loads;
  std::vector<RequestOutcome> outcomes;
  std::vector<CoreEvent> events;

 private:
  void Store(const Write& write);

  CoreConfig config_;
  uint64_t seed_;
  Time now_{};
  RecoveredState disk_;
  std::deque<Write> writes_;
  // Number of writes in writes_ that are durable but have not been reported to the core yet.
  size_t stored_ = 0;
  std::optional<RaftCore> core_;
  uint64_t last_request_ = 0;
  uint64_t last_call_ = 1000;
};

DrivenNode Follower(const NodeSetup& start = {});
// Returns a newly elected leader. It has sent its no-op entry to its peers, but has not written it to disk yet.
DrivenNode Leader(const NodeSetup& start = {});

template <class Event>
std::vector<Event> EventsOfType(const std::vector<CoreEvent>& events) {
  std::vector<Event> only;
  for (const CoreEvent& event : events) {
    if (const auto* wanted = std::get_if<Event>(&event)) only.push_back(*wanted);
  }
  return only;
}

// Returns the first Answer in the list, or nullopt if there is none.
std::optional<Answer> AnswerIn(const std::vector<Message>& messages);
std::vector<Call> CallsIn(const std::vector<Message>& messages);
// Returns the messages in `output` that must wait for a disk write before they may be sent.
std::vector<Message> MessagesAfterWrite(const Output& output);
const AppendRequest& AppendIn(const Call& call);
const VoteRequest& VoteIn(const Call& call);

// Returns settings in which the given Raft safety rules are turned off, for example Without(&Protections::pre_vote).
// All other rules are as in ProtectionsUnderTest().
template <class... Switches>
Protections Without(Switches... switches) {
  Protections protections = ProtectionsUnderTest();
  ((protections.*switches = false), ...);
  return protections;
}

}  // namespace raftly
