// Reads entries from a log file when they are no longer in memory, and verifies log files that are in use.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "raft/storage/wal/wal.h"
#include "raftly/types.h"

namespace raftly::wal {

// Returns a DataLoss error for a log file that has lost data after it was synced. `what` describes the problem.
absl::Status DurableDataLossError(const std::string& path, const std::string& what);

// Verifies the checksums of about `bytes` bytes of records, beginning with the record at `offset`. Returns the offset
// of the next record, or DataLoss if the file is corrupt, unreadable, too short or missing.
absl::StatusOr<uint64_t> VerifyRecords(FileSystem& files, const WalSegment& segment, uint64_t offset, uint64_t bytes);

class EntryReader {
 public:
  // Collects entries from index `from` on, up to `max_entries` and `max_bytes`. The first entry is collected regardless
  // of its size.
  EntryReader(Index from, size_t max_entries, size_t max_bytes, bool verify_checksums)
      : next_(from), max_entries_(max_entries), max_bytes_(max_bytes), verify_checksums_(verify_checksums) {}

  Index next() const { return next_; }
  bool full() const { return full_; }
  Entries TakeEntries() { return std::move(entries_); }

  // Decodes the log records in `bytes` and collects their entries, stopping before index `end`. The entries share
  // ownership of `bytes`. Requires: `bytes` holds only whole records.
  // Returns DataLoss if a record is corrupt. For the error message, `path` and `offset` locate `bytes` on disk.
  absl::Status ReadEntries(const std::shared_ptr<const std::string>& bytes, Index end, const std::string& path,
                           uint64_t offset);

 private:
  bool Fits(size_t bytes) const { return entries_.empty() || (bytes_ + bytes <= max_bytes_); }

  Index next_;
  const size_t max_entries_;
  const size_t max_bytes_;
  const bool verify_checksums_;
  bool full_ = false;
  Entries entries_;
  size_t bytes_ = 0;
};

}  // namespace raftly::wal
