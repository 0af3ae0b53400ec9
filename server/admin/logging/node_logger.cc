#include "server/admin/logging/node_logger.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// Initial interval between log lines about elections. The interval grows while there is no leader.
constexpr Duration kMinElectionLogInterval = std::chrono::seconds(1);
// Maximum interval between log lines about elections while there is no leader.
constexpr Duration kMaxElectionLogInterval = std::chrono::minutes(1);

template <class Tag>
std::string Number(Counter<Tag> counter) {
  return std::to_string(counter.value);
}

std::string OrNone(const NodeId& node) { return node.empty() ? "none" : node; }

std::string InMilliseconds(Duration duration) {
  return absl::StrFormat("%.1f", std::chrono::duration<double, std::milli>(duration).count());
}

const char* ReasonOf(ElectionReason reason) {
  switch (reason) {
    case ElectionReason::kTimeout:
      return "no contact with a leader";
    case ElectionReason::kPreVoteWon:
      return "pre-vote won";
    case ElectionReason::kLeadershipTransfer:
      return "leadership transfer";
    case ElectionReason::kLeaderFailureSuspected:
      return "the leader's process seems to have stopped";
  }
  return "";
}

}  // namespace

void NodeLogger::OnRecovered(const Wal::OpenResult& opened, Duration took) {
  if (!opened.end_damage.ok()) {
    log_.Warn("the record of the log's end was damaged: the node keeps every intact entry; check the disk",
              {{"error", std::string(opened.end_damage.message())}});
  }
  if (opened.torn_tail) {
    log_.Warn(
        opened.end_damage.ok()
            ? "torn tail removed from the log: an interrupted write that was never acknowledged"
            : "damaged end removed from the log: it may have been acknowledged, because raft.end was damaged too",
        {{"offset", std::to_string(opened.torn_tail->offset)}, {"bytes", std::to_string(opened.torn_tail->bytes)}});
  }
  const LogPosition last = opened.entries.empty() ? opened.base : opened.entries.back().position();
  log_.Info("recovered", {{"entries", std::to_string(opened.entries.size())},
                          {"last_index", Number(last.index)},
                          {"last_term", Number(last.term)},
                          {"term", Number(opened.hard_state.term)},
                          {"voted_for", OrNone(opened.hard_state.voted_for)},
                          {"may_vote", opened.hard_state.may_vote ? "true" : "false"},
                          {"took_ms", InMilliseconds(took)}});
}

void NodeLogger::OnEvent(Time now, const NodeEvent& event) {
  now_ = now;
  std::visit([this](const auto& one) { LogEvent(one); }, event);
}

void NodeLogger::OnRepair(const RepairEvent& event) {
  switch (event.what) {
    case RepairEvent::Phase::kBegun:
      return log_.Warn(
          "log or snapshot is corrupt: repairing it; this node does not vote or acknowledge writes meanwhile",
          {{"damage", event.text}});
    case RepairEvent::Phase::kWaits:
      return log_.Warn("repair is waiting: no peer could provide the missing data yet", {{"answers", event.text}});
    case RepairEvent::Phase::kFetched:
      return log_.Info("repair has restored all missing entries",
                       {{"entries", std::to_string(event.entries)}, {"from", OrNone(event.peer)}});
    case RepairEvent::Phase::kDone:
      return log_.Info("repair completed: this node takes part in the cluster again");
  }
}

void NodeLogger::OnStep(Time now, const RaftCore& core) {
  now_ = now;
  if (unreachable_.empty()) return;
  std::vector<NodeId> responded;
  for (const auto& [peer, progress] : core.progress()) {
    const auto failed = unreachable_.find(peer);
    // Look for unreachable peers that have replied again. Skip a peer that has not replied in this term at all, because
    // its last_contact() is not the time of a real reply.
    if (failed == unreachable_.end() || !progress.confirmed()) continue;
    if (progress.last_contact() > failed->second) responded.push_back(peer);
  }
  for (const NodeId& peer : responded) MarkReachable(peer);
}

