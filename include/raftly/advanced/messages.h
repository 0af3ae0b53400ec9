// The messages that the nodes of a cluster send each other, independent of their encoding.
//
// Raft paper: Figure 2 (RequestVote, AppendEntries), Figure 13 (InstallSnapshot). Ongaro's thesis: §9.6 (PreVote), §6.4
// (ReadIndex), §3.10 (TimeoutNow).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

// Lets the receiver of a request check that the request is meant for it and comes from its own cluster. The code in
// raft/membership/node_identity.h fills in and checks this header; RaftCore ignores it.
struct MessageHeader {
  // The id of the sender's cluster, or empty if the sender does not know it yet.
  std::string cluster_id;
  NodeId to;
  std::string incarnation;  // id of the sender's data directory
  // The id that the sender expects the receiver's data directory to have, or empty if unknown. Used to detect that the
  // directory was replaced.
  std::string to_incarnation = {};
  bool wants_peer_info = false;  // asks the receiver to set `peer_info` in its AppendReply or IdentifyReply
  // Secret keys that prove that the sender is a cluster member. They are needed if the receiver's log does not list the
  // sender yet (raft/membership/admission.h).
  std::vector<std::string> admission_keys = {};
  // Identifies the sender's process: a random number that is chosen again after each restart.
  uint64_t run_id = 0;
  // The position of a committed entry that the receiver is known to have stored. If the receiver's log now ends before
  // that entry, the receiver has lost data, for example because its data directory was replaced by an old copy.
  LogPosition to_held = {};
  std::string application = {};  // the name of the sender's application, or empty if it has none

  bool operator==(const MessageHeader&) const = default;
};

struct PeerInfo {
  std::string incarnation;  // id of the peer's data directory
  std::string version;
  uint64_t run_id = 0;  // a random number that the peer draws each time it starts

  bool operator==(const PeerInfo&) const = default;
};

// What a node tells the sender of a VoteRequest or an IdentifyRequest about that sender's place in the cluster.
struct MembershipStatus {
  // The sender may have been removed: the configuration at this log index is committed and does not list it. 0 if there
  // is nothing to report. The report counts only if this configuration is newer than the last one that lists the
  // sender. An older one may date from before the sender joined.
  Index excluded_at = {};
  // The remaining fields are for RaftNode; RaftCore ignores them.
  //
  // Tells a lagging sender who the voters are, so that it can accept requests from newly added ones. It needs this only
  // until it has a committed admission key, the usual proof of membership (raft/membership/admission.h). Set only for a
  // member that gets no vote. During a membership change, both old and new voters are listed.
  std::set<NodeId> voters = {};
  // The sender must shut down: at its configured address, another process with the same data directory has answered.
  bool sender_is_clone = false;
  bool has_cluster = false;  // a veto: the replying node has a cluster, so an empty sender must not bootstrap another
  std::string refusal = {};  // if not empty, that cluster rejects the sender for this reason, and the reply has no term

  bool operator==(const MembershipStatus&) const = default;
};

// Asks for a vote. A pre-vote only asks whether the receiver would vote for the candidate in `term`, and changes
// neither the receiver's term nor its vote.
struct VoteRequest {
  Term term;  // the term of the election; in a pre-vote, the candidate's current term + 1
  NodeId candidate;
  LogPosition last_log;
  bool pre_vote = false;
  // Set if the leader requested this election with TimeoutNow. Voters may then grant their vote even though they still
  // have a live leader.
  bool leadership_transfer = false;
  MessageHeader header = {};

  bool operator==(const VoteRequest&) const = default;
};

struct VoteReply {
  Term term;  // the voter's current term
  bool granted = false;
  MembershipStatus membership = {};

  bool operator==(const VoteReply&) const = default;
};

