#include "raft/storage/log_repair.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/core/check.h"
#include "raft/storage/entry_offset_index.h"
#include "raft/storage/segment_writer.h"

namespace raftly {
namespace {

// A repaired log is written in parts of about this size, with one sync for each.
constexpr uint64_t kBatchBytes = uint64_t{8} << 20;

std::string FormatLocation(const wal::CorruptRange& corrupt_range) {
  return absl::StrCat(corrupt_range.path, ": record ", corrupt_range.record, " at offset ", corrupt_range.offset);
}

// Whether these entries may follow `previous` in a log: without gaps or decreasing terms, and with valid terms and
// types.
bool IsContinuation(LogPosition previous, const Entries& entries) {
  for (const Entry& entry : entries) {
    if (entry.index != previous.index + 1 || entry.term < previous.term || !entry.term) return false;
    const auto type = static_cast<int32_t>(entry.type);
    if (entry.term > kMaxTerm || type < 0 || type > UINT8_MAX) return false;
    previous = entry.position();
  }
  return true;
}

}  // namespace

absl::StatusOr<std::unique_ptr<LogRepair>> LogRepair::Open(FileSystem& files, const std::string& directory,
                                                           WalOptions options) {
  absl::StatusOr<std::unique_ptr<FileLock>> lock = files.Lock(directory + "/raft.lock");
  if (!lock.ok()) return lock.status();
  absl::StatusOr<wal::RecoveredLog> found = Find(files, directory, options);
  if (!found.ok()) return found.status();
  return std::unique_ptr<LogRepair>(new LogRepair(files, directory, options, *std::move(lock), *std::move(found)));
}

absl::StatusOr<std::string> LogRepair::Inspect(FileSystem& files, const std::string& directory) {
  absl::StatusOr<wal::RecoveredLog> found = Find(files, directory, {});
  if (!found.ok()) return found.status();
  return LogRepair(files, directory, {}, nullptr, *std::move(found)).Describe();
}

absl::StatusOr<wal::RecoveredLog> LogRepair::Find(FileSystem& files, const std::string& directory,
                                                  const WalOptions& options) {
  absl::StatusOr<wal::RecoveredLog> found = wal::RecoverLog(files, directory, options, wal::OnCorruption::kCollect);
  if (!found.ok() || found->contents.corrupt_ranges.empty()) return found;
  const wal::WalContents& contents = found->contents;
  const auto reject = [&](const char* why) {
    return absl::DataLossError(absl::StrCat(FormatLocation(contents.corrupt_ranges.back()), " is corrupt, and ", why));
  };
  if (!contents.has_hard_state) return reject("no later record contains the term and vote: the last vote may be lost");
  if (!contents.follows_base && contents.entries.empty()) {
    return reject("no entry follows it: acknowledged entries may be lost");
  }
  return found;
}

LogRepair::LogRepair(FileSystem& files, std::string directory, WalOptions options, std::unique_ptr<FileLock> lock,
                     wal::RecoveredLog found)
    : files_(files),
      directory_(std::move(directory)),
      options_(options),
      lock_(std::move(lock)),
      found_(std::move(found)),
      first_(last_before().index + 1),
      complete_(found_.contents.follows_base) {
  if (!complete_) first_ = std::min(first_, anchor().index);
}

LogPosition LogRepair::last_before() const {
  return entries_before().empty() ? base() : entries_before().back().position();
}

std::string LogRepair::Describe() const {
  std::string text;
  for (const wal::CorruptRange& corrupt_range : corrupt_ranges()) {
    absl::StrAppend(&text, text.empty() ? "" : ", and ", FormatLocation(corrupt_range),
                    " is corrupt, although it was durable");
  }
  if (complete_) return text;
  if (first_ == anchor().index) {
    return absl::StrCat(text, "; it may have replaced entries before index ", first_.value);
  }
  return absl::StrCat(text, "; missing entries: index ", first_.value, " to ", anchor().index.value - 1);
}

void LogRepair::StartFromSnapshot(LogPosition snapshot) {
  wal::WalContents& contents = found_.contents;
  if (complete_) return;
  const bool covers_anchor = snapshot.index >= anchor().index;
  if (!covers_anchor && snapshot.index < first_) return;  // the snapshot ends before the gap in our log
  // The anchor is the first intact entry after the gap in our log. A snapshot that covers it completes the repair. As
  // in InstallSnapshot (Figure 13), keep the later entries only if our log contains the snapshot's last entry.
  if (covers_anchor) {
    Entries& entries_after = contents.entries;
    const uint64_t covered = snapshot.index - anchor().index + 1;
    const bool follows = covered <= entries_after.size() && entries_after[covered - 1].term == snapshot.term;
    if (!follows) {
      replaced_from_ = base().index + 1;
      replaced_ = entries_after.size();
    }
    entries_after.erase(entries_after.begin(),
                        follows ? entries_after.begin() + static_cast<std::ptrdiff_t>(covered) : entries_after.end());
    complete_ = contents.follows_base = true;
  }
  // Our entries before the gap in the log are discarded below without being compared with a peer's. So do not count
  // them as matching.
  match_index_ = std::min(match_index_, base().index);
  contents.entries_before.clear();
  contents.base = snapshot;
  first_ = snapshot.index + 1;
}

absl::Status LogRepair::AddEntries(AnchorStatus anchor_status, LogPosition previous, const Entries& entries) {
  RAFTLY_CHECK(!complete_, "a complete log must not be repaired");
  const Index end = anchor_status == AnchorStatus::kReplaced ? anchor().index + 1 : anchor().index;
  const Index last = entries.empty() ? previous.index : entries.back().index;
  if (previous.index + 1 != first_ || last >= end || !IsContinuation(previous, entries)) {
    return absl::InvalidArgumentError("it sent entries that were not requested");
  }
  if (anchor_status == AnchorStatus::kHeld && !entries.empty() && entries.back().term > anchor().term) {
    return absl::InvalidArgumentError("it sent entries with a later term than the entry after them");
  }
  Entries& entries_before = found_.contents.entries_before;
  const uint64_t kept = previous.index - base().index;
  const Term ours = kept == 0 ? base().term : entries_before[kept - 1].term;
  if (previous.term != ours) {
    // Our log and the peer's already differ before the fetched entries, so ours is stale there. Fetch again from an
    // earlier index, if there is one.
    if (kept == 0) return absl::InvalidArgumentError("its log differs from ours at the beginning of our log");
    const Index back{std::min(step_.value, kept)};
    first_ = Index{first_.value - back.value};
    step_ = Index{2 * step_.value};
    return absl::OkStatus();
  }
  if (last + 1 < end && entries.empty()) return absl::InvalidArgumentError("it sent no entries");
  match_index_ = std::min(match_index_, previous.index);
  entries_before.resize(kept);
  entries_before.insert(entries_before.end(), entries.begin(), entries.end());
  entries_fetched_ += entries.size();
  first_ = last + 1;
  if (first_ != end) return absl::OkStatus();
  Entries& entries_after = found_.contents.entries;
  if (anchor_status == AnchorStatus::kHeld) {
    entries_before.insert(entries_before.end(), entries_after.begin(), entries_after.end());
  } else {
    replaced_from_ = match_index_ + 1;
    replaced_ = entries_after.size();
  }
  entries_after = std::exchange(entries_before, {});
  complete_ = found_.contents.follows_base = true;
  return absl::OkStatus();
}

absl::Status LogRepair::Finish() {
  RAFTLY_CHECK(complete_, "an incomplete log must not be written");
  // Write the repaired log as one new segment file. A flag in its header makes the node delete all older segments when
  // it next opens the log.
  const std::string path = wal::SegmentPath(directory_, base().index + 1);
  const wal::SegmentHeader segment{
      .sequence = found_.segments.back().sequence + 1, .previous = base(), .discarded_log = true};
  const std::string temporary_path = absl::StrCat(path, std::string(wal::kTemporarySuffix));
  absl::Status status = Write(temporary_path, segment);
  if (status.ok()) status = files_.Rename(temporary_path, path);
  if (status.ok()) status = files_.SyncDirectory(directory_);
  if (absl::IsResourceExhausted(status)) files_.Remove(temporary_path).IgnoreError();
  if (status.ok()) lock_.reset();
  return status;
}

absl::Status LogRepair::Write(const std::string& path, const wal::SegmentHeader& segment) const {
  if (absl::Status status = files_.Remove(path); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<File>> file = files_.Open(path);
  if (!file.ok()) return file.status();
  const HardState& hard_state = found_.contents.hard_state;
  wal::SegmentWriter log(*std::move(file), options_, wal::SegmentEnd{}, 0);
  wal::EntryOffsetIndex entry_offsets;
  const Entries& entries = entries_after();
  const auto write = [&](absl::Span<const Entry> batch) -> absl::Status {
    if (absl::Status status = log.Reserve(Wal::MaxEncodedSize(std::nullopt, batch)); !status.ok()) return status;
    if (absl::Status status = log.Append(std::nullopt, batch, entry_offsets); !status.ok()) return status;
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
  if (absl::Status status = log.Seal(&hard_state); !status.ok()) return status;
  return log.ReleasePreallocation();
}

}  // namespace raftly
