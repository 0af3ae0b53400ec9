#include "raft/state/stream_rules.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/storage/snapshot_store.h"

namespace raftly {

bool StreamTurns::ComesFirst(const NodeId& peer, const Configuration& members) const {
  return members.IsVoter(peer) && !failed_.contains(peer);
}

std::optional<NodeId> StreamTurns::Next(const std::set<NodeId>& waiting, const Configuration& members, Time now) {
  const auto rank = [&](const NodeId& peer) { return std::pair(!ComesFirst(peer, members), turn_at_.at(peer)); };
  std::optional<NodeId> next;
  for (const NodeId& peer : waiting) {
    const bool pauses = now < turn_at_.try_emplace(peer, now).first->second;
    if (!pauses && (!next || rank(peer) < rank(*next))) next = peer;
  }
  return next;
}

absl::Status StreamTurns::CheckMayContinue(const NodeId& reader, const std::set<NodeId>& waiting,
                                           const Configuration& members, Time now) {
  const std::optional<NodeId> next = Next(waiting, members, now);
  if (!next || !ComesFirst(*next, members) || members.IsVoter(reader)) return absl::OkStatus();
  return absl::AbortedError(absl::StrCat("the voter ", *next, " needs a snapshot first; try again later"));
}

bool StreamTurns::OnEnded(const NodeId& reader, bool export_failed, Time now) {
  if (reader.empty()) return false;
  turn_at_[reader] = now + pause_;
  failed_.insert(reader);
  if (!export_failed || ++failed_exports_ < max_failed_exports_) return false;
  // The export may fail on every node. Leadership then moves less and less often.
  failed_exports_ = 0;
  max_failed_exports_ *= 2;
  return true;
}

StreamLimits::StreamLimits(const SnapshotPolicy& policy, const std::optional<SpaceInfo>& disk)
    : timeout_(policy.stream_timeout) {
  if (!disk || policy.free_margin_bytes == 0) return;
  free_at_begin_ = disk->free_bytes;
  // The stream itself needs no space, so even a nearly full disk can send one.
  margin_ = std::min(FreeMargin(*disk, policy.free_margin_bytes), free_at_begin_ / 2);
}

absl::Status StreamLimits::Check(const std::optional<SpaceInfo>& disk, uint64_t own_bytes, Duration unread_for) const {
  if (unread_for >= timeout_)
    return absl::DeadlineExceededError(
        absl::StrCat("nobody has read the snapshot for ", timeout_ / std::chrono::seconds(1), " s"));
  if (!disk) return absl::OkStatus();
  // The Sync after the stream may need as much again, to move a journal into the database.
  const uint64_t cost = free_at_begin_ - std::min(free_at_begin_, disk->free_bytes + own_bytes);
  if (disk->free_bytes >= margin_ + cost) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("the sender has only ", disk->free_bytes,
                                                   " free bytes, after writes during the snapshot have taken ", cost,
                                                   "; enlarge its disk, write less, or speed up the receiver"));
}

}  // namespace raftly
