// Tests the file raft.end, which lets a node tell damage at the end of its log from an interrupted write.
#include "raft/storage/wal/log_end.h"

#include <functional>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "raft/storage/wal/log_repair.h"
#include "raft/storage/wal/segments.h"
#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

using ::testing::HasSubstr;

const std::string kEndFile = "data/raft.end";

class LogEndTest : public ::testing::Test {
 protected:
  static bool Fill(Wal& log, uint64_t from, uint64_t to) {
    for (uint64_t i = from; i <= to; ++i) {
      if (!Store(log, std::nullopt, {E(i, 1, std::string(1000, 'x'))}).ok()) return false;
    }
    return true;
  }
  // Writes a vote and entries 1 to `last`, and then abandons the log, as a crash does.
  void WriteAndCrash(uint64_t last) {
    auto opened = Open(files_, options_);
    ASSERT_TRUE(Store(*opened.log, Vote(1, "a"), {}).ok());
    ASSERT_TRUE(Fill(*opened.log, 1, last));
  }
  // Writes entry 2, whose command contains a marker for its own offset, a vote and an entry. Returns that offset.
  uint64_t WriteCommandWithRecords() {
    auto opened = Open(files_, options_);
    const uint64_t at = opened.log->stats().end + wal::kMarkerRecordBytes + sizeof(uint32_t) + wal::kEntryBytes;
    const std::string forged = Record(wal::Marker{at, at}) + Record(Vote(9, "b")) + Record(E(2, 9));
    EXPECT_TRUE(Store(*opened.log, std::nullopt, {E(2, 1, forged + std::string(1000, 'x'))}).ok());
    return at;
  }
  void Flip(const std::string& path, size_t at) {
    std::string bytes = files_.Contents(path);
    bytes.at(at) ^= 1;
    files_.Put(path, bytes);
  }
  std::unique_ptr<LogRepair> Repair() {
    EXPECT_TRUE(absl::IsDataLoss(TryOpen(files_, options_)));
    return LogRepair::Open(files_, kDirectory, options_).value();
  }
  // Expects that the log counts as corrupt, and that the node still knows its vote and that it had entry `last`.
  void ExpectRepairUpTo(uint64_t last) {
    const auto repair = Repair();
    EXPECT_FALSE(repair->may_have_forgotten());
    EXPECT_EQ(repair->hard_state(), Vote(1, "a"));
    EXPECT_EQ(repair->last_before_repair(), (LogPosition{{1}, {last}}));
  }

  FaultyFiles files_;
  WalOptions options_ = [] {
    WalOptions options = WithEnd();
    options.low_water_bytes = 16 << 10;
    options.copy_bytes = 0;  // as for large batches; BatchCopyTest covers the small ones
    return options;
  }();
};

TEST_F(LogEndTest, DamageToTheLastWriteIsCorruption) {
  WriteAndCrash(3);
  Flip(kLog, files_.Contents(kLog).rfind("xxx"));
  ASSERT_TRUE(absl::IsDataLoss(TryOpen(files_, options_)));
  ExpectRepairUpTo(3);
}

TEST_F(LogEndTest, RecordsInsideAnInterruptedCommandAreNoEvidence) {
  WriteAndCrash(1);
  const std::string end_before = files_.Contents(kEndFile);
  const uint64_t forged_at = WriteCommandWithRecords();
  files_.Put(kEndFile, end_before);
  files_.Put(kLog, files_.Contents(kLog).substr(0, forged_at + 500));
  const auto opened = Wal::Open(files_, kDirectory, options_);
  ASSERT_EQ(opened.status(), absl::OkStatus());
  EXPECT_EQ(opened->entries.size(), 1u);
  EXPECT_EQ(opened->hard_state, Vote(1, "a"));
}

TEST_F(LogEndTest, DamageToTheLastVoteLosesNoVote) {
  WriteAndCrash(1);
  ASSERT_TRUE(Store(*Open(files_, options_).log, Vote(2, "candidate"), {}).ok());
  Flip(kLog, files_.Contents(kLog).rfind("candidate"));
  const auto repair = Repair();
  ASSERT_TRUE(repair->complete() && !repair->may_have_forgotten());
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, options_).hard_state, Vote(2, "candidate"));
}

TEST_F(LogEndTest, ShortenedLogIsCorrupt) {
  WriteAndCrash(3);
  files_.Put(kLog, files_.Contents(kLog).substr(0, 2500));
  ExpectRepairUpTo(3);
}

