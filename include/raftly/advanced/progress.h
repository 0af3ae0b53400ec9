// A leader's knowledge about one peer: which entries the peer has (Figure 2: nextIndex, matchIndex), and what to send
// it next.
//
// The leader asks Next() what to send, and reports each message with Sent(). Later it reports the outcome with
// Accepted(), Rejected() or Lost().
//
// If a reply is late, the leader does not resend the data, which would overload a slow link. It sends an empty message
// (a probe) instead. The probe follows the data on the same connection, so its reply shows whether anything was lost.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "raftly/advanced/config.h"
#include "raftly/advanced/log.h"
#include "raftly/advanced/messages.h"
#include "raftly/advanced/pending_call.h"
#include "raftly/advanced/send_window.h"

namespace raftly {

// Estimates the size in bytes of an entry in an AppendEntries request.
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
    uint64_t stream = 0;  // see SnapshotId
    CallId began_after;   // Replies up to this call belong to an earlier transfer.
    uint64_t size = 0;    // may be kUnknownSnapshotSize
    uint64_t offset = 0;  // the peer has acknowledged all bytes before this offset
    uint64_t next_offset = 0;
    // The earliest time at which the rate limit for snapshots allows the next chunk.
    Time next_chunk_at = Time::min();
    // Our commit index when we last sent a snapshot chunk. A higher commit index now means that clients are writing.
    // The snapshot may then be sent more slowly, so that it does not delay their writes.
    Index commit_at_last_chunk;
    uint64_t max_offset = 0;
    Time advanced_at;  // when the snapshot transfer last made progress (max_offset grew); initially its start time

    // The peer has all bytes, and acknowledges the snapshot once its state machine has loaded it.
    bool is_loading() const { return offset == size; }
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
  // Call this when the peer rejects an append because of a log mismatch. Returns true if the peer has lost entries that
  // it had acknowledged.
  bool Rejected(Time now, const PendingCall& call, const AppendReply& reply, const Log& log);
  // Handles an RPC to the peer that has failed or timed out. `leader_rejected` is true if the peer refuses all messages
  // from us, the leader.
  void Lost(Time now, const PendingCall& call, bool leader_rejected, const Log& log);

  // ---- Snapshots
  void BeginSnapshot(Time now, SnapshotId snapshot, uint64_t size);
  void ChunkSent(Time now, CallId call, uint64_t snapshot_size);
  // Handles the reply to a snapshot chunk. Returns true if the snapshot transfer is complete.
  bool ChunkAnswered(Time now, const PendingCall& call, const InstallSnapshotReply& reply);
  void EndSnapshot();
  // Goes back to sending entries if the peer waits for a snapshot, but has applied all compacted entries. It has then
  // finished loading the snapshot of an earlier leader, and may have no room for another.
  void SkipNeedlessSnapshot(Index applied, const Log& log);
  // Makes the peer catch up from a snapshot that includes `index`. Call this when the leader cannot read the entries
  // that the peer needs.
  void SkipEntriesThrough(Index index) { skip_through_ = index; }
  // The peer may need a snapshot because its own data is corrupt, or because the leader cannot read the entries that
  // the peer lacks. Returns the log index that such a snapshot must cover, or 0 if neither is the case.
  Index NeededSnapshot() const {
    return std::max(requested_snapshot_, skip_through_ > match_ ? skip_through_ : Index{});
  }
  // Whether the peer needs a snapshot (see NeededSnapshot) and can be sent ours now. `last_included` is the last index
  // that our snapshot covers. Returns false if our snapshot is too old.
  bool CanUseSnapshot(Time now, Index last_included) const;

  // ---- Reads that the peer serves
  void AwaitsCommit(Index read_index) { awaited_commit_ = read_index; }
  // Whether to send the peer an extra heartbeat now, so that it learns our commit index `commit`. Only a peer that has
  // served a read in this term needs that: for the read itself, and later for clients that watch its state.
  // Returns true at most once for each index.
  bool TakeCommitNotice(Index commit);

