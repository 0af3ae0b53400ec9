#include "raft/storage/wal/entry_offset_index.h"

#include <algorithm>
#include <iterator>

namespace raftly::wal {
namespace {

constexpr uint64_t kStep = uint64_t{16} << 10;

}  // namespace

void EntryOffsetIndex::Add(Index index, uint64_t offset) {
  const bool replaces = index <= last_;
  while (!locations_.empty() && locations_.back().index >= index) locations_.pop_back();
  last_ = index;
  const bool near =
      !locations_.empty() && locations_.back().sequence == sequence_ && offset - locations_.back().offset < kStep;
  if (replaces || !near) locations_.push_back({index, sequence_, offset});
}

void EntryOffsetIndex::DropBefore(uint64_t sequence) {
  while (!locations_.empty() && locations_.front().sequence < sequence) locations_.pop_front();
}

std::optional<EntryOffsetIndex::LocationRange> EntryOffsetIndex::Find(Index index) const {
  const auto after = std::upper_bound(locations_.begin(), locations_.end(), index,
                                      [](Index wanted, const Location& location) { return wanted < location.index; });
  if (after == locations_.begin()) return std::nullopt;
  LocationRange range{*std::prev(after), std::nullopt};
  if (after != locations_.end()) range.end = *after;
  return range;
}

}  // namespace raftly::wal
