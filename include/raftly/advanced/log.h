// The replicated log (§5.3), as a sequence of entries without gaps. Its oldest entries are removed once a snapshot
// contains their effect (§7); the last removed position is called `base`.
//
// Entries can also be evicted from memory while they remain on disk. The log still knows their terms.
#pragma once

#include <cstddef>
#include <deque>
#include <string>

#include "raftly/types.h"

namespace raftly {

// Returns consecutive entries, starting at index `from`. `find(index)` supplies each entry, or null if there are no
// more. The result is limited to `max_entries` entries and `max_bytes` bytes of commands, except that the first entry
// may exceed `max_bytes`.
template <class Find>
Entries EntriesWithin(Index from, size_t max_entries, size_t max_bytes, Find find) {
  Entries entries;
  size_t bytes = 0;
  for (const Entry* entry = find(from); entry != nullptr && entries.size() < max_entries; entry = find(++from)) {
    bytes += entry->data.size();
    if (!entries.empty() && bytes > max_bytes) break;
    entries.push_back(*entry);
  }
  return entries;
}

// Entries that were read from disk because they are no longer in memory. Either a peer or our own state machine needs
// them.
struct LogReadBuffer {
  Index reading_from;  // first index of the disk read in progress; 0 if no read is in progress
  Entries entries;

  const Entry* Find(Index index) const {
    const bool here = !entries.empty() && index >= entries.front().index && index <= entries.back().index;
    return here ? &entries[index - entries.front().index] : nullptr;
  }
};

class Log {
 public:
  Log() = default;
  // Requires: the entries directly follow `base` and have no gaps.
  explicit Log(Entries entries, LogPosition base = {});

  LogPosition base() const { return base_; }
  Index first() const { return base_.index + 1; }
  LogPosition last() const;
  bool Contains(Index index) const { return index > base_.index && index <= last_index(); }
  // Whether the log has an entry with this index and term. The last compacted entry, base(), also counts.
  bool Matches(LogPosition position) const {
    return HasTermAt(position.index) && TermAt(position.index) == position.term;
  }
  bool HasTermAt(Index index) const { return index == base_.index || Contains(index); }
  // Requires: HasTermAt(index).
  Term TermAt(Index index) const;

  bool IsInMemory(Index index) const { return index > evicted_ && index <= last_index(); }
  // All entries before this index were removed from memory.
  Index first_in_memory() const { return evicted_ + 1; }
  // Requires: IsInMemory(index).
  const Entry& At(Index index) const;
  // Estimated bytes of memory per entry, not counting its command. It is a fixed number because sizeof(Entry) differs
  // between C++ libraries, and a simulation must behave the same on every platform.
  static constexpr size_t kPerEntry = 128;
  // The total size of the commands in memory, plus kPerEntry for each entry in memory.
  size_t bytes_in_memory() const { return bytes_; }

  // Requires: entry.index == last().index + 1.
  void Append(Entry entry);
  // Removes the entry at `from` and all later ones. Requires: Contains(from).
  void TruncateFrom(Index from);
  // Removes all entries with index <= `through` (§7). Does nothing if they were already removed.
  // Requires: through <= last().index.
  void CompactTo(Index through);
  // Discards the whole log. The next entry follows `base` (Figure 13, rule 7).
  void Reset(LogPosition base);
  // Frees memory by evicting the oldest entries until bytes_in_memory() <= `bytes`. Entries with an index greater than
  // `through` always stay in memory.
  void Evict(Index through, size_t bytes);

  // Returns consecutive entries from memory, beginning with index `from`. The commands are shared, not copied.
  Entries Slice(Index from, size_t max_entries, size_t max_bytes) const;
  // Returns all entries from `from` to the end of the log, or nothing if `from` is not in memory.
  Entries From(Index from) const;

  // Returns the first index in the log that has the same term as the entry at `index`. Requires: Contains(index).
  Index FirstIndexOfTermAt(Index index) const;
  // Returns the index of the last entry with this term, or 0 if there is none. The search includes base(), the last
  // entry that compaction removed.
  Index LastIndexOf(Term term) const;

 private:
  // Consecutive entries with the same term. Terms change rarely, so a few runs describe the whole log.
  struct TermRun {
    Index first;  // the index at which this term's entries begin
    Term term;
  };

  Index last_index() const { return evicted_ + entries_.size(); }
  std::deque<TermRun>::const_iterator TermRunAt(Index index) const;
  void PopFront();

  LogPosition base_;
  Index evicted_;  // the index just before the first entry in memory; at least base_.index
  std::deque<Entry> entries_;
  std::deque<TermRun> runs_;  // the terms of all entries in the log, including those that are only on disk
  size_t bytes_ = 0;
};

}  // namespace raftly