// AppendEntries: carries the entries that directly follow `prev` in the leader's log. A heartbeat carries no entries.
struct AppendRequest {
  Term term;
  NodeId leader;
  LogPosition prev;
  Entries entries;
  // The leader's commit index, capped at the last index that this request covers: prev.index + entries.size().
  Index commit;
  Index leader_last;
  MessageHeader header = {};
  // Marks an empty append that checks whether earlier entries have arrived. Unlike a heartbeat, it uses the same
  // connection as those entries, so it cannot overtake them. This field is not transmitted.
  bool probe = false;
  Index applied = {};  // the last entry that the leader's state machine has applied; RaftCore ignores it

  bool operator==(const AppendRequest&) const = default;
};

// A hash of a node's state machine after it has applied the entry at `index`. Index 0 means that there is no hash.
struct StateDigest {
  Index index;
  uint64_t hash = 0;

  bool operator==(const StateDigest&) const = default;
};

// If a follower rejects an append, two fields tell the leader where to continue (§5.3, last paragraph). `conflict_term`
// is the term of the follower's conflicting entry, and `conflict_index` is the follower's first index with that term.
// If the follower's log is too short, `conflict_term` is 0 and `conflict_index` is its last index + 1.
struct AppendReply {
  Term term;
  bool success = false;
  Term conflict_term;
  Index conflict_index;
  DiskSpace space = DiskSpace::kAvailable;  // free space on the follower's disk
  uint32_t features = 0;                    // bit mask of the optional features that the follower supports
  bool may_vote = true;                     // whether the follower is allowed to vote (HardState::may_vote)
  std::optional<PeerInfo> peer_info = {};   // set if the request has MessageHeader::wants_peer_info
  // True while the follower is writing received data to disk. It tells the leader that missing acknowledgements may
  // just be late, not lost.
  bool writing = false;
  // How long the follower took to reply. The leader subtracts this from the round-trip time to get the network delay.
  Duration processing_time{};
  uint64_t memory_limit = 0;  // the follower's limit on the size of its state, in bytes; 0: none
  // Normally 0. A follower that cannot apply entries because its data is corrupt sets this to ask for a snapshot. The
  // snapshot must cover the log at least up to this index.
  Index needed_snapshot = {};
  StateDigest digest = {};  // lets the leader compare the follower's state with its own; RaftCore ignores it
  Index applied = {};       // the last entry that the follower's state machine has applied
  // True if the follower's state machine is stalled or far behind. The leader then prefers other transfer targets.
  bool apply_stalled = false;

  bool operator==(const AppendReply&) const = default;
};

// The size of a streamed snapshot, until its sender has reached the end.
inline constexpr uint64_t kUnknownSnapshotSize = UINT64_MAX;

// Identifies the bytes of a snapshot. Two exports of a state on disk may differ, even at the same position.
struct SnapshotId {
  LogPosition last_included;
  uint64_t stream = 0;  // 0 for a file

  bool operator==(const SnapshotId&) const = default;
};

// A chunk of the leader's snapshot. The core decides which chunk to send, and the node then reads `data` from disk. A
// request without data is a probe, which only asks how much of the snapshot has arrived.
struct InstallSnapshotRequest {
  Term term;
  NodeId leader;
  LogPosition last_included;
  uint64_t offset = 0;  // position of `data` in the snapshot file
  uint64_t size = 0;    // size of the whole snapshot file, or kUnknownSnapshotSize
  Bytes data = {};
  MessageHeader header = {};
  uint64_t stream = 0;  // see SnapshotId

  SnapshotId snapshot_id() const { return {last_included, stream}; }
  bool operator==(const InstallSnapshotRequest&) const = default;
};

struct InstallSnapshotReply {
  Term term;
  uint64_t offset = 0;  // the follower has all bytes before this offset; the leader continues here
  // True if the follower has installed the snapshot or does not need it. Otherwise, an offset at the end of the
  // snapshot means that the follower is still loading it.
  bool installed = false;
  Duration processing_time{};  // how long the follower needed to reply

