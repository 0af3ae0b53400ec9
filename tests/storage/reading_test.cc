// Tests reading entries from a log file while the log is open for writing.
#include <random>

#include "raft/storage/wal/entry_offset_index.h"
#include "raft/storage/wal/segments.h"
#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

using ::testing::HasSubstr;

constexpr size_t kMany = 1'000'000;

// ---- Entry offset index ---------------------------------------------------------------------------------------------

TEST(EntryOffsetIndex, FindsLocationAtOrBeforeIndex) {
  wal::EntryOffsetIndex entry_offsets;
  EXPECT_FALSE(entry_offsets.Find(Index{1}));
  entry_offsets.Add(Index{5}, 100);
  entry_offsets.Add(Index{6}, 200);
  entry_offsets.StartSegment(1);
  entry_offsets.Add(Index{7}, 50);
  EXPECT_FALSE(entry_offsets.Find(Index{4}));
  for (const uint64_t index : {uint64_t{5}, uint64_t{6}}) {
    const auto range = entry_offsets.Find(Index{index});
    ASSERT_TRUE(range);
    EXPECT_EQ(range->begin, (wal::EntryOffsetIndex::Location{Index{5}, 0, 100}));
    EXPECT_EQ(range->end, (wal::EntryOffsetIndex::Location{Index{7}, 1, 50}));
  }
  EXPECT_EQ(entry_offsets.Find(Index{9})->begin, (wal::EntryOffsetIndex::Location{Index{7}, 1, 50}));
  EXPECT_FALSE(entry_offsets.Find(Index{9})->end);
}

TEST(EntryOffsetIndex, HasLocationWhereEntriesWereReplaced) {
  wal::EntryOffsetIndex entry_offsets;
  for (uint64_t index = 1; index <= 4; ++index) entry_offsets.Add(Index{index}, index * 10);
  entry_offsets.Add(Index{3}, 50);
  EXPECT_EQ(entry_offsets.Find(Index{2})->end, (wal::EntryOffsetIndex::Location{Index{3}, 0, 50}));
  EXPECT_EQ(entry_offsets.Find(Index{3})->begin, (wal::EntryOffsetIndex::Location{Index{3}, 0, 50}));
}

TEST(EntryOffsetIndex, HasOneLocationPer16KiBOfSmallEntries) {
  wal::EntryOffsetIndex entry_offsets;
  for (uint64_t index = 1; index <= 3000; ++index) entry_offsets.Add(Index{index}, index * 100);
  // The index stores one file offset per 16 KiB of log. It takes 164 entries of 100 bytes to fill 16 KiB, so the first
  // two offsets belong to entries 1 and 165.
  EXPECT_EQ(entry_offsets.Find(Index{1})->end->index, Index{165});
}

TEST(EntryOffsetIndex, DropsLocationsOfDeletedSegments) {
  wal::EntryOffsetIndex entry_offsets;
  entry_offsets.Add(Index{1}, 0);
  entry_offsets.StartSegment(1);
  entry_offsets.Add(Index{2}, 0);
  entry_offsets.DropBefore(1);
  EXPECT_FALSE(entry_offsets.Find(Index{1}));
  EXPECT_TRUE(entry_offsets.Find(Index{2}));
}

// ---- Wal::Read ------------------------------------------------------------------------------------------------------

TEST(ReadingBack, ReturnsWrittenEntriesWithinLimits) {
  FaultyFiles files;
  auto opened = Open(files, Segmented(200));
  const Entries all = {E(1, 1, "a"), E(2, 1), E(3, 1, "ccc"), E(4, 2, std::string(300, 'd')), E(5, 2, "e")};
  for (const Entry& entry : all) ASSERT_TRUE(Store(*opened.log, Vote(entry.term.value, "n"), {entry}).ok());
  for (size_t from = 0; from < all.size(); ++from) {
    const auto read = opened.log->Read(Index{from + 1}, kMany, kMany);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(*read, Entries(all.begin() + static_cast<std::ptrdiff_t>(from), all.end()));
  }
  EXPECT_EQ(opened.log->Read(Index{1}, 2, kMany)->size(), 2u);
  EXPECT_EQ(opened.log->Read(Index{1}, kMany, 4)->size(), 3u) << "their commands have four bytes in total";
  EXPECT_EQ(opened.log->Read(Index{4}, kMany, 1)->size(), 1u) << "at least one entry";
}

TEST(ReadingBack, MissingIndexIsNotFound) {
  FaultyFiles files;
  auto opened = Open(files, Segmented(1));
  EXPECT_TRUE(absl::IsNotFound(opened.log->Read(Index{1}, kMany, kMany).status()));
  for (uint64_t index = 1; index <= 4; ++index) ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(index, 1)}).ok());
  EXPECT_TRUE(absl::IsNotFound(opened.log->Read(Index{5}, kMany, kMany).status()));
  ASSERT_TRUE(opened.log->CompactTo(Index{2}).ok());
  EXPECT_TRUE(absl::IsNotFound(opened.log->Read(Index{2}, kMany, kMany).status()));
  EXPECT_EQ(opened.log->Read(Index{3}, kMany, kMany)->size(), 2u);
  ASSERT_TRUE(opened.log->ResetTo({Term{2}, Index{9}}).ok());
  EXPECT_TRUE(absl::IsNotFound(opened.log->Read(Index{3}, kMany, kMany).status()));
  ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(10, 2)}).ok());
  EXPECT_EQ(*opened.log->Read(Index{10}, kMany, kMany), Entries{E(10, 2)});
}

