#include "chaos/checkers/surviving_data.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <variant>

#include "raft/storage/snapshot_store.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/segments.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

constexpr uint64_t kPageBytes = 4096;

// Calls `visit` with the record, its offset and its end, for each record of an undamaged segment.
template <class Visitor>
void ForEachRecord(SimDisk& undamaged, const wal::RecoveredSegment& segment, Visitor visit) {
  const std::string bytes = undamaged.DurableContents(segment.path);
  uint64_t at = 0;
  for (auto frame = wal::ReadFrame(bytes, at); frame && at < segment.recovery.end; frame = wal::ReadFrame(bytes, at)) {
    if (const auto record = wal::Parse(frame->data)) visit(*record, at, at + frame->size);
    at += frame->size;
  }
}

bool LastBatchIsIntact(SimDisk& disk, SimDisk& undamaged, const wal::RecoveredLog& log, const wal::LogEnd& end) {
  for (const wal::RecoveredSegment& segment : log.segments) {
    if (segment.sequence != end.sequence) continue;
    uint64_t batch = 0;
    ForEachRecord(undamaged, segment, [&](const wal::Record& record, uint64_t at, uint64_t) {
      if (std::holds_alternative<wal::Marker>(record) && at < end.offset) batch = at;
    });
    return disk.IsIntact(segment.path, batch, end.offset);
  }
  return false;
}

// A batch whose copy has reached raft.end belongs to the log, even if the power failed before the log had it.
bool CompleteTornBatch(SimDisk& undamaged, const wal::RecoveredLog& log, const wal::LogEnd& end) {
  const wal::RecoveredSegment& last = log.segments.back();
  if (end.batch.empty() || last.sequence != end.sequence || last.recovery.end >= end.offset) return false;
  std::string bytes = undamaged.DurableContents(last.path);
  bytes.resize(end.offset - end.batch.size());
  undamaged.Put(last.path, bytes + end.batch);
  return true;
}

// Returns the offsets of the intact records of a segment, without those that lie between two damaged places with no
// intact marker between them. Recovery cannot always tell these from bytes inside a value.
std::set<uint64_t> FindUsableRecords(SimDisk& disk, SimDisk& undamaged, const wal::RecoveredSegment& segment) {
  std::set<uint64_t> usable, since_damage;
  bool follows_damage = false;
  ForEachRecord(undamaged, segment, [&](const wal::Record& record, uint64_t at, uint64_t end) {
    if (!disk.IsIntact(segment.path, at, end)) {
      since_damage.clear();
      follows_damage = true;
      return;
    }
    since_damage.insert(at);
    if (std::holds_alternative<wal::Marker>(record)) follows_damage = false;
    if (!follows_damage) usable.merge(since_damage);
  });
  usable.merge(since_damage);
  return usable;
}

// A usable entry shows the term of the entry before it if no damage lies between the two, or if an earlier entry of the
// same term is usable too.
std::set<LogPosition> FindCopies(SimDisk& disk, SimDisk& undamaged, const wal::RecoveredLog& log) {
  std::set<LogPosition> copies;
  std::map<Term, Index> first_usable;
  for (const wal::RecoveredSegment& segment : log.segments) {
    const std::set<uint64_t> usable = FindUsableRecords(disk, undamaged, segment);
    std::map<Index, uint64_t> offsets;  // of the entries in this segment so far
    ForEachRecord(undamaged, segment, [&](const wal::Record& record, uint64_t at, uint64_t end) {
      const auto* entry = std::get_if<wal::EntryView>(&record);
      if (entry == nullptr) return;
      offsets[entry->index] = at;
      if (!usable.contains(at)) return;
      const bool term_is_shown = first_usable.emplace(entry->term, entry->index).first->second < entry->index;
      // The first entry of a segment follows the position in the segment's header.
      const auto previous = offsets.find(entry->index - 1);
      if (term_is_shown || disk.IsIntact(segment.path, previous == offsets.end() ? 0 : previous->second, end))
        copies.insert({entry->term, entry->index});
    });
  }
  return copies;
}

std::set<LogPosition> FindCertainCopies(SimDisk& disk, SimDisk& undamaged, const wal::RecoveredLog& log) {
  std::set<LogPosition> copies;
  bool follows_damage = false;
  Index first;  // the lowest index whose predecessor this segment shows by itself
  for (const wal::RecoveredSegment& segment : log.segments) {
    ForEachRecord(undamaged, segment, [&](const wal::Record& record, uint64_t, uint64_t end) {
      if (const auto* header = std::get_if<wal::SegmentHeader>(&record)) first = header->previous.index + 1;
      const auto* entry = std::get_if<wal::EntryView>(&record);
      if (entry == nullptr || !disk.IsIntact(segment.path, 0, end)) return;
      if (!follows_damage || entry->index >= first) copies.insert({entry->term, entry->index});
      first = std::min(first, entry->index + 1);
    });
    follows_damage |= !disk.IsIntact(segment.path);
  }
  return copies;
}

// Returns what the readable sectors of raft.end show. The node's code gets no read errors here, so that a mistake in
// its handling of them cannot hide itself.
wal::RecordedEnd ReadableEnd(SimDisk& disk, const std::string& directory) {
  const std::string path = wal::LogEndPath(directory);
  const absl::StatusOr<std::string> whole = disk.Read(path);
  if (!absl::IsDataLoss(whole.status())) return *wal::ReadLogEnd(disk, directory);
  std::string bytes = disk.Contents().at(path);
  for (uint64_t at = 0; at < bytes.size(); at += SimDisk::kSectorBytes) {
    if (!disk.ReadPart(path, at, 1).ok()) bytes[at] = static_cast<char>(~bytes[at]);
  }
  SimDisk readable({}, 0);
  readable.Put(path, bytes);
  wal::RecordedEnd end = *wal::ReadLogEnd(readable, directory);
  end.damage = whole.status();
  return end;
}

