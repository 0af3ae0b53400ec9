#include "raft/storage/wal/log_repair.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "raft/storage/data_directory.h"
#include "raft/storage/wal/entry_offset_index.h"
#include "raft/storage/wal/segment_writer.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

// A repaired log is written in parts of about this size, with one sync for each.
constexpr uint64_t kBatchBytes = uint64_t{8} << 20;

// Whether `entries` can directly follow the position `previous` in a log. Indexes must be consecutive, terms must not
// decrease, and each entry must have a valid term and type.
bool IsContinuation(LogPosition previous, const Entries& entries) {
  if (bool{previous.index} != bool{previous.term}) return false;
  for (const Entry& entry : entries) {
    if (entry.index != previous.index + 1 || entry.term < previous.term || !entry.term) return false;
    const auto type = static_cast<int32_t>(entry.type);
    if (entry.term > kMaxTerm || type < 0 || type > UINT8_MAX) return false;
    previous = entry.position();
  }
  return true;
}

// Whether it is impossible for the entry `committed` to come before the entry `ours` in a log. Along a log, indexes
// always increase and terms never decrease.
bool CannotPrecede(LogPosition committed, LogPosition ours) {
  return committed.index >= ours.index || committed.term > ours.term;
}

std::vector<LogFragment> SalvageEntries(const wal::HeaderlessSegment& segment) {
  wal::WalContents contents;
  contents.follows_base = false;
  const wal::LogEnd end{.offset = segment.end};
  if (!wal::Recover(segment.bytes, segment.path, {}, /*last=*/false, contents, wal::OnCorruption::kSearch, &end).ok())
    return {};
  contents.EndFragment();
  return std::move(contents.fragments);
}

// Returns the position before `position`, if an earlier entry of the same term proves it.
std::optional<LogPosition> InferPrevious(const std::vector<LogFragment>& fragments, LogPosition position) {
  const bool proven = std::any_of(fragments.begin(), fragments.end(), [&](const LogFragment& other) {
    const LogPosition earlier = other.PositionAt(std::min(other.last().index, position.index - 1));
    return earlier.term == position.term && earlier.index < position.index;
  });
  return proven ? std::optional(LogPosition{position.term, position.index - 1}) : std::nullopt;
}

// Without these positions, two nodes with damage in adjacent entries could not repair each other.
void InferPreviousPositions(std::vector<LogFragment>& fragments) {
  for (LogFragment& fragment : fragments) {
    if (!fragment.previous) fragment.previous = InferPrevious(fragments, fragment.first());
  }
}

}  // namespace

absl::StatusOr<std::unique_ptr<LogRepair>> LogRepair::Open(FileSystem& files, const std::string& directory,
                                                           WalOptions options) {
  absl::StatusOr<std::unique_ptr<FileLock>> lock = LockDataDirectory(files, directory);
  if (!lock.ok()) return lock.status();
  return Read(files, directory, options, *std::move(lock));
}

absl::StatusOr<std::string> LogRepair::Inspect(FileSystem& files, const std::string& directory) {
  const absl::StatusOr<std::unique_ptr<LogRepair>> repair = Read(files, directory, {}, nullptr);
  if (!repair.ok()) return repair.status();
  return (*repair)->Describe();
}

absl::StatusOr<std::unique_ptr<LogRepair>> LogRepair::Read(FileSystem& files, const std::string& directory,
                                                           WalOptions options, std::unique_ptr<FileLock> lock) {
  using enum wal::OnCorruption;
  absl::StatusOr<wal::RecoveredLog> found =
      wal::RecoverLog(files, directory, options, options.distrust_searched_records ? kCollect : kSearch);
  if (!found.ok()) return found.status();
  wal::WalContents searched;
  searched.follows_base = false;
  if (found->contents.has_skipped_bytes || !found->headerless.empty()) {
    absl::StatusOr<wal::RecoveredLog> again = wal::RecoverLog(files, directory, options, kSearch);
    // The result of a search must not prevent a repair that does not need it.
    if (!again.ok() && !absl::IsDataLoss(again.status())) return again.status();
    if (again.ok()) searched = std::move(again->contents);
  }
  return std::unique_ptr<LogRepair>(
      new LogRepair(files, directory, options, std::move(lock), *std::move(found), std::move(searched)));
}

