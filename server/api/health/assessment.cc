#include "server/api/health/assessment.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/readable.h"
#include "server/api/health/cluster_problems.h"
#include "server/api/health/local_problems.h"
#include "server/api/health/member_problems.h"

namespace raftly {
namespace {

// A follower may need this long to connect to a new leader, because gRPC pauses between its attempts.
constexpr int64_t kConnectToLeaderMs = 5'000;

constexpr char kNetworkDocs[] = "docs/operations/networks.md#find-a-slow-or-broken-link";

std::string Counted(uint64_t count, const char* one, const char* many) {
  return absl::StrCat(count, " ", count == 1 ? one : many);
}

std::string Parenthesized(const std::string& text) { return text.empty() ? "" : absl::StrCat(" (", text, ")"); }

std::string Headline(const ClusterHealth& health) {
  if (health.failures_tolerated < 0) return "The cluster cannot accept writes.";
  if (health.severity == Severity::kCritical) return absl::StrCat("Act now: ", health.problems.front().title, ".");
  if (health.voters == 1) return "The cluster accepts writes, but depends on its only voter.";
  if (health.failures_tolerated == 0) return "The cluster accepts writes, but one more failure stops them.";
  return absl::StrCat("The cluster accepts writes, and survives the failure of ",
                      Counted(static_cast<uint64_t>(health.failures_tolerated), "voter", "voters"), ".");
}

// Holds the intermediate results of one call to AssessHealth.
class Assessment {
 public:
  Assessment(const ClusterObservation& seen, const std::vector<HealthProblem>& earlier)
      : seen_(seen),
        earlier_(earlier),
        limit_ms_(SilenceLimit(seen.election_timeout) / std::chrono::milliseconds(1)),
        health_{.assessed_by = seen.self, .timestamp_ms = seen.now_ms, .cluster_id = seen.cluster_id} {
    for (const auto& [id, node] : seen.nodes) {
      if (node.report && node.age_ms < limit_ms_) reports_.emplace(id, &*node.report);
    }
  }

  ClusterHealth Run() && {
    if (ReportOf(seen_.self)->removed) return AsOutsider({Removed()});
    if (seen_.configuration.voters.empty()) return AsOutsider(WithoutMembers());
    FindLeader();
    const MemberProblems members(seen_, reports_, health_.leader_id, leader_);
    // The peers of a new node whose bootstrap is blocked need not be the members of the cluster.
    if (!ReportOf(seen_.self)->bootstrap_blocked_by.empty()) {
      std::optional<HealthProblem> own = members.ExplainSilence(seen_.self);
      if (own && (own->kind == "bootstrap_blocked" || seen_.configuration.voters.size() == 1)) {
        own->severity = Severity::kCritical;
        return AsOutsider({*own});
      }
    }
    for (const NodeId& id : seen_.configuration.OtherMembers({})) health_.nodes.push_back(Examine(id));
    CountVoters();
    CheckMajority();
    for (const MemberHealth& member : health_.nodes) CheckReplication(member, members);
    for (const auto& [id, report] : reports_) {
      for (HealthProblem& problem : FindLocalProblems(*report, seen_.election_timeout, seen_.now_ms))
        Add(std::move(problem));
      health_.clients.requests_last_minute += report->clients.requests_last_minute;
      health_.clients.watchers += report->clients.watchers;
      // Leases are replicated, so every node reports the same ones.
      health_.clients.leases = std::max(health_.clients.leases, report->clients.leases);
    }
    CheckMemoryLimits();
    for (HealthProblem& problem : FindClusterProblems(seen_.configuration, reports_)) Add(std::move(problem));
    for (const auto& [id, report] : reports_) CheckRequests(*report);
    for (HealthProblem& problem : health_.problems) members.NameAddresses(problem);
    PointToInjectedFaults(reports_, earlier_, health_);
    PointToCertificates(seen_, health_);
    Conclude();
    return std::move(health_);
  }

 private:
  // Returns null if the node has sent no recent report.
  const NodeReport* ReportOf(const NodeId& id) const {
    const auto found = reports_.find(id);
    return found == reports_.end() ? nullptr : found->second;
  }

  // Returns what the leader reports about its peer `id`, or null if that is unknown.
  const PeerReport* ProgressOf(const NodeId& id) const {
    return leader_ != nullptr && leader_->peers.contains(id) ? &leader_->peers.at(id) : nullptr;
  }

