// A leader's knowledge about one peer: which entries the peer has (Figure 2: nextIndex, matchIndex), and what to send
// it next.
//
// The leader asks Next() what to send, and reports each message with Sent(). Later it reports the outcome with
// Accepted(), Rejected() or Lost().
//
// Data is not sent again while its call is still open: on a slow link, the copies would delay it even more. Instead
// the leader sends a probe, an empty message that follows the data on the same connection. The reply to the probe shows
// whether anything is missing.
#pragma once

#include <cstdint>
#include <optional>

#include "raft/core/config.h"
#include "raft/core/log.h"
#include "raft/core/messages.h"
#include "raft/core/pending_call.h"
#include "raft/core/send_window.h"

namespace raftly {

// The estimated size of an entry in an append.
inline size_t TransmittedBytes(const Entry& entry) { return entry.data.size() + 16; }

class Progress {
 public:
  enum class State {
    kProbe,      // the leader does not know where the logs match, so it sends one append at a time
    kReplicate,  // the logs match, so the leader sends appends without waiting for each reply
    kSnapshot,   // the peer needs entries that were compacted, so it receives a snapshot (§7)
    kRejected,   // the peer does not accept this node as its leader, so it gets only heartbeats
  };
  enum class Action { kWait, kSendEntries, kSendProbe, kBeginSnapshot, kSendChunk };
  struct SnapshotTransfer {
    LogPosition last_included;
    uint64_t size = 0;
    uint64_t offset = 0;  // the peer has acknowledged all bytes before this offset
    uint64_t next_offset = 0;
    // The earliest time at which the rate limit for snapshots allows the next chunk.
    Time next_chunk_at = Time::min();
    // The commit index when the previous chunk was sent. If it has grown since, clients are writing, and the transfer
    // may be slowed down in their favor.
    Index commit_at_last_chunk;
    uint64_t max_offset = 0;
    Time advanced_at;  // when max_offset last grew, or the transfer began
  };

  Progress(const Timings& timings, const Limits& limits, Index next, Time now);
  void SetTimings(Time now, const Timings& timings);

  // ---- Sending
  Action Next(Time now, const Log& log) const;
  // The time at which flow control permits the next entries or chunk. Returns kNever if there is nothing to send, or if
  // a reply has to arrive first.
  Time NextSendTime(const Log& log) const;
  // Shortens `entries`, a batch about to be sent, to the prefix that flow control allows. The result may be empty.
  void FitIntoWindow(Entries& entries) const;
  size_t NextChunkBytes() const;
  // The prevLogIndex for the next heartbeat.
  Index HeartbeatIndex() const;
  // Records that a request was sent to the peer. `commit` is the leader's current commit index.
  void Sent(const PendingCall& call, Index commit);
  // Stops sending entries and snapshot chunks to the peer until the given time. Heartbeats continue. The pause ends
  // early if the peer was unresponsive and then replies.
  void PauseUntil(Time until) { paused_until_ = std::max(paused_until_, until); }
  LogReadBuffer& read_buffer() { return read_buffer_; }

  // ---- Outcomes of calls
  void Accepted(Time now, const PendingCall& call, const AppendReply& reply, const Log& log);
  // The peer's log does not contain `call.prev`. Returns true if the peer has lost entries that it had acknowledged.
  bool Rejected(Time now, const PendingCall& call, const AppendReply& reply, const Log& log);
  // The call has failed or timed out. `leader_rejected` means that the peer accepts no messages from this node.
  void Lost(Time now, const PendingCall& call, bool leader_rejected, const Log& log);

  // ---- Snapshots
  void BeginSnapshot(Time now, LogPosition last_included, uint64_t size);
  void ChunkSent(Time now, CallId call);
  // Returns true if this reply completes the transfer.
  bool ChunkAnswered(Time now, const PendingCall& call, const InstallSnapshotReply& reply);
  void EndSnapshot();

  // ---- Reads that the peer serves
  void AwaitsCommit(Index read_index) { awaited_commit_ = read_index; }
  // Reads on a follower wait until it learns that the index given to AwaitsCommit() is committed. Returns true if the
  // leader should tell it now, with an extra heartbeat. That happens at most once per AwaitsCommit().
  bool TakeCommitNotice();

