// Repairs a log that has become partly unreadable, with entries and snapshots from peers (Protocol-Aware Recovery,
// FAST'18). Raft's safety properties show that the result is correct:
//
// Log Matching (§5.3). Take the first known position after a corrupt part; it is called the anchor. If a peer's log
// contains the same position, it also contains exactly the entries that our log had up to there. So the log is rebuilt
// from its end backwards, one gap at a time, and no entry is lost that this node has acknowledged.
//
// Leader Completeness (§5.4). If a peer has committed an entry that conflicts with the anchor, then the anchor and all
// later entries were never committed and never will be. The peer's entries replace them.
//
// Terms never decrease along a log, and one leader creates all entries of a term. So if the anchor has the same term as
// an earlier entry, all entries between them have that term too, and the anchor moves back by one.
//
// A snapshot that contains the corrupt part replaces all entries up to its last one (Figure 13, rules 6 and 7).
//
// All this needs records that the node has really written. If damage destroys the length of a record, the next record
// can only be found by searching. But a client's value can contain anything, also records with valid checksums, and no
// search can tell them from real ones. So all that lies between such damage and the next certain boundary (the end of
// the segment, or an offset in raft.end) counts as corrupt. The entries that a search finds there are called searched.
// They count only when every member has answered that it has no intact copy, and only for those indexes (repair.h). A
// searched term or vote never counts, nor does a searched end of the log unless a peer needs it or has it too.
//
// Peers cannot restore this node's term and vote, or tell where its log ended. A repair needs a copy of these facts
// after the corrupt part, in the log or in raft.end (log_end.h).
//
// Unreadable blocks, missing segments and segments that have lost their header all count as corrupt parts.
//
// All cases (see log_repair_test.cc, repair_test.cc and disk_faults_test.cc):
//
//   what the node finds when it starts                     what it does
//   -----------------------------------------------------  ------------------------------------------------------------
//   an interrupted write at the end of the log             removes it: it was never acknowledged
//   one wrong bit in the header of a segment               corrects it, and needs no peer
//   a corrupt part; a position, term and vote after it     repairs it from any peer that has the entry at that position
//   ... and a snapshot on this node covers that part       repairs it from the snapshot
//   ... and a peer has committed another entry there       takes the peer's entries, and discards its own from there on
//   ... and a peer has compacted the missing entries       loads the peer's snapshot, then starts again
//   ... and the node knows of no other cluster member      gives up: there is no peer to ask
//   ... and a peer cannot be reached                       tries again; meanwhile it neither votes nor accepts entries
//   ... and no member has an intact copy of an entry       takes a searched one, its own or that of a damaged peer
//   ... and an unreadable block becomes readable           reads its files again, if the peers have not helped
//   ... and for a minute all peers lack that entry         gives up (the minute lets a lagging peer catch up)
//   the end of the log is lost                             repairs it in the same way: raft.end has these facts
//   a corrupt part, and raft.end is lost as well           becomes a new incarnation, which the leader must admit
//   ... and the other voters are not a majority            gives up: they could not elect a leader to admit it
//   a file that does not begin like a log file             gives up: another program wrote it
//   a valid checksum, but invalid contents                 gives up: the disk is not the cause
//   a corrupt snapshot; an older one connects to the log   loads the older one
//   a corrupt snapshot; no other connects to the log       treats the entries before the log as a corrupt part
//
// "Gives up" means that the node stops with a DataLoss error. An operator must then replace its data
// (server/app/remedy.h).
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/storage/wal/segments.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/messages.h"
#include "raftly/types.h"

namespace raftly {

class LogRepair {
 public:
  // Opens a log that Wal::Open has rejected with DataLoss, or that lacks the snapshot before it. Locks the directory
  // and reads the log, but changes nothing. Returns DataLoss if peers cannot repair the log.
  static absl::StatusOr<std::unique_ptr<LogRepair>> Open(FileSystem& files, const std::string& directory,
                                                         WalOptions options);

  // Describes which records of the log in `directory` are corrupt and which entries are missing. Does not lock the
  // directory.
  static absl::StatusOr<std::string> Inspect(FileSystem& files, const std::string& directory);

