// Tests logs that consist of several files (segments): when a new segment begins, compaction, and the reset after a
// snapshot.
#include <algorithm>
#include <random>

#include "absl/strings/str_cat.h"
#include "raft/storage/wal/segments.h"
#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string PathOf(uint64_t first) { return wal::SegmentPath(kDirectory, Index{first}); }

std::vector<std::string> LogFiles(FaultyFiles& files) {
  std::vector<std::string> names;
  const auto all = files.List(kDirectory);
  for (const std::string& name : *all) {
    names.push_back(absl::StrCat(kDirectory, "/", name));
  }
  return names;
}

// Writes `count` entries, the first at index `from`, and syncs each one.
void Fill(Wal& log, uint64_t from, uint64_t count, uint64_t term = 1) {
  for (uint64_t index = from; index < from + count; ++index) {
    ASSERT_TRUE(Store(log, std::nullopt, {E(index, term, std::string(60, 'x'))}).ok());
  }
}

Entries Filled(uint64_t from, uint64_t to, uint64_t term = 1) {
  Entries entries;
  for (uint64_t index = from; index <= to; ++index) entries.push_back(E(index, term, std::string(60, 'x')));
  return entries;
}

TEST(Segments, FullSegmentIsFollowedByAnother) {
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented());
    ASSERT_TRUE(Store(*opened.log, Vote(1, "node2", false), {}).ok());
    Fill(*opened.log, 1, 6);
    EXPECT_EQ(opened.log->stats().segments, 3u);
  }
  EXPECT_THAT(LogFiles(files), ElementsAre(PathOf(3), PathOf(5), kLog));
  auto opened = Open(files, Segmented());
  EXPECT_EQ(opened.entries, Filled(1, 6));
  EXPECT_EQ(opened.hard_state, Vote(1, "node2", false)) << "each segment repeats the hard state";
  EXPECT_EQ(opened.log->stats().segments, 3u);
}

// A crash while a new segment is being started can leave preallocated zeros at the end of the previous one. They must
// not count towards that segment's size.
TEST(Segments, PreallocatedZerosAreNotListedForScrubbing) {
  FaultyFiles files;
  Fill(*Open(files, Segmented()).log, 1, 6);
  const std::string records = files.Contents(kLog);
  files.Put(kLog, records + std::string(100, '\0'));
  const std::vector<WalSegment> segments = Open(files, Segmented()).log->Segments();
  ASSERT_GT(segments.size(), 1u);
  EXPECT_EQ(segments.front().bytes, records.size());
}

// Later versions must be able to read existing files, so the format must not change.
TEST(Segments, MatchGoldenBytes) {
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented(50));
    ASSERT_TRUE(Store(*opened.log, Vote(2, "node1", false), {E(1, 2)}).ok());
    ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(2, 2, "a")}).ok());
    ASSERT_TRUE(opened.log->Close().ok());
  }
  EXPECT_EQ(files.Contents(PathOf(2)), Golden("segment.wal.hex"));

  FaultyFiles copy;
  copy.Put(kLog, files.Contents(kLog));
  copy.Put(PathOf(2), Golden("segment.wal.hex"));
  const auto opened = Open(copy, Segmented(50));
  EXPECT_EQ(opened.entries, (Entries{E(1, 2), E(2, 2, "a")}));
  EXPECT_EQ(opened.hard_state, Vote(2, "node1", false));
}

TEST(Segments, CompactionDeletesWholeSegments) {
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented());
    ASSERT_TRUE(Store(*opened.log, Vote(3, "node2"), {}).ok());
    Fill(*opened.log, 1, 6);
    ASSERT_TRUE(opened.log->CompactTo(Index{3}).ok());
    EXPECT_THAT(LogFiles(files), ElementsAre(PathOf(3), PathOf(5)))
        << "entry 4 is in the first of them and is still needed";
    EXPECT_EQ(opened.log->stats().segments, 2u);
  }
  const auto opened = Open(files, Segmented());
  EXPECT_EQ(opened.base, (LogPosition{Term{1}, Index{2}}));
  EXPECT_EQ(opened.entries, Filled(3, 6));
  EXPECT_EQ(opened.hard_state, Vote(3, "node2"));
}

