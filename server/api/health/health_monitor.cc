#include "server/api/health/health_monitor.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/readable.h"
#include "server/api/access/access_control.h"

namespace raftly {
namespace {

// The cluster is assessed this long after the nodes were asked for their reports, and again after each late report.
constexpr std::chrono::milliseconds kCollectReports{50};
// The longest pause between two requests to a peer that rejects them, for example for lack of a certificate.
constexpr Duration kMaxPauseAfterRejection = std::chrono::seconds(30);
// The history omits a problem that disappears within this time. Such problems are normal while a node is starting.
constexpr Duration kRecordProblemAfter = std::chrono::seconds(1);
// A report has about 1 KiB, plus 170 bytes and two addresses per member. Texts from it are copied into each assessment.
constexpr size_t kMaxReportBytes = size_t{128} << 10;

absl::StatusOr<NodeReport> ReportFrom(const NodeId& node, const std::string& cluster_id, const PeerResponse& answer) {
  if (answer.outcome != PeerResponse::Outcome::kResponded) return absl::UnavailableError(answer.error);
  if (answer.response.status != 200)
    return absl::PermissionDeniedError(absl::StrCat("HTTP status ", answer.response.status));
  if (answer.response.body.size() > kMaxReportBytes) return absl::UnavailableError("the response is too large");
  auto report = ParseNodeReport(answer.response.body);
  if (!report.ok()) return absl::UnavailableError(absl::StrCat("invalid response: ", report.status().message()));
  if (report->id != node) return absl::UnavailableError(absl::StrCat(report->id, " responds at its address"));
  // The leader of another cluster could otherwise pass for ours, and hide all problems of replication.
  for (const auto& [name, value] : answer.response.headers) {
    if (name == kClusterHeader && !cluster_id.empty() && value != cluster_id)
      return absl::FailedPreconditionError("a node of another cluster responds at its address");
  }
  return report;
}

}  // namespace

void HealthMonitor::Start() {
  awake_at_ = dependencies_.loop.Now();
  Assess();
  dependencies_.loop.Post([this] { Poll(); });
}

std::shared_ptr<const ClusterHealth> HealthMonitor::health() const {
  MutexLock lock(mutex_);
  return health_;
}

void HealthMonitor::Poll() {
  EventLoop& loop = dependencies_.loop;
  const Time now = loop.Now();
  const NodeStatus status = dependencies_.status();
  std::vector<NodeId> others = status.removed ? std::vector<NodeId>() : dependencies_.fan_out.nodes();
  std::erase(others, dependencies_.fan_out.self());
  std::erase_if(peers_, [&](const auto& one) { return !std::binary_search(others.begin(), others.end(), one.first); });
  for (const NodeId& node : others) {
    PolledPeer& peer = peers_.try_emplace(node, PolledPeer{.heard_at = now}).first->second;
    if (peer.request_in_flight || now < peer.next_request) continue;
    peer.request_in_flight = dependencies_.fan_out.Submit(
        node, [this, node, timeout = SilenceLimit(status.timings.election_timeout)] { RequestReport(node, timeout); });
  }
  collecting_ = true;
  loop.PostAt(now + kCollectReports, [this] { Refresh(); });
  loop.PostAt(now + kInterval, [this] { Poll(); });
}

// Asks one peer for its report. This function runs on a thread of the FanOut, because it waits for the response.
void HealthMonitor::RequestReport(const NodeId& node, Duration timeout) {
  PeerResponse answer = dependencies_.peers.Call(node, {.method = "GET", .target = "/api/health"},
                                                 std::chrono::ceil<std::chrono::milliseconds>(timeout));
  dependencies_.loop.Post([this, node, answer = std::move(answer)] { OnResponse(node, answer); });
}

void HealthMonitor::OnResponse(const NodeId& node, const PeerResponse& answer) {
  ExcuseSuspension();
  const auto found = peers_.find(node);
  if (found == peers_.end()) return;
  PolledPeer& peer = found->second;
  const Time now = dependencies_.loop.Now();
  auto report = ReportFrom(node, dependencies_.status().cluster_id, answer);
  if (report.ok()) {
    peer = {.heard_at = now, .report = *std::move(report)};
    if (!collecting_) Refresh();
    return;
  }
  peer.request_in_flight = false;
  peer.error = std::string(report.status().message());
  peer.certificate_rejected = answer.certificate_rejected;
  peer.other_cluster = absl::IsFailedPrecondition(report.status());
  peer.rejected = absl::IsPermissionDenied(report.status());
  // A peer logs each request that it rejects. Ask such a peer less and less often, to avoid flooding its log.
  if (peer.rejected) peer.next_request = now + std::min((now - peer.heard_at) / 4, kMaxPauseAfterRejection);
}

void HealthMonitor::Refresh() {
  collecting_ = false;
  ExcuseSuspension();
  RecordChanges(*Assess());
}

// While this process is suspended, it asks its peers nothing. That time must not count as silence of the peers.
void HealthMonitor::ExcuseSuspension() {
  const Time now = dependencies_.loop.Now();
  const Duration suspended = std::max(Duration::zero(), now - std::exchange(awake_at_, now) - kInterval);
  for (auto& [node, peer] : peers_) {
    if (peer.error.empty()) peer.heard_at = std::min(now, peer.heard_at + suspended);
  }
}

std::shared_ptr<const ClusterHealth> HealthMonitor::Assess() {
  const NodeStatus status = dependencies_.status();
  const Time now = dependencies_.loop.Now();
  ClusterObservation observation{.self = dependencies_.fan_out.self(),
                                 .now_ms = WallClockMs(),
                                 .election_timeout = status.timings.election_timeout,
                                 .configuration = status.members->configuration,
                                 .cluster_id = status.cluster_id,
                                 .members = status.members->nodes,
                                 .remedy_formatter = dependencies_.remedy_formatter};
  for (const auto& [node, peer] : peers_)
    observation.nodes[node] = {peer.report,
                               (now - peer.heard_at) / std::chrono::milliseconds(1),
                               peer.error,
                               peer.rejected,
                               peer.certificate_rejected,
                               peer.other_cluster};
  observation.nodes[observation.self] = {.report = dependencies_.own_report()};
  const auto earlier = health();
  auto assessed = std::make_shared<const ClusterHealth>(
      AssessHealth(observation, earlier == nullptr ? std::vector<HealthProblem>() : earlier->problems));
  {
    MutexLock lock(mutex_);
    health_ = assessed;
  }
  dependencies_.on_assessed(*assessed);
  return assessed;
}

void HealthMonitor::RecordChanges(const ClusterHealth& health) {
  const Time now = dependencies_.loop.Now();
  std::vector<TrackedProblem> before = std::exchange(tracked_, {});
  for (const HealthProblem& problem : health.problems) {
    TrackedProblem tracked{.problem = problem, .first_seen = now, .found_ms = health.timestamp_ms};
    const auto old =
        std::find_if(before.begin(), before.end(), [&](const auto& one) { return one.problem.IsSameAs(problem); });
    if (old != before.end()) {
      tracked = std::move(*old);
      before.erase(old);
    }
    if (!tracked.recorded && now - tracked.first_seen >= kRecordProblemAfter) {
      tracked.recorded = true;
      // The event has the time of its evidence. With an earlier time, it could precede the events that it describes.
      dependencies_.history.Add(now, {.type = "problem_began",
                                      .node = problem.node,
                                      .text = tracked.problem.evidence,
                                      .severity = problem.severity,
                                      .kind = problem.kind,
                                      .timestamp_ms = tracked.found_ms,
                                      .since_ms = problem.since_ms});
    }
    tracked_.push_back(std::move(tracked));
  }
  for (const auto& [ended, first_seen, found_ms, recorded] : before) {
    if (!recorded) continue;
    const std::string lasted = ReadableDuration(health.timestamp_ms - ended.since_ms);
    dependencies_.history.Add(now, {.type = "problem_ended",
                                    .node = ended.node,
                                    .text = absl::StrCat("Resolved after ", lasted, ": ", ended.title, "."),
                                    .kind = ended.kind});
  }
}

}  // namespace raftly
