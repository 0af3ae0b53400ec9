// Sends log entries and snapshots to a peer that repairs its corrupt log or snapshots (raft/repair/repair.h).
#include <algorithm>
#include <utility>

#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// How long a snapshot is kept for a repairing peer after its last request for a chunk.
constexpr Duration kDownloadLifetime = std::chrono::minutes(1);

// Whether the log still contains these entries. It may have changed while they were read from disk.
bool ContainsAll(const Log& log, const Entries& entries) {
  return std::all_of(entries.begin(), entries.end(), [&](const Entry& entry) { return log.Matches(entry.position()); });
}

}  // namespace

// Sends log entries to a peer that is repairing its log. `read` is null at first. If the entries are not in memory,
// this function loads them from disk and then calls itself again with the entries in `read`.
void RaftNode::Impl::ServeEntries(const FetchEntriesRequest& request, ReplyFn reply, const Entries* read) {
  const Log& log = core_->log();
  const LogPosition anchor = request.anchor;
  if (!request.first || anchor.index < request.first)
    return reply(PeerRejectedError("the request for entries contains an invalid range"));
  FetchEntriesReply answer{.term = core_->term(), .first_index = log.first(), .snapshot = core_->snapshot()};
  if (const MessageHeader known = HeaderFor(request.from); known.to_incarnation == request.header.incarnation)
    answer.held = known.to_held;
  const bool held =
      log.Matches(anchor) || (!config_.core.protections.repair_log_matching && log.Contains(anchor.index));
  // The peer asks for entries up to `anchor`. If our log lacks that entry, a later leader may have replaced it. We can
  // be sure of that in two cases:
  // - We have committed a different entry at anchor.index.
  // - We have committed an earlier entry with a term above anchor.term (terms never decrease along a log).
  const Index last = held ? anchor.index : std::min(anchor.index, core_->commit());
  const bool replaced = !held && (last == anchor.index || log.TermAt(last) > anchor.term);
  const Index first = std::min(request.first, last);
  if ((held || replaced) && first <= log.base().index) {
    answer.anchor = AnchorStatus::kCompacted;
  } else if (held || replaced) {
    answer.anchor = held ? AnchorStatus::kHeld : AnchorStatus::kReplaced;
    answer.previous = {log.TermAt(first - 1), first - 1};
    const size_t count = std::min<uint64_t>(last + 1 - first, kMaxFetchEntries);
    if (read != nullptr) {
      if (read->empty()) return reply(absl::UnavailableError("it cannot read these entries from its disk"));
      if (read->front().index != first || read->size() > count || !ContainsAll(log, *read))
        return reply(absl::UnavailableError("the log has changed, try again"));
      answer.entries = *read;
    } else if (!log.IsInMemory(first)) {
      LogReadRequest from_disk{.reader = request.from, .from = first, .entries = count, .bytes = kMaxFetchBytes};
      return disk_->Read(std::move(from_disk),
                         [self = shared_from_this(), request, reply = std::move(reply)](LogReadDone found) mutable {
                           self->environment_.loop.Post(
                               [self, request, reply = std::move(reply), entries = std::move(found.entries)]() mutable {
                                 if (self->halted_) return reply(StoppingError());
                                 self->ServeEntries(request, std::move(reply), &entries);
                               });
                         });
    } else {
      answer.entries = log.Slice(first, count, kMaxFetchBytes);
    }
  }
  reply(Reply(std::move(answer)));
}

void RaftNode::Impl::ServeFetchSnapshot(const FetchSnapshotRequest& request, ReplyFn reply) {
  const LogPosition newest = core_->snapshot();
  const bool wants_specific = bool{request.last_included.index};
  if (wants_specific ? request.last_included == newest : newest.index && newest.index >= request.at_least) {
    return SendSnapshotChunk(request, {newest, core_->snapshot_size()}, std::move(reply));
  }
  const auto download = downloads_.find(request.from);
  if (download != downloads_.end() && download->second.snapshot.last_included == request.last_included)
    return SendSnapshotChunk(request, download->second.snapshot, std::move(reply));
  if (wants_specific || applier_->applied() < request.at_least)
    return reply(Reply(FetchSnapshotReply{.term = core_->term()}));
  snapshot_schedule_.AddRequest([self = shared_from_this(), request,
                                 reply = std::move(reply)](const absl::StatusOr<SnapshotInfo>& taken) mutable {
    if (!taken.ok()) return reply(taken.status());
    self->environment_.loop.Post([self, request, reply = std::move(reply)]() mutable {
      if (self->halted_) return reply(StoppingError());
      self->SendSnapshotChunk(request, {self->core_->snapshot(), self->core_->snapshot_size()}, std::move(reply));
    });
  });
}

void RaftNode::Impl::SendSnapshotChunk(const FetchSnapshotRequest& request, SnapshotInfo snapshot, ReplyFn reply) {
  downloads_[request.from] = {snapshot, environment_.loop.Now() + kDownloadLifetime};
  ReplyWithChunk(
      *snapshots_, {snapshot.last_included.index, request.offset, config_.snapshots.chunk_bytes, request.from},
      {.term = core_->term(), .last_included = snapshot.last_included, .size = snapshot.bytes}, std::move(reply));
}

}  // namespace raftly