  bool operator==(const InstallSnapshotReply&) const = default;
};

// A follower asks the leader for its commit index (thesis §6.4). Once the follower has applied its log up to that
// index, it can serve the reads that it received before this request.
struct ReadIndexRequest {
  NodeId from;
  // The follower's current term. If it equals the leader's term, the leader treats this ReadIndexRequest like a
  // heartbeat reply: as proof that the follower has seen no newer leader. If leader and follower form a quorum, as in a
  // cluster of three, the read then needs no heartbeats. A follower without the right to vote sends 0.
  Term term;
  MessageHeader header = {};

  bool operator==(const ReadIndexRequest&) const = default;
};

struct ReadIndexReply {
  Term term;
  std::optional<Index> commit;  // the leader's commit index; nullopt if the replying node is not the leader

  bool operator==(const ReadIndexReply&) const = default;
};

// The leader asks the receiver to take over leadership, by starting an election immediately (thesis §3.10). The
// receiver already has the whole log of the leader.
struct TimeoutNowRequest {
  Term term;
  NodeId leader;
  MessageHeader header = {};

  bool operator==(const TimeoutNowRequest&) const = default;
};

struct TimeoutNowReply {
  Term term;
  bool campaigns = false;  // whether the receiver has started an election

  bool operator==(const TimeoutNowReply&) const = default;
};

// A node with a corrupt log asks a peer for the entries that it has lost (raft/storage/wal/log_repair.h). This status
// says whether the peer can supply them. The last requested entry is called the "anchor".
enum class AnchorStatus {
  // The peer can help: it has the last requested entry, so all its earlier entries match the requester's log too (Log
  // Matching, §5.3). A peer that is repairing its own log may omit entries at the start of the requested range.
  kHeld,
  // The requester's log is outdated: the last entry it asked for conflicts with an entry that the cluster has
  // committed. The peer sends its own committed entries instead, up to and including the one that conflicts.
  kReplaced,
  kCompacted,  // the peer has removed some of the requested entries from its log, because a snapshot contains them
  // The peer cannot supply the requested entries, because it lacks the anchor. None of the peer's committed entries
  // conflicts with the anchor, so the anchor may still be valid.
  kMissing,
};

// A node whose log is corrupt asks a peer for the lost entries. `first` and `anchor` identify the first and the last
// entry requested. RaftNode handles this request, not RaftCore.
struct FetchEntriesRequest {
  NodeId from;
  Index first;
  LogPosition anchor;
  MessageHeader header = {};
  // A peer under repair that has found the anchor only by searching may send such entries from this index on. If this
  // is 0, the sender cannot tell them from intact ones, and gets none.
  Index searched_from = {};

  bool operator==(const FetchEntriesRequest&) const = default;
};

struct FetchEntriesReply {
  Term term;
  AnchorStatus anchor = AnchorStatus::kMissing;
  // Position of the entry just before `entries`. Set only if the field `anchor` is kHeld or kReplaced.
  LogPosition previous;
  Entries entries;  // as many of the requested entries as fit into one message
  // The first index in the peer's log. A peer under repair says 0 if it has no intact copy of the anchor, or cannot
  // tell. `entries` may then have been found only by searching (raft/storage/wal/log_repair.h).
  Index first_index;
  LogPosition snapshot;   // last entry that the peer's newest snapshot covers; index 0 if it has no snapshot
  LogPosition held = {};  // like MessageHeader::to_held: an entry that the sender of the request is known to have had
  // The peer has no intact copy of any entry from this index up to the anchor. 0 if it has the anchor, or does not say.
  Index lacks_from = {};

  bool operator==(const FetchEntriesReply&) const = default;
};

// A node with corrupt data asks a peer for a chunk of a snapshot. If the peer has no snapshot that covers the log index
// `at_least`, it first tries to take one.
struct FetchSnapshotRequest {
  NodeId from;
  Index at_least;
  LogPosition last_included;  // identifies the snapshot by its last entry; index 0 asks for the newest snapshot
  uint64_t offset = 0;
  MessageHeader header = {};