  // Returns how long a problem has existed. A problem that the previous assessment already had keeps its start time.
  // For a new problem, returns `known_ms`.
  int64_t AgeOf(const HealthProblem& problem, int64_t known_ms) const {
    for (const HealthProblem& old : earlier_) {
      if (old.IsSameAs(problem)) return std::max<int64_t>(0, seen_.now_ms - old.since_ms);
    }
    return known_ms;
  }

  void Add(HealthProblem problem) {
    const int64_t age_ms = AgeOf(problem, problem.since_ms == 0 ? 0 : seen_.now_ms - problem.since_ms);
    // A faulty peer can report any duration. A problem still must not begin in the future, or before 1970.
    problem.since_ms = Ago(std::max<int64_t>(0, std::min(age_ms, seen_.now_ms)));
    health_.problems.push_back(std::move(problem));
  }

  // Returns the result for a node that was removed or does not know the members. Such a node cannot assess the cluster,
  // so the result lists only the node's own `problems`.
  ClusterHealth AsOutsider(std::vector<HealthProblem> problems) {
    for (HealthProblem& problem : problems) Add(std::move(problem));
    health_.failures_tolerated = -1;
    health_.summary = absl::StrCat(seen_.self, " does not take part in the cluster, so writes through it fail.");
    Conclude();
    return std::move(health_);
  }

  HealthProblem Removed() const {
    return {.kind = "removed",
            .severity = Severity::kCritical,
            .node = seen_.self,
            .title = seen_.self + " is no longer a member",
            .evidence = seen_.self + " was removed from the cluster, and cannot tell whether the cluster is healthy.",
            .action = absl::StrCat("Stop ", seen_.self, ", and send all requests to the remaining members."),
            .docs = "docs/operations/members.md#remove-a-node"};
  }

  // Returns the problems of a node that does not know the members of its cluster, because it is joining or repairing.
  std::vector<HealthProblem> WithoutMembers() const {
    const NodeReport& own = *ReportOf(seen_.self);
    std::vector<HealthProblem> problems = FindLocalProblems(own, seen_.election_timeout, seen_.now_ms);
    problems.push_back({.kind = "members_unknown",
                        .severity = Severity::kCritical,
                        .node = own.id,
                        .title = own.id + " does not know the members yet",
                        .evidence = absl::StrCat(own.id, own.repairing ? " has not loaded its log" : " has not joined",
                                                 " yet, and cannot tell whether the cluster is healthy."),
                        .action = absl::StrCat("Ask another node for the cluster's health. The log of ", own.id,
                                               " says what ", own.id, " is waiting for."),
                        .docs = "docs/messages.md"});
    return problems;
  }

  // Finds the leader of the highest term. A deposed leader may still claim to lead in an older term.
  void FindLeader() {
    uint64_t leader_term = 0;
    leaderless_ms_ = ReportOf(seen_.self)->leaderless_ms;
    for (const auto& [id, report] : reports_) {
      health_.term = std::max(health_.term, report->term);
      leaderless_ms_ = std::min(leaderless_ms_, report->leaderless_ms);
      if (report->leader_id.empty() || report->term < leader_term) continue;
      health_.leader_id = report->leader_id;
      leader_term = report->term;
    }
    const NodeReport* report = ReportOf(health_.leader_id);
    if (report != nullptr && report->leader_id == report->id && report->term == leader_term) leader_ = report;
  }

  // Whether the cluster has no leader, and an ordinary election does not explain that. Once a missing leader or
  // majority has been reported, the cluster counts as leaderless until it has a leader again.
  bool LacksLeader() const {
    if (!health_.leader_id.empty()) return false;
    const bool reported_before = std::any_of(earlier_.begin(), earlier_.end(), [](const HealthProblem& old) {
      return old.kind == "no_leader" || old.kind == "no_quorum";
    });
    return leaderless_ms_ >= limit_ms_ || reported_before;
  }

