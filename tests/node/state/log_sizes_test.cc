#include "raft/state/log_sizes.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

constexpr uint64_t kLargeEntry = LogSizes::kResolution;

Entries LargeEntries(uint64_t first, uint64_t last) {
  Entries entries;
  for (uint64_t i = first; i <= last; ++i)
    entries.push_back({.index = {i}, .term = {1}, .data = Bytes(std::string(kLargeEntry, 'x'))});
  return entries;
}

TEST(LogSizes, CountsTheEntriesAfterTheSnapshotIncludingReplacedOnes) {
  LogSizes sizes;
  sizes.Append(LargeEntries(1, 10));
  sizes.OnSnapshot(Index{7});
  EXPECT_EQ(sizes.bytes_since_snapshot() / kLargeEntry, 3u);
  sizes.Append(LargeEntries(9, 9));
  EXPECT_EQ(sizes.bytes_since_snapshot() / kLargeEntry, 4u);
  sizes.OnSnapshot(Index{9});
  EXPECT_EQ(sizes.bytes_since_snapshot(), 0u);
}

TEST(LogSizes, TheCompactionPointLeavesTheRequestedBytes) {
  LogSizes sizes;
  sizes.Append(LargeEntries(1, 10));
  sizes.OnSnapshot(Index{7});
  EXPECT_EQ(sizes.CompactionPoint(0), Index{7});
  EXPECT_EQ(sizes.CompactionPoint(8 * kLargeEntry), Index{});
  sizes.ForgetBefore(Index{5});
  EXPECT_EQ(sizes.CompactionPoint(2 * kLargeEntry), Index{5});
}

}  // namespace
}  // namespace raftly
