#include "raft/repair/integrity.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"

namespace raftly {

Integrity::Action Integrity::OnCorruption(const Corruption& found, const RaftCore& core, Time now) {
  using Kind = Action::Kind;
  switch (found.place) {
    case Corruption::Place::kState:
      return {std::exchange(state_corrupt_, true) ? Kind::kAlreadyKnown : Kind::kAskLeaderForSnapshot};
    case Corruption::Place::kLog:
      if (found.needed && StallsCluster(found, core.commit(), now)) {
        // Only a starting node fetches its missing entries from peers, and offers them the intact ones around the
        // damage.
        return {.kind = Kind::kStop,
                .why = absl::InternalError(absl::StrCat(
                    std::string(found.why.message()),
                    "; the cluster commits nothing without these entries; start this node again to repair its log"))};
      }
      if (!corrupt_segments_.insert(found.through).second && !found.lost) return {Kind::kAlreadyKnown};
      return OnFileDamaged(found, core);
    case Corruption::Place::kSnapshot:
      return OnFileDamaged(found, core);
    case Corruption::Place::kMetadata:
      break;
  }
  return {Kind::kOnlyReport};
}

// ---- Corrupt files -------------------------------------------------------------------------------------------------

Integrity::Action Integrity::OnFileDamaged(const Corruption& found, const RaftCore& core) {
  const Index snapshot = core.snapshot().index;
  file_damage_.why = std::string(found.why.message());
  const bool needed_for_restart = found.lost && found.through >= snapshot;
  if (needed_for_restart)
    file_damage_.lost_through = std::max(file_damage_.lost_through.value_or(Index{}), found.through);
  return {.kind = Action::Kind::kTakeSnapshot,
          .snapshot = std::max(found.through, snapshot),
          .transfer_leadership = needed_for_restart && core.role() == Role::kLeader};
}

// A snapshot can replace a corrupt log file only once all its entries are committed. But a commit may need a peer that
// is waiting for these very entries. Returns true if reads have failed for `repair_timeout_` without any new commit.
bool Integrity::StallsCluster(const Corruption& found, Index commit, Time now) {
  if (commit >= found.through) return false;
  if (!failing_reads_ || failing_reads_->commit != commit) failing_reads_ = {commit, now};
  return now - failing_reads_->since >= repair_timeout_;
}

std::optional<Index> Integrity::TakeSegmentsCoveredBy(Index snapshot) {
  const auto end = corrupt_segments_.upper_bound(snapshot);
  if (end == corrupt_segments_.begin()) return std::nullopt;
  const Index through = *std::prev(end);
  corrupt_segments_.erase(corrupt_segments_.begin(), end);
  return through;
}

// After a truncation, the log may be too short for the snapshot. It then has to grow first.
bool Integrity::WaitsForLostFile(const RaftCore& core) const {
  return file_damage_.lost_through && core.log().last().index >= *file_damage_.lost_through;
}

// ---- A corrupt state -----------------------------------------------------------------------------------------------

// Another node must become leader and send a snapshot. Give up if there are no peers, or after `repair_timeout_`.
absl::Status Integrity::CheckStateCanBeReplaced(const RaftCore& core, Time now) {
  if (core.needs_snapshot()) state_corrupt_ = true;
  if (!core.needs_snapshot() || core.role() != Role::kLeader) {
    corrupt_leader_since_ = kNever;
    return absl::OkStatus();
  }
  corrupt_leader_since_ = std::min(corrupt_leader_since_, now);
  if (!core.progress().empty() && now - corrupt_leader_since_ < repair_timeout_) return absl::OkStatus();
  return CorruptBeyondRepairError();
}

// ---- The states of a leader's peers --------------------------------------------------------------------------------

std::optional<Index> Integrity::Compare(const NodeId& peer, StateDigest theirs, const DigestHistory& ours) {
  const Index latest = ours.Latest().index;
  if (const auto earlier = postponed_.find(peer); earlier != postponed_.end() && earlier->second.index <= latest)
    theirs = postponed_.extract(earlier).mapped();
  if (theirs.index > latest) postponed_.try_emplace(peer, theirs);
  const std::optional<uint64_t> hash = ours.Find(theirs.index);
  if (!hash) return std::nullopt;
  if (*hash != theirs.hash) return state_differs_from_.insert(peer).second ? std::optional(theirs.index) : std::nullopt;
  state_differs_from_.erase(peer);
  return std::nullopt;
}

void Integrity::ForgetFormerPeers(const RaftCore& core) {
  std::erase_if(state_differs_from_, [&](const NodeId& peer) { return !core.progress().contains(peer); });
  std::erase_if(postponed_, [&](const auto& one) { return !core.progress().contains(one.first); });
}

}  // namespace raftly