void NodeLogger::OnCallFailed(const NodeId& peer, const absl::Status& why) {
  if (IsPeerRejected(why)) return RejectedBy(peer, std::string(why.message()));
  const bool first = unreachable_.insert_or_assign(peer, now_).second;
  if (first) log_.Warn("peer unreachable", {{"peer", peer}, {"reason", std::string(why.message())}});
}

void NodeLogger::OnMisdirected(const NodeId& from, const std::string& why) {
  const auto suppressed_count = rejections_.Allow(absl::StrCat("misdirected ", from), now_);
  if (!suppressed_count) return;
  log_.Warn("misdirected message rejected: it was meant for another node or cluster",
            {{"peer", OrNone(from)}, {"reason", why}, {"not_logged", std::to_string(*suppressed_count)}});
}

void NodeLogger::OnPeerIdentityMismatch(const NodeId& claimed, const std::string& why, Time now) {
  const auto suppressed_count = rejections_.Allow(absl::StrCat("identity ", claimed), now);
  if (!suppressed_count) return;
  log_.Warn("unauthenticated message rejected: the sender's certificate names another node",
            {{"peer", OrNone(claimed)}, {"reason", why}, {"not_logged", std::to_string(*suppressed_count)}});
}

void NodeLogger::OnClusterKnown(const Identity& identity) {
  log_.Info("cluster id learned", {{"cluster_id", identity.cluster_id}, {"incarnation", identity.incarnation}});
}

void NodeLogger::OnIdentityRebuilt(const absl::Status& damage) {
  log_.Warn("identity file rebuilt from the log", {{"reason", std::string(damage.message())}});
}

void NodeLogger::OnOldCopy(const std::string& evidence) {
  log_.Warn("data directory is an old copy: this node does not vote until the leader has admitted it again",
            {{"reason", evidence}});
}

void NodeLogger::OnFatal(const absl::Status& why) {
  if (absl::IsAlreadyExists(why)) {
    return log_.Error("this process is a clone of a running node: it stops", {{"reason", std::string(why.message())}});
  }
  if (IsStorageLost(why)) {
    return log_.Error(
        "data directory is lost or read-only: this node takes no part in the cluster until it is restarted",
        {{"reason", std::string(why.message())}});
  }
  const bool other_cluster = absl::IsFailedPrecondition(why);
  log_.Error(other_cluster ? "data directory does not match this node, cluster or version: the node stops"
                           : "disk failed or data is unreadable: the node stops",
             {{"reason", why.ToString()}});
}

void NodeLogger::MarkReachable(const NodeId& peer) {
  if (unreachable_.erase(peer) > 0) log_.Info("peer reachable again", {{"peer", peer}});
}

// Whether to omit the log line about this election. While there is no leader, the first election is logged, and later
// ones at growing intervals.
bool NodeLogger::ShouldSuppress(const ElectionStarted& event) {
  if (event.reason == ElectionReason::kPreVoteWon) return search_.suppressed;
  const bool first = search_.campaigns++ == 0;
  if (first)
    search_ = {.campaigns = 1,
               .since = now_,
               .next_line = now_ + kMinElectionLogInterval,
               .interval = kMinElectionLogInterval};
  search_.suppressed = !first && now_ < search_.next_line;
  if (!first && !search_.suppressed) {
    search_.interval = std::min(2 * search_.interval, kMaxElectionLogInterval);
    search_.next_line = now_ + search_.interval;
  }
  return search_.suppressed;
}

void NodeLogger::LogEvent(const ElectionStarted& event) {
  if (ShouldSuppress(event)) return;
  const bool pre_vote = event.role == Role::kPreCandidate;
  const char* reason = ReasonOf(event.reason);
  log_.Info(pre_vote ? "pre-vote started" : "election started",
            {{"term", Number(event.term)},
             {"reason", reason},
             {"last_leader", OrNone(event.last_leader)},
             {"campaigns", std::to_string(search_.campaigns)},
             {"searching_ms", InMilliseconds(now_ - search_.since)}});
}

