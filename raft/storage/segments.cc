#include "raft/storage/segments.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace raftly::wal {
namespace {

constexpr std::string_view kFirst = "raft.wal";
constexpr std::string_view kPrefix = "raft-";
constexpr std::string_view kSuffix = ".wal";
constexpr size_t kDigits = 20;

bool IsIndexedSegment(std::string_view name) {
  if (name.size() != kPrefix.size() + kDigits + kSuffix.size()) return false;
  if (!name.starts_with(kPrefix) || !name.ends_with(kSuffix)) return false;
  const std::string_view digits = name.substr(kPrefix.size(), kDigits);
  return std::all_of(digits.begin(), digits.end(), [](char c) { return c >= '0' && c <= '9'; });
}

bool IsTemporary(std::string_view name) {
  if (!name.ends_with(kTemporarySuffix)) return false;
  const std::string_view final_name = name.substr(0, name.size() - kTemporarySuffix.size());
  return final_name == kFirst || IsIndexedSegment(final_name);
}

struct SegmentFile {
  std::string path;
  SegmentHeader header;  // left at its defaults for the log's initial file (raft.wal), which has no header
};

// Size of the two records at the start of a segment file.
constexpr uint64_t kHeaderBytes = kMarkerRecordBytes + kSegmentRecordBytes;

absl::Status CorruptionError(const std::string& path, std::string_view what) {
  return absl::DataLossError(absl::StrCat(path, ": ", std::string(what)));
}

// Returns the log's segments in order, and adds temporary files to `found.obsolete_files`.
absl::StatusOr<std::vector<SegmentFile>> ListSegments(FileSystem& files, const std::string& directory,
                                                      RecoveredLog& found) {
  const auto names = files.List(directory);
  if (!names.ok()) return names.status();
  std::vector<SegmentFile> segments;
  for (const std::string& name : *names) {
    std::string path = absl::StrCat(directory, "/", name);
    if (IsTemporary(name)) found.obsolete_files.push_back(path);
    if (name != kFirst && !IsIndexedSegment(name)) continue;
    SegmentFile file{std::move(path), {}};
    if (name != kFirst) {
      const auto beginning = files.ReadPart(file.path, 0, kHeaderBytes);
      if (!beginning.ok()) return beginning.status();
      // A segment file is renamed to its final name only after its header is durable. An unreadable header therefore
      // means corruption, not an interrupted write.
      const auto header = ReadSegmentHeader(*beginning);
      if (!header) return CorruptionError(file.path, "its first records are corrupt, although they were durable");
      file.header = *header;
      if (SegmentPath(directory, header->previous.index + 1) != file.path) {
        return CorruptionError(file.path, absl::StrCat("contains the log from index ", header->previous.index.value + 1,
                                                       " on, so its file name is wrong"));
      }
    }
    segments.push_back(std::move(file));
  }
  std::sort(segments.begin(), segments.end(),
            [](const SegmentFile& a, const SegmentFile& b) { return a.header.sequence < b.header.sequence; });
  return segments;
}

// Moves the files before the newest one with `discarded_log` set from `files` to `found.obsolete_files`. Such files
// remain after a log repair, or if the node crashed while it was replacing its whole log with a snapshot.
void SkipDiscardedSegments(std::vector<SegmentFile>& files, RecoveredLog& found) {
  const auto last_reset =
      std::find_if(files.rbegin(), files.rend(), [](const SegmentFile& file) { return file.header.discarded_log; });
  if (last_reset == files.rend()) return;
  const auto first = std::prev(last_reset.base());
  for (auto file = files.begin(); file != first; ++file) found.obsolete_files.push_back(file->path);
  files.erase(files.begin(), first);
}

}  // namespace

std::string FirstSegmentPath(const std::string& directory) { return absl::StrCat(directory, "/", std::string(kFirst)); }

std::string SegmentPath(const std::string& directory, Index first) {
  return absl::StrFormat("%s/%s%020d%s", directory, std::string(kPrefix), first.value, std::string(kSuffix));
}

absl::StatusOr<RecoveredLog> RecoverLog(FileSystem& files, const std::string& directory, const WalOptions& options,
                                        OnCorruption on_corruption) {
  RecoveredLog found;
  auto segments = ListSegments(files, directory, found);
  if (!segments.ok()) return segments.status();
  found.exists = !segments->empty();
  if (!found.exists) segments->push_back({FirstSegmentPath(directory), {}});
  SkipDiscardedSegments(*segments, found);
  found.contents.base = segments->front().header.previous;
  for (size_t i = 0; i < segments->size(); ++i) {
    const SegmentFile& file = (*segments)[i];
    if (!found.contents.MayEndAt(file.header.previous) ||
        (i > 0 && file.header.sequence == (*segments)[i - 1].header.sequence)) {
      return CorruptionError(
          file.path,
          absl::StrCat("follows index ", file.header.previous.index.value, " of term ", file.header.previous.term.value,
                       ", but the previous segment ends at index ", found.contents.last().index.value, " of term ",
                       found.contents.last().term.value, ": a segment between them is missing"));
    }
    const bool last = i + 1 == segments->size();
    absl::StatusOr<std::string> bytes = found.exists ? files.Read(file.path) : std::string();
    if (!bytes.ok()) return bytes.status();
    found.contents.entry_offsets.StartSegment(file.header.sequence);
    auto recovery = Recover(*bytes, file.path, options, last, found.contents, on_corruption);
    if (!recovery.ok()) return recovery.status();
    found.segments.push_back(
        {file.path, file.header.sequence, found.contents.last().index, bytes->size(), *std::move(recovery)});
    if (last) found.last_bytes = *std::move(bytes);
  }
  const RecoveredSegment& last = found.segments.back();
  if (options.must_exist && found.segments.size() == 1 && last.recovery.end == 0) {
    return CorruptionError(last.path,
                           absl::StrCat("is ", found.exists ? "empty" : "missing",
                                        ", but the identity file shows that there was a log: its votes and entries "
                                        "are lost"));
  }
  return found;
}

}  // namespace raftly::wal
