// Tests that the intact records of a log segment survive if its header is damaged.
#include <memory>
#include <random>
#include <string>
#include <utility>

#include "raft/storage/wal/log_repair.h"
#include "raft/storage/wal/segments.h"
#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

class DamagedSegmentHeader : public ::testing::Test {
 protected:
  static constexpr size_t kFirstRecordsBytes = wal::kMarkerRecordBytes + wal::kSegmentRecordBytes;

  // Writes three segments with two entries each, and does not close the log.
  void WriteAndCrash(FaultyFiles& files) {
    files = FaultyFiles();
    entries_.clear();
    auto opened = Open(files, options_);
    for (uint64_t i = 1; i <= 6; ++i) {
      entries_.push_back(E(i, 1, std::string(500, 'x')));
      ASSERT_TRUE(Store(*opened.log, Vote(1, "a"), {entries_.back()}).ok());
    }
    ASSERT_EQ(opened.log->stats().segments, 3u);
  }
  void EraseHeader(const std::string& path) {
    files_.Put(path, files_.Contents(path).replace(0, kFirstRecordsBytes, kFirstRecordsBytes, '\0'));
  }
  std::unique_ptr<LogRepair> Repair() { return LogRepair::Open(files_, kDirectory, options_).value(); }

  FaultyFiles files_;
  Entries entries_;
  const WalOptions options_{.reserve_bytes = 64, .low_water_bytes = 64, .segment_bytes = 1000};
  const std::string middle_ = wal::SegmentPath(kDirectory, {3});
  const std::string last_ = wal::SegmentPath(kDirectory, {5});
};

TEST_F(DamagedSegmentHeader, OneWrongBitIsCorrectedWithoutPeers) {
  for (size_t at = 0; at < kFirstRecordsBytes; ++at) {
    SCOPED_TRACE(at);
    WriteAndCrash(files_);
    std::string bytes = files_.Contents(last_);
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << at % 8));
    files_.Put(last_, bytes);
    ASSERT_TRUE(absl::IsDataLoss(TryOpen(files_, options_)));
    auto repair = Repair();
    ASSERT_TRUE(repair->complete() && !repair->may_have_forgotten());
    ASSERT_TRUE(repair->Finish().ok());
    const auto opened = Open(files_, options_);
    EXPECT_EQ(opened.entries, entries_);
    EXPECT_EQ(opened.hard_state, Vote(1, "a"));
  }
}

TEST_F(DamagedSegmentHeader, TransientReadErrorIsHarmless) {
  struct FailingOnce : FaultyFiles {
    absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
      auto bytes = FaultyFiles::ReadPart(path, offset, size);
      unreadable.erase(path);
      return bytes;
    }
  } files;
  WriteAndCrash(files);
  files.unreadable[last_] = 0;
  EXPECT_EQ(Open(files, options_).entries, entries_);
}

TEST_F(DamagedSegmentHeader, EntriesAfterALostHeaderAreUsedIfNoPeerHasThem) {
  WriteAndCrash(files_);
  EraseHeader(middle_);
  auto repair = Repair();
  ASSERT_FALSE(repair->complete());
  ASSERT_TRUE(repair->UseSearchedEntries(/*peers_lack_from=*/{}) && repair->complete());
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, options_).entries, entries_);
}

TEST_F(DamagedSegmentHeader, EntriesThatTheRepairLeavesOutSurviveACrashAtAnyStep) {
  std::mt19937_64 random(1);
  // Repair once without a snapshot, and once with a snapshot at index 4. In the second case, the repaired segment has
  // the same file name as the damaged one.
  for (const LogPosition snapshot : {LogPosition{}, LogPosition{{1}, {4}}}) {
    bool finished = false;
    for (int steps = 0; !finished; ++steps) {
      ASSERT_LT(steps, 100);
      WriteAndCrash(files_);
      EraseHeader(last_);
      ASSERT_TRUE(files_.Remove(wal::LogEndPath(kDirectory)).ok());
      const std::string damaged = files_.Contents(last_);
      auto repair = Repair();
      ASSERT_TRUE(repair->may_have_forgotten());
      repair->StartFromSnapshot(snapshot);
      files_.operations_until_power_loss = steps;
      finished = repair->Finish().ok() && TryOpen(files_, options_).ok();
      repair.reset();
      files_.Crash(random, 512);
      ASSERT_TRUE(files_.Contents(last_) == damaged || files_.Contents(last_ + ".2.damaged") == damaged) << steps;
    }
  }
}

}  // namespace
}  // namespace raftly::testing