LogRepair::LogRepair(FileSystem& files, std::string directory, WalOptions options, std::unique_ptr<FileLock> lock,
                     wal::RecoveredLog found, wal::WalContents searched)
    : files_(files),
      directory_(std::move(directory)),
      options_(options),
      lock_(std::move(lock)),
      found_(std::move(found)),
      may_have_forgotten_(!found_.contents.has_hard_state || !found_.contents.has_last()) {
  found_.contents.EndFragment();
  InferPreviousPositions(found_.contents.fragments);
  repaired_ = fragments().back();
  last_in_log_ = repaired_.last();
  searched.EndFragment();
  searched_ = std::move(searched.fragments);
  // The node need not keep entries after the last certain one. It tries to, because a damaged peer may need them.
  if (may_have_forgotten_ && !searched_.empty() && last_in_log_ < searched_.back().last())
    repaired_ = {searched_.back().last(), {}};
  // Salvage entries from log files whose header is lost. These files' place in the log is unknown, so use them only to
  // fill gaps, never to find the log's end. Filling gaps is safe, as index and term identify an entry (Log Matching).
  for (const wal::HeaderlessSegment& segment : found_.headerless) {
    for (LogFragment& fragment : SalvageEntries(segment)) searched_.push_back(std::move(fragment));
  }
  InferPreviousPositions(searched_);
  UseOwnData();
}

Index LogRepair::first() const {
  if (fetched_) return fetched_->last().index + 1;
  Index intact = base_.index;
  for (const LogFragment& fragment : fragments()) {
    if (fragment.last().index < anchor().index) intact = std::max(intact, fragment.last().index);
  }
  return intact + 1;
}

std::string LogRepair::Describe(const absl::Status& cause) const {
  const std::vector<std::string>& ranges = found_.contents.corrupt_ranges;
  std::string text = ranges.empty() ? std::string(cause.message()) : absl::StrJoin(ranges, ", and ");
  if (!found_.end_damage.ok()) absl::StrAppend(&text, ", and ", found_.end_damage.message());
  if (may_have_forgotten_)
    text += "; votes or acknowledged entries may be lost, so the other voters must admit this node again";
  if (!complete()) absl::StrAppend(&text, "; entries needed: index ", first().value, " to ", anchor().index.value);
  return text;
}

void LogRepair::StartFromSnapshot(LogPosition snapshot) {
  base_ = snapshot;
  UseOwnData();
}

// Repairs as much of the log as possible without peers, from this node's own intact entries and snapshot. Works from
// the end of the log towards its beginning.
void LogRepair::UseOwnData() {
  while (!CannotPrecede(base_, anchor())) {
    const LogFragment* earlier = FindLeadingTo(fragments(), anchor());
    if (earlier == nullptr) return;
    Prepend(*earlier);
  }
  // As in InstallSnapshot (Figure 13), keep the later entries only if the log contains the snapshot's last entry.
  if (!repaired_.Matches(base_)) return Replace({base_, {}});
  std::erase_if(repaired_.entries, [this](const Entry& entry) { return entry.index <= base_.index; });
  repaired_.previous = base_;
}

