#include "library/metrics.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// How a proposal ended. The order must match the label values in ProposalOutcomeNames.
enum ProposalOutcome : size_t {
  kCommitted,
  kOverwritten,
  kTimedOut,
  kNotLeader,
  kQueueFull,
  kDiskFull,
  kMemoryFull,
  kStopping,
  kFailed
};

std::string Labelled(const char* name, const char* label, const std::string& value) {
  return absl::StrCat(name, "{", label, "=\"", absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"\"", "\\\""}}), "\"}");
}

}  // namespace

const std::vector<std::string>& ProposalOutcomeNames() {
  static const std::vector<std::string> names = {"committed", "overwritten", "timed_out", "not_leader", "queue_full",
                                                 "disk_full", "memory_full", "stopping",  "failed"};
  return names;
}

// The order is that of Corruption::Place.
const std::vector<std::string>& CorruptionPlaceNames() {
  static const std::vector<std::string> names = {"state", "log", "snapshot", "metadata"};
  return names;
}

size_t OutcomeOf(const absl::Status& status, bool node_failed) {
  switch (status.code()) {
    case absl::StatusCode::kOk:
      return kCommitted;
    case absl::StatusCode::kAborted:
      return kOverwritten;
    case absl::StatusCode::kDeadlineExceeded:
      return kTimedOut;
    case absl::StatusCode::kFailedPrecondition:
      return kNotLeader;
    case absl::StatusCode::kResourceExhausted:
      if (IsMemoryFull(status)) return kMemoryFull;
      return IsDiskFull(status) ? kDiskFull : kQueueFull;
    case absl::StatusCode::kUnavailable:
      return node_failed ? kFailed : kStopping;
    default:
      return kFailed;
  }
}

double StateNumber(Role role) {
  switch (role) {
    case Role::kFollower:
      return 0;
    case Role::kPreCandidate:
    case Role::kCandidate:
      return 1;
    case Role::kLeader:
      return 2;
  }
  return 0;
}

void EventCounters::OnEvent(const NodeEvent& event) {
  MutexLock lock(mutex_);
  if (const auto* proposal = std::get_if<ProposalCompleted>(&event)) {
    ++outcomes_[OutcomeOf(proposal->status, failed_)];
    if (proposal->status.ok()) proposals_.Add(proposal->took);
  } else if (const auto* sync = std::get_if<LogSynced>(&event)) {
    log_syncs_.Add(sync->took);
  } else if (const auto* snapshot = std::get_if<SnapshotAttempted>(&event)) {
    snapshot->status.ok() ? snapshots_.Add(snapshot->took) : void(++failed_snapshots_);
  } else if (const auto* raft = std::get_if<RaftEvent>(&event)) {
    if (std::holds_alternative<SnapshotInstalled>(raft->what)) ++installed_snapshots_;
    const auto* change = std::get_if<LeaderChanged>(&raft->what);
    if (change != nullptr && !change->leader.empty() && std::exchange(counted_term_, change->term) != change->term)
      ++leader_changes_;
  } else if (const auto* corruption = std::get_if<Corruption>(&event)) {
    ++corruptions_[static_cast<size_t>(corruption->place)];
  } else if (std::holds_alternative<FatalError>(event)) {
    failed_ = true;
  }
}

std::map<std::string, double> EventCounters::Collect(const Node::Status& status, const NodeStatus& raft) const {
  MutexLock lock(mutex_);
  std::map<std::string, double> metrics = {{"raftly_state", StateNumber(status.role)},
                                           {"raftly_current_term", status.term.value},
                                           {"raftly_committed_index", status.commit_index.value},
                                           {"raftly_applied_index", status.applied_index.value},
                                           {"raftly_snapshot_index", raft.snapshot_index.value},
                                           {"raftly_wal_bytes", raft.log_bytes},
                                           {"raftly_proposal_duration_seconds_count", proposals_.count},
                                           {"raftly_proposal_duration_seconds_sum", proposals_.seconds},
                                           {"raftly_wal_fsync_duration_ms_count", log_syncs_.count},
                                           {"raftly_wal_fsync_duration_ms_sum", log_syncs_.seconds * 1000},
                                           {"raftly_snapshot_duration_seconds_count", snapshots_.count},
                                           {"raftly_snapshot_duration_seconds_sum", snapshots_.seconds},
                                           {R"(raftly_snapshots_total{outcome="taken"})", snapshots_.count},
                                           {R"(raftly_snapshots_total{outcome="failed"})", failed_snapshots_},
                                           {"raftly_snapshots_installed_total", installed_snapshots_},
                                           {"raftly_leader_changes_total", leader_changes_},
                                           {"raftly_state_differences_total", 0},
                                           // The server lacks these, and the last two below.
                                           {"raftly_ready", status.ready},
                                           {"raftly_stopped", !status.error.ok()},
                                           {"raftly_has_leader", !status.leader.empty()},
                                           {"raftly_disk_has_space", raft.has_space},
                                           {"raftly_open_proposals", raft.open_proposals}};
  for (size_t i = 0; i < outcomes_.size(); ++i)
    metrics[Labelled("raftly_proposals_total", "outcome", ProposalOutcomeNames()[i])] = outcomes_[i];
  for (size_t i = 0; i < corruptions_.size(); ++i)
    metrics[Labelled("raftly_corruptions_total", "place", CorruptionPlaceNames()[i])] = corruptions_[i];
  for (const auto& [id, member] : status.members) {
    if (id == status.id) continue;
    const auto peer = std::ranges::find(raft.peers, id, &PeerStatus::id);
    const bool is_led = status.role == Role::kLeader && peer != raft.peers.end();
    metrics[Labelled("raftly_peer_lag_entries", "peer", id)] =
        is_led ? static_cast<double>(raft.last_index - peer->match) : 0;
    if (member.answers) metrics[Labelled("raftly_peer_answers", "peer", id)] = *member.answers;
    metrics[Labelled("raftly_peer_differences_total", "peer", id)] = 0;
  }
  for (const auto& [id, difference] : status.differences) {
    metrics[Labelled("raftly_peer_differences_total", "peer", id)] = static_cast<double>(difference.count);
    metrics["raftly_state_differences_total"] += static_cast<double>(difference.count);
  }
  return metrics;
}

}  // namespace raftly