  // Returns for how long the member and the leader have had no contact. Both sides are consulted, because a newly
  // elected leader knows nothing about the time before its election.
  int64_t SilenceOf(const NodeId& id) const {
    const PeerReport* progress = ProgressOf(id);
    if (id == health_.leader_id || (progress != nullptr && progress->responding)) return 0;
    const NodeReport* report = ReportOf(id);
    const int64_t own_ms = report != nullptr ? report->leaderless_ms : ObservationOf(id).age_ms;
    return std::max(own_ms, progress != nullptr ? progress->silent_ms : 0);
  }

  const NodeObservation& ObservationOf(const NodeId& id) const {
    static const NodeObservation not_asked;
    const auto found = seen_.nodes.find(id);
    return found == seen_.nodes.end() ? not_asked : found->second;
  }

  MemberHealth Examine(const NodeId& id) const {
    const Configuration& configuration = seen_.configuration;
    const NodeReport* report = ReportOf(id);
    const PeerReport* progress = ProgressOf(id);
    MemberHealth member{.id = id, .reachable = report != nullptr};
    member.role = configuration.voters.contains(id) ? "voter" : configuration.IsVoter(id) ? "leaving" : "learner";
    const bool heard_of = member.reachable || id == health_.leader_id || (progress != nullptr && progress->responding);
    const bool stopped = report != nullptr && !report->files.storage_error.empty();
    member.acknowledging = heard_of && !stopped && !LacksLeader() && SilenceOf(id) < limit_ms_;
    member.available = member.acknowledging && (progress == nullptr || !progress->lagging) &&
                       (report == nullptr || CanStoreEntries(*report, seen_.election_timeout));
    if (report != nullptr) member.version = report->version;
    if (id == health_.leader_id) member.lag = 0;
    if (progress != nullptr) {
      // A new leader does not know the log of a silent peer, so use the commit index that the peer last reported.
      const auto& last_report = ObservationOf(id).report;
      const uint64_t held =
          progress->match_index == 0 && last_report ? last_report->commit_index : progress->match_index;
      if (held > 0 || progress->responding) member.lag = leader_->commit_index - std::min(held, leader_->commit_index);
    }
    return member;
  }

  // Returns how many members of `voters` have the given property, such as &MemberHealth::available.
  int Count(const std::set<NodeId>& voters, bool MemberHealth::*property) const {
    const auto counts = [&](const MemberHealth& member) { return voters.contains(member.id) && member.*property; };
    return static_cast<int>(std::count_if(health_.nodes.begin(), health_.nodes.end(), counts));
  }

  // Counts the voters that have the given property, and subtracts the size of a majority. During a membership change,
  // the old and the new voters each need a majority (§6), so the lower result counts.
  int Surplus(bool MemberHealth::*property) const {
    const auto surplus = [&](const std::set<NodeId>& voters) {
      return Count(voters, property) - static_cast<int>(QuorumSize(voters.size()));
    };
    const Configuration& configuration = seen_.configuration;
    const int of_new_voters = surplus(configuration.voters);
    return configuration.joint() ? std::min(of_new_voters, surplus(configuration.outgoing)) : of_new_voters;
  }

  void CountVoters() {
    health_.voters = static_cast<int>(seen_.configuration.voters.size());
    health_.voters_available = Count(seen_.configuration.voters, &MemberHealth::available);
    // A leader steps down when it loses its majority. So even a leader that sends no report must have a majority.
    const bool leader_hidden = !health_.leader_id.empty() && leader_ == nullptr;
    health_.failures_tolerated = std::max(Surplus(&MemberHealth::available), leader_hidden ? 0 : -1);
    // Without the leader's report, we cannot tell whether an unreachable member still replicates the log.
    tolerance_unknown_ = health_.failures_tolerated == 0 && leader_hidden && ReportOf(health_.leader_id) == nullptr &&
                         health_.voters_available < health_.voters;
    // The reports show only the leader's links. An injected fault may cut those that the next election needs.
    const auto has_fault = [](const auto& one) { return !one.second->faults.descriptions.empty(); };
    if (health_.failures_tolerated > 0 && std::ranges::any_of(reports_, has_fault)) {
      health_.failures_tolerated = 0;
      tolerance_unknown_ = true;
    }
  }

  // Whether so many voters have lost their storage that the others are no majority.
  bool StorageExplainsOutage() const {
    const auto has_storage = [this](const NodeId& id) {
      return ReportOf(id) != nullptr && ReportOf(id)->files.storage_error.empty() && !ReportOf(id)->lost_directory &&
             ReportOf(id)->bootstrap_blocked_by.empty();
    };
    return !HasQuorum(seen_.configuration, has_storage);
  }

