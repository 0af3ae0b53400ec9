// Tests the log on a disk whose syncs fail again and again. After a failed sync, a file can look different from what a
// power failure would leave of it, even to a process that starts later.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

#include "chaos/env/sim_disk.h"
#include "raft/storage/wal/wal.h"
#include "raftly/sim/random.h"

namespace raftly {
namespace {

// Restarts a log many times on a SimDisk, and remembers which entries the log must still have.
class LogWithFailingSyncs {
 public:
  explicit LogWithFailingSyncs(uint64_t seed) : random_(seed), disk_({.damaged_permille = 200}, seed) {}

  // Opens the log, checks its entries, appends more, and crashes. Any of the syncs may fail.
  void RunOneProcess() {
    const bool start_fails = random_.Chance(300);
    if (start_fails) disk_.FailNextSync();
    if (const auto opened = Wal::Open(disk_, "data", {.reserve_bytes = 4096, .low_water_bytes = 64}); opened.ok()) {
      ASSERT_GE(opened->entries.size(), synced_.size());
      ASSERT_TRUE(std::equal(synced_.begin(), synced_.end(), opened->entries.begin()));
      synced_ = opened->entries;
      AppendBatch(*opened->log);
    } else {
      ASSERT_TRUE(start_fails && !absl::IsDataLoss(opened.status())) << opened.status();
    }
    disk_.Fail(random_.Chance(500) ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess);
  }

 private:
  // All entries have the same size, so that a new record can end exactly where a record of an earlier batch begins.
  void AppendBatch(Wal& log) {
    ++term_.value;
    Entries batch(1 + random_.Below(12));
    Index index{synced_.size()};
    for (Entry& entry : batch) entry = {++index, term_, EntryType::kNormal, Bytes(std::string(200, 'x'))};
    ASSERT_TRUE(log.Reserve(Wal::MaxEncodedSize(std::nullopt, batch)).ok());
    ASSERT_TRUE(log.Append(std::nullopt, batch).ok());
    if (random_.Chance(500)) disk_.FailNextSync();
    if (random_.Chance(200)) disk_.BeginCrash(/*syncs=*/1);  // after the log's sync, and before that of raft.end
    if (log.Sync().ok()) synced_.insert(synced_.end(), batch.begin(), batch.end());
  }

  Random random_;
  SimDisk disk_;
  Term term_;
  Entries synced_;
};

TEST(FailedSyncs, TheLogAlwaysOpensAndKeepsItsSyncedEntries) {
  for (uint64_t seed = 1; seed <= 300 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    LogWithFailingSyncs log(seed);
    for (int process = 0; process < 30 && !HasFailure(); ++process) log.RunOneProcess();
  }
}

}  // namespace
}  // namespace raftly
