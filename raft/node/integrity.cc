// Repairs corrupt data while the node runs, and compares the nodes' state machines by their digests (checksums).
//
// If a file is corrupt, the node replaces it by taking a new snapshot of its state machine. If the state machine is
// corrupt, the node loads a snapshot from the leader. Two nodes may also have different states although neither finds
// any corruption. Such a difference is only reported, because nobody knows which node is right.
#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/node/raft_node_impl.h"

namespace raftly {

CorruptionHandler RaftNode::Impl::NewCorruptionHandler() {
  return [&loop = environment_.loop, weak = weak_from_this()](Corruption found) {
    loop.Post([weak, corruption = std::move(found)] {
      if (const auto self = weak.lock()) self->OnCorruption(corruption);
    });
  };
}

void RaftNode::Impl::OnCorruption(const Corruption& corruption) {
  if (halted_ || !core_) return;
  switch (corruption.place) {
    case Corruption::Place::kState:
      if (std::exchange(state_corrupt_, true)) return;
      StepCore(environment_.loop.Now(), StateCorrupted{});
      break;
    case Corruption::Place::kLog:
      if (corruption.needed && StallsCluster(corruption)) return StopForRepair(corruption);
      if (!corrupt_segments_.insert(corruption.through).second && !corruption.lost) return;
      [[fallthrough]];
    case Corruption::Place::kSnapshot:
      OnFileDamaged(corruption);
      break;
    case Corruption::Place::kMetadata:
      break;
  }
  if (observer_ != nullptr) observer_->OnCorruption(corruption);
  Drain();
}

// ---- Corrupt files -------------------------------------------------------------------------------------------------

void RaftNode::Impl::StartStorageMonitor() {
  if (halted_ || !files_may_vanish_) return;
  const auto save_identity = [&loop = environment_.loop, weak = weak_from_this()] {
    loop.Post([weak] {
      if (const auto self = weak.lock(); self != nullptr && !self->halted_) self->SaveIdentity();
    });
  };
  storage_monitor_ =
      std::make_shared<StorageMonitor>(environment_, config_.data_dir, identity_.identity(), disk_, snapshots_,
                                       StorageMonitor::Callbacks{NewCorruptionHandler(), save_identity});
  storage_monitor_->Start();
}

void RaftNode::Impl::OnFileDamaged(const Corruption& corruption) {
  const Index snapshot = core_->snapshot().index;
  snapshot_schedule_.Require(std::max(corruption.through, snapshot));
  file_damage_.why = std::string(corruption.why.message());
  if (!corruption.lost || corruption.through < snapshot) return;
  file_damage_.lost_through = std::max(file_damage_.lost_through.value_or(Index{}), corruption.through);
  // A large snapshot takes time. If another node can lead, clients need not wait for it.
  if (core_->role() == Role::kLeader)
    TransferLeadership({}, environment_.loop.Now() + config_.call_timeout, [](const absl::StatusOr<NodeId>&) {});
}

// A snapshot can replace a corrupt log file only once all its entries are committed. But a commit may need a peer that
// is waiting for these very entries. Returns true if reads have failed for `repair_timeout` without any new commit.
bool RaftNode::Impl::StallsCluster(const Corruption& corruption) {
  const Time now = environment_.loop.Now();
  if (core_->commit() >= corruption.through) return false;
  if (!failing_reads_ || failing_reads_->commit != core_->commit()) failing_reads_ = {core_->commit(), now};
  return now - failing_reads_->since >= config_.repair_timeout;
}

// Only a starting node fetches its missing entries from peers, and offers them the intact ones around the damage.
void RaftNode::Impl::StopForRepair(const Corruption& corruption) {
  const absl::Status why = absl::InternalError(
      absl::StrCat(std::string(corruption.why.message()),
                   "; the cluster commits nothing without these entries; start this node again to repair its log"));
  if (observer_ != nullptr) observer_->OnFatal(why);
  Halt(why);
}

// Whether this node must reject commands, because it could not start from its own files until a snapshot has replaced a
// lost one. After a truncation, the log may be too short for that snapshot. It then has to grow first.
bool RaftNode::Impl::WaitsForLostFile() const {
  return file_damage_.lost_through && core_->log().last().index >= *file_damage_.lost_through;
}

// Deletes the corrupt log files whose entries the new snapshot covers, and all older log files. Updates `taken` so that
// the Raft core drops the deleted entries too, even if a lagging peer still needs them.
void RaftNode::Impl::DeleteCorruptSegments(SnapshotTaken& taken) {
  const auto end = corrupt_segments_.upper_bound(taken.last_included.index);
  if (end == corrupt_segments_.begin()) return;
  const Index through = *std::prev(end);
  corrupt_segments_.erase(corrupt_segments_.begin(), end);
  taken.log_through = std::max(taken.log_through, through);
  taken.retention_limit = std::max(taken.retention_limit, through);
  disk_->CompactTo(through);
}

// ---- A corrupt state -----------------------------------------------------------------------------------------------

// On a leader, schedules a new snapshot if the current one is too old for a peer that needs a snapshot.
void RaftNode::Impl::RequireSnapshotForPeers() {
  for (const auto& [peer, progress] : core_->progress()) {
    // A peer with a full disk needs a new snapshot again and again. Skip it if compaction is disabled, because those
    // snapshots would pile up on our disk.
    if (progress.space() == DiskSpace::kNone && config_.snapshots.log_bytes == 0) continue;
    const Index needed = progress.NeededSnapshot();
    if (needed > core_->snapshot().index && needed <= applier_->applied()) snapshot_schedule_.Require(needed);
  }
}

// Stops a leader whose corrupt data cannot be repaired. A repair requires that another node becomes leader and sends a
// snapshot. So give up if this node has no peers, or still leads after `repair_timeout`. After a restart, the node
// rebuilds its state from its own snapshot and log.
void RaftNode::Impl::CheckStateReplacement(Time now) {
  if (core_->needs_snapshot()) state_corrupt_ = true;
  if (!core_->needs_snapshot() || core_->role() != Role::kLeader) {
    corrupt_leader_since_ = kNever;
    return;
  }
  corrupt_leader_since_ = std::min(corrupt_leader_since_, now);
  if (!core_->progress().empty() && now - corrupt_leader_since_ < config_.repair_timeout) return;
  const absl::Status why = absl::InternalError(
      "this node has found corrupt data, and no other node can send it a snapshot; start it again to reload its data");
  if (observer_ != nullptr) observer_->OnFatal(why);
  Halt(why);
}

// Allows client reads again once a snapshot has replaced the corrupt contents of the state machine.
// Requires: the task that loads the snapshot is already queued, so that it runs before the task posted here.
void RaftNode::Impl::ServeReadsAfterLoad() {
  environment_.apply.Post([self = shared_from_this()] {
    self->environment_.loop.Post([self] {
      self->state_corrupt_ = false;
      self->Drain();
    });
  });
}

// ---- Comparing nodes -----------------------------------------------------------------------------------------------

void RaftNode::Impl::CompareStates(const NodeId& peer, const Reply& reply) {
  const auto* append = std::get_if<AppendReply>(&reply);
  if (append == nullptr || !core_->progress().contains(peer)) return;
  const std::optional<uint64_t> ours = applier_->digests().Find(append->digest.index);
  if (!ours) return;
  if (*ours == append->digest.hash) {
    state_differs_from_.erase(peer);
  } else if (state_differs_from_.insert(peer).second && observer_ != nullptr) {
    observer_->OnStatesDiffer(peer, append->digest.index);
  }
}

}  // namespace raftly