TEST(ReadingBack, CorruptRecordIsDataLossNamingTheFile) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(1, 1, "aaaa"), E(2, 1, "bbbb")}).ok());
  const size_t at = files.Contents(kLog).find("bbbb");
  {
    auto file = files.Open(kLog);
    ASSERT_TRUE((*file)->WriteAt(at, "X").ok());
  }
  EXPECT_TRUE(opened.log->Read(Index{1}, 1, kMany).ok());
  const absl::Status status = opened.log->Read(Index{1}, kMany, kMany).status();
  EXPECT_TRUE(absl::IsDataLoss(status)) << status;
  EXPECT_THAT(std::string(status.message()), HasSubstr("data/raft.wal: has a corrupt record at offset"));
}

TEST(ReadingBack, DeletedOrTruncatedFileIsDataLossNotNotFound) {
  for (const bool removed : {true, false}) {
    FaultyFiles files;
    auto opened = Open(files);
    for (uint64_t index = 1; index <= 3; ++index) {
      ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(index, 1, "aaaa")}).ok());
    }
    if (removed) {
      ASSERT_TRUE(files.Remove(kLog).ok());
    } else {
      const auto file = files.Open(kLog);
      ASSERT_TRUE((*file)->Truncate(100).ok());
    }
    const absl::Status status = opened.log->Read(Index{3}, kMany, kMany).status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr("data/raft.wal"));
  }
}

TEST(ReadingBack, FileOfAnotherLogIsDataLoss) {
  FaultyFiles files;
  auto opened = Open(files);
  for (uint64_t index = 1; index <= 3; ++index) {
    ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(index, 1, "aaaa")}).ok());
  }
  std::string other;
  while (other.size() < opened.log->stats().end) other += Record(E(9, 1, "zzzz"));
  other.resize(opened.log->stats().end - opened.log->stats().end % Record(E(9, 1, "zzzz")).size());
  {
    const auto file = files.Open(kLog);
    ASSERT_TRUE((*file)->Truncate(0).ok());
    ASSERT_TRUE((*file)->WriteAt(0, other).ok());
  }
  EXPECT_TRUE(absl::IsDataLoss(opened.log->Read(Index{3}, kMany, kMany).status()));
}

// Randomly appends, truncates, compacts, resets and reopens the log. After each step, it must return the same entries
// as a simple model in memory.
TEST(ReadingBack, MatchesModelInRandomHistories) {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    std::mt19937_64 random(seed);
    FaultyFiles files;
    const WalOptions options = Segmented(100 + random() % 800);
    auto opened = Open(files, options);
    LogPosition base;
    Entries model;
    Term term{1};
    const auto last = [&] { return model.empty() ? base : model.back().position(); };
    for (int step = 0; step < 200; ++step) {
      const uint64_t dice = random() % 100;
      if (dice < 80) {
        // Append entries. Sometimes begin a new term, which may replace existing entries.
        uint64_t at = last().index.value;
        if (random() % 5 == 0) {
          ++term;
          at -= std::min<uint64_t>(random() % 6, at - base.index.value);
        }
        Entries batch;
        for (uint64_t n = 1 + random() % 4; n > 0; --n) {
          const auto letter = static_cast<char>('a' + random() % 26);
          batch.push_back(E(++at, term.value, std::string(random() % 90, letter)));
        }
        ASSERT_TRUE(Store(*opened.log, std::nullopt, batch).ok());
        model.resize(batch.front().index - base.index - 1);
        model.insert(model.end(), batch.begin(), batch.end());
      } else if (dice < 90) {
        ASSERT_TRUE(opened.log->CompactTo(Index{random() % (last().index.value + 1)}).ok());
      } else if (dice < 92) {
        base = {++term, last().index + random() % 3};
        model.clear();
        ASSERT_TRUE(opened.log->ResetTo(base).ok());
      } else {
        ASSERT_TRUE(opened.log->Close().ok());
        opened.log.reset();
        opened = Open(files, options);
        ASSERT_GE(opened.base.index, base.index);
        if (opened.base.index <= last().index) {
          model.erase(model.begin(), model.begin() + static_cast<std::ptrdiff_t>(opened.base.index - base.index));
        }
        base = opened.base;
        ASSERT_EQ(opened.entries, model);
      }
      for (int look = 0; look < 3 && !model.empty(); ++look) {
        const size_t from = random() % model.size(), count = 1 + random() % 9;
        const auto read = opened.log->Read(model[from].index, count, kMany);
        if (!read.ok()) {  // an error is allowed, because the entry may be in a deleted segment
          EXPECT_TRUE(absl::IsNotFound(read.status())) << "seed " << seed << ": " << read.status();
          continue;
        }
        const auto begin = model.begin() + static_cast<std::ptrdiff_t>(from);
        ASSERT_EQ(*read, Entries(begin, begin + static_cast<std::ptrdiff_t>(std::min(count, model.size() - from))))
            << "seed " << seed << ", step " << step;
      }
    }
  }
}

}  // namespace
}  // namespace raftly::testing
