#include "server/kv/store/change_log.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"

namespace raftly {
namespace {

// Estimated number of bytes of memory that a change needs in addition to its key and value.
constexpr size_t kOverhead = 144;

size_t SizeOf(const Change& change) {
  return kOverhead + change.key.size() + (change.value ? change.value->size() : 0);
}

}  // namespace

ChangePosition PositionBefore(const Change& change) { return {change.index, change.sub_index}; }

ChangePosition PositionAfter(const Change& change) {
  return change.last ? ChangePosition{change.index + 1} : ChangePosition{change.index, change.sub_index + 1};
}

std::string ToEventId(ChangePosition position) {
  if (position.sub_index > 0) return absl::StrCat(position.index.value, ".", position.sub_index);
  return absl::StrCat(position.index.value - std::min<uint64_t>(position.index.value, 1));
}

absl::StatusOr<ChangePosition> ParseEventId(std::string_view id) {
  const size_t point = std::min(id.find('.'), id.size());
  const bool whole = point == id.size();
  const auto index = ParseNumber<uint64_t>(id.substr(0, point));
  const auto sub_index = whole ? std::nullopt : ParseNumber<uint32_t>(id.substr(point + 1));
  if (!index || *index == UINT64_MAX || (!whole && sub_index.value_or(0) == 0)) {
    return absl::InvalidArgumentError("must be an event id, such as 17 or 17.2");
  }
  return whole ? ChangePosition{Index{*index + 1}} : ChangePosition{Index{*index}, *sub_index};
}

void ChangeLog::Append(Index at, std::span<Change> changes, uint64_t clock_ms) {
  uint64_t appended = 0;
  {
    MutexLock lock(mutex_);
    for (size_t i = 0; i < changes.size(); ++i) {
      Change& change = changes_.emplace_back(std::move(changes[i]));
      change.index = at;
      change.sub_index = static_cast<uint32_t>(i);
      change.last = i + 1 == changes.size();
      bytes_ += SizeOf(change);
      bounds_.appended += SizeOf(change);
    }
    bounds_.end = {at + 1};
    clock_ms_ = clock_ms;
    while (MustEvict()) EvictOldest();
    appended = bounds_.appended;
  }
  if (listener_) listener_(appended);
}

bool ChangeLog::MustEvict() const {
  // Always keep the changes of the newest log entry, however large, or they would be gone before any watcher could read
  // them.
  if (bytes_ <= max_bytes_ || changes_.front().index == changes_.back().index) return false;
  const bool retained = retained_from_ && changes_.front().index >= retained_from_->index;
  return !retained || bytes_ - max_bytes_ > kMaxRetainedBytes;
}

// Removes the oldest change, and all others made by the same Raft log entry. Removing only some of them would let
// watchers see an incomplete transaction.
void ChangeLog::EvictOldest() {
  bounds_.begin = {changes_.front().index + 1};
  while (!changes_.empty() && PositionBefore(changes_.front()) < bounds_.begin) {
    bytes_ -= SizeOf(changes_.front());
    changes_.pop_front();
  }
}

void ChangeLog::CountDown(uint64_t ms) {
  MutexLock lock(mutex_);
  counted_down_ms_ = ms;
}

void ChangeLog::Reset(Index at) {
  uint64_t appended = 0;
  {
    MutexLock lock(mutex_);
    changes_.clear();
    bytes_ = 0;
    bounds_.begin = bounds_.end = {at + 1};
    appended = bounds_.appended;
  }
  if (listener_) listener_(appended);
}

void ChangeLog::Retain(std::optional<ChangePosition> from) {
  MutexLock lock(mutex_);
  retained_from_ = from;
}

ChangeLog::Bounds ChangeLog::bounds() const {
  MutexLock lock(mutex_);
  return bounds_;
}

ChangeLog::Batch ChangeLog::Read(ChangePosition from, ChangePosition until, std::string_view prefix, size_t max_changes,
                                 size_t bytes) const {
  Batch batch{.next = from};
  size_t found = 0;
  MutexLock lock(mutex_);
  if (from < bounds_.begin) {
    batch.gone = true;
    return batch;
  }
  batch.clock_ms = clock_ms_ + counted_down_ms_;
  until = std::min(until, bounds_.end);
  auto next = std::partition_point(changes_.begin(), changes_.end(),
                                   [from](const Change& change) { return PositionBefore(change) < from; });
  for (; next != changes_.end() && PositionBefore(*next) < until; ++next) {
    if (max_changes-- == 0 || found >= bytes) return batch;
    batch.next = PositionAfter(*next);
    if (!next->key.starts_with(prefix)) continue;
    found += SizeOf(*next) - kOverhead;
    batch.changes.push_back(*next);
  }
  batch.next = std::max(from, until);
  return batch;
}

}  // namespace raftly
