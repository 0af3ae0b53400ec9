#include "raft/repair/repair_server.h"

#include <algorithm>
#include <utility>

#include "raft/repair/repair.h"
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

RepairServer::EntriesOrRead RepairServer::ServeEntries(const FetchEntriesRequest& request, const RaftCore& core,
                                                       const Entries* read) const {
  const Log& log = core.log();
  const LogPosition anchor = request.anchor;
  if (!request.first || anchor.index < request.first)
    return PeerRejectedError("the request for entries contains an invalid range");
  FetchEntriesReply answer{.term = core.term(), .first_index = log.first(), .snapshot = core.snapshot()};
  const auto& nodes = members_.current()->nodes;
  if (const auto peer = nodes.find(request.from);
      peer != nodes.end() && peer->second.incarnation == request.header.incarnation)
    answer.held = members_.HeldBy(request.from, core);
  const bool held = log.Matches(anchor) || (!checks_terms_ && log.Contains(anchor.index));
  // The peer asks for entries up to `anchor`. If our log lacks that entry, a later leader may have replaced it. We can
  // be sure of that in two cases:
  // - We have committed a different entry at anchor.index.
  // - We have committed an earlier entry with a term above anchor.term (terms never decrease along a log).
  const Index last = held ? anchor.index : std::min(anchor.index, core.commit());
  const bool replaced = !held && (last == anchor.index || log.TermAt(last) > anchor.term);
  if (!held && !replaced) {
    answer.lacks_from = std::min(log.last().index + 1, anchor.index);
    return Reply(std::move(answer));
  }
  const Index first = std::min(request.first, last);
  if (first <= log.base().index) {
    answer.anchor = AnchorStatus::kCompacted;
    return Reply(std::move(answer));
  }
  answer.anchor = held ? AnchorStatus::kHeld : AnchorStatus::kReplaced;
  answer.previous = {log.TermAt(first - 1), first - 1};
  const size_t count = std::min<uint64_t>(last + 1 - first, kMaxFetchEntries);
  if (read != nullptr) {
    if (read->empty()) return absl::UnavailableError("it cannot read these entries from its disk");
    if (read->front().index != first || read->size() > count || !ContainsAll(log, *read))
      return absl::UnavailableError("the log has changed, try again");
    answer.entries = *read;
  } else if (log.IsInMemory(first)) {
    answer.entries = log.Slice(first, count, kMaxFetchBytes);
  } else {
    return LogReadRequest{.reader = request.from, .from = first, .entries = count, .bytes = kMaxFetchBytes};
  }
  return Reply(std::move(answer));
}

RepairServer::SnapshotChoice RepairServer::ChooseSnapshot(const FetchSnapshotRequest& request, const RaftCore& core,
                                                          Index applied) const {
  using Kind = SnapshotChoice::Kind;
  const LogPosition newest = core.snapshot();
  const auto download = downloads_.find(request.from);
  if (download != downloads_.end() && download->second.snapshot.last_included == request.last_included &&
      request.last_included != newest)
    return {Kind::kExisting, download->second.snapshot};
  // A download that has not begun can use any snapshot that is recent enough. The one that it names may have been
  // replaced while the request was in flight, and on a slow link that could happen every time.
  const bool has_begun = request.offset > 0;
  const bool fits = has_begun ? request.last_included == newest : newest.index && newest.index >= request.at_least;
  // A state on disk has no full snapshot until a peer asks for one.
  if (fits && core.snapshot_has_state()) return {Kind::kExisting, {newest, core.snapshot_size()}};
  return {!has_begun && applied >= request.at_least ? Kind::kTakeNew : Kind::kNone};
}

void RepairServer::OnChunkRequested(const NodeId& peer, SnapshotInfo snapshot, uint64_t chunk_end, Time now) {
  downloads_[peer] = {snapshot, now + kDownloadLifetime, /*has_more_chunks=*/chunk_end < snapshot.bytes};
}

bool RepairServer::ExpectsChunkRequests(Time now) const {
  return std::ranges::any_of(downloads_, [&](const auto& download) {
    return download.second.has_more_chunks && now < download.second.expires;
  });
}

std::set<Index> RepairServer::SnapshotsInUse(Time now, bool short_of_space) {
  std::erase_if(downloads_, [&](const auto& download) { return short_of_space || download.second.expires <= now; });
  std::set<Index> in_use;
  for (const auto& [peer, download] : downloads_) in_use.insert(download.snapshot.last_included.index);
  return in_use;
}

}  // namespace raftly
