#include "raft/node/apply_watchdog.h"

#include <algorithm>
#include <utility>

namespace raftly {
namespace {

// A busy node calls Check very often, so it looks at its peers only at this interval.
constexpr Duration kComparisonInterval = std::chrono::milliseconds(100);

// Whether the peer is a voter whose reports about its state machine are current.
bool IsReportingVoter(const NodeId& peer, Time now, const RaftCore& core) {
  if (core.role() != Role::kLeader) return peer == core.leader();
  const auto progress = core.progress().find(peer);
  return progress != core.progress().end() && core.configuration().voters.contains(peer) &&
         progress->second.may_vote() && progress->second.IsReachable(now);
}

}  // namespace

ApplyWatchdog::Verdict ApplyWatchdog::Check(Time now, Index applied, const RaftCore& core, bool exports) {
  Verdict verdict;
  const bool had_problem = stalled_ || lags_;
  CheckProgress(now, applied, core, verdict);
  UpdateGoal(now, applied, core);
  delayed_by_export_ |= exports;
  if (had_problem && !stalled_ && !lags_) verdict.events.push_back(ApplyResumed{applied});
  if (now < next_comparison_) return verdict;
  next_comparison_ = now + kComparisonInterval;
  if (now >= last_lagged_ + kCalmPeriod) transfer_wait_ = kTimeout;
  ComparePeers(now, applied, core, verdict);
  if (lags_) last_lagged_ = now;
  verdict.transfer_to = ChooseSuccessor(now, core);
  if (!verdict.transfer_to.empty()) {
    // Each attempt briefly blocks client writes, so the wait before the next one doubles.
    transfer_wait_ *= 2;
    last_transfer_ = now;
  }
  return verdict;
}

void ApplyWatchdog::CheckProgress(Time now, Index applied, const RaftCore& core, Verdict& verdict) {
  const bool is_idle = applied >= core.applying_index();
  if (std::exchange(last_applied_, applied) != applied || is_idle) {
    waiting_since_ = kNever;
    stalled_ = false;
  }
  if (is_idle) return;
  waiting_since_ = std::min(waiting_since_, now);
  if (now >= waiting_since_ + kTimeout && !std::exchange(stalled_, true))
    verdict.events.push_back(ApplyStalled{applied, core.commit()});
}

void ApplyWatchdog::UpdateGoal(Time now, Index applied, const RaftCore& core) {
  if (applied >= goal_) {
    // A node that reaches its goal late has fallen behind by all that was committed meanwhile.
    if (applied >= core.commit() || now < goal_set_at_ + kTimeout) lags_ = false;
    goal_set_at_ = now;
    goal_ = applied < core.commit() ? core.commit() : Index{};
    goal_ends_batch_ = false;
    delayed_by_export_ &= lags_;
    for (auto& [id, peer] : peers_) peer.ahead_since = kNever;
  }
  // Nodes split the log into different batches. Suppose that our batch holds the goal and then a slow command, while a
  // peer has applied the goal by itself. That peer would seem to be ahead, although it needs just as long for the slow
  // command. So move the goal to the end of our batch.
  if (goal_ && !goal_ends_batch_ && core.applying_index() >= goal_) {
    goal_ = core.applying_index();
    goal_ends_batch_ = true;
  }
}

void ApplyWatchdog::ComparePeers(Time now, Index applied, const RaftCore& core, Verdict& verdict) {
  std::erase_if(peers_, [&](const auto& one) { return !core.configuration().IsMember(one.first); });
  for (auto& [id, peer] : peers_) {
    const bool is_ahead = goal_ && peer.applied >= goal_ && IsReportingVoter(id, now, core);
    peer.ahead_since = is_ahead ? std::min(peer.ahead_since, now) : kNever;
    if (is_ahead && now >= peer.ahead_since + kTimeout && !std::exchange(lags_, true))
      verdict.events.push_back(ApplyLags{applied, id, peer.applied});
  }
}

// Returns the voter that has applied the most, among those that have been ahead for long enough and can take over.
NodeId ApplyWatchdog::ChooseSuccessor(Time now, const RaftCore& core) const {
  if (!lags_ || core.transferring_leadership()) return {};
  const Duration wait = delayed_by_export_ ? std::max(transfer_wait_, kExportTimeout) : transfer_wait_;
  NodeId best;
  Index best_applied;
  for (const auto& [id, peer] : peers_) {
    if (peer.ahead_since == kNever || now < std::max(peer.ahead_since, last_transfer_) + wait) continue;
    if (peer.applied <= best_applied || !core.CanTakeOver(id)) continue;
    best = id;
    best_applied = peer.applied;
  }
  return best;
}

}  // namespace raftly
