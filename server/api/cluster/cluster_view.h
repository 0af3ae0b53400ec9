// The state of the cluster as one node sees it: the status of every node that responded, and an error for the others.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.h"
#include "nlohmann/json_fwd.hpp"
#include "raft/node/node_status.h"
#include "raftly/types.h"
#include "server/api/cluster/fan_out.h"

namespace raftly {

struct NodeSummary {
  NodeId id = {};
  std::string state = "Down";  // the node's Raft role, or "Down" if it is unreachable
  uint64_t term = 0;
  NodeId leader_id = {};
  uint64_t commit_index = 0;
  uint64_t last_applied = 0;
  uint64_t first_index = 0;     // index of the first entry that the log still contains
  uint64_t snapshot_index = 0;  // index of the last entry in the newest snapshot; 0: no snapshot
  uint64_t log_bytes = 0;       // size of the log on disk
  MemoryUse memory = {};
  std::vector<SnapshotTransferStatus> snapshot_transfers = {};
  bool state_corrupt = false;
  std::vector<NodeId> state_differs_from = {};
  bool reachable = false;
  // If the node is unreachable, the reason. Otherwise the error that the node reports in /status, if any.
  std::string error = {};

  bool operator==(const NodeSummary&) const = default;
};

struct ClusterView {
  std::vector<NodeSummary> nodes;  // sorted by id
  NodeId leader_id;                // the reachable leader with the highest term; empty if there is none
  uint64_t term = 0;               // highest term of a reachable node
  int64_t timestamp_ms = 0;        // when this view was created, as Unix time
};

// Adds "memory_bytes" and "memory_limit_bytes" if the node has a memory limit.
void AddMemoryUse(nlohmann::ordered_json& json, const MemoryUse& memory);
// Adds "snapshot_transfers" if there are any.
void AddSnapshotTransfers(nlohmann::ordered_json& json, const std::vector<SnapshotTransferStatus>& snapshot_transfers);
// Adds "state_corrupt" and "state_differs_from", each only if there is a problem to report.
void AddStateProblems(nlohmann::ordered_json& json, bool corrupt, const std::vector<NodeId>& differs_from);

HttpRequest StatusRequest();
// Parses the response of `node` to GET /status. If the request failed, the summary marks the node as unreachable.
NodeSummary ParseNodeSummary(const NodeId& node, const FanOut::Body& status);

// Combines the summaries of all nodes, and determines the leader and the term of the cluster.
ClusterView Summarize(std::vector<NodeSummary> nodes, int64_t timestamp_ms);
ClusterView FetchClusterView(FanOut& fan_out);

// The response of GET /api/cluster.
std::string ToJson(const ClusterView& view);

// Combines the JSON responses of all nodes into one array: `{"<name>":[…]}`.
// A node without a valid response gets a placeholder, such as `{"node":"n2","rules":[],"error":"…"}`. `blank` supplies
// the middle part, here `{"rules":[]}`: an object with the fields of a normal response, and empty values.
std::string MergeResponses(std::string_view name, const FanOut::Bodies& bodies, std::string_view blank);
std::string MergeRules(const FanOut::Bodies& bodies);    // for GET /api/cluster/chaos/state
std::string MergeLogs(const FanOut::Bodies& bodies);     // for GET /api/cluster/log
std::string MergeTimings(const FanOut::Bodies& bodies);  // for GET /api/cluster/config

}  // namespace raftly
