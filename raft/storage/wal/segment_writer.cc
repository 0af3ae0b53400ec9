#include "raft/storage/wal/segment_writer.h"

#include <initializer_list>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/storage/wal/wal_record.h"
#include "raftly/advanced/check.h"

namespace raftly::wal {
namespace {

// The write buffer is freed after use if it is larger than this.
constexpr size_t kMaxRetainedBufferBytes = size_t{4} << 20;

// Writes `hard_state` as up to three records, which must stay in this order:
// 1. Whether the node may vote.
// 2. The log's owner (node and data directory). If this came first, a crash between the two records could give a new
//    owner the previous owner's right to vote.
// 3. The term and vote. When recovery finds this record after a corrupt range, it assumes it has read 1 and 2 as well.
void AppendHardState(std::string& out, const HardState& hard_state) {
  AppendMayVote(out, hard_state.may_vote);
  if (!hard_state.owner.node.empty()) AppendOwner(out, hard_state.owner);
  AppendState(out, hard_state);
}

uint64_t RoundUp(uint64_t n, uint64_t step) { return step == 0 ? n : (n + step - 1) / step * step; }

}  // namespace

std::string EncodeSummary(const HardState& hard_state, LogPosition last) {
  std::string records;
  AppendHardState(records, hard_state);
  AppendLastPosition(records, last);
  return records;
}

absl::Status SegmentWriter::Reserve(uint64_t bytes) {
  if (!status_.ok() || !options_.preallocate_log) return status_;
  const uint64_t reserved = reserved_;
  const uint64_t need = end_ + buffer_.size() + bytes;
  const uint64_t with_low_water = need + options_.low_water_bytes;
  const uint64_t delete_reserve = options_.delete_reserve_bytes;
  const uint64_t want = with_low_water + delete_reserve;
  const auto left = [&](uint64_t size) {
    return want <= size ? DiskSpace::kAvailable : with_low_water <= size ? DiskSpace::kReserve : DiskSpace::kNone;
  };
  space_ = left(reserved);
  if (space_ == DiskSpace::kAvailable) return absl::OkStatus();
  absl::Status full;
  for (const uint64_t size :
       {reserved + RoundUp(want - reserved, options_.reserve_bytes), want, with_low_water + delete_reserve / 2,
        with_low_water + delete_reserve / 4, with_low_water, need}) {
    if (size <= reserved) break;
    absl::Status status = file_->Reserve(reserved, size);
    if (status.ok()) {
      reserved_ = size;
      space_ = left(size);
      return absl::OkStatus();
    }
    if (!absl::IsResourceExhausted(status)) return Fail(status);
    full = std::move(status);
  }
  return need <= reserved ? absl::OkStatus() : full;
}

absl::Status SegmentWriter::Begin(const SegmentHeader& segment, const HardState& hard_state) {
  // Unlike WriteFirstMarker(), do not sync the first record separately. This file has a temporary name until after the
  // sync below, so a crash cannot leave a half-written file in the log.
  AppendMarker(buffer_, {.offset = 0, .synced_to = 0});
  AppendSegmentHeader(buffer_, segment);
  AppendHardState(buffer_, hard_state);
  if (absl::Status status = WriteBuffer(); !status.ok()) return status;
  return options_.sync ? SyncFile() : absl::OkStatus();
}

absl::Status SegmentWriter::Append(const std::optional<HardState>& hard_state, absl::Span<const Entry> entries,
                                   EntryOffsetIndex& entry_offsets) {
  if (!status_.ok()) return status_;
  if (!hard_state && entries.empty()) return absl::OkStatus();
  if (absl::Status status = CheckSizes(hard_state, entries); !status.ok()) return status;
  if (buffer_.empty()) {
    if (absl::Status status = BeginBatch(); !status.ok()) return status;
  }
  if (hard_state) AppendHardState(buffer_, *hard_state);
  for (const Entry& entry : entries) {
    entry_offsets.Add(entry.index, end_ + buffer_.size());
    AppendEntry(buffer_, entry);
  }
  return absl::OkStatus();
}

// Rejects records larger than kMaxRecordBytes, because recovery would treat them as corrupt.
absl::Status SegmentWriter::CheckSizes(const std::optional<HardState>& hard_state,
                                       absl::Span<const Entry> entries) const {
  if (hard_state && hard_state->voted_for.size() > kMaxRecordBytes - kStateBytes) {
    return absl::InvalidArgumentError("the id of the voted-for node is too long for the log");
  }
  for (const Entry& entry : entries) {
    if (entry.data.size() <= kMaxRecordBytes - kEntryBytes) continue;
    return absl::InvalidArgumentError(absl::StrCat("entry ", entry.index.value, " is too long for the log"));
  }
  return absl::OkStatus();
}

absl::Status SegmentWriter::BeginBatch() {
  if (absl::Status status = WriteFirstMarker(); !status.ok()) return status;
  AppendMarker(buffer_, {.offset = end_, .synced_to = durable_});
  return absl::OkStatus();
}

void SegmentWriter::AddMarker() {
  const uint64_t offset = end_ + buffer_.size();
  AppendMarker(buffer_, {.offset = offset, .synced_to = offset});
}

absl::Status SegmentWriter::BeginSync() { return status_.ok() && !buffer_.empty() ? WriteBuffer() : status_; }

absl::Status SegmentWriter::FinishSync() {
  if (!status_.ok() || durable_ == end_) return status_;
  // Syncing can be turned off to demonstrate how a crash then silently loses data.
  return options_.sync ? SyncFile() : absl::OkStatus();
}

absl::Status SegmentWriter::ReleasePreallocation() {
  if (!status_.ok()) return status_;
  RAFTLY_CHECK(buffer_.empty(), "preallocated space must not be released before the last batch is written");
  if (reserved_ == end_) return absl::OkStatus();
  if (absl::Status status = file_->Truncate(end_); !status.ok()) return Fail(status);
  reserved_ = end_.load();
  return options_.sync ? SyncFile() : absl::OkStatus();
}

absl::Status SegmentWriter::WriteFirstMarker() {
  if (end_ > 0) return absl::OkStatus();
  if (reserved_ < kMarkerRecordBytes) {
    absl::Status status = file_->Reserve(reserved_, kMarkerRecordBytes);
    if (absl::IsResourceExhausted(status)) return status;
    if (!status.ok()) return Fail(status);
    reserved_ = kMarkerRecordBytes;
  }
  AppendMarker(buffer_, {.offset = 0, .synced_to = 0});
  if (absl::Status status = WriteBuffer(); !status.ok()) return status;
  return SyncFile();
}

absl::Status SegmentWriter::WriteBuffer() {
  if (absl::Status status = file_->WriteAt(end_, buffer_); !status.ok()) return Fail(status);
  end_ += buffer_.size();
  if (reserved_ < end_) reserved_ = end_.load();
  buffer_.clear();
  if (buffer_.capacity() > kMaxRetainedBufferBytes) buffer_ = std::string();
  return absl::OkStatus();
}

absl::Status SegmentWriter::SyncFile() {
  absl::Status status = file_->Sync();
  if (!status.ok() && !options_.sync_failure_is_fatal) status = file_->Sync();
  if (!status.ok()) return Fail(status);
  durable_ = end_;
  durable_size_ = reserved_;
  return absl::OkStatus();
}

// Makes all later calls return this error. After a failed sync, the kernel may drop the data and still report success
// for the next sync (known as fsyncgate, 2018).
absl::Status SegmentWriter::Fail(const absl::Status& status) {
  status_ = PermanentError(status);
  return status_;
}

}  // namespace raftly::wal
