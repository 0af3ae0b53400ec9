// Tests that the simulated disk keeps synced data, and can lose or corrupt everything else.
#include "chaos/env/sim_disk.h"

#include <gtest/gtest.h>

#include <set>

#include "chaos/sim/disk_damage.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

class SimDiskTest : public testing::Test {
 protected:
  SimDiskTest() { MakeDisk(1); }

  void MakeDisk(uint64_t seed, DiskSettings settings = {}) {
    file_ = nullptr;
    disk_ = std::make_unique<SimDisk>(settings, seed);
    ASSERT_TRUE(disk_->CreateDirectory("d").ok());
    OpenFile();
  }
  void OpenFile() { file_ = std::move(disk_->Open("d/f").value()); }
  void Write(uint64_t offset, std::string_view data) { ASSERT_TRUE(file_->WriteAt(offset, data).ok()); }
  void Sync() {
    ASSERT_TRUE(file_->Sync().ok());
    ASSERT_TRUE(disk_->SyncDirectory("d").ok());
  }
  void PowerFails() { disk_->Fail(SimDisk::Crash::kPower); }
  std::string Contents() { return disk_->Read("d/f").value_or("(no file)"); }

  std::unique_ptr<SimDisk> disk_;
  std::unique_ptr<File> file_;
};

TEST_F(SimDiskTest, SyncedDataSurvivesAPowerFailure) {
  Write(0, "hello");
  Sync();
  PowerFails();
  EXPECT_EQ(Contents(), "hello");
}

TEST_F(SimDiskTest, APowerFailureLosesARandomSubsetOfTheUnsyncedWrites) {
  std::set<std::string> outcomes;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    MakeDisk(seed, {.damaged_permille = 0});
    Write(0, "..");
    Sync();
    Write(0, "a");
    Write(1, "b");
    PowerFails();
    outcomes.insert(Contents());
  }
  EXPECT_EQ(outcomes, (std::set<std::string>{"..", "a.", ".b", "ab"}));
}

TEST_F(SimDiskTest, APowerFailureSplitsWritesOnlyAtSectorBoundaries) {
  bool torn = false;
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    MakeDisk(seed, {.damaged_permille = 0});
    Write(0, std::string(2048, '.'));
    Sync();
    Write(100, std::string(1500, 'x'));
    PowerFails();
    const std::string contents = Contents();
    ASSERT_EQ(contents.size(), 2048u);
    EXPECT_EQ(contents.substr(0, 100), std::string(100, '.'));
    EXPECT_EQ(contents.substr(1600), std::string(448, '.'));
    for (size_t sector = 0; sector < 2048; sector += 512) {
      const size_t from = std::max<size_t>(sector, 100), to = std::min<size_t>(sector + 512, 1600);
      if (from >= to) continue;
      EXPECT_EQ(contents.substr(from, to - from), std::string(to - from, contents[from]));
    }
    torn =
        torn || (contents.find('x') != std::string::npos && contents.substr(100, 1500).find('.') != std::string::npos);
  }
  EXPECT_TRUE(torn);
}

TEST_F(SimDiskTest, APowerFailureMayCorruptUnsyncedBytes) {
  bool damaged = false;
  for (uint64_t seed = 1; seed <= 50 && !damaged; ++seed) {
    MakeDisk(seed, {.lost_permille = 0, .damaged_permille = 500});
    ASSERT_TRUE(disk_->SyncDirectory("d").ok());
    Write(0, "hello");
    PowerFails();
    damaged = Contents() != "hello";
  }
  EXPECT_TRUE(damaged);
}

TEST_F(SimDiskTest, ACrashDuringASyncMayLoseTheWrite) {
  bool lost = false, kept = false;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    MakeDisk(seed);
    ASSERT_TRUE(disk_->SyncDirectory("d").ok());
    disk_->BeginCrash();
    Write(0, "hello");
    EXPECT_FALSE(file_->Sync().ok());
    PowerFails();
    (Contents() == "hello" ? kept : lost) = true;
  }
  EXPECT_TRUE(lost);
  EXPECT_TRUE(kept);
}

TEST_F(SimDiskTest, DataOfAFailedSyncMayBeLostDespiteALaterSync) {
  bool lost = false;
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    MakeDisk(seed);
    Write(0, "hello");
    disk_->FailNextSync();
    EXPECT_FALSE(file_->Sync().ok());
    Sync();
    PowerFails();
    lost = lost || Contents() != "hello";
  }
  EXPECT_TRUE(lost);
}

TEST_F(SimDiskTest, APowerFailureMayGarbleOlderBytesOfTheSectorThatIsBeingWritten) {
  MakeDisk(1, {.lost_permille = 0, .damaged_permille = 0, .garbled_permille = 1000});
  Write(0, std::string(600, 'x'));
  Sync();
  Write(600, "new");
  PowerFails();
  EXPECT_TRUE(disk_->IsIntact("d/f", 0, 512));
  EXPECT_FALSE(disk_->IsIntact("d/f", 512, 600));
  EXPECT_EQ(disk_->UndamagedContents().at("d/f"), std::string(600, 'x') + "new");
}

