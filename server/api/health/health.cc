#include "server/api/health/health.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "base/json_fields.h"

namespace raftly {
namespace {

std::string_view StateName(Severity worst) {
  static constexpr std::array<std::string_view, 3> kStates = {"healthy", "degraded", "critical"};
  return kStates[static_cast<size_t>(worst)];
}

std::string ProblemJson(const HealthProblem& problem) {
  return JsonFields()
      .Text("kind", problem.kind)
      .Text("severity", ToString(problem.severity))
      .Text("node", problem.node)
      .Number("since", problem.since_ms)
      .Text("title", problem.title)
      .Text("evidence", problem.evidence)
      .Text("action", problem.action)
      .TextIfAny("command", problem.command)
      .Text("docs", problem.docs)
      .Close();
}

std::string MemberHealthJson(const MemberHealth& member) {
  return JsonFields()
      .Text("id", member.id)
      .Text("role", member.role)
      .Text("state", StateName(member.severity))
      .Bool("reachable", member.reachable)
      .Bool("acknowledging", member.acknowledging)
      .Bool("available", member.available)
      .Json("lag", member.lag ? absl::StrCat(*member.lag) : "null")
      .Text("version", member.version)
      .Close();
}

std::string ClientsJson(const ClientActivity& clients) {
  return JsonFields()
      .Bool("active", clients != ClientActivity())
      .Number("requests_last_minute", clients.requests_last_minute)
      .Number("watchers", clients.watchers)
      .Number("leases", clients.leases)
      .Close();
}

}  // namespace

std::string_view ToString(Severity severity) {
  static constexpr std::array<std::string_view, 3> kSeverities = {"info", "warning", "critical"};
  return kSeverities[static_cast<size_t>(severity)];
}

std::string ToJson(const ClusterHealth& health) {
  return JsonFields()
      .Text("state", StateName(health.severity))
      .Text("summary", health.summary)
      .Text("assessed_by", health.assessed_by)
      .Text("cluster_id", health.cluster_id)
      .Number("timestamp", health.timestamp_ms)
      .Text("leader_id", health.leader_id)
      .Number("term", health.term)
      .Number("voters", health.voters)
      .Number("voters_available", health.voters_available)
      .Number("failures_tolerated", health.failures_tolerated)
      .List("problems", health.problems, ProblemJson)
      .List("nodes", health.nodes, MemberHealthJson)
      .Json("clients", ClientsJson(health.clients))
      .Close();
}

}  // namespace raftly