  void CheckMajority() {
    if (health_.failures_tolerated >= 0) return;
    const NodeId& self = seen_.self;
    const size_t needed = QuorumSize(seen_.configuration.voters.size());
    HealthProblem problem{.kind = "no_quorum", .severity = Severity::kCritical, .since_ms = Ago(leaderless_ms_)};
    if (health_.leader_id.empty() && Surplus(&MemberHealth::reachable) < 0) {
      problem.title = self + " cannot reach a majority";
      health_.summary = absl::StrCat(problem.title, ", so writes through ", self, " fail.");
      problem.evidence = absl::StrCat(self, " has no leader and can reach only ",
                                      Count(seen_.configuration.voters, &MemberHealth::reachable), " of ",
                                      health_.voters, " voters; a majority is ", needed, ".");
      problem.action = absl::StrCat("Ask another node for the cluster's health. If that node has a leader, ", self,
                                    " is cut off: repair its network. Otherwise start the nodes that are down.");
      problem.docs = "docs/operations/recovery.md";
    } else if (LacksLeader() && !StorageExplainsOutage()) {
      problem.kind = "no_leader";
      problem.title = "the cluster has no leader";
      problem.evidence = absl::StrCat("The nodes are running, but have had no leader for ",
                                      ReadableDuration(AgeOf(problem, leaderless_ms_)),
                                      Parenthesized(ReportOf(self)->peer_error), ".");
      problem.action = "Check that the nodes can reach each other's gRPC ports, and read their logs.";
      const auto never_voted = [](const auto& one) {
        return one.second->term == 0 && one.second->bootstrap_blocked_by.empty();
      };
      if (std::ranges::all_of(reports_, never_voted)) {
        problem.action += " A new cluster waits for all its initial members, except with `-initial-cluster-state=new`.";
        if (reports_.size() == seen_.nodes.size())
          problem.action += " A node that once ran with `-join` helps to bootstrap only on a new data directory.";
      }
      problem.docs = kNetworkDocs;
    } else {
      problem.title = "too few voters can store writes";
      problem.evidence = absl::StrCat(health_.voters_available, " of ", health_.voters,
                                      " voters can store new entries, but a write needs ", needed, ".");
      problem.action = "Solve the problems of the individual nodes. Writes then continue automatically.";
      problem.docs = "docs/operations/recovery.md";
    }
    Add(std::move(problem));
  }

  void CheckReplication(const MemberHealth& member, const MemberProblems& members) {
    const NodeObservation& observation = ObservationOf(member.id);
    const PeerReport* progress = ProgressOf(member.id);
    if (!member.reachable) {
      const bool first_request_pending = observation.error.empty() && observation.age_ms < limit_ms_;
      // A member that denies us access is running. But the leader's report on the member, if any, takes precedence.
      const bool running = member.acknowledging || (observation.rejected && progress == nullptr);
      if (!first_request_pending) Add(running ? NoReport(member) : Unreachable(member));
    } else if (auto cause = member.acknowledging ? std::nullopt : members.ExplainSilence(member.id)) {
      Add(*std::move(cause));
    } else if (!member.acknowledging && !health_.leader_id.empty()) {
      // A node is expected to be silent if it is repairing its log, or has lost its storage or its right to vote.
      // FindLocalProblems reports these cases.
      const NodeReport& report = *observation.report;
      if (!report.repairing && !report.lost_vote && report.files.storage_error.empty()) Add(NotAcknowledging(member));
    }
    if (member.reachable && member.acknowledging) CheckLinkToLeader(*observation.report);
    if (progress == nullptr) return;
    if (member.acknowledging && progress->lagging) Add(Lagging(member));
    if (progress->state_differs) Add(StatesDiffer(member.id));
  }