void NodeLogger::LogEvent(const RoleChanged& event) {
  const bool campaign =
      event.to == Role::kPreCandidate || event.to == Role::kCandidate || event.reason == RoleReason::kHigherTerm;
  if (campaign && search_.suppressed) return;
  log_.Info("role changed", {{"from", std::string(ToString(event.from))},
                             {"to", std::string(ToString(event.to))},
                             {"term", Number(event.term)},
                             {"reason", std::string(ToString(event.reason))}});
}

void NodeLogger::LogEvent(const LeaderChanged& event) {
  if (!event.leader.empty()) search_ = {};
  log_.Info("leader changed", {{"leader", OrNone(event.leader)}, {"term", Number(event.term)}});
  MarkReachable(event.leader);
}

void NodeLogger::LogEvent(const VoteCast& event) {
  log_.Info("vote cast", {{"candidate", event.candidate}, {"term", Number(event.term)}});
}

void NodeLogger::LogEvent(const LogTruncated& event) {
  log_.Warn("log truncated: entries conflicted with the log of the leader",
            {{"from", Number(event.from)}, {"entries", std::to_string(event.entries)}, {"leader", event.leader}});
}

void NodeLogger::LogEvent(const PeerLostLog& event) {
  log_.Error("peer lost entries that it had acknowledged: replace it as a member under its own id",
             {{"peer", event.peer}, {"acknowledged", Number(event.acknowledged)}});
}

void NodeLogger::LogEvent(const VotingRightGranted& event) {
  log_.Info("this node may vote: the cluster configuration names its data directory",
            {{"commit_index", Number(event.commit)}});
}

void NodeLogger::LogEvent(const RemovalLearned& event) {
  log_.Warn("this node was removed from the cluster",
            {{"peer", event.from}, {"configuration_index", Number(event.configuration)}});
}

void NodeLogger::LogEvent(const MessageRejected& event) {
  const auto suppressed_count = rejections_.Allow(absl::StrCat("from ", event.from, static_cast<int>(event.why)), now_);
  if (!suppressed_count) return;
  log_.Warn("invalid message rejected", {{"peer", OrNone(event.from)},
                                         {"term", Number(event.term)},
                                         {"reason", std::string(ToString(event.why))},
                                         {"not_logged", std::to_string(*suppressed_count)}});
}

// Rejected pre-votes are frequent and harmless, so they are only logged at level debug.
void NodeLogger::LogEvent(const VoteRejected& event) {
  if (event.pre_vote && !log_.IsEnabled(LogLevel::kDebug)) return;
  const auto suppressed_count = votes_.Allow(
      absl::StrCat(event.pre_vote ? "pre-vote " : "vote ", event.candidate, static_cast<int>(event.why)), now_);
  if (!suppressed_count) return;
  const LogFields fields = {
      {"candidate", OrNone(event.candidate)},           {"term", Number(event.term)},
      {"reason", std::string(ToString(event.why))},     {"their_last_index", Number(event.theirs.index)},
      {"their_last_term", Number(event.theirs.term)},   {"our_last_index", Number(event.ours.index)},
      {"our_last_term", Number(event.ours.term)},       {"voted_for", OrNone(event.voted_for)},
      {"not_logged", std::to_string(*suppressed_count)}};
  event.pre_vote ? log_.Debug("pre-vote rejected", fields) : log_.Info("vote rejected", fields);
}

void NodeLogger::LogEvent(const SnapshotTransferEvent& event) {
  using Phase = SnapshotTransferEvent::Phase;
  const LogFields fields = {{"peer", event.peer},
                            {"last_included_index", Number(event.last_included.index)},
                            {"last_included_term", Number(event.last_included.term)}};
  switch (event.what) {
    case Phase::kBegun:
      return log_.Info("sending a snapshot to a peer", fields);
    case Phase::kDone:
      return log_.Info("snapshot sent to a peer", fields);
    case Phase::kAborted:
      return log_.Warn("snapshot transfer to a peer aborted: it will be retried", fields);
  }
}

