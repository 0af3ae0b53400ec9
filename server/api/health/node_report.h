// The facts that one node contributes to the assessment of the cluster's health. GET /api/health returns them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/node/node_status.h"
#include "raftly/types.h"

namespace raftly {

// A follower is lagging if it lacks an entry that the leader committed this many milliseconds ago.
inline constexpr int64_t kMaxLagMs = 5'000;

// A node reports the client requests that have failed within this many milliseconds.
inline constexpr int64_t kFailureWindowMs = 30'000;

// A leader's knowledge about one of its peers.
struct PeerReport {
  uint64_t match_index = 0;
  bool responding = false;  // the peer has answered the leader within the last election timeout
  int64_t silent_ms = 0;    // time since the peer last answered, or since the election if the peer never answered
  bool lagging = false;     // the peer lacks an entry that was committed kMaxLagMs ago
  bool state_differs = false;
  uint64_t memory_limit = 0;  // the limit that the leader applies on behalf of the peer, even if it is down; 0: none
  std::string grpc = {};      // the stored addresses of the peer
  std::string http = {};

  bool operator==(const PeerReport&) const = default;
};

struct DiskReport {
  bool full = false;  // the node rejects writes for lack of disk space
  uint64_t free_bytes = 0;
  uint64_t size_bytes = 0;   // size of the filesystem of the data directory; 0: unknown
  int64_t stalled_ms = 0;    // how long the node has waited for its disk to complete a write; 0: no write is pending
  int64_t mean_sync_ms = 0;  // mean duration of the recent syncs of the log; 0 if there were too few syncs to tell
  uint64_t free_inodes = 0;
  uint64_t inodes = 0;  // how many files the filesystem can hold; 0: unknown or unlimited

  bool operator==(const DiskReport&) const = default;
};

struct PendingSnapshot {
  int64_t due_ms = 0;      // how long the log has been large enough to require a snapshot; 0: no snapshot is due
  std::string error = {};  // why the last attempt to take a snapshot failed; empty if the attempt succeeded

  bool operator==(const PendingSnapshot&) const = default;
};

struct CertificateReport {
  std::string flag;            // the command-line flag that names the certificate's file, such as "tls-cert"
  int64_t lifetime_ms = 0;     // length of the certificate's whole validity period
  int64_t expires_in_ms = 0;   // negative if the certificate has expired
  std::string authority = {};  // the subject of an authority's certificate; empty for the node's own certificate
  bool untrusted = false;      // the certificate is for other nodes, but no authority in -tls-ca has signed it

  bool operator==(const CertificateReport&) const = default;
};

// The state of the files that a node needs for a restart. Each text is empty if there is nothing to report.
struct FilesReport {
  std::string storage_error = {};  // why the data directory is lost; the node has then stopped
  std::string damage = {};         // what is or recently was wrong with a file in the data directory
  bool damage_repaired = false;
  std::string settings_error = {};  // why a file with certificates, keys, tokens or flags cannot be loaded

  bool operator==(const FilesReport&) const = default;
};

// The resources that the node's process uses, and the operating system's limits on them. 0 means unknown.
struct ProcessReport {
  uint64_t open_descriptors = 0;
  uint64_t descriptor_limit = 0;
  uint64_t resident_bytes = 0;
  uint64_t usable_bytes = 0;  // the memory of the machine, or the limit of the control group if that is less

  bool operator==(const ProcessReport&) const = default;
};

// The network faults that were injected into one node through the API.
struct FaultReport {
  std::vector<std::string> descriptions = {};  // for example "messages to node3 are dropped"
  int64_t end_in_ms = 0;                       // time until the last fault expires; 0 if some fault never expires

  bool operator==(const FaultReport&) const = default;
};

// How much clients use a node or a cluster.
struct ClientActivity {
  uint64_t requests_last_minute = 0;  // does not include the requests that the dashboard sends
  uint64_t watchers = 0;
  uint64_t leases = 0;
  uint64_t most_leases_of_one_owner = 0;  // only in the report of a node

  bool operator==(const ClientActivity&) const = default;
};

// The client requests that a node has recently answered with an HTTP status of 500 or above. The counts start again
// after a change of the leader, and after a problem that explains failed requests.
struct FailedRequests {
  uint64_t count = 0;
  uint64_t answered = 0;  // how many client requests the node answered in the same period, including the failed ones
  uint64_t seconds = 0;   // the number of one-second intervals in which a request failed
  uint64_t last_status = 0;

  bool operator==(const FailedRequests&) const = default;
};

// A report contains durations instead of timestamps, so that the nodes' clocks need not agree.
struct NodeReport {
  NodeId id;
  std::string version = {};
  uint64_t term = 0;
  NodeId leader_id = {};      // empty if the node knows no leader
  int64_t leaderless_ms = 0;  // how long the node has known no leader; 0 if the node knows one
  uint64_t terms_last_minute = 0;
  uint64_t commit_index = 0;
  bool lost_vote = false;  // the node is a voter, but may not vote because it may have forgotten earlier votes
  bool removed = false;
  bool repairing = false;
  bool state_corrupt = false;
  std::string peer_error = {};  // why the node and its peers cannot exchange messages; empty if no reason is known
  DiskReport disk = {};
  MemoryUse memory = {};
  PendingSnapshot snapshot = {};
  std::vector<CertificateReport> certificates = {};
  FaultReport faults = {};
  ClientActivity clients = {};
  std::map<NodeId, PeerReport> peers = {};  // empty unless the node is the leader
  FailedRequests failed = {};
  int64_t leader_unreachable_ms = 0;  // how long a follower has been unable to connect to the leader's gRPC port
  // The node has just rejected a write because of a memory limit, and its data has not shrunk since then.
  bool memory_rejects_writes = false;
  FilesReport files = {};
  ProcessReport process = {};
  bool lost_directory = false;                    // see NodeStatus
  std::vector<NodeId> bootstrap_blocked_by = {};  // see NodeStatus
  bool second_cluster = false;                    // see NodeStatus
  // The gRPC address at which a peer has last reached this process. Before that, the address from its flags.
  std::string grpc = {};

  bool operator==(const NodeReport&) const = default;
};

std::string ToJson(const NodeReport& report);
// Parses a response to GET /api/health. Ignores unknown fields, because the sender may run a newer version.
absl::StatusOr<NodeReport> ParseNodeReport(const std::string& json);

}  // namespace raftly
