// Decides whether a cluster is healthy. The HTTP API, the dashboard, raftly-client, the metrics and the alerts all use
// the result of AssessHealth.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "raftly/advanced/membership.h"
#include "raftly/time.h"
#include "server/api/cluster/remedy_formatter.h"
#include "server/api/health/health.h"
#include "server/api/health/node_report.h"

namespace raftly {

// The outcome of asking one node for its reports.
struct NodeObservation {
  std::optional<NodeReport> report = {};  // the node's latest report; nullopt if the node has never sent one
  int64_t age_ms = 0;                     // time since the node last sent a report, or since it was first asked
  std::string error = {};                 // why the latest request for a report failed; empty if it did not fail
  bool rejected = false;                  // the node answered the latest request for a report with an HTTP error
  bool certificate_rejected = false;      // the latest request failed because the node's certificate is not acceptable
  bool other_cluster = false;             // a node of another cluster has answered the latest request
};

// Everything that one node knows about its cluster at one moment.
struct ClusterObservation {
  NodeId self;
  int64_t now_ms = 0;  // Unix time
  Duration election_timeout = {};
  Configuration configuration = {};
  std::map<NodeId, NodeObservation> nodes = {};  // must contain a report of the node `self`
  std::string cluster_id = {};
  std::map<NodeId, Member> members = {};  // with the addresses that this node uses
  RemedyFormatter remedy_formatter = {};
};

// Returns how long a node may be silent, or a cluster without a leader, before that counts as a problem. The result is
// long enough for an ordinary election.
Duration SilenceLimit(Duration election_timeout);

// Whether `health` contains a problem that explains why client requests to `node` fail.
bool ExplainsFailedRequests(const ClusterHealth& health, const NodeId& node);

// Assesses the cluster. This function is pure: it reads no clock and keeps no state. Pass the problems of the previous
// assessment as `earlier`, so that a problem that continues keeps its start time.
ClusterHealth AssessHealth(const ClusterObservation& observation, const std::vector<HealthProblem>& earlier);

}  // namespace raftly
