// A log fragment is a run of consecutive, intact entries. A corrupt log is rebuilt from such fragments.
//
// A fragment may hold outdated entries that a later leader has overwritten. To rule this out, a repair looks for an
// entry with the same index and term in both the fragment and the log being rebuilt. By Log Matching (§5.3), the
// fragment is correct up to that entry.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "raftly/types.h"

namespace raftly {

// Consecutive intact log entries, salvaged from a corrupt log or fetched from a peer.
// A fragment must have at least one entry, or else a value in its `previous` field.
struct LogFragment {
  std::optional<LogPosition> previous;  // the position before the first entry
  Entries entries;

  // The earliest position whose term and index this fragment knows.
  LogPosition first() const { return previous ? *previous : entries.front().position(); }
  LogPosition last() const { return entries.empty() ? first() : entries.back().position(); }

  const Entry* Find(Index index) const {
    const bool here = !entries.empty() && index >= entries.front().index && index <= entries.back().index;
    return here ? &entries[index - entries.front().index] : nullptr;
  }
  // Returns the position (term and index) of the entry at `index`. If this fragment has no such entry, returns the
  // fragment's lowest position, first().
  LogPosition PositionAt(Index index) const {
    const Entry* entry = Find(index);
    return entry != nullptr ? entry->position() : first();
  }
  bool Matches(LogPosition position) const { return PositionAt(position.index) == position; }
  // True if this fragment contains the entry at `position` and knows the index and term of the preceding entry.
  bool LeadsTo(LogPosition position) const { return first().index < position.index && Matches(position); }
};

// Returns the last fragment that leads to `position`, or null. If a search has found an entry twice, the earlier find
// may lie inside the value of a damaged entry, which comes before the real one in the file.
inline const LogFragment* FindLeadingTo(const std::vector<LogFragment>& fragments, LogPosition position) {
  const auto found = std::find_if(fragments.rbegin(), fragments.rend(),
                                  [&](const LogFragment& fragment) { return fragment.LeadsTo(position); });
  return found == fragments.rend() ? nullptr : &*found;
}

// Returns the lowest index from which `fragments` lead to no entry before `end`.
inline Index LacksFrom(const std::vector<LogFragment>& fragments, Index end) {
  Index from{1};
  for (const LogFragment& fragment : fragments) {
    const Index after = std::min(fragment.last().index + 1, end);
    if (fragment.first().index + 1 < after) from = std::max(from, after);
  }
  return from;
}

}  // namespace raftly
