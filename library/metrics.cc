#include "library/metrics.h"

namespace raftly {

void EventCounters::OnEvent(const NodeEvent& event) {
  MutexLock lock(mutex_);
  if (const auto* proposal = std::get_if<ProposalCompleted>(&event)) {
    proposals_.Add(proposal->took);
    if (!proposal->status.ok()) failed_proposals_.Add();
  } else if (const auto* sync = std::get_if<LogSynced>(&event)) {
    log_syncs_.Add(sync->took);
  } else if (const auto* snapshot = std::get_if<SnapshotAttempted>(&event)) {
    if (snapshot->status.ok()) snapshots_.Add(snapshot->took);
  } else if (const auto* raft = std::get_if<RaftEvent>(&event)) {
    const auto* change = std::get_if<LeaderChanged>(&raft->what);
    if (change != nullptr && !change->leader.empty()) leader_changes_.Add();
  } else if (std::holds_alternative<Corruption>(event)) {
    corruptions_.Add();
  }
}

std::map<std::string, double> EventCounters::Collect(const NodeStatus& status) const {
  MutexLock lock(mutex_);
  return {{"raft_current_term", status.term.value},
          {"raft_is_leader", status.role == Role::kLeader},
          {"raft_has_leader", !status.leader.empty()},
          {"raft_commit_index", status.commit_index.value},
          {"raft_applied_index", status.last_applied.value},
          {"raft_snapshot_index", status.snapshot_index.value},
          {"raft_log_bytes", status.log_bytes},
          {"raft_disk_has_space", status.has_space},
          {"raft_open_proposals", status.open_proposals},
          {"raft_proposals_total", proposals_.count},
          {"raft_proposal_seconds_total", proposals_.seconds},
          {"raft_failed_proposals_total", failed_proposals_.count},
          {"raft_log_syncs_total", log_syncs_.count},
          {"raft_log_sync_seconds_total", log_syncs_.seconds},
          {"raft_snapshots_total", snapshots_.count},
          {"raft_snapshot_seconds_total", snapshots_.seconds},
          {"raft_leader_changes_total", leader_changes_.count},
          {"raft_corruptions_total", corruptions_.count}};
}

}  // namespace raftly