// The log is repaired from its end towards its start. This function adds the earlier entries in `fragment` to the front
// of the part repaired so far. Requires: the two join without a gap or conflict (fragment.LeadsTo(anchor())).
void LogRepair::Prepend(const LogFragment& fragment) {
  const Index end = repaired_.previous ? anchor().index + 1 : anchor().index;
  const auto count = static_cast<std::ptrdiff_t>(end - fragment.entries.front().index);
  repaired_.entries.insert(repaired_.entries.begin(), fragment.entries.begin(), fragment.entries.begin() + count);
  // Intact entries take precedence, because `fragment` may have been found by searching.
  const std::optional<LogPosition> proven = InferPrevious(fragments(), repaired_.entries.front().position());
  repaired_.previous = proven ? proven : fragment.previous;
}

void LogRepair::Replace(LogFragment committed) {
  replaced_ = replaced() + repaired_.entries.size();
  repaired_ = std::move(committed);
}

absl::Status LogRepair::AddEntries(AnchorStatus anchor_status, LogPosition previous, const Entries& entries) {
  RAFTLY_CHECK(!complete(), "a complete log must not be repaired");
  if (entries.empty()) return absl::InvalidArgumentError("it sent no entries");
  const LogPosition last = entries.back().position();
  const bool conflicts = last != anchor() && CannotPrecede(last, anchor());
  // Normally the entries must not start before first(), the index that we asked for. A peer whose log conflicts with
  // ours may start earlier: it sends only committed entries, and its commit index may be lower than first().
  const Index lowest = conflicts ? base_.index + 1 : first();
  if (entries.front().index < lowest || last.index > anchor().index || !IsContinuation(previous, entries))
    return absl::InvalidArgumentError("it sent entries that were not requested");
  if (conflicts && anchor_status != AnchorStatus::kReplaced)
    return absl::InvalidArgumentError("it sent entries that conflict with the entries after them");

  LogFragment fetched = fetched_ && fetched_->last() == previous ? *std::move(fetched_) : LogFragment{previous, {}};
  fetched_.reset();
  fetched.entries.insert(fetched.entries.end(), entries.begin(), entries.end());
  entries_fetched_ += entries.size();
  if (conflicts) {
    Replace(std::move(fetched));
  } else if (last == anchor()) {
    Prepend(fetched);
  } else {
    fetched_ = std::move(fetched);
  }
  UseOwnData();
  return absl::OkStatus();
}

Index LogRepair::FirstWithoutIntactCopy(Index peers_lack_from) const {
  return std::min(std::max({peers_lack_from, LacksFrom(fragments(), anchor().index), first()}), anchor().index);
}

bool LogRepair::UseSearchedEntries(Index peers_lack_from) {
  const LogFragment* found = FindLeadingTo(searched_, anchor());
  if (found == nullptr) return false;
  const Index from = std::max(FirstWithoutIntactCopy(peers_lack_from), found->first().index + 1);
  fetched_.reset();
  Prepend({found->PositionAt(from - 1), Entries(found->Find(from), found->Find(anchor().index) + 1)});
  UseOwnData();
  return true;
}

bool LogRepair::DropSearchedEnd() {
  if (!repaired_.entries.empty() || anchor() <= last_in_log_) return false;
  repaired_ = fragments().back();
  fetched_.reset();
  UseOwnData();
  return true;
}

Index LogRepair::replaced_from() const {
  if (!replaced_) return {};
  const LogFragment& oldest = fragments().front();
  const auto kept = std::find_if(oldest.entries.rbegin(), oldest.entries.rend(),
                                 [this](const Entry& entry) { return repaired_.Matches(entry.position()); });
  if (kept != oldest.entries.rend()) return kept->index + 1;
  if (repaired_.Matches(oldest.first())) return oldest.first().index + 1;
  // If the first files of the log are lost, the conflict may begin anywhere after the snapshot.
  return std::min(oldest.first().index, base_.index) + 1;
}

