// Tests what the simulator's checker demands of a damaged node (docs/faults.md).
#include "chaos/checkers/surviving_data.h"

#include <gmock/gmock.h>

#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/wal.h"

namespace raftly {
namespace {

class SurvivingDataTest : public ::testing::Test {
 protected:
  // Appends one batch. The command of each entry is a hundred times a letter.
  void Store(std::string_view letters) {
    Entries entries;
    for (const char letter : letters)
      entries.push_back({++last_, {1}, EntryType::kNormal, Bytes(std::string(100, letter))});
    ASSERT_TRUE(log_->Reserve(2000).ok() && log_->Append(HardState{{1}}, entries).ok() && log_->Sync().ok());
  }
  void Corrupt(std::string_view letters) {
    for (const char letter : letters) {
      const size_t at = disk_.DurableContents("d/raft.wal").find(std::string(100, letter));
      disk_.Inflict(SimDisk::Damage::kFlippedBit, "d/raft.wal", at);
    }
  }
  std::vector<uint64_t> Copies() {
    std::vector<uint64_t> indexes;
    for (const LogPosition copy : FindSurvivingData(disk_, "d").copies) indexes.push_back(copy.index.value);
    return indexes;
  }

  SimDisk disk_{{}, /*seed=*/1};
  const std::unique_ptr<Wal> log_ =
      Wal::Open(disk_, "d", {.reserve_bytes = 4096, .low_water_bytes = 16384, .sector_bytes = 512}).value().log;
  Index last_;
};

TEST_F(SurvivingDataTest, EntryBetweenTwoDamagesIsNoCopy) {
  Store("abcde");
  Corrupt("bd");
  EXPECT_THAT(Copies(), ::testing::ElementsAre(1, 5));
}

TEST_F(SurvivingDataTest, MarkerBetweenTheDamagesKeepsTheEntriesOnBothSides) {
  Store("abc");
  Store("def");
  Corrupt("be");
  EXPECT_THAT(Copies(), ::testing::ElementsAre(1, 3, 4, 6));
}

TEST_F(SurvivingDataTest, CopyBeforeUnreadablePaddingStillShowsTheLastBatch) {
  Store("abcde");
  Store("f");
  const uint64_t slot = wal::ReadLogEnd(disk_, "d")->slot * wal::kLogEndSlotBytes;
  disk_.Inflict(SimDisk::Damage::kUnreadableSector, "d/raft.end", slot + wal::kLogEndSlotBytes - 1);
  Corrupt("f");
  EXPECT_FALSE(FindSurvivingData(disk_, "d").loss_is_invisible);
}

TEST_F(SurvivingDataTest, UnreadableSectorHidesTheEndOnlyIfItsPageReachesIt) {
  while (log_->stats().end < 9000) Store("abc");
  disk_.Inflict(SimDisk::Damage::kUnreadableSector, "d/raft.end", wal::kLogEndSlotBytes - 1);
  disk_.Inflict(SimDisk::Damage::kUnreadableSector, "d/raft.wal", 8191);
  EXPECT_FALSE(FindSurvivingData(disk_, "d").end_is_unknown);
  disk_.Inflict(SimDisk::Damage::kUnreadableSector, "d/raft.wal", 8192);
  EXPECT_TRUE(FindSurvivingData(disk_, "d").end_is_unknown);
}

}  // namespace
}  // namespace raftly