void NodeLogger::LogEvent(const ConfigurationChanged& event) {
  // Log only if the members or their roles changed. Most configuration entries just record replication progress.
  if (event.configuration == logged_configuration_) return;
  logged_configuration_ = event.configuration;
  log_.Info("cluster configuration changed",
            {{"members", ToString(event.configuration)}, {"index", std::to_string(event.at.value)}});
}

void NodeLogger::LogEvent(const LeadershipTransferEvent& event) {
  using Phase = LeadershipTransferEvent::Phase;
  LogFields fields = {{"peer", event.to}, {"term", Number(event.term)}};
  if (event.why) fields.emplace_back("reason", ToString(*event.why));
  switch (event.what) {
    case Phase::kBegun:
      return log_.Info("leadership transfer started", fields);
    case Phase::kTimeoutNowSent:
      return log_.Info("leadership transfer: the target was told to start an election", fields);
    case Phase::kDone:
      return log_.Info("leadership transferred to another node", fields);
    case Phase::kLate:
      return log_.Warn("leadership transfer timed out", fields);
    case Phase::kRejected:
      return log_.Warn("leadership transfer rejected by the target", fields);
    case Phase::kLeft:
      return log_.Warn("leadership transfer cancelled: the target was removed from the cluster", fields);
  }
}

void NodeLogger::LogEvent(const SnapshotInstalled& event) {
  log_.Info("installed a snapshot from the leader", {{"leader", OrNone(event.leader)},
                                                     {"last_included_index", Number(event.last_included.index)},
                                                     {"last_included_term", Number(event.last_included.term)}});
}

void NodeLogger::OnSnapshotTaken(LogPosition last_included, uint64_t bytes, Duration took, const absl::Status& status) {
  if (!status.ok()) {
    return log_.Warn("snapshot failed: keeping the previous one", {{"reason", status.ToString()}});
  }
  log_.Info("snapshot taken", {{"last_included_index", Number(last_included.index)},
                               {"bytes", std::to_string(bytes)},
                               {"took_ms", InMilliseconds(took)}});
}

void NodeLogger::OnSnapshotDamaged(const absl::Status& why) {
  log_.Error("corrupt snapshot moved away: an older one is used if there is one",
             {{"reason", std::string(why.message())}});
}

void NodeLogger::OnCorruption(const Corruption& corruption) {
  if (corruption.place == Corruption::Place::kMetadata)
    return log_.Warn("file is lost or corrupt: writing it again", {{"reason", std::string(corruption.why.message())}});
  log_.Error(corruption.place == Corruption::Place::kState
                 ? "state in memory is corrupt: this node serves no reads until it has a snapshot from the leader"
                 : "file is corrupt or unreadable: a new snapshot replaces it",
             {{"reason", std::string(corruption.why.message())}});
}

void NodeLogger::OnStatesDiffer(const NodeId& peer, Index at) {
  if (!rejections_.Allow("state of " + peer, now_)) return;
  log_.Error("state of a peer differs from the state of the leader",
             {{"peer", peer}, {"index", std::to_string(at.value)}});
}

void NodeLogger::OnSnapshotRejected(const absl::Status& why) {
  const auto suppressed_count = rejections_.Allow("snapshot", now_);
  if (!suppressed_count) return;
  log_.Warn("snapshot from the leader rejected",
            {{"reason", why.ToString()}, {"not_logged", std::to_string(*suppressed_count)}});
}

void NodeLogger::RejectedBy(const NodeId& peer, const std::string& why) {
  const auto suppressed_count = rejections_.Allow(absl::StrCat("by ", peer), now_);
  if (!suppressed_count) return;
  log_.Warn("peer rejects this node",
            {{"peer", peer}, {"reason", why}, {"not_logged", std::to_string(*suppressed_count)}});
}

}  // namespace raftly
