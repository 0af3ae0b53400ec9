#include "raft/state/result_digest.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftly {
namespace {

// Each string is the result of one entry. "|" stands for a configuration entry, and "?" for an entry that is skipped.
std::optional<uint64_t> DigestAfter(const std::vector<std::string_view>& results) {
  ResultDigest digest;
  std::optional<uint64_t> last;
  Entry entry;
  for (const std::string_view result : results) {
    entry.index = entry.index + 1;
    entry.type = result == "|" ? EntryType::kConfig : EntryType::kNormal;
    if (result != "?") last = digest.Add(entry, result);
  }
  return last;
}

TEST(ResultDigest, ShowsADifferenceUntilTheSecondConfigurationEntryAfterIt) {
  EXPECT_NE(DigestAfter({"|", "|", "a", "x"}), DigestAfter({"|", "|", "b", "x"}));
  EXPECT_NE(DigestAfter({"|", "a", "|", "x"}), DigestAfter({"|", "b", "|", "x"}));
  EXPECT_EQ(DigestAfter({"|", "a", "|", "|"}), DigestAfter({"|", "b", "|", "|"}));
}

TEST(ResultDigest, DependsOnWhichCommandHasWhichResult) {
  EXPECT_NE(DigestAfter({"|", "|", "a", ""}), DigestAfter({"|", "|", "", "a"}));
  EXPECT_NE(DigestAfter({"|", "|", "ab", "c"}), DigestAfter({"|", "|", "a", "bc"}));
}

TEST(ResultDigest, PausesAfterSkippedEntries) {
  EXPECT_EQ(DigestAfter({"|", "|", "?", "b"}), std::nullopt);
  EXPECT_EQ(DigestAfter({"|", "|", "?", "|", "b"}), std::nullopt);
  EXPECT_EQ(DigestAfter({"|", "?", "|", "b", "|"}), DigestAfter({"|", "a", "|", "b", "|"}));
}

}  // namespace
}  // namespace raftly