TEST(Segments, ResetLogContinuesAfterTheSnapshot) {
  for (const uint64_t base : {uint64_t{3}, uint64_t{5}, uint64_t{9}}) {
    FaultyFiles files;
    {
      auto opened = Open(files, Segmented());
      ASSERT_TRUE(Store(*opened.log, Vote(3, "node2"), {}).ok());
      Fill(*opened.log, 1, 6);
      ASSERT_TRUE(opened.log->ResetTo({Term{2}, Index{base}}).ok());
      EXPECT_THAT(LogFiles(files), ElementsAre(PathOf(base + 1)));
      Fill(*opened.log, base + 1, 2, 3);
    }
    const auto opened = Open(files, Segmented());
    EXPECT_EQ(opened.base, (LogPosition{Term{2}, Index{base}}));
    EXPECT_EQ(opened.entries, Filled(base + 1, base + 2, 3));
    EXPECT_EQ(opened.hard_state, Vote(3, "node2"));
  }
}

// A segment file is named after its first index. After a truncation, a new segment may start at the same index as an
// older segment that is still needed. The older file must not be overwritten.
TEST(Segments, NewSegmentNeverReusesNameOfNeededOne) {
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented());
    Fill(*opened.log, 1, 5);
    for (uint64_t term = 2; term < 20; ++term) {
      Fill(*opened.log, 3, 1, term);
      Fill(*opened.log, 4, 1 + term % 3, term);
    }
  }
  const auto opened = Open(files, Segmented());
  Entries wanted = Filled(1, 2);
  for (const Entry& entry : Filled(3, 5, 19)) wanted.push_back(entry);
  EXPECT_EQ(opened.entries, wanted);
}

// A new leader overwrites entries of the first segment, and then compaction deletes that segment. The log must still
// open.
TEST(Segments, EntryThatReplacedOneInDeletedSegmentIsCoveredBySnapshot) {
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented());
    Fill(*opened.log, 1, 4);
    Fill(*opened.log, 2, 4, 2);
    ASSERT_TRUE(opened.log->CompactTo(Index{4}).ok());
    EXPECT_NE(LogFiles(files).front(), kLog);
  }
  const auto opened = Open(files, Segmented());
  EXPECT_LE(opened.base.index, Index{4});
  EXPECT_EQ(opened.base.term, Term{2});
  EXPECT_EQ(opened.entries.back(), E(5, 2, std::string(60, 'x')));
}

TEST(Segments, CorruptByteInClosedSegmentIsDataLoss) {
  FaultyFiles healthy;
  {
    auto opened = Open(healthy, Segmented());
    ASSERT_TRUE(Store(*opened.log, Vote(1, "node2"), {}).ok());
    Fill(*opened.log, 1, 6);
  }
  const Entries all = Open(healthy, Segmented()).entries;
  for (const std::string& path : {kLog, PathOf(3)}) {
    const std::string bytes = healthy.Contents(path);
    for (size_t i = 0; i < bytes.size(); ++i) {
      FaultyFiles files;
      for (const auto& [name, contents] : healthy.Everything()) files.Put(name, contents);
      std::string damaged = bytes;
      damaged[i] = static_cast<char>(damaged[i] ^ 0x10);
      files.Put(path, damaged);
      const auto opened = Wal::Open(files, kDirectory, Segmented());
      ASSERT_TRUE(absl::IsDataLoss(opened.status())) << path << " " << i;
      EXPECT_THAT(std::string(opened.status().message()), HasSubstr(kDirectory + "/raft")) << i;
    }
    for (size_t i = 0; i < bytes.size(); ++i) {
      FaultyFiles files;
      for (const auto& [name, contents] : healthy.Everything()) files.Put(name, contents);
      files.Put(path, bytes.substr(0, i));
      const auto opened = Wal::Open(files, kDirectory, Segmented());
      // The log may still open if only the file's end marker was cut off. All entries must then be present.
      if (opened.ok()) {
        EXPECT_EQ(opened->entries, all) << path << " " << i;
      }
    }
  }
}