TEST_F(LogEndTest, DeletedNewSegmentIsDetected) {
  options_.segment_bytes = 2000;
  WriteAndCrash(3);
  ASSERT_TRUE(files_.Remove(wal::SegmentPath(kDirectory, {3})).ok());
  ExpectRepairUpTo(3);
}

TEST_F(LogEndTest, UnreadableLastBlockIsNotAnInterruptedWrite) {
  WriteAndCrash(6);
  files_.unreadable[kLog] = 5000;
  ExpectRepairUpTo(6);
  ASSERT_TRUE(files_.Remove(kEndFile).ok());
  EXPECT_TRUE(Repair()->may_have_forgotten());
}

TEST_F(LogEndTest, UnreadablePreallocatedSpaceIsHarmless) {
  WriteAndCrash(6);
  files_.unreadable[kLog] = 9000;
  EXPECT_EQ(Open(files_, options_).entries.size(), 6u);
}

TEST_F(LogEndTest, RecoveryRewritesNothingBeforeTheRecordedEnd) {
  WriteAndCrash(3);
  const int writes = files_.writes;
  Open(files_, options_);
  EXPECT_EQ(files_.writes, writes + 2) << "only the two records of raft.end are written";
}

TEST_F(LogEndTest, DamagedRecordIsReportedAndCostsNoEntry) {
  const std::vector<std::function<void()>> damages = {
      [&] { Flip(kEndFile, 10); },
      [&] { files_.Put(kEndFile, files_.Contents(kEndFile).substr(0, wal::kLogEndSlotBytes + 2000)); },
      [&] { Flip(kEndFile, wal::kLogEndSlotBytes + 10); },
      [&] { files_.Put(kEndFile, files_.Contents(kEndFile).substr(0, wal::kLogEndSlotBytes)); },
      [&] { files_.Put(kEndFile, ""); },
      [&] { files_.Remove(kEndFile).IgnoreError(); },
  };
  for (const auto& damage : damages) {
    files_ = FaultyFiles();
    WriteAndCrash(3);
    damage();
    {
      const auto opened = Open(files_, options_);
      EXPECT_EQ(opened.entries.size(), 3u);
      EXPECT_THAT(std::string(opened.end_damage.message()), HasSubstr(kEndFile));
    }
    EXPECT_EQ(Open(files_, options_).end_damage, absl::OkStatus());
  }
}

TEST_F(LogEndTest, NewLogReportsNoDamage) { EXPECT_EQ(Open(files_, options_).end_damage, absl::OkStatus()); }

TEST_F(LogEndTest, EitherRecordCoversAllButTheLastBatch) {
  for (const uint64_t slot : {0, 1}) {
    files_ = FaultyFiles();
    WriteAndCrash(3);
    Flip(kEndFile, slot * wal::kLogEndSlotBytes);
    Flip(kLog, 2000);  // in entry 2
    ExpectRepairUpTo(3);
  }
}

TEST_F(LogEndTest, AfterACleanStopEitherRecordCoversTheLastBatch) {
  for (const uint64_t slot : {0, 1}) {
    files_ = FaultyFiles();
    {
      auto opened = Open(files_, options_);
      ASSERT_TRUE(Store(*opened.log, Vote(1, "a"), {E(1, 1, "last")}).ok() && opened.log->Close().ok());
    }
    Flip(kEndFile, slot * wal::kLogEndSlotBytes);
    Flip(kLog, files_.Contents(kLog).rfind("last"));
    ExpectRepairUpTo(1);
  }
}

TEST_F(LogEndTest, LogDoesNotOpenIfTheDiskHasNoRoomForTheRecord) {
  WriteAndCrash(1);
  ASSERT_TRUE(files_.Remove(kEndFile).ok());
  files_.capacity = files_.Contents(kLog).size();
  EXPECT_TRUE(absl::IsResourceExhausted(TryOpen(files_, options_)));
}

TEST_F(LogEndTest, DamagedRecordIsOverwrittenOnAFullDisk) {
  WriteAndCrash(1);
  Flip(kEndFile, 10);
  files_.capacity = 0;
  EXPECT_FALSE(Open(files_, options_).end_damage.ok());
  EXPECT_EQ(Open(files_, options_).end_damage, absl::OkStatus());
}

