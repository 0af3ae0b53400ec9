#include "raft/storage/wal/entry_reader.h"

#include <algorithm>
#include <optional>
#include <variant>

#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly::wal {

absl::Status DurableDataLossError(const std::string& path, const std::string& what) {
  return absl::DataLossError(absl::StrCat(path, ": ", what, ", although it was durable"));
}

absl::StatusOr<uint64_t> VerifyRecords(FileSystem& files, const WalSegment& segment, uint64_t offset, uint64_t bytes) {
  const auto read = [&](uint64_t size) {
    return files.ReadPart(segment.path, offset, std::min(size + kFrameBytes, segment.bytes - offset));
  };
  absl::StatusOr<std::string> records = read(bytes);
  if (records.ok() && records->size() >= kFrameBytes) {
    const uint64_t first_length = GetBigEndian<uint32_t>(*records, 0);
    if (first_length > bytes && first_length <= kMaxRecordBytes) records = read(first_length);
  }
  if (absl::IsNotFound(records.status())) return DurableDataLossError(segment.path, "is missing");
  if (!records.ok()) return records.status();
  uint64_t at = 0;
  for (auto frame = ReadFrame(*records, at); frame && ChecksumMatches(*frame); frame = ReadFrame(*records, at)) {
    at += frame->size;
  }
  if (at == 0) return DurableDataLossError(segment.path, absl::StrCat("has a corrupt record at offset ", offset));
  return offset + at;
}

absl::Status EntryReader::ReadEntries(const std::shared_ptr<const std::string>& bytes, Index end,
                                      const std::string& path, uint64_t offset) {
  const auto corruption_error = [&](uint64_t at) {
    return DurableDataLossError(path, absl::StrCat("has a corrupt record at offset ", offset + at));
  };
  uint64_t at = 0;
  while (at < bytes->size() && next_ < end && !full_) {
    const auto frame = ReadFrame(*bytes, at);
    if (!frame || (verify_checksums_ && !ChecksumMatches(*frame))) return corruption_error(at);
    const auto record = Parse(frame->data);
    if (!record) return corruption_error(at);
    at += frame->size;
    const auto* entry = std::get_if<EntryView>(&*record);
    if (entry == nullptr || entry->index != next_) continue;
    if (!Fits(entry->command.size())) {
      full_ = true;
      break;
    }
    bytes_ += entry->command.size();
    entries_.push_back({entry->index, entry->term, entry->type, Bytes(bytes, entry->command)});
    ++next_;
    full_ = entries_.size() == max_entries_;
  }
  return absl::OkStatus();
}

}  // namespace raftly::wal
