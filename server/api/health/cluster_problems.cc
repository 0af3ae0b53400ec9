#include "server/api/health/cluster_problems.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/readable.h"
#include "server/api/health/local_problems.h"
#include "server/kv/store/lease.h"

namespace raftly {
namespace {

// A rolling restart of five nodes needs up to five elections, and should not count as a problem.
constexpr uint64_t kMaxTermsPerMinute = 5;
constexpr size_t kMaxFaultsListed = 4;
constexpr char kFaultDocs[] = "docs/operations/monitor.md#injected-faults";
// With less room than this below the limit, the memory counts as full even if no client has tried to write.
constexpr uint64_t kMinFreeMemoryBytes = 1024;

std::optional<HealthProblem> CheckElections(const Reports& reports) {
  uint64_t terms = 0;
  for (const auto& [id, report] : reports) terms = std::max(terms, report->terms_last_minute);
  if (terms <= kMaxTermsPerMinute) return std::nullopt;
  return HealthProblem{
      .kind = "frequent_elections",
      .title = "elections are frequent",
      .evidence = absl::StrCat(terms, " terms began within the last minute. Each election interrupts writes."),
      .action = "Find the node or link that pauses, or raise `-election-timeout` on all nodes.",
      .docs = "docs/operations/networks.md#choose-the-timeouts"};
}

std::optional<HealthProblem> CheckVoters(const Configuration& configuration) {
  if (configuration.voters.size() != 2) return std::nullopt;
  return HealthProblem{.kind = "two_voters",
                       .title = "the cluster has only two voters",
                       .evidence = absl::StrCat("Every write needs both ", absl::StrJoin(configuration.voters, " and "),
                                                ", so the cluster cannot tolerate a failure."),
                       .action = "Add a third voter.",
                       .docs = "docs/operations/members.md#add-a-node"};
}

std::optional<HealthProblem> CheckLeases(const Reports& reports) {
  uint64_t leases = 0;
  for (const auto& [id, report] : reports) leases = std::max(leases, report->clients.most_leases_of_one_owner);
  if (leases <= kMaxLeasesPerOwner / 10 * 8) return std::nullopt;
  return HealthProblem{
      .kind = "too_many_leases",
      .severity = leases < kMaxLeasesPerOwner ? Severity::kWarning : Severity::kCritical,
      .title = "an application is running out of leases",
      .evidence =
          absl::StrCat("The tokens with one set of prefixes, or the clients without any, hold ", leases, " of their ",
                       kMaxLeasesPerOwner, " leases. At that limit they cannot take new leases or locks."),
      .action = "Let the application write keys with `ttl_ms`, instead of taking a lease for each write.",
      .docs = "docs/api.md#keys-that-expire"};
}

std::optional<HealthProblem> CheckVersions(const Reports& reports) {
  std::map<std::string, std::vector<NodeId>> nodes_by_version;
  for (const auto& [id, report] : reports) nodes_by_version[report->version].push_back(id);
  if (nodes_by_version.size() < 2) return std::nullopt;
  std::vector<std::string> groups;
  groups.reserve(nodes_by_version.size());
  for (const auto& [version, ids] : nodes_by_version)
    groups.push_back(absl::StrCat(version, " on ", absl::StrJoin(ids, ", ")));
  return HealthProblem{.kind = "versions_differ",
                       .title = "the nodes run different versions",
                       .evidence = absl::StrCat("The versions are ", absl::StrJoin(groups, "; "), "."),
                       .action = "Finish the upgrade, one node at a time.",
                       .docs = "docs/operations/upgrade.md#while-versions-are-mixed"};
}

std::optional<HealthProblem> CheckFaults(const Reports& reports) {
  std::set<std::string> distinct;
  int64_t end_in_ms = 0;
  bool permanent = false;
  for (const auto& [id, report] : reports) {
    const FaultReport& faults = report->faults;
    distinct.insert(faults.descriptions.begin(), faults.descriptions.end());
    end_in_ms = std::max(end_in_ms, faults.end_in_ms);
    permanent |= !faults.descriptions.empty() && faults.end_in_ms == 0;
  }
  if (distinct.empty()) return std::nullopt;
  std::vector<std::string> listed(distinct.begin(), distinct.end());
  if (listed.size() > kMaxFaultsListed) {
    listed.resize(kMaxFaultsListed);
    listed.emplace_back("and more");
  }
  return HealthProblem{
      .kind = "fault_injected",
      .title = distinct.size() == 1 ? "a network fault was injected" : "network faults were injected",
      .evidence =
          absl::StrCat("Injected faults are active: ", absl::StrJoin(listed, "; "), ". ",
                       permanent ? "They stay until removed." : "They expire in " + ReadableDuration(end_in_ms) + "."),
      .action = "If nobody is testing this cluster, remove the faults with `POST /api/cluster/chaos/heal`.",
      .docs = kFaultDocs};
}

bool IsConnectionProblem(const HealthProblem& problem) {
  static constexpr std::string_view kKinds[] = {"no_quorum",         "no_leader",          "node_unreachable",
                                                "not_acknowledging", "leader_unreachable", "no_report"};
  return std::ranges::count(kKinds, problem.kind) > 0;
}

}  // namespace

std::vector<HealthProblem> FindClusterProblems(const Configuration& configuration, const Reports& reports) {
  std::vector<HealthProblem> problems;
  for (auto found : {CheckElections(reports), CheckVoters(configuration), CheckLeases(reports), CheckVersions(reports),
                     CheckFaults(reports)}) {
    if (found) problems.push_back(*std::move(found));
  }
  return problems;
}

std::optional<HealthProblem> FindFullMemory(const Configuration& configuration, const Reports& reports,
                                            const NodeReport& leader) {
  MemoryUse memory{.bytes = leader.memory.bytes};
  std::vector<NodeId> limiting;
  for (const NodeId& id : configuration.voters) {
    const uint64_t limit = reports.contains(id)        ? reports.at(id)->memory.limit
                           : leader.peers.contains(id) ? leader.peers.at(id).memory_limit
                                                       : 0;
    if (limit == 0 || (memory.limit > 0 && limit > memory.limit)) continue;
    if (std::exchange(memory.limit, limit) != limit) limiting.clear();
    limiting.push_back(id);
  }
  const bool has_room = memory.limit - std::min(memory.limit, memory.bytes) >= kMinFreeMemoryBytes;
  if (!IsNearLimit(memory) || (has_room && !leader.memory_rejects_writes)) return std::nullopt;
  const std::string nodes = absl::StrJoin(limiting, ", ");
  return HealthProblem{
      .kind = "memory_full",
      .severity = Severity::kCritical,
      .title = "the data has reached the memory limit",
      .evidence = absl::StrCat("The data needs ", ReadableSize(memory.bytes), ", and the limit on ", nodes, " is ",
                               ReadableSize(memory.limit), ". Writes that do not fit fail with status 507."),
      .action = absl::StrCat("Delete keys, or raise `-memory-limit-mib` on ", nodes, "."),
      .docs = "docs/configuration.md#memory"};
}

void PointToInjectedFaults(const Reports& reports, const std::vector<HealthProblem>& earlier, ClusterHealth& health) {
  // Faults affect only the messages of Raft, so they cannot keep a node from answering HTTP requests.
  static constexpr std::string_view kEffects[] = {"no_leader", "not_acknowledging", "leader_unreachable", "lagging",
                                                  "frequent_elections"};
  const auto fault = std::ranges::find(health.problems, "fault_injected", &HealthProblem::kind);
  if (fault == health.problems.end()) return;
  const auto has_faults = [&](const NodeId& id) {
    return reports.contains(id) && !reports.at(id)->faults.descriptions.empty();
  };
  for (HealthProblem& problem : health.problems) {
    const bool exposed = problem.node.empty() || has_faults(problem.node) || has_faults(health.leader_id);
    if (!exposed || std::ranges::count(kEffects, problem.kind) == 0) continue;
    // A silence counts from the last message before the fault. Do not let it begin before its cause.
    if (std::ranges::none_of(earlier, [&](const HealthProblem& old) { return old.IsSameAs(problem); }))
      problem.since_ms = std::max(problem.since_ms, fault->since_ms);
    if (problem.since_ms < fault->since_ms) continue;
    problem.action = "An injected fault is the likely cause. Heal it with `POST /api/cluster/chaos/heal`.";
    problem.docs = kFaultDocs;
  }
}

void PointToCertificates(const ClusterObservation& seen, ClusterHealth& health) {
  std::set<NodeId> unusable;
  for (const HealthProblem& problem : health.problems) {
    if (problem.kind.starts_with("certificate_") && problem.severity == Severity::kCritical)
      unusable.insert(problem.node);
  }
  for (const auto& [id, node] : seen.nodes) {
    if (node.certificate_rejected) unusable.insert(id);
  }
  for (HealthProblem& problem : health.problems) {
    const auto culprit = std::ranges::find_if(unusable, [&](const NodeId& id) {
      return problem.node.empty() || id == problem.node || id == health.leader_id ||
             (id == seen.self && problem.kind == "no_report");
    });
    if (culprit == unusable.end() || !IsConnectionProblem(problem)) continue;
    problem.action =
        absl::StrCat("A certificate of ", *culprit, " has expired or is not accepted, so connections fail. ",
                     "Check its dates, its names and its authority, and replace it.");
    problem.docs = "docs/security.md#certificates";
  }
}

}  // namespace raftly
