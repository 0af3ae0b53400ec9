// Repairs a log that has become partly unreadable, with entries and snapshots from peers (Protocol-Aware Recovery,
// FAST'18). Raft's safety properties show that the result is correct:
//
// Log Matching (§5.3). Take the first intact entry after the corrupt part. If a peer's log contains the same entry, it
// also contains exactly the entries that our log had before it. So no entry is lost that this node has acknowledged.
//
// Leader Completeness (§5.4). If a peer has committed a different entry at the same index, then our entry and all later
// ones were never committed and never will be. The peer's entries replace them.
//
// A snapshot that contains the corrupt part replaces all entries up to its last one (Figure 13, rules 6 and 7).
//
// Peers cannot restore this node's term and vote, so a repair needs an intact record of them after the corrupt part.
//
// All cases (tests/storage/log_repair_test.cc and tests/node/repair_test.cc test each of them):
//
//   what the node finds when it starts                     what it does
//   -----------------------------------------------------  ------------------------------------------------------------
//   an interrupted write at the end of the log             removes it: it was never acknowledged
//   a corrupt part; an entry, term and vote after it       repairs it from any peer that has that entry
//   ... and a snapshot on this node covers that part       repairs it from the snapshot
//   ... and a peer has committed another entry there       takes the peer's entries, and discards its own from there on
//   ... and a peer has compacted the missing entries       loads the peer's snapshot, then starts again
//   ... and the node knows of no other cluster member      gives up: there is no peer to ask
//   ... and a peer cannot be reached                       tries again; meanwhile it neither votes nor accepts entries
//   ... and for a minute all peers lack that entry         gives up (the minute lets a lagging peer catch up)
//   a corrupt part; no term and vote after it              gives up: a vote may be lost
//   a corrupt part; no entry after it                      gives up: acknowledged entries may be lost
//   a file that does not begin like a log file             gives up: another program wrote it
//   a corrupt segment header, or a missing segment         gives up: nothing shows what the segment contained
//   a valid checksum, but invalid contents                 gives up: the disk is not the cause
//   a corrupt snapshot; an older one connects to the log   loads the older one
//   a corrupt snapshot; no other connects to the log       loads a peer's snapshot, or gives up as described above
//
// "Gives up" means that the node stops with a DataLoss error. An operator must then replace its data
// (server/admin/remedy.h).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/core/messages.h"
#include "raft/core/types.h"
#include "raft/env/files.h"
#include "raft/storage/segments.h"
#include "raft/storage/wal.h"

namespace raftly {

class LogRepair {
 public:
  // Opens a log that Wal::Open has rejected with DataLoss. Locks the directory and reads the log, but changes nothing.
  // Returns DataLoss if peers cannot repair the log.
  static absl::StatusOr<std::unique_ptr<LogRepair>> Open(FileSystem& files, const std::string& directory,
                                                         WalOptions options);

  // Describes which records of the log in `directory` are corrupt and which entries are missing. Does not lock the
  // directory.
  static absl::StatusOr<std::string> Inspect(FileSystem& files, const std::string& directory);

  const std::vector<wal::CorruptRange>& corrupt_ranges() const { return found_.contents.corrupt_ranges; }
  LogPosition base() const { return found_.contents.base; }
  // Returns a readable description of the corrupt records and the missing entries.
  std::string Describe() const;

  // Whether the log has all its entries again. If not, it has a gap: first() is the first missing index, and anchor()
  // is the first intact entry after the gap.
  bool complete() const { return complete_; }
  Index first() const { return first_; }
  LogPosition anchor() const { return found_.contents.entries.front().position(); }
  // The intact entries before and after the corrupt part of the log.
  const Entries& entries_before() const { return found_.contents.entries_before; }
  const Entries& entries_after() const { return found_.contents.entries; }

  // Makes the repaired log start after `snapshot`, so that fewer entries must be fetched. Does nothing if the snapshot
  // covers no missing entry. Requires: the snapshot is durable on this node.
  void StartFromSnapshot(LogPosition snapshot);
  // Fills the gap in our log with entries from a peer. They must start at first(), the first missing index. `previous`
  // is the peer's entry just before them. Returns InvalidArgument if they are not the requested entries.
  //
  // The anchor is our first intact entry after the gap. Its status is one of:
  // - kHeld: the peer has the same entry. `entries` must end before the anchor's index.
  // - kReplaced: the peer has committed a different entry there. `entries` may include the anchor's index.
  //
  // Keep fetching from first() until complete() is true. first() decreases if `previous` conflicts with our log.
  absl::Status AddEntries(AnchorStatus anchor, LogPosition previous, const Entries& entries);
  uint64_t entries_fetched() const { return entries_fetched_; }
  // The index from which a peer's entries or a snapshot replaced our conflicting entries; 0 if that did not happen.
  Index replaced_from() const { return replaced_from_; }
  // How many intact entries after the corrupt part were discarded because they conflicted with committed data.
  uint64_t replaced() const { return replaced_; }

  // Atomically replaces the corrupt log by the repaired one, and unlocks the log's directory. If the disk is full,
  // returns ResourceExhausted, and the caller may try again. Requires: complete().
  absl::Status Finish();

 private:
  LogRepair(FileSystem& files, std::string directory, WalOptions options, std::unique_ptr<FileLock> lock,
            wal::RecoveredLog found);
  static absl::StatusOr<wal::RecoveredLog> Find(FileSystem& files, const std::string& directory,
                                                const WalOptions& options);
  LogPosition last_before() const;
  absl::Status Write(const std::string& path, const wal::SegmentHeader& segment) const;

  FileSystem& files_;
  const std::string directory_;
  const WalOptions options_;
  std::unique_ptr<FileLock> lock_;
  wal::RecoveredLog found_;
  Index first_;
  // When the peer's log conflicts with ours, the next fetch starts this many entries earlier. The value doubles after
  // each conflict.
  Index step_{1};
  bool complete_ = false;
  Index match_index_{kMaxIndex};  // our intact entries up to this index are known to match the peer's log
  uint64_t entries_fetched_ = 0;
  Index replaced_from_;
  uint64_t replaced_ = 0;
};

}  // namespace raftly