TEST_F(LogEndTest, SyncFailsIfAnyOfItsStepsFails) {
  for (int steps = 0; steps < 4; ++steps) {  // write and sync the log, write and sync raft.end
    files_ = FaultyFiles();
    auto opened = Open(files_, options_);
    ASSERT_TRUE(opened.log->Reserve(100).ok() && opened.log->Append(Vote(1, "a"), {}).ok());
    files_.operations_until_power_loss = steps;
    EXPECT_FALSE(opened.log->Sync().ok()) << steps;
    files_.operations_until_power_loss = -1;
    EXPECT_FALSE(opened.log->Sync().ok()) << steps;
  }
}

// The node crashes before raft.end names the new segment, which holds the only copy of the vote in the log.
TEST_F(LogEndTest, DamagedVoteInANewSegmentIsNotAnInterruptedWrite) {
  WriteAndCrash(1);
  const auto before = files_.Everything();
  const std::string segment = wal::SegmentPath(kDirectory, {10});
  ASSERT_TRUE(Open(files_, options_).log->ResetTo({{1}, {9}}).ok());
  for (const auto& [path, contents] : before) files_.Put(path, contents);
  Flip(segment, files_.Contents(segment).find_last_not_of('\0'));
  ExpectRepairUpTo(1);
  // The damaged segment is still there after a crash at the end of the repair.
  const std::string damaged = files_.Contents(segment);
  ASSERT_TRUE(Repair()->Finish().ok());
  files_.Put(segment, damaged);
  EXPECT_EQ(Open(files_, options_).hard_state, Vote(1, "a"));
}

TEST_F(LogEndTest, RecordWithDamagedPaddingStillCoversTheLastBatch) {
  WriteAndCrash(3);
  for (const uint64_t slot : {0, 1}) Flip(kEndFile, slot * wal::kLogEndSlotBytes + 2000);
  Flip(kLog, files_.Contents(kLog).rfind("xxx"));
  ExpectRepairUpTo(3);
}

TEST_F(LogEndTest, OldEntryThatLandsAfterTheEndIsNoTruncation) {
  WriteAndCrash(3);
  const std::string old = Record(E(2, 1, std::string(1000, 'x')));
  const uint64_t end = wal::ReadLogEnd(files_, kDirectory)->newest->offset;
  files_.Put(kLog, files_.Contents(kLog).replace(end, old.size(), old));
  EXPECT_EQ(Open(files_, options_).entries.size(), 3u);
}

TEST_F(LogEndTest, OldEntryThatLandsOnTheLastOneDoesNotShortenTheLog) {
  WriteAndCrash(4);
  const std::string old = std::string(100, '?') + Record(E(2, 1, std::string(1000, 'x')));
  const uint64_t end = wal::ReadLogEnd(files_, kDirectory)->newest->offset;
  files_.Put(kLog, files_.Contents(kLog).replace(end - old.size(), old.size(), old));
  ExpectRepairUpTo(4);
}

TEST_F(LogEndTest, SegmentOfWhichNoBlockIsReadableIsRepaired) {
  struct Unreadable : FaultyFiles {
    absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
      return path == kLog ? absl::DataLossError("Input/output error") : FaultyFiles::ReadPart(path, offset, size);
    }
  } files;
  WriteAndCrash(3);
  for (const auto& [path, contents] : files_.Everything()) files.Put(path, contents);
  EXPECT_EQ(LogRepair::Open(files, kDirectory, options_).value()->anchor().index, Index{3});
}

TEST_F(LogEndTest, WriterReportsTheFailureOfItsFirstSyncAndWritesNothing) {
  WriteAndCrash(3);
  const std::string before = files_.Contents(kEndFile);
  files_.fail_one_sync = true;
  EXPECT_FALSE(wal::LogEndWriter::Open(files_, kDirectory, {}).ok());
  EXPECT_TRUE(files_.Contents(kEndFile) == before);
}

TEST_F(LogEndTest, ReadErrorThatIsNoDamageIsReportedAlsoInADamagedSlot) {
  struct FailsForSectors : FaultyFiles {
    absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
      if (size == wal::kLogEndHeadBytes) return absl::InternalError("Too many open files");
      return FaultyFiles::ReadPart(path, offset, size);
    }
  } files;
  Open(files, options_);
  files.unreadable[kEndFile] = wal::kLogEndSlotBytes - 1;
  EXPECT_EQ(wal::LogEndWriter::Open(files, kDirectory, {}).status(), absl::InternalError("Too many open files"));
}

