#include "raft/storage/wal/log_end.h"

#include <string_view>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "base/checksum.h"

namespace raftly::wal {
namespace {

// A record fills the first disk sector of its slot, so a disk writes it completely or not at all. The rest of the slot
// keeps the two records in different pages.
constexpr size_t kLogEndBytes = 512;
constexpr size_t kLogEndFieldBytes = kLogEndBytes - sizeof(uint32_t);

std::string EncodeLogEnd(const LogEnd& end) {
  std::string fields;
  PutBigEndian(fields, end.sequence);
  PutBigEndian(fields, end.offset);
  // The summary always fits if node ids are valid (node_id.h). Without it, recovery still notices all damage, but the
  // node may have to give up its vote.
  if (fields.size() + end.summary.size() <= kLogEndFieldBytes) fields += end.summary;
  fields.resize(kLogEndFieldBytes);
  std::string bytes;
  PutBigEndian(bytes, Checksum(fields));
  bytes += fields;
  bytes.resize(kLogEndSlotBytes);
  return bytes;
}

std::optional<LogEnd> DecodeLogEnd(std::string_view slot) {
  if (slot.size() < kLogEndBytes) return std::nullopt;
  const std::string_view fields = slot.substr(sizeof(uint32_t), kLogEndFieldBytes);
  if (GetBigEndian<uint32_t>(slot, 0) != Checksum(fields)) return std::nullopt;
  return LogEnd{.sequence = GetBigEndian<uint64_t>(fields, 0),
                .offset = GetBigEndian<uint64_t>(fields, 8),
                .summary = std::string(fields.substr(16))};
}

bool IsLater(const LogEnd& a, const LogEnd& b) {
  return std::tie(a.sequence, a.offset) > std::tie(b.sequence, b.offset);
}

}  // namespace

std::string LogEndPath(const std::string& directory) { return directory + "/raft.end"; }

absl::StatusOr<RecordedEnd> ReadLogEnd(FileSystem& files, const std::string& directory) {
  const std::string path = LogEndPath(directory);
  RecordedEnd found;
  for (const int slot : {0, 1}) {
    const absl::StatusOr<std::string> bytes = files.ReadPart(path, slot * kLogEndSlotBytes, kLogEndSlotBytes);
    if (absl::IsNotFound(bytes.status())) return RecordedEnd{.damage = absl::DataLossError(path + ": is missing")};
    if (!bytes.ok() && !absl::IsDataLoss(bytes.status())) return bytes.status();
    std::optional<LogEnd> end = DecodeLogEnd(bytes.value_or(""));
    // Damage to the rest of the slot is reported too, but leaves the record usable.
    if (!end || *bytes != EncodeLogEnd(*end)) {
      const char* what = found.damage.ok() ? ": one of its two records is corrupt" : ": both its records are corrupt";
      found.damage = absl::DataLossError(absl::StrCat(path, what));
    }
    if (end && (!found.newest || IsLater(*end, *found.newest))) {
      found.newest = std::move(end);
      found.slot = slot;
    }
  }
  return found;
}

absl::StatusOr<LogEndWriter> LogEndWriter::Open(FileSystem& files, const std::string& directory, const LogEnd& end) {
  const std::string path = LogEndPath(directory);
  const absl::StatusOr<RecordedEnd> found = ReadLogEnd(files, directory);
  if (!found.ok()) return found.status();
  if (!found->damage.ok()) {
    // Prefer a new file, because the damaged one may lie on a bad sector.
    const absl::Status replaced = files.ReplaceAtomically(path, EncodeLogEnd(end) + EncodeLogEnd(end));
    // On a full disk, a damaged file can still be overwritten if it has its full size.
    const bool has_both_slots = !files.ReadPart(path, 2 * kLogEndSlotBytes - 1, 1).value_or("").empty();
    if (!replaced.ok() && !(absl::IsResourceExhausted(replaced) && has_both_slots)) return replaced;
  }
  absl::StatusOr<std::unique_ptr<File>> file = files.Open(path);
  if (!file.ok()) return file.status();
  LogEndWriter writer(*std::move(file), found->slot);
  absl::Status status = writer.Write(end);
  if (status.ok()) status = writer.Write(end);
  if (!status.ok()) return status;
  return writer;
}

absl::Status LogEndWriter::Write(const LogEnd& end) {
  newest_slot_ = 1 - newest_slot_;
  const absl::Status status = file_->WriteAt(newest_slot_ * kLogEndSlotBytes, EncodeLogEnd(end));
  return status.ok() ? file_->Sync() : status;
}

}  // namespace raftly::wal
