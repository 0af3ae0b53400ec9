// The health of a cluster: a state and a list of problems. GET /api/cluster/health returns it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftly/types.h"
#include "server/api/health/node_report.h"

namespace raftly {

// How serious a problem or an event is. The metric raftly_health_state reports a Severity as 0, 1 or 2.
enum class Severity { kInfo, kWarning, kCritical };

// Returns "info", "warning" or "critical".
std::string_view ToString(Severity severity);

struct HealthProblem {
  std::string kind;  // a name for programs, such as "disk_full"; docs/operations/monitor.md lists all kinds
  Severity severity = Severity::kWarning;
  NodeId node = {};      // empty if the problem concerns the whole cluster
  int64_t since_ms = 0;  // when the problem began, as Unix time
  std::string title = {};
  std::string evidence = {};
  std::string action = {};   // what the operator should do
  std::string docs = {};     // path of the documentation page that explains the problem
  std::string command = {};  // a shell command that solves the problem; empty if there is none

  // Whether both objects describe the same problem, possibly at different times.
  bool IsSameAs(const HealthProblem& other) const { return kind == other.kind && node == other.node; }
};

struct MemberHealth {
  NodeId id;
  std::string role = {};                // "voter", "learner" or "leaving"
  Severity severity = Severity::kInfo;  // the highest severity among the member's problems
  bool reachable = false;               // the node that assesses the cluster has a recent report of the member
  bool acknowledging = false;           // the member is the leader, or answers the leader's messages
  bool available = false;               // the member can store a new entry without delay
  std::optional<uint64_t> lag = {};     // how many committed entries the member lacks; nullopt: unknown
  std::string version = {};
};

struct ClusterHealth {
  Severity severity = Severity::kInfo;  // the highest severity among the cluster's problems
  std::string summary = {};
  NodeId assessed_by = {};
  int64_t timestamp_ms = 0;
  NodeId leader_id = {};
  uint64_t term = 0;
  int voters = 0;
  int voters_available = 0;
  int failures_tolerated = 0;  // how many more voters may fail before writes stop; -1 if no majority can write
  std::vector<HealthProblem> problems = {};  // critical problems come first, then the oldest
  std::vector<MemberHealth> nodes = {};
  ClientActivity clients = {};
  std::string cluster_id = {};  // empty if the assessing node does not know it yet
  // The highest commit index among the followers that are connected to the leader, or 0. Not a part of the JSON.
  uint64_t leader_reached_index = 0;
};

std::string ToJson(const ClusterHealth& health);

}  // namespace raftly
