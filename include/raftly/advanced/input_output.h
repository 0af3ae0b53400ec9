// The inputs and outputs of a RaftCore (include/raftly/advanced/raft_core.h).
#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "raftly/advanced/config.h"
#include "raftly/advanced/core_event.h"
#include "raftly/advanced/membership.h"
#include "raftly/advanced/messages.h"
#include "raftly/types.h"

namespace raftly {

// ---- Inputs --------------------------------------------------------------------------------------------------------

struct TimePassed {};
struct RequestReceived {
  CallId call;  // assigned by the caller; the Answer to this request has the same id
  Request request;
  // True if the sender has proven that it is a cluster member. Its vote requests, entries and snapshots are then
  // accepted even if our log does not list it as a member yet.
  bool proven_member = false;
};
struct CallDone {
  CallId call;
  std::optional<Reply> reply;  // nullopt: the call failed or timed out
  bool rejected = false;       // the call failed because the peer refuses messages from this node
};
struct WriteDone {
  WriteId id;  // this write and all earlier ones are durable
};
struct Proposed {
  RequestId id;
  Bytes data;
  // Whether the command deletes data. Some disk space is reserved for such commands, so they still work on a full disk.
  bool frees_space = false;
  EntryType type = EntryType::kNormal;
};
struct ReadRequested {
  RequestId id;
  // Whether a follower may serve this read, after asking the leader for its commit index (thesis §6.4).
  bool ask_leader = false;
};
struct TimingsChanged {
  Timings timings;
};
// The free disk space for the log has changed. A leader whose disk is full transfers leadership if a quorum has space.
struct SpaceChanged {
  DiskSpace space = DiskSpace::kAvailable;
};

// This node has taken a snapshot that contains all entries up to `last_included`, and the snapshot is durable.
struct SnapshotTaken {
  LogPosition last_included;
  Index log_through;  // compact the log up to here, unless a follower still needs these entries
  uint64_t size = 0;  // size of the snapshot file
  // Prevents a slow follower from filling the leader's disk. The leader normally keeps the old entries that a follower
  // still needs, but not for a follower that is behind this index. A follower that is receiving a snapshot counts as
  // being at the snapshot's last index.
  Index retention_limit = {};
  // False if the state machine keeps its state on disk, and the file has only a header. It cannot be sent to a peer.
  bool has_state = true;
};
// The result of storing a SnapshotChunk on disk. Also reported for a chunk that was ignored because it did not directly
// follow the bytes stored so far.
struct ChunkStored {
  CallId call;
  LogPosition last_included;
  uint64_t offset = 0;    // how many bytes of the snapshot are stored now; the leader resumes here
  bool complete = false;  // the whole snapshot is stored and durable
  uint64_t size = 0;
  bool failed = false;
  // The snapshot's cluster configuration, if it has one. Only meaningful if `complete` is true.
  std::optional<Configuration> configuration = {};
  // An empty state on disk loads a snapshot without keeping a copy. Its last chunk is reported with `offset == size`,
  // but not as complete. A further report with this flag follows after the load, and belongs to no call.
  bool loaded = false;
};
// Reports that a snapshot chunk for a peer was read from disk and is now being sent.
struct ChunkSent {
  CallId call;
  uint64_t snapshot_size = kUnknownSnapshotSize;  // tells the core where a stream ends
};
// Reports that a snapshot chunk for a peer could not be read from disk, because the snapshot was deleted or is corrupt.
struct ChunkUnavailable {
  CallId call;
};

// The node has begun to export its state for a peer in Output::peers_need_stream. The core sends this stream instead of
// a snapshot file, if the peer still needs it.
struct SnapshotStreamOpened {
  NodeId peer;
  LogPosition last_included;
  uint64_t stream = 0;  // see SnapshotId
};
// The node has given up the stream for this peer.
struct SnapshotStreamFailed {
  NodeId peer;
};

// The result of a LogReadRequest: consecutive entries from the requested index on. Empty if the disk no longer has
// them.
struct LogReadDone {
  NodeId reader;
  Entries entries;
  bool corrupt = false;  // true if the read failed because the log file is corrupt or unreadable
};

// The state machine's data is corrupt. The core passes no more entries to it until a leader has sent a snapshot.
struct StateCorrupted {};

// A peer's process is probably dead: its connection broke, and a new connection was refused. This can be wrong, for
// example if a firewall refused the connection.
struct PeerFailureSuspected {
  NodeId peer;
};

// Asks the leader to transfer leadership to the voter `to` (thesis §3.10). If `to` is empty, the leader chooses a
// target, and tries another one if that one refuses or cannot be reached.
struct TransferRequested {
  RequestId id;
  NodeId to;
  std::optional<RoleReason> why = {};  // set if the node has decided on the transfer itself
};

// The node has begun a graceful stop. It still votes and replicates, but refuses to be the target of a leadership
// transfer, and transfers leadership whenever it has it. It also starts no election, but only for `no_election_for`,
// because it may be the only node that can win one.
struct StopBegun {
  Duration no_election_for{};
};

// Tells RaftCore whether this node may vote. A node whose disk was wiped has forgotten its earlier votes, so it may not
// vote until a committed configuration entry admits it again.
struct VotingRightChanged {
  bool granted = false;
  // Only suspends the right, or ends the suspension. A restart ends it too.
  bool in_memory_only = false;
};

// Tells RaftCore whether this node may help to bootstrap a cluster, as it may at first. Without that right, it supports
// no candidate whose log is empty, not even itself. The input leaves a follower's election timer alone.
struct BootstrapRightChanged {
  bool granted = false;
};

// Tells RaftCore that this node may have forgotten votes or entries. The node keeps its log, but loses the right to
// vote. `incarnation` is a new id for the node's data directory. The changed id warns peers not to rely on anything
// that the node acknowledged earlier.
struct IncarnationChanged {
  std::string incarnation;
};

using Input =
    std::variant<TimePassed, RequestReceived, CallDone, WriteDone, Proposed, ReadRequested, TimingsChanged,
                 SpaceChanged, SnapshotTaken, ChunkStored, ChunkSent, ChunkUnavailable, LogReadDone,
                 PeerFailureSuspected, TransferRequested, VotingRightChanged, IncarnationChanged, StateCorrupted,
                 SnapshotStreamOpened, SnapshotStreamFailed, BootstrapRightChanged, StopBegun>;

// ---- Outputs -------------------------------------------------------------------------------------------------------

struct Write {
  WriteId id;
  std::optional<HardState> hard_state;
  // Set if a snapshot that ends at this position replaces the log (Figure 13, rule 7). Discard the whole log on disk
  // before writing `entries`. The new log begins after this position.
  std::optional<LogPosition> reset_log_to;
  // The entries to append. They replace any entries on disk from entries.front().index on.
  Entries entries;
  std::vector<Message> send_when_durable;  // votes and acknowledgements; send them once this write is durable
};

// The proposal was appended to the leader's log at `at`, but is not committed yet. It is committed once
// Output::committed contains an entry with this index and term.
struct ProposalAppended {
  RequestId id;
  LogPosition at;
};
enum class RejectReason {
  kNotLeader,
  kNoSpace,
  kTooMuchUncommitted,
  kChangeInProgress,
  kNewLeader,  // a leader may not change the membership until it has committed an entry of its own term
  kIllegalChange,
  kTransferInProgress,       // the leader accepts no proposals during a leadership transfer
  kOtherTransferInProgress,  // leadership is already being transferred to another node
  kNotAVoter,                // the requested transfer target is not a voter
  kNoTransferTarget,         // every possible target is unreachable, too far behind, or short of disk space
  kTransferFailed,           // the transfer target did not become leader
};
struct Rejected {
  RequestId id;
  RejectReason why = RejectReason::kNotLeader;
  NodeId leader_hint;  // the node to ask instead; empty if the leader is unknown
};
// The read may be served once the state machine has applied the log up to `at_least`.
struct ReadReady {
  RequestId id;
  Index at_least;
};
// The requested leadership transfer is complete. Normally `leader` is the requested node, but another one may have won
// the election.
struct LeadershipTransferred {
  RequestId id;
  NodeId leader;
};
using RequestOutcome = std::variant<ProposalAppended, Rejected, ReadReady, LeadershipTransferred>;

// A chunk of the leader's snapshot. The node must store it and then report the result with ChunkStored.
struct SnapshotChunk {
  CallId call;
  InstallSnapshotRequest request;
};

// The node must read these entries from its disk, because they are no longer in memory, and then report them with
// LogReadDone.
struct LogReadRequest {
  // The peer that needs the entries, or empty if they are read for this node's state machine.
  NodeId reader;
  Index from;
  size_t entries = 0;  // read at most this many entries
  size_t bytes = 0;    // read at most this many bytes of commands, but at least one entry
};

// The core has compacted its log, so the node may delete log segments and old snapshots.
struct LogCompacted {
  Index through;
  std::set<Index> snapshots_in_use;  // peers are receiving these snapshots, so the node must keep them
};

struct Output {
  std::vector<Message> send;  // send these immediately; they need not wait for `write`
  std::optional<Write> write;
  std::vector<SnapshotChunk> chunks;
  std::vector<LogReadRequest> reads;
  std::optional<LogCompacted> compacted;
  // If set, the state machine must replace its whole state by this snapshot before it applies `committed`. The snapshot
  // is already on this node's disk.
  std::optional<LogPosition> load;
  // The peers that need a snapshot while the newest one lacks the state. The node answers with SnapshotStreamOpened.
  std::set<NodeId> peers_need_stream;
  Entries committed;  // the next entries for the state machine to apply, in order
  std::vector<RequestOutcome> outcomes;
  std::vector<CoreEvent> events;
};

// The state that a node reads from its disk when it starts.
struct RecoveredState {
  HardState hard_state;
  LogPosition base;  // position before the first entry of the log
  Entries entries;   // the log, without gaps
  // The position of the last entry in the snapshot from which the node starts.
  // Requires: base.index <= snapshot.index <= last().index.
  LogPosition snapshot = {};
  uint64_t snapshot_size = 0;
  std::optional<Configuration> configuration = {};  // the cluster configuration in the snapshot, if any
  bool snapshot_has_state = true;                   // see SnapshotTaken
  // The last entry in a state that has survived the restart. It is committed, because it was applied.
  LogPosition applied = {};

  LogPosition last() const { return entries.empty() ? base : entries.back().position(); }
  // Records the snapshot that the node has loaded at startup. Requires: last_included.index >= base.index.
  // A log that lacks the snapshot's last entry must be discarded (Figure 13, rules 6 and 7). In that case this clears
  // `entries` and returns true. The caller must then discard the log on disk too, before writing anything else.
  bool StartFromSnapshot(LogPosition last_included, uint64_t size);
};

}  // namespace raftly
