// The write-ahead log of a node: it stores the entries, the term and the vote durably. The log consists of several
// files, called segments: first <data-dir>/raft.wal, then raft-<index>.wal. wal_record.h describes their format.
//
//   auto wal = Wal::Open(files, "data/node1", {});
//   wal->log->Append(hard_state, entries);
//   wal->log->Sync();                         // now votes and acknowledgements may be sent
//
// Not thread-safe. After a failed write or sync, all later calls return the same error, because the kernel may have
// lost the data. A full disk is recoverable if Reserve detects it before anything is written.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "raft/env/files.h"
#include "raftly/advanced/protections.h"
#include "raftly/types.h"

namespace raftly {

struct WalOptions {
  // How much space is preallocated at a time for the log file. Preallocation makes syncs about a third faster.
  uint64_t reserve_bytes = uint64_t{4} << 20;
  // The log tries to keep this much preallocated space free, so that requests in progress can finish on a full disk.
  uint64_t low_water_bytes = uint64_t{4} << 20;
  // Log space that is set aside for commands that delete data, so that they can be logged even when the disk is full.
  uint64_t delete_reserve_bytes = 0;
  // When a log file has reached this size, the log continues in a new one. The old one can be deleted once a snapshot
  // contains its entries.
  uint64_t segment_bytes = uint64_t{16} << 20;
  // A batch of up to this size is synced at the same time as raft.end, which then holds a copy of it (log_end.h). A
  // larger batch takes two syncs in sequence, as does any batch that does not fit into that file.
  uint64_t copy_bytes = UINT64_MAX;
  // The most that a power failure can garble around a write. Most disks have physical sectors of this size.
  uint64_t sector_bytes = 4096;
  // The next seven fields enable safety measures. Only lab experiments turn them off, to show what goes wrong.
  bool verify_checksums = true;
  bool truncate_torn_tail = true;
  bool sync_failure_is_fatal = true;
  bool preallocate_log = true;
  bool record_log_end = true;
  bool batch_copy = true;
  bool distrust_searched_records = true;
  bool sync = true;  // if false, Sync writes the records but does not make them durable
  // If true, Open() returns DataLoss for a missing log instead of creating one. Set it if the node is known to have had
  // a log in this directory.
  bool must_exist = false;
};

// Returns `options` with the switches that `protections` has for the log.
inline WalOptions WithProtections(WalOptions options, const Protections& protections) {
  options.verify_checksums = protections.verify_checksums;
  options.truncate_torn_tail = protections.truncate_torn_tail;
  options.sync_failure_is_fatal = protections.sync_failure_is_fatal;
  options.preallocate_log = protections.preallocate_log;
  options.record_log_end = protections.record_log_end;
  options.batch_copy = protections.batch_copy;
  options.distrust_searched_records = protections.distrust_searched_records;
  options.sync = protections.sync_before_send;
  return options;
}

// An interrupted write at the end of the log, which Wal::Open removes. It was never acknowledged, provided that both
// records of raft.end are intact (log_end.h).
struct TornTail {
  uint64_t offset = 0;  // where the interrupted write begins
  // Length of the partly written data. Trailing zeros are not counted, because they look the same as unused file space.
  uint64_t bytes = 0;
};

struct WalStats {
  uint64_t end = 0;       // total size of the log's records, in bytes
  uint64_t reserved = 0;  // total size of the files, including preallocated space
  uint64_t segments = 1;
};

// One file of the log. Its first `bytes` bytes are complete records, which never change.
struct WalSegment {
  uint64_t sequence = 0;
  std::string path;
  uint64_t bytes = 0;
};

// A file of the log that another program has deleted, replaced or shortened.
struct LostLogFile {
  absl::Status why;
  // For a segment: the index to pass to Wal::CompactTo, once a snapshot covers it. Not set for raft.end.
  std::optional<Index> through;
};

class Wal {
 public:
  struct OpenResult;
  // Opens the log in a directory, which is created if necessary and then locked. Reads all entries, and removes an
  // interrupted write at the end. Returns DataLoss if durable records are corrupt or missing, or FailedPrecondition if
  // another process has locked the directory. A full disk is an error (ResourceExhausted) only if raft.end is missing
  // or too short, because nothing may be acknowledged without it.
  static absl::StatusOr<OpenResult> Open(FileSystem& files, const std::string& directory, WalOptions options);

