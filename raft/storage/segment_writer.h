// Writes one segment, that is, one of the files that make up the write-ahead log. wal.cc decides when a new segment
// begins.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "raft/core/types.h"
#include "raft/env/files.h"
#include "raft/storage/entry_offset_index.h"
#include "raft/storage/wal.h"
#include "raft/storage/wal_recovery.h"

namespace raftly::wal {

// Writes one file of the log. Methods that also exist in Wal (wal.h) have the same contract. Not thread-safe, except
// for end() and reserved().
class SegmentWriter {
 public:
  // Continues writing to `file`, which is `size` bytes long. `found` tells where its existing records end. Requires:
  // those records are durable.
  SegmentWriter(std::unique_ptr<File> file, const WalOptions& options, const SegmentEnd& found, uint64_t size)
      : options_(options),
        file_(std::move(file)),
        sealed_(found.sealed),
        durable_(found.end),
        end_(found.end),
        reserved_(size) {}

  // If the file is empty, writes its opening record and syncs it at once. Without that sync, a crash could lose this
  // record but keep later ones, and recovery would report the file as corrupt.
  absl::Status WriteFirstMarker() { return end_ > 0 ? absl::OkStatus() : WriteMarker(); }

  absl::Status Reserve(uint64_t bytes);
  DiskSpace space() const { return space_; }
  // Writes the first records of a new segment. They include the term and vote, so that the node can find them without
  // the older segments.
  absl::Status Begin(const SegmentHeader& segment, const HardState& hard_state);
  // Appends records, and remembers in `entry_offsets` where the entries are.
  absl::Status Append(const std::optional<HardState>& hard_state, absl::Span<const Entry> entries,
                      EntryOffsetIndex& entry_offsets);
  absl::Status Sync();
  // Appends a record which tells recovery that all earlier records were durable. Pass the current term and vote as
  // `repeat` to also write a spare copy of them, in case the earlier copy gets corrupted.
  absl::Status Seal(const HardState* repeat = nullptr);
  // Frees the preallocated space. Requires: all appended records were written by Sync or Seal.
  absl::Status ReleasePreallocation();

  uint64_t end() const { return end_; }            // where the records in the file end
  uint64_t reserved() const { return reserved_; }  // size of the file, including preallocated space
  const absl::Status& status() const { return status_; }
  // Marks the writer as failed: all later operations report the error in `status`.
  absl::Status Fail(absl::Status status);

 private:
  absl::Status CheckSizes(const std::optional<HardState>& hard_state, absl::Span<const Entry> entries) const;
  absl::Status BeginBatch();
  absl::Status WriteMarker(const HardState* repeat = nullptr);
  absl::Status WriteBuffer();
  absl::Status SyncFile();

  const WalOptions options_;
  const std::unique_ptr<File> file_;
  absl::Status status_;  // the first error; all later calls return it
  std::string buffer_;   // records that are not written to the file yet
  bool sealed_;          // true if the file has no new records for Seal() to mark as durable
  DiskSpace space_ = DiskSpace::kAvailable;
  uint64_t durable_;  // everything before this offset is durable
  // The following two fields may be read from any thread.
  std::atomic<uint64_t> end_;
  std::atomic<uint64_t> reserved_;
};

}  // namespace raftly::wal
