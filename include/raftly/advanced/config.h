// The settings of a RaftCore: cluster members, timings and limits.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "raftly/advanced/membership.h"
#include "raftly/advanced/protections.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

struct Timings {
  // A follower starts an election if it hears from no leader for a random time between one and two election timeouts.
  // After failed elections this time can be longer (§5.2).
  Duration election_timeout = std::chrono::milliseconds(150);
  // A leader sends each peer a message at least this often. Requires: heartbeat < election_timeout.
  Duration heartbeat = std::chrono::milliseconds(50);

  bool operator==(const Timings&) const = default;
};

// Limits on message sizes, memory use and waiting times. The default values keep an append below 4 MiB, gRPC's default
// limit for messages.
struct Limits {
  size_t entries_per_append = 1024;
  // Maximum total size of the commands in one append. A single larger command is sent alone.
  size_t bytes_per_append = size_t{1} << 20;
  // How many unanswered appends or snapshot chunks a leader may have in flight to one peer. More are allowed on links
  // with high latency (include/raftly/advanced/send_window.h).
  size_t appends_in_flight = 2;
  // The maximum number of unacknowledged bytes for one peer, however fast its link is.
  size_t bytes_in_flight = size_t{16} << 20;
  // Limits on the number and total size of a leader's uncommitted entries from its own term. The leader rejects
  // proposals beyond either limit. Otherwise slow followers could make its log and memory grow without bound.
  size_t uncommitted_entries = 65536;
  size_t uncommitted_bytes = size_t{64} << 20;
  // The maximum number of committed entries that one Output passes to the state machine. After a restart there can be
  // very many: applying them all at once could take longer than an election timeout.
  size_t entries_per_delivery = 1024;
  size_t bytes_per_delivery = size_t{1} << 20;
  // The memory limit for log entries. Above it, the oldest entries are kept only on disk. Two kinds of entries always
  // stay in memory: those that are not durable yet, and a leader's uncommitted entries of its own term.
  size_t bytes_in_memory = size_t{64} << 20;
  // Limits for one disk read of entries that are no longer in memory.
  size_t entries_per_read = 1024;
  size_t bytes_per_read = size_t{1} << 20;
  // The maximum number of peers to which a leader sends a snapshot at the same time.
  size_t snapshot_transfers = 2;
  // The maximum number of snapshot bytes in one message.
  size_t bytes_per_chunk = size_t{1} << 20;
  // The maximum rate for sending a snapshot to a peer, in bytes per second. 0 means no fixed limit.
  uint64_t snapshot_rate = 0;
  // The maximum rate for sending a snapshot while clients are writing, in bytes per second. Ignored if `snapshot_rate`
  // sets a limit.
  uint64_t busy_snapshot_rate = uint64_t{24} << 20;
  // A follower that suspects that its leader is dead waits for a random time, at most this long, before it asks for
  // pre-votes. So several followers rarely ask at the same moment.
  Duration peer_failure_jitter = std::chrono::milliseconds(10);
  // A leader gives up leadership if its disk has unfinished writes and has completed none for this long.
  Duration disk_timeout = std::chrono::seconds(5);
  // A leader transfers leadership if its disk is slow: an entry has been committed for this long, but the leader's own
  // copy is still not durable.
  Duration lag_timeout = std::chrono::seconds(1);
  // A leader transfers leadership if its heartbeats to all peers have been slow for this long.
  Duration network_timeout = std::chrono::seconds(1);
  // A snapshot transfer without progress for this long is aborted, because it delays log compaction.
  Duration snapshot_transfer_timeout = std::chrono::seconds(30);
};

struct CoreConfig {
  NodeId self;
  // The other voters when the cluster is first created; empty for a single-node cluster. Ignored once the log or a
  // snapshot contains a cluster configuration. Also ignored if `joins` is set.
  std::vector<NodeId> peers;
  // True if this node joins an existing cluster instead of creating one. If it starts with an empty disk, it could be a
  // wiped member that has forgotten its votes. So it votes only after the input VotingRightChanged has allowed it.
  bool joins = false;
  // A function that parses an entry of type kConfig. It returns nullopt if the entry contains no cluster configuration.
  // May be left null if the membership never changes.
  std::optional<Configuration> (*parse_configuration)(const Entry& entry) = nullptr;
  Timings timings;
  Limits limits;
  Protections protections;
  // A bit mask of the optional command types that this node's state machine supports. An optional type may be proposed
  // only if all nodes support it, so followers report their masks to the leader.
  uint32_t features = 0;
};

}  // namespace raftly