TEST_F(SimDiskTest, ACrashCanFallBetweenTwoSyncs) {
  disk_->BeginCrash(/*syncs=*/1);
  EXPECT_TRUE(file_->Sync().ok());
  EXPECT_FALSE(file_->Sync().ok());
}

TEST_F(SimDiskTest, OnlyReadsThatTouchAnUnreadableSectorFail) {
  Write(0, std::string(2000, 'x'));
  disk_->Inflict(SimDisk::Damage::kUnreadableSector, "d/f", 600);
  EXPECT_TRUE(absl::IsDataLoss(disk_->Read("d/f").status()));
  EXPECT_TRUE(absl::IsDataLoss(disk_->ReadPart("d/f", 1023, 1).status()));
  EXPECT_TRUE(disk_->ReadPart("d/f", 0, 512).ok());
  EXPECT_TRUE(disk_->ReadPart("d/f", 1024, 512).ok());
  disk_->Inflict(SimDisk::Damage::kShortened, "d/f", 512);
  EXPECT_EQ(Contents().size(), 512u);
}

TEST_F(SimDiskTest, DeletingAFileFreesCapacity) {
  ASSERT_TRUE(disk_->ReplaceAtomically("d/other", "12345").ok());
  disk_->SetCapacity(10);
  EXPECT_TRUE(absl::IsResourceExhausted(file_->Reserve(0, 6)));
  ASSERT_TRUE(disk_->Remove("d/other").ok());
  EXPECT_TRUE(file_->Reserve(0, 10).ok());
}

TEST_F(SimDiskTest, AProcessCrashKeepsUnsyncedDataButDoesNotMakeItDurable) {
  bool lost = false;
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    MakeDisk(seed);
    Write(0, "hello");
    disk_->Fail(SimDisk::Crash::kProcess);
    EXPECT_EQ(Contents(), "hello");
    OpenFile();
    PowerFails();
    lost = lost || Contents() != "hello";
  }
  EXPECT_TRUE(lost);
}

TEST_F(SimDiskTest, ANewFileMayBeLostUnlessItsDirectoryIsSynced) {
  bool lost = false;
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    MakeDisk(seed);
    Write(0, "hello");
    ASSERT_TRUE(file_->Sync().ok());
    PowerFails();
    lost = lost || Contents() == "(no file)";
  }
  EXPECT_TRUE(lost);
}

TEST_F(SimDiskTest, FilesOpenedBeforeACrashCannotBeUsedAfterIt) {
  PowerFails();
  EXPECT_FALSE(file_->WriteAt(0, "late").ok());
  EXPECT_FALSE(file_->Sync().ok());
}

TEST_F(SimDiskTest, ALockIsExclusiveUntilItIsDestroyedOrTheProcessCrashes) {
  auto lock = disk_->Lock("d/lock");
  EXPECT_TRUE(lock.ok());
  EXPECT_FALSE(disk_->Lock("d/lock").ok());
  *lock = nullptr;
  auto second = disk_->Lock("d/lock");
  EXPECT_TRUE(second.ok());
  disk_->Fail(SimDisk::Crash::kProcess);
  EXPECT_TRUE(disk_->Lock("d/lock").ok());
}

TEST_F(SimDiskTest, AFullDiskAcceptsOnlyWritesToAllocatedSpace) {
  ASSERT_TRUE(file_->Reserve(0, 10).ok());
  disk_->SetFull(true);
  EXPECT_TRUE(file_->WriteAt(0, "0123456789").ok());
  EXPECT_TRUE(absl::IsInternal(file_->WriteAt(5, "0123456789")));
  EXPECT_TRUE(absl::IsResourceExhausted(file_->Reserve(10, 20)));
  disk_->SetFull(false);
  EXPECT_TRUE(file_->Reserve(10, 20).ok());
}

TEST_F(SimDiskTest, LaterTasksWaitUntilEarlierBytesAreWritten) {
  using std::chrono::seconds;
  MakeDisk(1, {.sync_low = {}, .sync_high = {}, .slow_permille = 0, .throughput = {1000}});
  Write(0, std::string(3000, 'x'));
  EXPECT_EQ(disk_->ServiceTime(Time()), seconds(3));
  EXPECT_EQ(disk_->ServiceTime(Time(seconds(1))), seconds(2));
  EXPECT_EQ(disk_->ServiceTime(Time(seconds(4))), seconds(0));
}

TEST_F(SimDiskTest, AWrongBitInBytesThatAreWrittenAgainCountsAsDamage) {
  MakeDisk(1, {.lost_permille = 0, .damaged_permille = 1000});
  Write(0, "durable");
  Sync();
  Write(0, "durable");
  PowerFails();
  EXPECT_FALSE(disk_->IsIntact("d/f"));
}

TEST(DiskDamage, StrikesWithinTheFileWhateverItsMarkersClaim) {
  std::string bytes;
  wal::AppendMarker(bytes, {.offset = 0, .synced_to = 1 << 20});
  Random random(1);
  for (int i = 0; i < 100; ++i) EXPECT_LT(ChooseOffset(bytes, random), bytes.size());
}

}  // namespace
}  // namespace raftly
