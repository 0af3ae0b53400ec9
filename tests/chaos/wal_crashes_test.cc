// Runs the real log on the simulated disk. A batch is interrupted, and sometimes the next starts too. Then the power
// fails, and one file may be damaged. The log may need its peers, but must never lose acknowledged data in silence.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "chaos/env/sim_disk.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/log_repair.h"
#include "raft/storage/wal/wal.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

constexpr uint64_t kRuns = 30'000;
const WalOptions kSmallLog{.reserve_bytes = 4096, .low_water_bytes = 4096, .segment_bytes = 12'000};

class PowerFailures {
 public:
  enum class Also { kNothing, kKillsAndDiskErrors, kKillsAndDiskErrorsInARepair };

  PowerFailures(uint64_t seed, DiskSettings settings, Also also = Also::kNothing)
      : random_(seed * 7919), disk_(settings, seed), only_power_(also == Also::kNothing) {
    WriteUntilInterrupted();
    EndProcess();
    if (also == Also::kKillsAndDiskErrorsInARepair) InterruptARepair();
    while (random_.Chance(only_power_ ? 250 : 500)) {
      InterruptAfter(random_.Below(only_power_ ? 8 : 4));
      Open().status().IgnoreError();
      EndProcess();
    }
    disk_.Fail(SimDisk::Crash::kPower);
  }

  // Prefers the end of the log, and the heads and copies in raft.end.
  void DamageOneFile() {
    std::vector<std::pair<std::string, std::string>> files;
    for (auto& file : disk_.Contents()) {
      if (!file.second.empty()) files.emplace_back(std::move(file));
    }
    const auto& [path, bytes] = files[random_.Below(files.size())];
    const uint64_t used = std::max<uint64_t>(wal::SizeWithoutZeros(bytes), 1);
    uint64_t at = 0;
    if (path.ends_with(".end")) {
      at = random_.Below(2) * wal::kLogEndSlotBytes;
      at += random_.Below(random_.Chance(500) ? wal::kLogEndHeadBytes : 2000);
    } else {
      at = used - 1 - random_.Below(std::min<uint64_t>(used, random_.Chance(700) ? 600 : used));
    }
    disk_.Inflict(static_cast<SimDisk::Damage>(random_.Below(6)), path, at);
  }

  absl::StatusOr<Wal::OpenResult> Open() { return Wal::Open(disk_, "d", kSmallLog); }
  bool HasAllAcknowledgedData(const Wal::OpenResult& opened) const {
    const auto is_right = [](const Entry& entry) { return entry.data.view() == CommandAt(entry.index); };
    return opened.entries.size() >= acknowledged_.index.value && opened.hard_state.term >= acknowledged_.term &&
           std::ranges::all_of(opened.entries, is_right);
  }

 private:
  static std::string CommandAt(Index index) {
    return std::string(index.value * 2654435761u % (index.value % 5 != 0 ? 200 : 1500),
                       static_cast<char>('a' + index.value % 26));
  }

  static bool Store(Wal& log, const std::optional<HardState>& state, const Entries& entries) {
    return log.Reserve(Wal::MaxEncodedSize(state, entries)).ok() && log.Append(state, entries).ok() && log.Sync().ok();
  }

  // After so many syncs, the process dies, or its next write or sync fails.
  void InterruptAfter(uint64_t syncs) {
    if (only_power_ || random_.Chance(330)) return disk_.BeginCrash(syncs);
    const auto fail = [this, write = random_.Chance(500)] { write ? disk_.FailNextWrite() : disk_.FailNextSync(); };
    if (syncs == 0) return fail();
    disk_.SetObserver([fail, syncs](SimDisk::Seen, uint64_t) mutable {
      if (--syncs == 0) fail();
    });
  }
  void EndProcess() {
    disk_.SetObserver(nullptr);
    disk_.Fail(only_power_ || random_.Chance(250) ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess);
  }

  void WriteUntilInterrupted() {
    const std::unique_ptr<Wal> log = Open().value().log;
    LogPosition last{Term{1}, Index{}};
    for (uint64_t left = 2 + random_.Below(10); left-- > 0;) {
      std::optional<HardState> state;
      if (!last.index || random_.Chance(150)) state = HardState{.term = ++last.term};
      Entries entries(1 + random_.Below(3));
      for (Entry& entry : entries) {
        ++last.index;
        entry = {last.index, last.term, EntryType::kNormal, Bytes(CommandAt(last.index))};
      }
      if (left == 0) InterruptAfter(random_.Below(3));
      if (Store(*log, state, entries)) acknowledged_ = last;
    }
  }

  // Damages the first entry, and lets a peer supply it.
  void InterruptARepair() {
    Wal::OpenResult opened = Open().value();
    Entries& entries = opened.entries;
    // That entry must not be in the last batch, whose loss together with raft.end no node can notice (docs/faults.md).
    ASSERT_TRUE(Store(*std::exchange(opened.log, nullptr), HardState{.term = opened.hard_state.term + 1}, {}));
    disk_.Inflict(SimDisk::Damage::kFlippedBit, "d/raft.wal",
                  disk_.DurableContents("d/raft.wal").find(entries.front().data.view()));
    const std::unique_ptr<LogRepair> repair = LogRepair::Open(disk_, "d", kSmallLog).value();
    entries.resize(repair->anchor().index.value);
    ASSERT_EQ(repair->AddEntries(AnchorStatus::kHeld, {}, entries), absl::OkStatus());
    InterruptAfter(random_.Below(10));
    repair->Finish().IgnoreError();
    EndProcess();
  }

  Random random_;
  SimDisk disk_;
  const bool only_power_;
  LogPosition acknowledged_;
};

TEST(WalCrashes, PowerFailuresAloneNeedNoPeerAndCauseNoWarning) {
  for (uint64_t seed = 1; seed <= kRuns / 10 && !HasFailure(); ++seed) {
    // A disk with atomic sectors leaves each of them old or new. A disk without them may damage raft.end.
    for (const bool has_atomic_sectors : {true, false}) {
      PowerFailures run(seed, {.damaged_permille = has_atomic_sectors ? 0u : 100u});
      const absl::StatusOr<Wal::OpenResult> opened = run.Open();
      ASSERT_EQ(opened.status(), absl::OkStatus()) << "seed " << seed;
      EXPECT_TRUE(run.HasAllAcknowledgedData(*opened)) << "seed " << seed;
      EXPECT_TRUE(opened->end_damage.ok() || !has_atomic_sectors) << "seed " << seed;
    }
  }
}

void ExpectNoSilentLoss(PowerFailures::Also also) {
  for (uint64_t seed = 1; seed <= kRuns && !::testing::Test::HasFailure(); ++seed) {
    PowerFailures run(seed, {}, also);
    run.DamageOneFile();
    const absl::StatusOr<Wal::OpenResult> opened = run.Open();
    EXPECT_TRUE(opened.ok() ? run.HasAllAcknowledgedData(*opened) : absl::IsDataLoss(opened.status()))
        << "seed " << seed << ": " << opened.status();
  }
}

TEST(WalCrashes, OneDamagedFileAfterPowerFailuresLosesNothingInSilence) {
  ExpectNoSilentLoss(PowerFailures::Also::kNothing);
}

TEST(WalCrashes, OneDamagedFileAfterKillsAndDiskErrorsLosesNothingInSilence) {
  ExpectNoSilentLoss(PowerFailures::Also::kKillsAndDiskErrors);
}

TEST(WalCrashes, OneDamagedFileAfterAnInterruptedRepairLosesNothingInSilence) {
  ExpectNoSilentLoss(PowerFailures::Also::kKillsAndDiskErrorsInARepair);
}

// The record of an interrupted batch is only in the cache, so the other record is the newest durable one.
TEST(WalCrashes, StartSparesTheNewestDurableRecordOfTheEnd) {
  for (uint64_t seed = 0; seed < 1000 && !HasFailure(); ++seed) {
    SimDisk disk({.damaged_permille = 0}, seed);
    const auto open = [&] { return Wal::Open(disk, "d", {.reserve_bytes = 4096, .low_water_bytes = 16384}); };
    const std::unique_ptr<Wal> log = open().value().log;
    const auto store = [&](uint64_t index) {
      const Entries entries{{{index}, {1}, EntryType::kNormal, Bytes(std::string(3000, 'x'))}};
      return log->Reserve(4000).ok() && log->Append(HardState{{1}}, entries).ok() && log->Sync().ok();
    };
    ASSERT_TRUE(store(1) && store(2) && store(3));
    const uint64_t acknowledged_end = log->stats().end;
    const bool is_killed = seed % 2 == 0;
    is_killed ? disk.BeginCrash(/*syncs=*/1) : disk.SetObserver([&](auto, auto) { disk.FailNextSync(); });
    ASSERT_FALSE(store(4));
    disk.SetObserver(nullptr);
    disk.Fail(SimDisk::Crash::kProcess);
    disk.FailNextWrite();
    ASSERT_FALSE(open().ok());
    disk.Fail(SimDisk::Crash::kPower);
    disk.Inflict(SimDisk::Damage::kShortened, "d/raft.wal", acknowledged_end - 10);
    const absl::StatusOr<Wal::OpenResult> opened = open();
    EXPECT_TRUE(opened.ok() ? opened->entries.size() >= 3 : absl::IsDataLoss(opened.status())) << "seed " << seed;
  }
}

}  // namespace
}  // namespace raftly