  virtual ~Wal() = default;

  // Preallocates disk space for `bytes` of new records. Returns ResourceExhausted and changes nothing if they do not
  // fit. If possible, also preallocates extra space for use when the disk fills up. WalOptions sets the amount:
  // low_water_bytes + delete_reserve_bytes.
  virtual absl::Status Reserve(uint64_t bytes) = 0;
  // Tells how much preallocated space was left after the last call of Reserve. The thresholds are in WalOptions.
  // - kNone (full): less than low_water_bytes.
  // - kAvailable: at least low_water_bytes + delete_reserve_bytes.
  // - kReserve (nearly full): anything in between.
  virtual DiskSpace space() const = 0;
  // Returns an upper bound for the size of these records on disk. Pass it to Reserve before appending them.
  static uint64_t MaxEncodedSize(const std::optional<HardState>& hard_state, absl::Span<const Entry> entries);

  // Appends records, which are durable only after Sync. Call Reserve first. An entry with an existing index overwrites
  // that entry and truncates the log after it. Entries must not leave a gap.
  virtual absl::Status Append(const std::optional<HardState>& hard_state, absl::Span<const Entry> entries) = 0;
  // Makes all appended records durable, and records the log's new end in raft.end (log_end.h). From then on,
  // recovery can prove that the records were durable, and never mistakes damage to them for an interrupted write.
  virtual absl::Status Sync() = 0;
  // Durably discards the whole log, because a snapshot replaces it (Raft paper, Figure 13, rule 7). That snapshot must
  // already be durable and end at `base`. The log then continues after `base`.
  // Returns ResourceExhausted if the disk has no room for a new log file, even after deleting old files. In that case,
  // the caller may try again.
  virtual absl::Status ResetTo(LogPosition base) = 0;
  // Deletes the log files that have no entries after the given index. Requires a durable snapshot that covers the
  // index.
  virtual absl::Status CompactTo(Index through) = 0;
  // Reads entries from index `from` on, up to `max_entries` and `max_bytes`. The first entry may exceed `max_bytes`.
  // Errors:
  //   NotFound: the log files do not contain `from`.
  //   DataLoss: a log file is corrupt. `corrupt_segment` receives that file's sequence number.
  virtual absl::StatusOr<Entries> Read(Index from, size_t max_entries, size_t max_bytes, uint64_t* corrupt_segment) = 0;
  absl::StatusOr<Entries> Read(Index from, size_t max_entries, size_t max_bytes) {
    return Read(from, max_entries, max_bytes, nullptr);
  }
  virtual std::vector<WalSegment> Segments() const = 0;
  // Prepares the deletion of the corrupt log file with the number `sequence`. Returns the index to pass to CompactTo(),
  // which deletes the file. Returns nullopt if the file is no longer part of the log.
  // If the corrupt file is still being written, the next Reserve() starts a new file. If that is not possible yet, a
  // later Reserve() tries again.
  virtual std::optional<Index> RetireSegment(uint64_t sequence) = 0;
  // Returns an error if the log's directory is no longer at its path, or is no longer writable.
  virtual absl::Status CheckDirectory() const = 0;
  // Checks that a restart would find the directory and all files, and returns the files that were lost since the last
  // call. Replaces a lost raft.end, and continues in a new segment if the current one is lost. After an error, nothing
  // more may be acknowledged. Requires: all appended records are durable.
  virtual absl::StatusOr<std::vector<LostLogFile>> CheckFiles() = 0;
  // Syncs and closes the log. No other method may be called afterwards. Frees the unused preallocated space, unless the
  // disk is full or nearly full: the node might then not get that space back after a restart.
  virtual absl::Status Close() = 0;

  // Returns how much disk space the log uses. May be called from any thread.
  virtual WalStats stats() const = 0;
};

struct Wal::OpenResult {
  std::unique_ptr<Wal> log;
  HardState hard_state;
  LogPosition base;  // position before the first entry
  Entries entries;
  std::optional<TornTail> torn_tail;
  // DataLoss if raft.end was missing or damaged. The log has kept all its intact entries, and the file is whole again.
  absl::Status end_damage;
  // True if the file system needs free space even to overwrite a file. A full disk then fails the log.
  bool copies_on_write = false;
};

}  // namespace raftly
