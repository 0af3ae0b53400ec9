// Tests the operations on an open write-ahead log (raft/storage/wal/wal.h).
#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

using ::testing::IsEmpty;

// Returns the type (wal::RecordType) of each record in a log file as a letter: S for kState, E for kEntry, M for
// kMarker and V for kMayVote.
std::string TypesIn(const std::string& bytes) {
  std::string types;
  uint64_t offset = 0;
  while (const auto frame = wal::ReadFrame(bytes, offset)) {
    types += "?SEMV"[static_cast<unsigned char>(frame->data.front())];
    offset += frame->size;
  }
  return types;
}

TEST(Wal, NewDirectoryHasAnEmptyLog) {
  FaultyFiles files;
  const auto opened = Open(files);
  EXPECT_EQ(opened.hard_state, HardState{});
  EXPECT_THAT(opened.entries, IsEmpty());
}

TEST(Wal, SyncedRecordsAreReadAfterReopening) {
  FaultyFiles files;
  ASSERT_TRUE(Store(*Open(files).log, Vote(2, "node1"), {E(1, 1, "a"), E(2, 2, "b")}).ok());
  const auto opened = Open(files);
  EXPECT_EQ(opened.hard_state, Vote(2, "node1"));
  EXPECT_EQ(opened.entries, (Entries{E(1, 1, "a"), E(2, 2, "b")}));
}

TEST(Wal, UnsyncedRecordsAreNotWritten) {
  FaultyFiles files;
  ASSERT_TRUE(Open(files).log->Append(Vote(2, "node1"), {E(1, 1, "a")}).ok());
  EXPECT_THAT(Open(files).entries, IsEmpty());
}

TEST(Wal, EntryReplacesItsIndexAndAllAfterIt) {
  FaultyFiles files;
  {
    auto opened = Open(files);
    ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {E(1, 1), E(2, 1), E(3, 1)}).ok());
    ASSERT_TRUE(Store(*opened.log, Vote(2, ""), {E(2, 2, "new")}).ok());
  }
  EXPECT_EQ(Open(files).entries, (Entries{E(1, 1), E(2, 2, "new")}));
}

TEST(Wal, EveryBatchBeginsWithAMarker) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {E(1, 1), E(2, 1)}).ok());
  ASSERT_TRUE(opened.log->Append(std::nullopt, {E(3, 1)}).ok());
  ASSERT_TRUE(opened.log->Append(std::nullopt, {E(4, 1)}).ok());
  ASSERT_TRUE(opened.log->Sync().ok());
  EXPECT_EQ(TypesIn(files.Contents(kLog)), "MMVSEEMEE");
}

TEST(Wal, SyncWithoutNewRecordsDoesNotSyncTheFile) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {}).ok());
  const int syncs = files.syncs;
  ASSERT_TRUE(opened.log->Sync().ok());
  ASSERT_TRUE(opened.log->Append(std::nullopt, {}).ok());
  ASSERT_TRUE(opened.log->Sync().ok());
  EXPECT_EQ(files.syncs, syncs);
}

TEST(Wal, OneSyncIsOneWrite) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Reserve(1000).ok());
  const int writes = files.writes;
  const int syncs = files.syncs;
  for (uint64_t i = 1; i <= 10; ++i) ASSERT_TRUE(opened.log->Append(std::nullopt, {E(i, 1)}).ok());
  ASSERT_TRUE(opened.log->Sync().ok());
  EXPECT_EQ(files.writes, writes + 1);
  EXPECT_EQ(files.syncs, syncs + 1);
}

TEST(Wal, CloseFreesPreallocatedSpace) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {E(1, 1)}).ok());
  EXPECT_GT(opened.log->stats().reserved, opened.log->stats().end);
  ASSERT_TRUE(opened.log->Close().ok());
  EXPECT_EQ(files.Contents(kLog).size(), opened.log->stats().end);
  EXPECT_EQ(TypesIn(files.Contents(kLog)), "MMVSE");
  EXPECT_FALSE(opened.log->Append(Vote(2, ""), {}).ok());
}

TEST(Wal, EveryStateRecordFollowsAMayVoteRecord) {
  FaultyFiles files;
  {
    auto opened = Open(files);
    EXPECT_TRUE(opened.hard_state.may_vote);
    ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {}).ok());
    ASSERT_TRUE(Store(*opened.log, Vote(2, "", false), {}).ok());
    ASSERT_TRUE(Store(*opened.log, Vote(3, "", false), {}).ok());
  }
  EXPECT_EQ(TypesIn(files.Contents(kLog)), "MMVSMVSMVS");
  EXPECT_EQ(Open(files).hard_state, Vote(3, "", false));
}

TEST(Wal, SecondOpenOfLockedDirectoryFails) {
  FaultyFiles files;
  const auto opened = Open(files);
  EXPECT_TRUE(absl::IsFailedPrecondition(TryOpen(files)));
}