TEST(Segments, MissingSegmentIsDataLoss) {
  FaultyFiles files;
  Fill(*Open(files, Segmented()).log, 1, 6);
  ASSERT_TRUE(files.Remove(PathOf(3)).ok());
  const absl::Status status = TryOpen(files, Segmented());
  EXPECT_TRUE(absl::IsDataLoss(status));
  EXPECT_THAT(std::string(status.message()), HasSubstr("missing"));
}

TEST(Segments, RenamedSegmentIsRejected) {
  FaultyFiles files;
  Fill(*Open(files, Segmented()).log, 1, 6);
  ASSERT_TRUE(files.Rename(PathOf(3), PathOf(4)).ok());
  EXPECT_THAT(std::string(TryOpen(files, Segmented()).message()), HasSubstr("its file name is wrong"));
}

TEST(Segments, FullDiskPostponesNewSegment) {
  FaultyFiles files;
  auto opened = Open(files, Segmented());
  Fill(*opened.log, 1, 1);
  files.capacity = 0;
  for (const auto& [path, contents] : files.Everything()) files.capacity += contents.size();
  while (Store(*opened.log, std::nullopt, {E(2, 1, "y")}).ok() && opened.log->stats().end < 260) {
  }
  EXPECT_EQ(opened.log->stats().segments, 1u);
  files.capacity = 1 << 20;
  Fill(*opened.log, 2, 2);
  EXPECT_GT(opened.log->stats().segments, 1u);
}

TEST(Segments, RenameWithoutSpacePostponesNewSegment) {
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented());
    files.enospc_on_rename = true;
    ASSERT_NO_FATAL_FAILURE(Fill(*opened.log, 1, 6));
    EXPECT_THAT(LogFiles(files), ElementsAre(kLog));
    files.enospc_on_rename = false;
    Fill(*opened.log, 7, 1);
    EXPECT_THAT(LogFiles(files), ElementsAre(PathOf(7), kLog));
  }
  EXPECT_EQ(Open(files, Segmented()).entries, Filled(1, 7));
}

// After later damage, recovery could mistake the complete temporary file for a repaired segment.
TEST(Segments, LogStopsIfANewSegmentCanBeNeitherRenamedNorDeleted) {
  FaultyFiles files;
  auto opened = Open(files, Segmented());
  Fill(*opened.log, 1, 1);
  files.enospc_on_rename = files.enospc_on_remove = true;
  EXPECT_EQ(opened.log->ResetTo({Term{2}, Index{9}}).code(), absl::StatusCode::kInternal);
  EXPECT_FALSE(Store(*opened.log, std::nullopt, {E(2, 1)}).ok());
}

TEST(Segments, ResetCanBeRepeatedAfterRenameWithoutSpace) {
  const LogPosition base{Term{2}, Index{9}};
  FaultyFiles files;
  {
    auto opened = Open(files, Segmented());
    ASSERT_TRUE(Store(*opened.log, Vote(3, "node2"), {}).ok());
    Fill(*opened.log, 1, 6);
    files.enospc_on_rename = true;
    EXPECT_EQ(opened.log->ResetTo(base).code(), absl::StatusCode::kResourceExhausted);
    files.enospc_on_rename = false;
    ASSERT_TRUE(opened.log->ResetTo(base).ok());
    Fill(*opened.log, 10, 1, 3);
  }
  const auto opened = Open(files, Segmented());
  EXPECT_EQ(opened.base, base);
  EXPECT_EQ(opened.entries, Filled(10, 10, 3));
  EXPECT_EQ(opened.hard_state, Vote(3, "node2"));
}

}  // namespace
}  // namespace raftly::testing