// Whether a page that reaches beyond `offset` is unreadable. One bad sector makes its whole page unreadable.
bool HasBadPageAfter(SimDisk& disk, const std::string& path, uint64_t offset) {
  return absl::IsDataLoss(disk.ReadPart(path, offset / kPageBytes * kPageBytes, UINT64_MAX).status());
}

// Whether the log is damaged after the last position that raft.end shows.
bool IsDamagedAfter(const wal::LogEnd& shown, SimDisk& disk, const wal::RecoveredLog& log) {
  return std::ranges::any_of(log.segments, [&](const wal::RecoveredSegment& segment) {
    const uint64_t from = segment.sequence == shown.sequence ? shown.offset : 0, to = segment.recovery.end;
    if (segment.sequence < shown.sequence) return false;
    return (from < to && !disk.IsIntact(segment.path, from, to)) || HasBadPageAfter(disk, segment.path, from);
  });
}

Index NewestIntactSnapshot(SimDisk& disk, const std::string& directory, bool needs_state) {
  SnapshotStore store(disk, directory);
  Index newest;
  if (!store.List().ok()) return newest;
  for (const Index index : store.indexes()) {
    if (!disk.IsIntact(store.PathOf(index))) continue;
    if (!needs_state || store.ReadHeader(index).value_or(SnapshotHeader{}).has_state) newest = std::max(newest, index);
  }
  return newest;
}

}  // namespace

SurvivingData FindSurvivingData(SimDisk& disk, const std::string& directory) {
  SimDisk undamaged({}, 0);
  for (const auto& [path, contents] : disk.UndamagedContents()) undamaged.Put(path, contents);
  const std::optional<wal::LogEnd> true_end = wal::ReadLogEnd(undamaged, directory)->newest;
  const wal::RecordedEnd found_end = ReadableEnd(disk, directory);
  SurvivingData data{.end_is_unknown = !found_end.newest,
                     .snapshot = NewestIntactSnapshot(disk, directory, /*needs_state=*/false),
                     .snapshot_with_state = NewestIntactSnapshot(disk, directory, /*needs_state=*/true)};

  // During a repair, raft.end can name a segment that does not exist yet.
  undamaged.Remove(wal::LogEndPath(directory)).IgnoreError();
  absl::StatusOr<wal::RecoveredLog> log = wal::RecoverLog(undamaged, directory, {});
  if (log.ok() && found_end.newest && CompleteTornBatch(undamaged, *log, *found_end.newest))
    log = wal::RecoverLog(undamaged, directory, {});
  if (!log.ok()) return data;  // only if a protection is off
  const std::string& last_segment = log->segments.back().path;
  if (!data.end_is_unknown && !found_end.damage.ok()) {
    data.end_is_unknown = !disk.IsIntact(last_segment, 0, wal::kMarkerRecordBytes + wal::kSegmentRecordBytes) ||
                          IsDamagedAfter(*found_end.newest, disk, *log);
  }
  data.base = log->contents.base;
  for (const Entry& entry : log->contents.entries) data.log.push_back(entry.position());
  const std::set<LogPosition> copies = FindCopies(disk, undamaged, *log);
  const std::set<LogPosition> certain_copies = FindCertainCopies(disk, undamaged, *log);
  for (const LogPosition position : data.log) {
    if (certain_copies.contains(position)) data.certain_copies.insert(position);
    if (copies.contains(position)) data.copies.insert(position);
  }
  const auto& found = found_end.newest;
  const bool end_is_lost =
      true_end && (!found || std::tie(found->sequence, found->offset) < std::tie(true_end->sequence, true_end->offset));
  data.loss_is_invisible = end_is_lost && !LastBatchIsIntact(disk, undamaged, *log, *true_end);
  return data;
}

namespace {

bool FindsAllCopies(const SurvivingData& node, const std::vector<SurvivingData>& peers) {
  Index snapshot = node.snapshot;
  std::set<LogPosition> copies = node.copies;
  std::map<Index, LogPosition> before_base;  // committed entries, which the node had in a snapshot
  for (const SurvivingData& peer : peers) {
    snapshot = std::max(snapshot, peer.runs ? peer.snapshot : peer.snapshot_with_state);
    copies.insert(peer.copies.begin(), peer.copies.end());
    if (std::find(peer.log.begin(), peer.log.end(), node.base) == peer.log.end()) continue;
    for (const LogPosition position : peer.log) before_base[position.index] = position;
  }
  for (Index index = snapshot + 1; index <= node.base.index; ++index) {
    if (!before_base.contains(index) || !copies.contains(before_base[index])) return false;
  }
  return std::all_of(node.log.begin(), node.log.end(),
                     [&](LogPosition position) { return position.index <= snapshot || copies.contains(position); });
}

}  // namespace

bool HasEnoughCopies(const SurvivingData& node, std::vector<SurvivingData> peers) {
  // Each peer that can repair itself will run, which may help the next one.
  peers.push_back(node);
  for (size_t round = 0; round < peers.size(); ++round) {
    for (SurvivingData& peer : peers) peer.runs = peer.runs || FindsAllCopies(peer, peers);
  }
  return FindsAllCopies(node, peers);
}

}  // namespace raftly
