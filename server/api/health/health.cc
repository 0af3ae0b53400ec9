#include "server/api/health/health.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

std::string_view StateName(Severity worst) {
  static constexpr std::array<std::string_view, 3> kStates = {"healthy", "degraded", "critical"};
  return kStates[static_cast<size_t>(worst)];
}

Json ProblemJson(const HealthProblem& problem) {
  Json json = {{"kind", problem.kind},    {"severity", ToString(problem.severity)},
               {"node", problem.node},    {"since", problem.since_ms},
               {"title", problem.title},  {"evidence", problem.evidence},
               {"action", problem.action}};
  if (!problem.command.empty()) json["command"] = problem.command;
  json["docs"] = problem.docs;
  return json;
}

Json MemberHealthJson(const MemberHealth& member) {
  return {{"id", member.id},
          {"role", member.role},
          {"state", StateName(member.severity)},
          {"reachable", member.reachable},
          {"acknowledging", member.acknowledging},
          {"available", member.available},
          {"lag", member.lag ? Json(*member.lag) : nullptr},
          {"version", member.version}};
}

Json ClientsJson(const ClientActivity& clients) {
  return {{"active", clients != ClientActivity()},
          {"requests_last_minute", clients.requests_last_minute},
          {"watchers", clients.watchers},
          {"leases", clients.leases}};
}

}  // namespace

std::string_view ToString(Severity severity) {
  static constexpr std::array<std::string_view, 3> kSeverities = {"info", "warning", "critical"};
  return kSeverities[static_cast<size_t>(severity)];
}

std::string ToJson(const ClusterHealth& health) {
  return Dump({{"state", StateName(health.severity)},
               {"summary", health.summary},
               {"assessed_by", health.assessed_by},
               {"cluster_id", health.cluster_id},
               {"timestamp", health.timestamp_ms},
               {"leader_id", health.leader_id},
               {"term", health.term},
               {"voters", health.voters},
               {"voters_available", health.voters_available},
               {"failures_tolerated", health.failures_tolerated},
               {"problems", JsonArray(health.problems, ProblemJson)},
               {"nodes", JsonArray(health.nodes, MemberHealthJson)},
               {"clients", ClientsJson(health.clients)}});
}

}  // namespace raftly
