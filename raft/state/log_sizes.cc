#include "raft/state/log_sizes.h"

#include <algorithm>

#include "raft/storage/wal/wal.h"

namespace raftly {

void LogSizes::Append(const Entries& entries) {
  if (entries.empty()) return;
  while (!samples_.empty() && samples_.back().index >= entries.front().index) samples_.pop_back();
  for (const Entry& entry : entries) {
    total_ += Wal::MaxEncodedSize(std::nullopt, absl::MakeConstSpan(&entry, 1));
    // To save memory, thin out the size samples to about one per resolution_ bytes of log.
    if (samples_.size() > 1 && total_ - samples_[samples_.size() - 2].total < resolution_) samples_.pop_back();
    samples_.push_back({entry.index, total_});
  }
}

void LogSizes::OnSnapshot(Index last_included) { snapshot_ = {last_included, total_ - BytesAfter(last_included)}; }

uint64_t LogSizes::BytesAfter(Index index) const {
  const auto next = std::partition_point(samples_.begin(), samples_.end(),
                                         [&](const Sample& sample) { return sample.index < index; });
  return next == samples_.end() ? 0 : total_ - next->total;
}

Index LogSizes::CompactionPoint(uint64_t keep_bytes) const {
  if (keep_bytes == 0) return snapshot_.index;
  Index through;
  for (const Sample& sample : samples_) {
    if (sample.index > snapshot_.index || sample.total + keep_bytes > snapshot_.total) break;
    through = sample.index;
  }
  return through;
}

void LogSizes::ForgetBefore(Index index) {
  while (samples_.size() > 1 && samples_.front().index < index) samples_.pop_front();
}

}  // namespace raftly
