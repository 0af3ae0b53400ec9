#include "chaos/sim/liveness_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr Duration kEvery = 50ms;

// Returns how long a leader may take to notice that the network drops its entries but delivers its heartbeats. The
// leader must first wait long enough to rule out a very slow link.
Duration TimeToNoticeDataCut(const Settings& settings) {
  if (std::count(settings.faults.begin(), settings.faults.end(), Fault::kCutDataChannel) == 0) return {};
  const uint64_t in_flight = (64 << 10) + 2 * settings.large_value_bytes;
  return std::max<Duration>(4 * settings.timings.election_timeout, 1s) + TransmissionTimeout(in_flight);
}

// Returns how long a healthy majority may go without progress. It allows many election timeouts, because votes may
// split, an old leader may have to step down, or a follower may have to catch up.
Duration TimeoutFor(const Settings& settings) {
  return 3s + 20 * settings.timings.election_timeout + 20 * settings.disks.sync_high + CatchUpAllowance(settings) +
         TimeToNoticeDataCut(settings);
}

}  // namespace

LivenessChecker::LivenessChecker(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings,
                                 OnViolation report_violation)
    : scheduler_(scheduler),
      cluster_(cluster),
      timeout_(TimeoutFor(settings)),
      report_violation_(std::move(report_violation)) {}

void LivenessChecker::Check() {
  if (ended_) return;
  FindMajorities();
  SampleNodes();
  for (Majority& majority : majorities_) Check(majority);
  scheduler_.At(scheduler_.now() + kEvery, kEnvironment, [this] { Check(); });
}

std::vector<std::vector<int>> LivenessChecker::HealthyMajorities() {
  FindMajorities();
  SampleNodes();
  std::vector<std::vector<int>> healthy;
  for (const Majority& majority : majorities_) {
    if (IsComplete(majority)) healthy.push_back(majority.nodes);
  }
  return healthy;
}

// Recomputes majorities_, the list of all minimal quorums, if the membership has changed. This also restarts the time
// limit within which each quorum must make progress, because new members need time to catch up.
void LivenessChecker::FindMajorities() {
  std::vector<QuorumConfig> active_configs;
  for (const MembershipChecker::Known* known : cluster_.safety_checker().ActiveConfigurations())
    active_configs.push_back(known->quorum_config);
  if (active_configs == active_configs_) return;
  active_configs_ = std::move(active_configs);
  majorities_.clear();
  const auto decides = [&](NodeSet set) {
    return std::all_of(active_configs_.begin(), active_configs_.end(),
                       [set](const QuorumConfig& one) { return one.IsQuorum(set); });
  };
  for (NodeSet set = 0; set < SetOf(cluster_.size()); ++set) {
    if (!decides(set)) continue;
    Majority majority{.set = set, .nodes = {}, .since = scheduler_.now()};
    bool smallest = true;
    for (int node = 0; node < cluster_.size(); ++node) {
      if ((set & SetOf(node)) == 0) continue;
      majority.nodes.push_back(node);
      smallest = smallest && !decides(set & ~SetOf(node));
    }
    if (smallest) majorities_.push_back(std::move(majority));
  }
}

void LivenessChecker::Check(Majority& majority) {
  if (!IsComplete(majority)) {
    majority.since = scheduler_.now();
    majority.progress = majority.transferred = 0;
    return;
  }
  // These nodes must make progress within a time limit. Restart the clock whenever a fault hits one of them.
  for (const int node : majority.nodes)
    majority.since = std::max({majority.since, cluster_.disturbed_at(node), cluster_.recovered_at(node)});
  if (const uint64_t progress = ProgressOf(majority); progress > majority.progress) {
    majority.progress = progress;
    majority.transferred = 0;
    majority.since = scheduler_.now();
  }
  uint64_t transferred = 0;
  for (const int node : majority.nodes) transferred += reached_[node].snapshot_bytes;
  if (transferred > majority.transferred) {
    majority.transferred = transferred;
    majority.since = scheduler_.now();
  }
  if (scheduler_.now() < majority.since + timeout_) return;
  ended_ = true;
  std::string names;
  for (const int node : majority.nodes) absl::StrAppend(&names, names.empty() ? "" : ", ", cluster_.id(node));
  report_violation_({.kind = Violation::kNoProgress, .time = timeout_, .actual = names});
}

void LivenessChecker::SampleNodes() {
  const int size = cluster_.size();
  connected_to_.assign(static_cast<size_t>(size), 0);
  reached_.assign(static_cast<size_t>(size), {});
  std::vector<bool> healthy;
  healthy.reserve(static_cast<size_t>(size));
  for (int node = 0; node < size; ++node) healthy.push_back(cluster_.IsHealthy(node));
  for (int node = 0; node < size; ++node) {
    if (!healthy[node]) continue;
    const NodeStatus status = cluster_.status(node);
    reached_[node].commit = status.commit_index.value;
    reached_[node].last = status.last_index.value;
    for (const PeerStatus& peer : status.peers) {
      if (peer.snapshot_bytes > 0) reached_[cluster_.IndexOf(peer.id)].snapshot_bytes = peer.snapshot_bytes;
    }
    for (int other = 0; other < size; ++other) {
      const bool connected =
          healthy[other] &&
          (other == node || (cluster_.IsLinkHealthy(node, other) && cluster_.IsLinkHealthy(other, node)));
      if (connected) connected_to_[node] |= SetOf(other);
    }
  }
}

bool LivenessChecker::IsComplete(const Majority& majority) const {
  return std::all_of(majority.nodes.begin(), majority.nodes.end(),
                     [&](int node) { return (connected_to_[node] & majority.set) == majority.set; });
}

// Returns a number that grows when `majority` makes progress. Progress means that one of its nodes commits an entry, or
// that the node with the shortest log appends one. Appending counts because a minimal majority cannot commit until all
// of its nodes have caught up.
uint64_t LivenessChecker::ProgressOf(const Majority& majority) const {
  uint64_t committed = 0;
  uint64_t shortest = UINT64_MAX;
  for (const int node : majority.nodes) {
    committed += reached_[node].commit;
    shortest = std::min(shortest, reached_[node].last);
  }
  return committed + shortest;
}

}  // namespace raftly