TEST(Wal, FailedSyncIsFinal) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Append(Vote(1, ""), {}).ok());
  files.fail_syncs = true;
  const absl::Status failure = opened.log->Sync();
  EXPECT_TRUE(absl::IsInternal(failure));
  files.fail_syncs = false;
  const int writes = files.writes;
  EXPECT_EQ(opened.log->Sync(), failure);
  EXPECT_EQ(opened.log->Append(Vote(2, ""), {}), failure);
  EXPECT_EQ(opened.log->Reserve(1), failure);
  EXPECT_EQ(opened.log->Close(), failure);
  EXPECT_EQ(files.writes, writes);
}

TEST(Wal, FailedSyncIsNotRetried) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Append(Vote(1, ""), {}).ok());
  files.fail_one_sync = true;
  EXPECT_TRUE(absl::IsInternal(opened.log->Sync()));
}

// After a failed sync, Linux treats the data as written (Rebello et al., ATC'20). A new process can still read the
// data, but another sync does not store it. So the log must write the data again.
TEST(Wal, RecordsReadAfterFailedSyncAreWrittenAgain) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {E(1, 1, "kept")}).ok());
  files.fail_syncs = true;
  EXPECT_FALSE(Store(*opened.log, std::nullopt, {E(2, 1, "dropped by the disk")}).ok());
  files.fail_syncs = false;
  opened.log.reset();

  EXPECT_EQ(Open(files).entries.size(), 2u) << "the page cache still has it";
  files.Put(kLog, files.Durable(kLog));  // simulates a power failure: only the data on the disk remains
  EXPECT_EQ(Open(files).entries.size(), 2u) << "the node may have acted on it since";
}

TEST(Wal, FailedWriteIsFinal) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Append(Vote(1, ""), {}).ok());
  files.fail_writes = true;
  const absl::Status failure = opened.log->Sync();
  EXPECT_TRUE(absl::IsInternal(failure));
  files.fail_writes = false;
  EXPECT_EQ(opened.log->Sync(), failure);
}

// Normally Reserve() detects a full disk before the write, and the log stays usable. But if the write or sync itself
// fails because the disk is full, all later operations on the log must fail too.
TEST(Wal, FullDiskReportedByWriteIsFinal) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Append(Vote(1, ""), {}).ok());
  files.enospc_on_write = true;
  const absl::Status failure = opened.log->Sync();
  EXPECT_TRUE(absl::IsInternal(failure)) << failure;
  files.enospc_on_write = false;
  EXPECT_EQ(opened.log->Reserve(1), failure);
}

TEST(Wal, FullDiskReportedBySyncIsFinal) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Append(Vote(1, ""), {}).ok());
  files.enospc_on_write = files.fail_syncs = true;
  const absl::Status failure = opened.log->Sync();
  EXPECT_TRUE(absl::IsInternal(failure)) << failure;
  files.enospc_on_write = files.fail_syncs = false;
  EXPECT_EQ(opened.log->Close(), failure);
}

TEST(Wal, SpaceIsPreallocatedInSteps) {
  FaultyFiles files;
  WalOptions options;
  options.reserve_bytes = 1000;
  options.low_water_bytes = 100;
  auto opened = Open(files, options);
  const uint64_t end = opened.log->stats().end;
  ASSERT_TRUE(opened.log->Reserve(10).ok());
  EXPECT_EQ(opened.log->stats().reserved, end + 1000);
  // 1000 bytes are preallocated, and the file grows if fewer than 100 of them would remain (low_water_bytes). So
  // reserving 900 bytes must not grow the file, but reserving 901 must.
  ASSERT_TRUE(opened.log->Reserve(900).ok());
  EXPECT_EQ(opened.log->stats().reserved, end + 1000);
  ASSERT_TRUE(opened.log->Reserve(901).ok());
  EXPECT_EQ(opened.log->stats().reserved, end + 2000);
}

TEST(Wal, SyncIntoPreallocatedSpaceDoesNotGrowTheFile) {
  FaultyFiles files;
  auto opened = Open(files);
  ASSERT_TRUE(opened.log->Reserve(1000).ok());
  const uint64_t size = files.Contents(kLog).size();
  ASSERT_TRUE(opened.log->Append(Vote(1, ""), {E(1, 1, std::string(500, 'x'))}).ok());
  ASSERT_TRUE(opened.log->Sync().ok());
  EXPECT_EQ(files.Contents(kLog).size(), size);
}

TEST(Wal, FullDiskAcceptsOnlyRecordsThatFit) {
  FaultyFiles files;
  // Leave 300 bytes free on the disk. A new log already occupies kMarkerRecordBytes.
  auto opened = Open(files);
  files.capacity = wal::kMarkerRecordBytes + 300;
  EXPECT_TRUE(opened.log->Reserve(200).ok());
  // 100 bytes remain free. The disk counts as full only below low_water_bytes (64).
  EXPECT_EQ(opened.log->space(), DiskSpace::kAvailable);
  EXPECT_TRUE(opened.log->Reserve(290).ok());
  EXPECT_EQ(opened.log->space(), DiskSpace::kNone);
  const auto before = files.Everything();
  EXPECT_TRUE(absl::IsResourceExhausted(opened.log->Reserve(301)));
  EXPECT_EQ(opened.log->space(), DiskSpace::kNone);
  EXPECT_EQ(files.Everything(), before);
  EXPECT_TRUE(Store(*opened.log, Vote(1, ""), {}).ok()) << "a full disk is not a permanent failure";
}