  // The intact parts of the corrupt log, oldest first.
  const std::vector<LogFragment>& fragments() const { return found_.contents.fragments; }
  // All that a search finds in the log, including the intact parts. Empty if there is nothing to search.
  const std::vector<LogFragment>& searched() const { return searched_; }
  const std::vector<wal::UnreadableBlock>& unreadable_blocks() const { return found_.unreadable; }
  // Returns a readable description of the corrupt records and the missing entries. If all records are intact, the
  // description begins with `cause`, the error that made the repair necessary.
  std::string Describe(const absl::Status& cause = {}) const;
  // Whether the corruption may have destroyed this node's vote or its last log entries. A repair cannot restore those,
  // so the node must then stop voting until the cluster admits it again.
  // To enforce this, the caller must pass hard_state() to NodeIdentity::BeginNextIncarnation before calling Finish.
  bool may_have_forgotten() const { return may_have_forgotten_; }
  HardState& hard_state() { return found_.contents.hard_state; }

  // The last entry that this node had before the repair, in its log or its snapshot.
  LogPosition last_before_repair() const { return std::max(last_in_log_, base_); }
  // The repaired log begins after this position.
  LogPosition base() const { return base_; }
  // Whether the repair has recovered all entries. While this is false, the caller should ask a peer for the entries in
  // the index range [first(), anchor().index].
  bool complete() const { return repaired_.previous == base_; }
  Index first() const;
  LogPosition anchor() const { return repaired_.first(); }

  // Makes the repaired log start after `snapshot`. Call this before AddEntries. Requires: the snapshot is durable on
  // this node.
  void StartFromSnapshot(LogPosition snapshot);
  // Adds the entries from a peer's FetchEntriesReply to the log under repair. The arguments are that reply's fields.
  // Returns InvalidArgument if the peer sent entries that were not requested.
  // Requires: the reply says that the peer can supply entries (`anchor` is kHeld or kReplaced).
  absl::Status AddEntries(AnchorStatus anchor, LogPosition previous, const Entries& entries);
  // Returns the index from which searched entries may count, if all peers lack intact copies from `peers_lack_from` on.
  Index FirstWithoutIntactCopy(Index peers_lack_from) const;
  // Adds this node's searched entries from that index up to the anchor. Returns false if it has not found the anchor.
  bool UseSearchedEntries(Index peers_lack_from);
  // If nothing but a search shows that the log reached the anchor, ends the log with its last intact entry instead, and
  // returns true. That happens only with may_have_forgotten(), so it breaks no promise of this node.
  bool DropSearchedEnd();
  uint64_t entries_fetched() const { return entries_fetched_; }
  // Returns the index from which the repair has replaced this node's entries, or 0 if it has replaced none. Entries are
  // replaced if they conflict with a peer's entries or with a snapshot. Requires: complete().
  Index replaced_from() const;
  // How many intact entries after the corrupt part were discarded because they conflicted with committed data.
  uint64_t replaced() const { return replaced_.value_or(0); }

  // Atomically replaces the corrupt log by the repaired one, and unlocks the log's directory. If the disk is full,
  // returns ResourceExhausted, and the caller may try again. Requires: complete().
  absl::Status Finish();

 private:
  LogRepair(FileSystem& files, std::string directory, WalOptions options, std::unique_ptr<FileLock> lock,
            wal::RecoveredLog found, wal::WalContents searched);
  static absl::StatusOr<std::unique_ptr<LogRepair>> Read(FileSystem& files, const std::string& directory,
                                                         WalOptions options, std::unique_ptr<FileLock> lock);
  void Prepend(const LogFragment& fragment);
  void Replace(LogFragment committed);
  void UseOwnData();
  absl::StatusOr<wal::LogEnd> Write(const std::string& path, const wal::SegmentHeader& segment) const;

  FileSystem& files_;
  const std::string directory_;
  const WalOptions options_;
  std::unique_ptr<FileLock> lock_;
  wal::RecoveredLog found_;
  std::vector<LogFragment> searched_;
  const bool may_have_forgotten_;
  LogPosition last_in_log_;
  LogPosition base_;
  // The entries restored so far. The repair begins at the end of the log and works backwards.
  LogFragment repaired_;
  // Fetching a range of missing entries from peers may take several replies. The entries are collected here until the
  // range is complete.
  std::optional<LogFragment> fetched_;
  uint64_t entries_fetched_ = 0;
  std::optional<uint64_t> replaced_;
};

}  // namespace raftly
