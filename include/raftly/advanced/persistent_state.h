// The state that must survive a crash (Figure 2: term, vote and log), and how much of it is durable.
//
// A node must never contradict a vote or an acknowledgement after a restart. Three rules guarantee that:
//   1. All changes go through this class, and TakeWrite() includes every change since its last call.
//   2. The node completes writes in order. So when a write is durable, all changes before it are durable too.
//   3. A vote or acknowledgement that depends on an unwritten change waits in the next write (SendAfterWrite).
// In addition, a leader counts its own log for a quorum only up to stable().
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "raftly/advanced/config.h"
#include "raftly/advanced/input_output.h"
#include "raftly/advanced/log.h"

namespace raftly {

class PersistentState {
 public:
  // Requires: `hard_state` and `log` are durable.
  PersistentState(HardState hard_state, Log log, const Protections& protections);

  const HardState& hard_state() const { return hard_state_; }
  const Log& log() const { return log_; }

  // ---- Changes
  void SetTermAndVote(Term term, NodeId voted_for);
  void SetVotingRight(bool may_vote);
  // Called when this node may have forgotten votes or entries. Gives its data directory the new id `incarnation`, and
  // takes away its right to vote. Both changes go to disk in one write.
  void SetIncarnation(const std::string& incarnation);
  void Append(Entry entry) { log_.Append(std::move(entry)); }
  void TruncateFrom(Index from);
  // Replaces the log with an empty one that starts after position `base`. A durable snapshot must end at that position.
  void ResetLog(LogPosition base);
  // Discards the log entries up to the given index. A durable snapshot must already cover them.
  void CompactTo(Index through) { log_.CompactTo(through); }
  // Frees memory by dropping cached log entries (see Log::Evict). Entries that are not durable yet are kept.
  void Evict(Index through, size_t bytes) { log_.Evict(std::min(through, stable_), bytes); }

  // ---- Writes
  // Holds the message back until all changes so far are durable.
  void SendAfterWrite(Message message) { NextWrite().send_when_durable.push_back(std::move(message)); }
  // Forces the next TakeWrite() to return a write, even if nothing has changed. Returns the id of that write.
  WriteId ScheduleWrite() { return NextWrite().id; }
  // Combines all changes since the last call into one write. Returns nullopt if there is nothing to write.
  std::optional<Write> TakeWrite(Time now);
  // Call this when the disk write with this id and all earlier writes are durable.
  void OnWriteDone(Time now, WriteId id);

  // ---- Durability
  // All entries up to this index are durable.
  Index stable() const { return stable_; }
  bool IsAllDurable() const;
  bool IsHardStateDurable() const;
  // Whether the hard state has changed since the last TakeWrite().
  bool hard_state_changed() const { return hard_state_changed_; }
  // The time at which the disk began to work on the oldest pending write, or nullopt if no write is pending.
  std::optional<Time> busy_since() const { return writes_.empty() ? std::nullopt : std::optional(busy_since_); }

 private:
  struct WriteInFlight {
    WriteId id;
    Index last;  // all entries up to here are durable once this write is complete
    bool has_hard_state = false;
  };

  Write& NextWrite();

  Protections protections_;
  HardState hard_state_;
  Log log_;

  // Entries up to this index are durable. Invariant: stable_ <= submitted_ <= log_.last().index.
  Index stable_;
  Index submitted_;  // entries up to this index were passed on for writing, but may not be durable yet
  bool hard_state_changed_ = false;
  std::optional<Write> next_write_;
  WriteId last_write_;
  std::deque<WriteInFlight> writes_;
  Time busy_since_;
};

}  // namespace raftly