TEST(Wal, DeleteReserveIsUsableOnFullDiskAndAfterRestart) {
  FaultyFiles files;
  WalOptions options = Small();
  options.low_water_bytes = 128;  // more than one of the batches below
  options.delete_reserve_bytes = 500;
  {
    auto opened = Open(files, options);
    ASSERT_TRUE(opened.log->Reserve(100).ok());
    EXPECT_EQ(opened.log->space(), DiskSpace::kAvailable);
    files.capacity = files.Contents(kLog).size();
    ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {E(1, 1, std::string(200, 'x'))}).ok());
    EXPECT_EQ(opened.log->space(), DiskSpace::kReserve);
    ASSERT_TRUE(opened.log->Close().ok());
  }
  auto opened = Open(files, options);
  ASSERT_TRUE(Store(*opened.log, {}, {E(2, 1, "delete")}).ok()) << "the disk is still full";
  EXPECT_EQ(opened.log->space(), DiskSpace::kReserve);
  while (opened.log->space() == DiskSpace::kReserve) {
    ASSERT_TRUE(Store(*opened.log, {}, {E(2, 1, std::string(30, 'x'))}).ok());
  }
  EXPECT_EQ(opened.log->space(), DiskSpace::kNone) << "the reserve is used up";
  files.capacity = 1 << 20;
  ASSERT_TRUE(Store(*opened.log, {}, {E(2, 1, "put")}).ok());
  EXPECT_EQ(opened.log->space(), DiskSpace::kAvailable) << "the reserve is allocated again";
}

TEST(Wal, ReserveSucceedsOnceDiskHasSpaceAgain) {
  FaultyFiles files;
  auto opened = Open(files);
  files.capacity = 0;
  EXPECT_TRUE(absl::IsResourceExhausted(opened.log->Reserve(1)));
  files.capacity = 1 << 20;
  EXPECT_TRUE(opened.log->Reserve(1).ok());
  EXPECT_EQ(opened.log->space(), DiskSpace::kAvailable);
}

TEST(Wal, OpensOnFullDiskAndWritesFirstMarkerLater) {
  FaultyFiles files;
  files.capacity = 0;
  auto opened = Open(files);
  EXPECT_TRUE(absl::IsResourceExhausted(Store(*opened.log, Vote(4, ""), {})));
  EXPECT_EQ(files.Contents(kLog), "");
  files.capacity = 1 << 20;
  EXPECT_TRUE(Store(*opened.log, Vote(4, ""), {}).ok());
  EXPECT_EQ(TypesIn(files.Contents(kLog)), "MMVS");
}

TEST(Wal, ClosesOnFullDisk) {
  FaultyFiles files;
  files.Put(kLog, Golden("raftly.wal.hex"));
  files.capacity = 0;
  EXPECT_TRUE(Open(files).log->Close().ok());
}

TEST(Wal, EncodedSizeCoversTheFirstBatch) {
  FaultyFiles files;
  WalOptions options = Small();
  options.reserve_bytes = 1;
  options.low_water_bytes = 0;
  files.capacity = 0;
  auto opened = Open(files, options);
  const HardState hard_state = Vote(1, "node1", false);
  const Entries entries = {E(1, 1, "a"), E(2, 1, std::string(1000, 'x'))};
  files.capacity = Wal::MaxEncodedSize(hard_state, entries);
  EXPECT_TRUE(Store(*opened.log, hard_state, entries).ok());
  EXPECT_EQ(opened.log->stats().end, files.capacity) << "the estimate is exact";
}

TEST(Wal, SyncedEntriesSurviveACrash) {
  FaultyFiles files;
  {
    auto opened = Open(files);
    for (uint64_t i = 1; i <= 50; ++i) ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(i, 1, "acknowledged")}).ok());
  }
  std::mt19937_64 random(1);
  files.Crash(random, 16);
  EXPECT_EQ(Open(files).entries.size(), 50U);
}

TEST(Wal, WithoutSyncCrashLosesAcknowledgedEntries) {
  FaultyFiles files;
  WalOptions careless = Small();
  careless.sync = false;
  ASSERT_TRUE(Open(files).log->Close().ok());
  {
    auto opened = Open(files, careless);
    const int syncs = files.syncs;
    for (uint64_t i = 1; i <= 50; ++i) ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(i, 1, "acknowledged")}).ok());
    EXPECT_EQ(files.syncs, syncs);
  }
  std::mt19937_64 random(1);
  files.Crash(random, 16);
  EXPECT_LT(Open(files).entries.size(), 50U);
}

}  // namespace
}  // namespace raftly::testing