  // ---- State
  State state() const;
  Index match() const { return match_; }
  Index next() const { return next_; }
  const SendWindow& window() const { return window_; }
  const std::optional<SnapshotTransfer>& snapshot_transfer() const { return snapshot_; }
  DiskSpace space() const { return space_; }
  uint32_t features() const { return features_; }
  bool may_vote() const { return may_vote_; }
  bool apply_stalled() const { return apply_stalled_; }
  // The id of the latest AppendEntries call that the peer has answered in this term, or 0. Before serving a read, the
  // leader uses this id to check that the peer still accepts it as leader.
  CallId confirmed() const { return confirmed_; }
  // Like match() and confirmed(), but these count only replies that the peer sent while it had the right to vote. A
  // peer without that right may have forgotten a later term, so its replies must not count towards a quorum.
  Index match_as_voter() const { return match_as_voter_; }
  CallId confirmed_as_voter() const { return confirmed_as_voter_; }
  // The time of the peer's last reply. Before the first reply, it is the time at which this object was created.
  Time last_contact() const { return last_contact_; }
  bool IsSilent(Time now) const { return now >= last_contact_ + timings_.election_timeout; }
  bool IsReachable(Time now) const { return confirmed_ && !IsSilent(now); }
  bool last_call_failed() const { return last_call_failed_; }
  // Whether the peer has nearly all of the leader's log (thesis §4.2.1).
  bool IsCaughtUp(Time now) const;
  // Estimates whether the peer can receive and store all entries that it lacks within `time`.
  bool CanCatchUpWithin(Time now, Duration time, const Log& log) const;
  // Whether the peer is successfully receiving log entries. If so, the leader delays compacting the entries that the
  // peer still needs.
  bool IsFollowingLog(Time now, const Log& log) const;
  // Whether entries or snapshot chunks sent to the peer have been unacknowledged for too long. This can be true even
  // though the peer answers heartbeats.
  bool IsStalled(Time now) const;
  // When the peer's heartbeat replies became unusually slow, or nullopt if they are not slow now.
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
  // Keeps the leader from resending the same data twice. When it decides to resend all unacknowledged data, it saves
  // the id of its latest request here. Rejections of requests up to this id then cause no further resend.
  CallId last_discarded_;
  Time probe_deadline_ = kNever;
  // For IsStalled(): since when the leader has been waiting for the peer to acknowledge data, or kNever if it is not
  // waiting. Resending the data does not reset this time.
  Time undelivered_since_ = kNever;
  size_t undelivered_bytes_ = 0;
  // Until this time, the leader sends the peer only heartbeats. In State::kRejected the pause has no end (kNever).
  Time paused_until_ = Time::min();
  std::optional<SnapshotTransfer> snapshot_;
  Index requested_snapshot_;  // the peer has asked for a snapshot that includes this index; 0: no request
  Index skip_through_;
  LogReadBuffer read_buffer_;

  // The peer's disk space, supported features and right to vote, as reported in its replies to appends.
  DiskSpace space_ = DiskSpace::kAvailable;
  uint32_t features_ = 0;
  bool may_vote_ = true;
  bool apply_stalled_ = false;  // see AppendReply

  // The leader measures in rounds whether the peer has caught up (thesis §4.2.1). Each round begins by setting
  // round_end_ to the leader's last index. To count as caught up, the peer must reach that index within an election
  // timeout.
  Index round_end_;
  Time round_began_;
  bool caught_up_ = false;

  // The next two fields help estimate how long the peer needs to catch up. They hold the average entry size and the
  // round-trip time of the last batch of entries that the peer accepted.
  size_t bytes_per_entry_ = 0;
  Duration append_took_{};

  Duration fastest_heartbeat_ = Duration::max();
  // The estimated bandwidth to the peer while the network is healthy, in bytes per second. It is updated only when a
  // heartbeat reply arrives without unusual delay.
  uint64_t normal_bandwidth_ = 0;
  std::optional<Time> slow_since_;

  Time last_contact_;
  bool last_call_failed_ = false;
  CallId confirmed_;
  Index match_as_voter_;
  CallId confirmed_as_voter_;
  Index commit_sent_;
  Index awaited_commit_;  // the read index of the peer's latest read; 0: it has served none in this term
};

}  // namespace raftly