  bool operator==(const FetchSnapshotRequest&) const = default;
};

struct FetchSnapshotReply {
  Term term;
  // The last log entry that the requested snapshot covers. If the peer does not have that snapshot, the index is 0.
  LogPosition last_included;
  uint64_t size = 0;  // size of the whole snapshot file
  Bytes data = {};

  bool operator==(const FetchSnapshotReply&) const = default;
};

// Client commands that another node forwards to the leader. RaftNode handles this request and proposes each command to
// its core.
struct ForwardRequest {
  struct Command {
    std::string data;
    bool frees_space = false;
    // The optional features that this command needs on every node, as a bit mask (see CoreConfig::features).
    uint32_t features = 0;

    bool operator==(const Command&) const = default;
  };
  NodeId from;
  std::vector<Command> commands;
  Duration timeout{};  // the longest remaining timeout among `commands`
  MessageHeader header = {};

  bool operator==(const ForwardRequest&) const = default;
};

struct ForwardReply {
  // The outcome of one forwarded command. On success, holds the command's log position and the state machine's
  // response. On failure, holds an error (raft/state/errors.h).
  struct Result {
    // An absl::StatusCode. 0 (OK) means that the leader has committed and applied the command.
    uint32_t code = 0;
    LogPosition at;
    std::string text;          // the response, or the error message
    bool disk_full = false;    // the command failed because a disk is full
    bool memory_full = false;  // the command failed because of a memory limit

    bool operator==(const Result&) const = default;
  };
  Term term;
  std::vector<Result> results;  // one per command, in the same order

  bool operator==(const ForwardReply&) const = default;
};

// Asks a peer what it knows about the sender, and changes neither node's term, vote or log. The reply also shows that
// the address leads to the expected node.
struct IdentifyRequest {
  NodeId from;
  MessageHeader header = {};

  bool operator==(const IdentifyRequest&) const = default;
};

struct IdentifyReply {
  MembershipStatus membership = {};
  // Set, instead of the other fields, for a member that asks with MessageHeader::wants_peer_info.
  std::optional<PeerInfo> peer_info = {};
  bool is_empty = false;  // the replying node has neither a cluster id nor a log, which ends its veto

  bool operator==(const IdentifyReply&) const = default;
};

// A new node asks a member to add it to the cluster. `header.incarnation` is the id of its data directory.
struct JoinRequest {
  NodeId from;
  std::string address;  // where the other members can reach the sender, as "host:port"
  MessageHeader header = {};

  bool operator==(const JoinRequest&) const = default;
};

struct JoinReply {
  NodeId leader;                          // empty if the receiver knows no leader
  std::map<NodeId, std::string> members;  // the address of each member
  std::string refusal = {};               // why the receiver has not added the sender; empty if it has

  bool operator==(const JoinReply&) const = default;
};

using Request =
    std::variant<VoteRequest, AppendRequest, InstallSnapshotRequest, ReadIndexRequest, ForwardRequest,
                 TimeoutNowRequest, FetchEntriesRequest, FetchSnapshotRequest, IdentifyRequest, JoinRequest>;
using Reply = std::variant<VoteReply, AppendReply, InstallSnapshotReply, ReadIndexReply, ForwardReply, TimeoutNowReply,
                           FetchEntriesReply, FetchSnapshotReply, IdentifyReply, JoinReply>;