  // Reports a follower that cannot connect to the leader, and so cannot forward requests. Such a follower can still
  // acknowledge entries, because it does that on connections that the leader has opened.
  void CheckLinkToLeader(const NodeReport& report) {
    const NodeId& leader = health_.leader_id;
    if (report.id == leader || report.leader_id != leader) return;
    if (report.leader_unreachable_ms == 0)
      health_.leader_reached_index = std::max(health_.leader_reached_index, report.commit_index);
    if (report.leader_unreachable_ms < std::max(kConnectToLeaderMs, limit_ms_)) return;
    Add({.kind = "leader_unreachable",
         .node = report.id,
         .since_ms = Ago(report.leader_unreachable_ms),
         .title = report.id + " cannot connect to the leader",
         .evidence =
             absl::StrCat(report.id, " receives messages from ", leader, ", but has been unable to connect to it for ",
                          ReadableDuration(report.leader_unreachable_ms), ". Writes and linearizable reads through ",
                          report.id, " fail."),
         .action = absl::StrCat("Check the firewall and the address of the gRPC port of ", leader,
                                ". Until then, send requests to ", leader, ", or make another node the leader."),
         .docs = kNetworkDocs});
  }

  // Reports a node that keeps failing client requests, unless a problem that was found earlier explains the failures.
  void CheckRequests(const NodeReport& report) {
    if (report.leader_id != health_.leader_id || ExplainsFailedRequests(health_, report.id)) return;
    if (auto problem = FindFailingRequests(report)) Add(*std::move(problem));
  }

  int64_t Ago(int64_t ms) const { return seen_.now_ms - ms; }

  // Completes a sentence about a member that is silent or slow, by adding its lag and the risk for the cluster.
  std::string Consequences(const MemberHealth& member) const {
    const bool last_chance = health_.failures_tolerated == 0 && !tolerance_unknown_ && member.role != "learner";
    return absl::StrCat(member.lag > 0U ? " and is " + Counted(*member.lag, "entry", "entries") + " behind" : "",
                        last_chance ? "; one more failure stops all writes." : ".");
  }

  HealthProblem Unreachable(const MemberHealth& member) const {
    const NodeObservation& observation = ObservationOf(member.id);
    HealthProblem problem{.kind = "node_unreachable", .node = member.id, .since_ms = Ago(observation.age_ms)};
    problem.title = member.id + (health_.leader_id.empty() ? " does not answer " + seen_.self : " is down or cut off");
    problem.evidence = absl::StrCat(member.id, " has not answered ", seen_.self, " for ",
                                    ReadableDuration(AgeOf(problem, observation.age_ms)),
                                    Parenthesized(observation.error), Consequences(member));
    problem.action = absl::StrCat("Start ", member.id, " if its process has stopped. If it is running, check its ",
                                  "network. If its machine is lost, replace it as a member.");
    problem.docs = "docs/operations/recovery.md#a-stopped-process";
    return problem;
  }

  HealthProblem NoReport(const MemberHealth& member) const {
    const NodeObservation& observation = ObservationOf(member.id);
    HealthProblem problem{.kind = "no_report", .node = member.id, .docs = kNetworkDocs};
    problem.title = absl::StrCat(seen_.self, " cannot check ", member.id);
    problem.evidence = absl::StrCat(member.id, member.acknowledging ? " is replicating" : " is running",
                                    observation.rejected ? ", but rejects" : ", but does not answer",
                                    " HTTP requests from ", seen_.self, Parenthesized(observation.error), ".");
    problem.action = observation.rejected
                         ? "Nodes with `-tokens` also need `-tls-cert` and `-http-tls-cert`. If the status is 404, "
                           "compare the versions and addresses in `raftly-client ADDR member list`."
                         : absl::StrCat("Check the HTTP address of ", member.id, " in `raftly-client ADDR member ",
                                        "list`, the firewall, and whether all nodes or none use HTTPS.");
    return problem;
  }

  HealthProblem NotAcknowledging(const MemberHealth& member) const {
    const int64_t silent_ms = SilenceOf(member.id);
    const std::string& error = ReportOf(member.id)->peer_error;
    HealthProblem problem{.kind = "not_acknowledging", .node = member.id, .since_ms = Ago(silent_ms)};
    problem.title = member.id + " is cut off from the leader";
    problem.evidence = absl::StrCat(member.id, " has not acknowledged anything for ",
                                    ReadableDuration(AgeOf(problem, silent_ms)), Consequences(member));
    problem.action = error.empty() ? absl::StrCat(member.id, " is running. Check the network between its gRPC port ",
                                                  "and the leader, ", health_.leader_id, ".")
                                   : absl::StrCat("Correct the error that ", member.id, " reports: ", error, ".");
    if (ReportOf(member.id)->commit_index == 0)
      problem.action +=
          " If it was started on an empty directory, its `-join` may be outdated: it must name a current member.";
    problem.docs = kNetworkDocs;
    return problem;
  }

