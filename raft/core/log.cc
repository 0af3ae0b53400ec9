#include "raftly/advanced/log.h"

#include <algorithm>
#include <iterator>

#include "raftly/advanced/check.h"

namespace raftly {

namespace {

size_t BytesOf(const Entry& entry) { return Log::kPerEntry + entry.data.size(); }

}  // namespace

Log::Log(Entries entries, LogPosition base) : base_(base), evicted_(base.index) {
  for (Entry& entry : entries) Append(std::move(entry));
}

LogPosition Log::last() const { return runs_.empty() ? base_ : LogPosition{runs_.back().term, last_index()}; }

Term Log::TermAt(Index index) const {
  RAFTLY_CHECK(HasTermAt(index), "the log does not know the term at this index");
  if (IsInMemory(index)) return At(index).term;
  return index == base_.index ? base_.term : TermRunAt(index)->term;
}

const Entry& Log::At(Index index) const {
  RAFTLY_CHECK(IsInMemory(index), "the entry is not in memory");
  return entries_[index - evicted_ - 1];
}

void Log::Append(Entry entry) {
  RAFTLY_CHECK(entry.index == last_index() + 1, "an entry would leave a gap in the log");
  if (runs_.empty() || runs_.back().term != entry.term) runs_.push_back({entry.index, entry.term});
  bytes_ += BytesOf(entry);
  entries_.push_back(std::move(entry));
}

void Log::TruncateFrom(Index from) {
  RAFTLY_CHECK(Contains(from), "the log does not contain the entry to truncate from");
  while (last_index() >= from && !entries_.empty()) {
    bytes_ -= BytesOf(entries_.back());
    entries_.pop_back();
  }
  evicted_ = std::min(evicted_, from - 1);
  while (!runs_.empty() && runs_.back().first >= from) runs_.pop_back();
}

void Log::CompactTo(Index through) {
  if (through <= base_.index) return;
  RAFTLY_CHECK(Contains(through), "the log would be compacted beyond its end");
  base_ = {TermAt(through), through};
  while (evicted_ < through && !entries_.empty()) PopFront();
  evicted_ = std::max(evicted_, through);
  while (runs_.size() > 1 && runs_[1].first <= first()) runs_.pop_front();
  if (!runs_.empty()) runs_.front().first = std::max(runs_.front().first, first());
  if (last_index() == base_.index) runs_.clear();
}

void Log::Reset(LogPosition base) { *this = Log({}, base); }

void Log::Evict(Index through, size_t bytes) {
  while (bytes_ > bytes && !entries_.empty() && evicted_ < through) PopFront();
}

void Log::PopFront() {
  bytes_ -= BytesOf(entries_.front());
  entries_.pop_front();
  ++evicted_;
}

Entries Log::Slice(Index from, size_t max_entries, size_t max_bytes) const {
  return EntriesWithin(from, max_entries, max_bytes,
                       [this](Index index) { return IsInMemory(index) ? &At(index) : nullptr; });
}

Entries Log::From(Index from) const {
  if (!IsInMemory(from)) return {};
  return Entries(entries_.begin() + static_cast<std::ptrdiff_t>(from - evicted_ - 1), entries_.end());
}

std::deque<Log::TermRun>::const_iterator Log::TermRunAt(Index index) const {
  const auto after = std::upper_bound(runs_.begin(), runs_.end(), index,
                                      [](Index wanted, const TermRun& run) { return wanted < run.first; });
  return std::prev(after);
}

Index Log::FirstIndexOfTermAt(Index index) const {
  RAFTLY_CHECK(Contains(index), "the log does not contain the entry");
  return TermRunAt(index)->first;
}

Index Log::LastIndexOf(Term term) const {
  const auto after = std::upper_bound(runs_.begin(), runs_.end(), term,
                                      [](Term wanted, const TermRun& run) { return wanted < run.term; });
  if (after != runs_.begin() && std::prev(after)->term == term) {
    return after == runs_.end() ? last_index() : after->first - 1;
  }
  return base_.term == term ? base_.index : Index{};
}

}  // namespace raftly