// Returns the node from which the request claims to come.
inline const NodeId& SenderOf(const Request& request) {
  if (const auto* vote = std::get_if<VoteRequest>(&request)) return vote->candidate;
  if (const auto* chunk = std::get_if<InstallSnapshotRequest>(&request)) return chunk->leader;
  if (const auto* read = std::get_if<ReadIndexRequest>(&request)) return read->from;
  if (const auto* forward = std::get_if<ForwardRequest>(&request)) return forward->from;
  if (const auto* timeout_now = std::get_if<TimeoutNowRequest>(&request)) return timeout_now->leader;
  if (const auto* entries = std::get_if<FetchEntriesRequest>(&request)) return entries->from;
  if (const auto* chunk = std::get_if<FetchSnapshotRequest>(&request)) return chunk->from;
  if (const auto* identify = std::get_if<IdentifyRequest>(&request)) return identify->from;
  if (const auto* join = std::get_if<JoinRequest>(&request)) return join->from;
  return std::get<AppendRequest>(request).leader;
}
// Returns the term of the node that sent the reply, or 0 if the reply does not carry a term.
inline Term TermOfReply(const Reply& reply) {
  const auto term_of = [](const auto& any) {
    if constexpr (requires { any.term; }) return any.term;
    return Term{};
  };
  return std::visit(term_of, reply);
}
// Whether the reply to the request has a MembershipStatus.
inline bool IsVoteOrIdentify(const Request& request) {
  return std::holds_alternative<VoteRequest>(request) || std::holds_alternative<IdentifyRequest>(request);
}
// Returns the reply to `request` that says nothing but `membership`. Requires: IsVoteOrIdentify(request).
inline Reply ReplyWith(const Request& request, MembershipStatus membership) {
  if (std::holds_alternative<VoteRequest>(request)) return VoteReply{.membership = std::move(membership)};
  return IdentifyReply{.membership = std::move(membership)};
}
// Returns null if the reply has no MembershipStatus.
inline const MembershipStatus* MembershipOf(const Reply& reply) {
  if (const auto* vote = std::get_if<VoteReply>(&reply)) return &vote->membership;
  if (const auto* identify = std::get_if<IdentifyReply>(&reply)) return &identify->membership;
  return nullptr;
}
inline MembershipStatus* MembershipOf(Reply& reply) {
  return const_cast<MembershipStatus*>(MembershipOf(std::as_const(reply)));
}
inline const MessageHeader& HeaderOf(const Request& request) {
  return std::visit([](const auto& any) -> const MessageHeader& { return any.header; }, request);
}

// A node has two connections to each peer, so that heartbeats and votes never wait behind large messages. A reply uses
// the connection of its request.
enum class Channel {
  kControl,  // heartbeats, votes and other small requests
  kData,     // requests that carry or fetch entries, commands or snapshot chunks
};
inline Channel ChannelOf(const Request& request) {
  if (const auto* append = std::get_if<AppendRequest>(&request))
    return append->entries.empty() && !append->probe ? Channel::kControl : Channel::kData;
  const bool small = IsVoteOrIdentify(request) || std::holds_alternative<ReadIndexRequest>(request) ||
                     std::holds_alternative<TimeoutNowRequest>(request);
  return small ? Channel::kControl : Channel::kData;
}

// A request from this node to a peer. The core assigns `id`; CallDone carries the same id.
struct Call {
  CallId id;
  NodeId to;
  Request request;
  // Added to the usual RPC timeout, because large messages take longer on a slow link.
  Duration extra_timeout{};
  // How many bytes of the snapshot file to send with an InstallSnapshotRequest; 0 for other requests. RaftCore does no
  // I/O, so its caller must read these bytes into the request's `data` field before sending.
  size_t chunk_bytes = 0;

  bool operator==(const Call&) const = default;
};

// This node's answer to a peer's request. `id` is the id of that request (RequestReceived::call). If `reply` is
// nullopt, the peer gets an error.
struct Answer {
  CallId id;
  std::optional<Reply> reply;
  // The error message that the peer gets if `reply` is nullopt. If this is empty, the peer gets "temporarily
  // unavailable, try again".
  std::string rejected = {};

  bool operator==(const Answer&) const = default;
};

using Message = std::variant<Call, Answer>;

}  // namespace raftly