TEST_F(LogEndTest, PowerLossAtAnyStepIsNotMistakenForDamage) {
  options_.low_water_bytes = 64;
  options_.segment_bytes = 2000;
  std::mt19937_64 random(1);
  bool finished = false;
  for (int steps = 0; !finished; ++steps) {
    files_ = FaultyFiles();
    files_.operations_until_power_loss = steps;
    if (auto opened = Wal::Open(files_, kDirectory, options_); opened.ok()) {
      Wal& log = *opened->log;
      finished = Fill(log, 1, 3) && log.ResetTo({{1}, {9}}).ok() && Fill(log, 10, 10) && log.Close().ok();
    }
    files_.Crash(random, 512);
    const auto opened = Wal::Open(files_, kDirectory, options_);
    ASSERT_EQ(opened.status(), absl::OkStatus()) << steps;
    EXPECT_EQ(opened->end_damage, absl::OkStatus()) << steps;
  }
}

class BatchCopyTest : public LogEndTest {
 protected:
  BatchCopyTest() { options_.copy_bytes = UINT64_MAX; }

  uint64_t NewestSlot() { return wal::ReadLogEnd(files_, kDirectory)->slot * wal::kLogEndSlotBytes; }
  bool LastBatchHasACopy() { return !wal::ReadLogEnd(files_, kDirectory)->newest->batch.empty(); }
  void TearLastBatch() { Flip(kLog, files_.Contents(kLog).rfind("xxx")); }
  void TearCopy() { Flip(kEndFile, NewestSlot() + 1000); }
  void ExpectOpensWithoutWarning(size_t entries) {
    const auto opened = Wal::Open(files_, kDirectory, options_);
    ASSERT_EQ(opened.status(), absl::OkStatus());
    EXPECT_EQ(opened->entries.size(), entries);
    EXPECT_EQ(opened->hard_state, Vote(1, "a"));
    EXPECT_EQ(opened->end_damage, absl::OkStatus());
  }
};

TEST_F(BatchCopyTest, TornBatchIsPutBack) {
  WriteAndCrash(3);
  const std::string whole = files_.Contents(kLog);
  TearLastBatch();
  files_.capacity = 0;
  ExpectOpensWithoutWarning(3);
  EXPECT_TRUE(files_.Durable(kLog) == whole);
}

TEST_F(BatchCopyTest, UnreadablePaddingDoesNotHideTheCopy) {
  WriteAndCrash(3);
  files_.unreadable[kEndFile] = NewestSlot() + wal::kLogEndSlotBytes - 1;
  TearLastBatch();
  const auto opened = Open(files_, options_);
  EXPECT_EQ(opened.entries.size(), 3u);
  EXPECT_FALSE(opened.end_damage.ok());
}

TEST_F(BatchCopyTest, TornCopyIsNoDamage) {
  WriteAndCrash(3);
  TearCopy();
  ExpectOpensWithoutWarning(3);
}

TEST_F(BatchCopyTest, TornCopyAndTornBatchAreAnInterruptedWrite) {
  WriteAndCrash(3);
  TearCopy();
  TearLastBatch();
  ExpectOpensWithoutWarning(2);
}

TEST_F(BatchCopyTest, DamageBeforeTheBatchIsCorruptionWithOrWithoutTheCopy) {
  WriteAndCrash(3);
  Flip(kLog, 2000);  // in entry 2
  ExpectRepairUpTo(3);
  TearCopy();
  ExpectRepairUpTo(3);
}

class HeaderlessSegmentTest : public BatchCopyTest {
 protected:
  HeaderlessSegmentTest() { options_.segment_bytes = 4000; }

  static std::string Segment(uint64_t first) { return wal::SegmentPath(kDirectory, {first}); }
  void EraseHeader(const std::string& path) { files_.Put(path, files_.Contents(path).replace(0, 100, 100, '\0')); }
};

TEST_F(HeaderlessSegmentTest, IntactBatchSurvivesDamageToItsCopy) {
  WriteAndCrash(7);
  ASSERT_TRUE(LastBatchHasACopy());
  TearCopy();
  EraseHeader(Segment(5));
  ExpectRepairUpTo(7);
  auto repair = Repair();
  ASSERT_TRUE(repair->UseSearchedEntries(/*peers_lack_from=*/{}) && repair->Finish().ok());
  EXPECT_EQ(Open(files_, options_).entries.size(), 7u);
}

