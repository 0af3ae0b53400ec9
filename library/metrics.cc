#include "library/metrics.h"

#include "absl/strings/str_replace.h"

namespace raftly {
namespace {

std::string LabelOf(const NodeId& member) {
  return "{member=\"" + absl::StrReplaceAll(member, {{"\\", "\\\\"}, {"\"", "\\\""}}) + "\"}";
}

}  // namespace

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

std::map<std::string, double> EventCounters::Collect(const Node::Status& status, const NodeStatus& raft) const {
  MutexLock lock(mutex_);
  std::map<std::string, double> metrics = {{"raft_ready", status.ready},
                                           {"raft_stopped", !status.error.ok()},
                                           {"raft_current_term", status.term.value},
                                           {"raft_is_leader", status.role == Role::kLeader},
                                           {"raft_has_leader", !status.leader.empty()},
                                           {"raft_commit_index", status.commit_index.value},
                                           {"raft_applied_index", status.applied_index.value},
                                           {"raft_snapshot_index", raft.snapshot_index.value},
                                           {"raft_log_bytes", raft.log_bytes},
                                           {"raft_disk_has_space", raft.has_space},
                                           {"raft_open_proposals", raft.open_proposals},
                                           {"raft_proposals_total", proposals_.count},
                                           {"raft_proposal_seconds_total", proposals_.seconds},
                                           {"raft_failed_proposals_total", failed_proposals_.count},
                                           {"raft_log_syncs_total", log_syncs_.count},
                                           {"raft_log_sync_seconds_total", log_syncs_.seconds},
                                           {"raft_snapshots_total", snapshots_.count},
                                           {"raft_snapshot_seconds_total", snapshots_.seconds},
                                           {"raft_leader_changes_total", leader_changes_.count},
                                           {"raft_corruptions_total", corruptions_.count}};
  for (const auto& [id, member] : status.members) {
    const std::string label = LabelOf(id);
    if (id != status.id) metrics["raft_member_differences_total" + label] = 0;
    if (member.answers) metrics["raft_member_answers" + label] = *member.answers;
    if (member.lag) metrics["raft_member_lag_entries" + label] = static_cast<double>(*member.lag);
  }
  for (const auto& [id, difference] : status.differences)
    metrics["raft_member_differences_total" + LabelOf(id)] = static_cast<double>(difference.count);
  return metrics;
}

}  // namespace raftly