  HealthProblem Lagging(const MemberHealth& member) const {
    return {.kind = "lagging",
            .node = member.id,
            .title = member.id + " lags behind",
            .evidence = absl::StrCat(member.id, " is missing entries committed more than ", ReadableDuration(kMaxLagMs),
                                     " ago", Consequences(member)),
            .action = absl::StrCat("Wait if ", member.id, " has just started or joined. If the lag does not shrink, ",
                                   "check its disk, its network and its load."),
            .docs = kNetworkDocs};
  }

  HealthProblem StatesDiffer(const NodeId& id) const {
    return {.kind = "states_differ",
            .severity = Severity::kCritical,
            .node = id,
            .title = absl::StrCat(id, " and the leader have different data"),
            .evidence = absl::StrCat(id, " and ", health_.leader_id, " have applied the same entries, but the hashes ",
                                     "of their data differ. One of them serves wrong values."),
            .action = "Copy the data directories as evidence, find the node that is wrong, and replace it.",
            .docs = "docs/operations/corruption.md#nodes-that-differ"};
  }

  void CheckMemoryLimits() {
    auto full = FindFullMemory(seen_.configuration, reports_, leader_ != nullptr ? *leader_ : *ReportOf(seen_.self));
    if (!full) return;
    std::erase_if(health_.problems, [](const HealthProblem& problem) { return problem.kind == "memory_nearly_full"; });
    Add(*std::move(full));
    if (health_.failures_tolerated >= 0)
      health_.summary = "The cluster rejects writes at its memory limit. Reads and deletes still work.";
  }

  void Conclude() {
    std::stable_sort(health_.problems.begin(), health_.problems.end(), [](const auto& a, const auto& b) {
      return std::tie(b.severity, a.since_ms) < std::tie(a.severity, b.since_ms);
    });
    for (const HealthProblem& problem : health_.problems) {
      health_.severity = std::max(health_.severity, problem.severity);
      for (MemberHealth& member : health_.nodes) {
        if (member.id == problem.node) member.severity = std::max(member.severity, problem.severity);
      }
    }
    if (tolerance_unknown_ && health_.severity != Severity::kCritical) health_.summary = "The cluster accepts writes.";
    if (health_.summary.empty()) health_.summary = Headline(health_);
  }

  const ClusterObservation& seen_;
  const std::vector<HealthProblem>& earlier_;
  const int64_t limit_ms_;              // the result of SilenceLimit, in milliseconds
  Reports reports_;                     // the reports that are recent enough to be trusted
  const NodeReport* leader_ = nullptr;  // null if there is no leader, or if the leader has sent no report
  int64_t leaderless_ms_ = 0;           // how long none of the reporting nodes has known a leader
  bool tolerance_unknown_ = false;      // the cluster may tolerate more failures than the reports prove
  ClusterHealth health_;
};

}  // namespace

Duration SilenceLimit(Duration election_timeout) {
  return std::max<Duration>(std::chrono::seconds(1), 3 * election_timeout);
}

bool ExplainsFailedRequests(const ClusterHealth& health, const NodeId& node) {
  static constexpr std::string_view kCauses[] = {
      "no_quorum",          "no_leader",          "fault_injected", "removed",       "members_unknown",
      "not_acknowledging",  "leader_unreachable", "lagging",        "disk_full",     "disk_slow",
      "memory_nearly_full", "state_corrupt",      "repairing",      "memory_full",   "storage_lost",
      "file_damaged",       "descriptors_low",    "directory_lost", "address_wrong", "bootstrap_blocked"};
  return std::any_of(health.problems.begin(), health.problems.end(), [&](const HealthProblem& problem) {
    const bool affects_node = problem.node.empty() || problem.node == node || problem.node == health.leader_id;
    return affects_node && std::find(std::begin(kCauses), std::end(kCauses), problem.kind) != std::end(kCauses);
  });
}

ClusterHealth AssessHealth(const ClusterObservation& observation, const std::vector<HealthProblem>& earlier) {
  return Assessment(observation, earlier).Run();
}

}  // namespace raftly