  // ---- State
  State state() const;
  Index match() const { return match_; }
  Index next() const { return next_; }
  const SendWindow& window() const { return window_; }
  const std::optional<SnapshotTransfer>& snapshot_transfer() const { return snapshot_; }
  DiskSpace space() const { return space_; }
  uint32_t features() const { return features_; }
  // The id of the latest append that the peer has answered in this term, or 0. Used to confirm leadership for reads.
  CallId confirmed() const { return confirmed_; }
  // The time of the peer's last reply. Before the first reply, it is the time at which this object was created.
  Time last_contact() const { return last_contact_; }
  bool IsSilent(Time now) const { return now >= last_contact_ + timings_.election_timeout; }
  bool IsReachable(Time now) const { return confirmed_ && !IsSilent(now); }
  // Whether the peer has nearly all of the leader's log (thesis §4.2.1).
  bool IsCaughtUp(Time now) const;
  // Estimates whether the peer can receive and store all entries that it lacks within `time`.
  bool CanCatchUpWithin(Time now, Duration time, const Log& log) const;
  // Whether the peer is actively replicating from the log. The leader delays log compaction for such a peer, which
  // would otherwise need a snapshot.
  bool IsFollowingLog(Time now, const Log& log) const;
  // Whether entries or snapshot chunks sent to the peer have been unacknowledged for too long. This can be true even
  // though the peer answers heartbeats.
  bool IsStalled(Time now) const;
  // Since when heartbeats to this peer have been slow (defined at UpdateSlowness). nullopt if the latest one was fast.
  std::optional<Time> slow_since() const { return slow_since_; }
  void RestartSlowTimer(Time now);

 private:
  void Answered(Time now, const PendingCall& call, const AppendReply& reply);
  void ProbeFrom(Index next);
  void DiscardInFlight();
  void RestartTimeouts(Time now);
  Time ProbeDeadline(Time now) const;
  void UpdateCatchUpRound(Time now, const Log& log);
  void UpdateSlowness(Time now, Duration round_trip, size_t bytes_ahead);

  Timings timings_;
  Limits limits_;

  Index match_;  // all entries up to here are durable on the peer
  Index next_;   // the first entry of the next append; always greater than match_
  bool probing_ = true;
  SendWindow window_;
  CallId last_sent_;
  // When an append is lost, the peer also rejects those that follow it. To resend only once, the leader ignores
  // rejections of requests up to this id, the last one sent before the resending began.
  CallId last_discarded_;
  Time probe_deadline_ = kNever;
  // For IsStalled(): since when the leader has been waiting for the peer to acknowledge data, or kNever if it is not
  // waiting. Resending the data does not reset this time.
  Time undelivered_since_ = kNever;
  size_t undelivered_bytes_ = 0;
  // The peer gets only heartbeats before this time. kNever while the peer refuses this leader (State::kRejected).
  Time paused_until_ = Time::min();
  std::optional<SnapshotTransfer> snapshot_;
  LogReadBuffer read_buffer_;

  // The peer reports these three values in every reply to an append.
  DiskSpace space_ = DiskSpace::kAvailable;
  uint32_t features_ = 0;
  bool may_vote_ = true;

  // The peer's speed is measured in rounds (thesis §4.2.1). A round ends when the peer reaches round_end_, which was
  // the leader's last index at round_began_. The peer is caught up if that took less than an election timeout.
  Index round_end_;
  Time round_began_;
  bool caught_up_ = false;

  // Two measurements of the last non-empty append that the peer accepted: its average entry size and its reply time.
  size_t bytes_per_entry_ = 0;
  Duration append_took_{};

  Duration fastest_heartbeat_ = Duration::max();
  // The bandwidth to the peer in bytes per second, as estimated when heartbeats were last fast.
  uint64_t normal_bandwidth_ = 0;
  std::optional<Time> slow_since_;

  Time last_contact_;
  bool last_call_failed_ = false;
  CallId confirmed_;
  Index commit_sent_;
  Index awaited_commit_;
};

}  // namespace raftly