TEST_F(HeaderlessSegmentTest, IntactVoteSurvivesDamageToItsCopy) {
  WriteAndCrash(6);
  ASSERT_TRUE(Store(*Open(files_, options_).log, Vote(2, "candidate"), {}).ok());
  ASSERT_TRUE(LastBatchHasACopy());
  Flip(kEndFile, NewestSlot() + wal::kLogEndHeadBytes);
  EraseHeader(Segment(5));
  EXPECT_EQ(Repair()->hard_state(), Vote(2, "candidate"));
}

TEST_F(HeaderlessSegmentTest, InterruptedWriteCostsNoVote) {
  WriteAndCrash(7);
  TearCopy();
  Flip(Segment(5), files_.Contents(Segment(5)).rfind("xxx"));
  EraseHeader(Segment(5));
  ExpectRepairUpTo(6);
}

TEST_F(HeaderlessSegmentTest, EarlierSegmentIsNotTakenForTheLastOne) {
  WriteAndCrash(11);
  TearCopy();
  ASSERT_FALSE(files_.Contents(Segment(9)).empty());
  ASSERT_TRUE(files_.Remove(Segment(9)).ok());
  EraseHeader(Segment(5));
  ExpectRepairUpTo(10);
}

TEST_F(BatchCopyTest, IntactBatchIsNotWrittenAgain) {
  WriteAndCrash(3);
  ASSERT_TRUE(LastBatchHasACopy());
  const int writes = files_.writes;
  ExpectOpensWithoutWarning(3);
  EXPECT_EQ(files_.writes, writes + 2) << "only the two records of raft.end are written";
}

TEST_F(BatchCopyTest, BatchInTheSameLargeSectorAsTheHeaderHasNoCopy) {
  options_.sector_bytes = WalOptions().sector_bytes;
  WriteAndCrash(3);
  EXPECT_FALSE(LastBatchHasACopy());
}

TEST_F(BatchCopyTest, CopyDoesNotHideAnUnreadableLastSector) {
  WriteAndCrash(4);
  ASSERT_TRUE(LastBatchHasACopy());
  files_.unreadable[kLog] = files_.Contents(kLog).rfind("xxx");
  const absl::Status status = TryOpen(files_, options_);
  EXPECT_TRUE(absl::IsDataLoss(status) && status.ToString().find("cannot read its end") != std::string::npos) << status;
}

TEST_F(BatchCopyTest, SyncFailsIfAnyOfItsStepsFails) {
  for (int steps = 0; steps < 4; ++steps) {
    files_ = FaultyFiles();
    WriteAndCrash(1);
    auto opened = Open(files_, options_);
    ASSERT_TRUE(opened.log->Append(Vote(2, "a"), {}).ok());
    files_.operations_until_power_loss = steps;
    EXPECT_FALSE(opened.log->Sync().ok()) << steps;
    files_.operations_until_power_loss = -1;
    EXPECT_FALSE(opened.log->Sync().ok()) << steps;
  }
}

TEST_F(BatchCopyTest, BatchesThatRecoveryCouldNotPutBackSafelyHaveNoCopy) {
  WriteAndCrash(0);
  EXPECT_FALSE(LastBatchHasACopy()) << "in the first sector";
  WriteAndCrash(1);
  WriteCommandWithRecords();
  EXPECT_FALSE(LastBatchHasACopy()) << "with a forged marker";
  auto opened = Open(files_, options_);
  ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(3, 1, std::string(20 << 10, 'x'))}).ok());
  EXPECT_FALSE(LastBatchHasACopy()) << "in space that was reserved after the last sync";
}

TEST_F(BatchCopyTest, RecordsInsideACommandAreNoEvidenceAfterATornCopy) {
  WriteAndCrash(2);
  TearCopy();
  const uint64_t end = wal::ReadLogEnd(files_, kDirectory)->newest->offset, forged_at = end + 100;
  const std::string forged = Record(wal::Marker{forged_at, forged_at}) + Record(Vote(9, "b"));
  files_.Put(kLog, files_.Contents(kLog).replace(forged_at, forged.size(), forged));
  ExpectOpensWithoutWarning(1);
}

}  // namespace
}  // namespace raftly::testing