absl::Status LogRepair::Finish() {
  RAFTLY_CHECK(complete(), "an incomplete log must not be written");
  // Write the repaired log as one new segment file. A flag in its header makes the node delete all older segments when
  // it next opens the log.
  const std::string path = wal::SegmentPath(directory_, base().index + 1);
  const wal::SegmentHeader segment{.sequence = found_.next_sequence, .previous = base(), .discarded_log = true};
  const std::string temporary_path = absl::StrCat(path, std::string(wal::kTemporarySuffix));
  for (const std::string& leftover : found_.obsolete_files) {
    if (!leftover.ends_with(wal::kTemporarySuffix)) continue;
    if (absl::Status status = files_.Remove(leftover); !status.ok()) return status;
  }
  const absl::StatusOr<wal::LogEnd> end = Write(temporary_path, segment);
  absl::Status status = end.status();
  // Segments that lost their header are deleted below. Back them up first if the repaired log may lack some of their
  // entries. Make copies: if we renamed the files and then crashed, the corrupt log could look complete.
  for (const wal::HeaderlessSegment& damaged : found_.headerless) {
    if (!status.ok() || !may_have_forgotten_) break;
    status = files_.ReplaceAtomically(absl::StrCat(damaged.path, ".", segment.sequence, ".damaged"), damaged.bytes);
  }
  // Record the new end before the new segment replaces the old ones. Otherwise a crash would leave acknowledged entries
  // that raft.end does not cover. After a crash between the two steps, Wal::Open renames the segment.
  if (status.ok()) status = files_.SyncDirectory(directory_);
  if (status.ok() && options_.record_log_end) status = wal::LogEndWriter::Open(files_, directory_, *end).status();
  if (status.ok()) status = files_.Rename(temporary_path, path);
  if (status.ok()) status = files_.SyncDirectory(directory_);
  if (absl::IsResourceExhausted(status)) files_.Remove(temporary_path).IgnoreError();
  for (const wal::HeaderlessSegment& damaged : found_.headerless) {
    if (status.ok() && damaged.path != path) status = files_.Remove(damaged.path);
  }
  if (status.ok()) lock_.reset();
  return status;
}

absl::StatusOr<wal::LogEnd> LogRepair::Write(const std::string& path, const wal::SegmentHeader& segment) const {
  if (absl::Status status = files_.Remove(path); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<File>> file = files_.Open(path);
  if (!file.ok()) return file.status();
  const HardState& hard_state = found_.contents.hard_state;
  wal::SegmentWriter log(*std::move(file), options_, wal::SegmentEnd{}, 0);
  wal::EntryOffsetIndex entry_offsets;
  const Entries& entries = repaired_.entries;
  const auto write = [&](absl::Span<const Entry> batch) -> absl::Status {
    const uint64_t bytes = Wal::MaxEncodedSize(std::nullopt, batch) + batch.size() * wal::kMarkerRecordBytes;
    if (absl::Status status = log.Reserve(bytes); !status.ok()) return status;
    for (const Entry& entry : batch) {
      // Without markers between the entries, two damaged places would hide all the entries between them.
      if (&entry != &batch.front()) log.AddMarker();
      if (absl::Status status = log.Append(std::nullopt, {&entry, 1}, entry_offsets); !status.ok()) return status;
    }
    return log.Sync();
  };
  absl::Status begun = log.Reserve(wal::kSegmentRecordBytes + Wal::MaxEncodedSize(hard_state, {}));
  if (begun.ok()) begun = log.Begin(segment, hard_state);
  if (!begun.ok()) return begun;
  for (size_t begin = 0; begin < entries.size();) {
    size_t end = begin;
    for (uint64_t bytes = 0; end < entries.size() && bytes < kBatchBytes; ++end) bytes += entries[end].data.size();
    if (absl::Status status = write(absl::MakeConstSpan(entries).subspan(begin, end - begin)); !status.ok()) {
      return status;
    }
    begin = end;
  }
  if (absl::Status status = log.ReleasePreallocation(); !status.ok()) return status;
  return wal::LogEnd{segment.sequence, log.end(), wal::EncodeSummary(hard_state, repaired_.last())};
}

}  // namespace raftly
