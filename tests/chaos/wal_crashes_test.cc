// Runs the real log on the simulated disk. The power fails during a batch, and sometimes during the next starts. Then
// one file may be damaged. The log may need its peers afterwards, but must never lose acknowledged data in silence.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "chaos/env/sim_disk.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/wal.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

constexpr uint64_t kRuns = 30'000;
const WalOptions kSmallLog{.reserve_bytes = 4096, .low_water_bytes = 4096, .segment_bytes = 12'000};

class PowerFailures {
 public:
  PowerFailures(uint64_t seed, DiskSettings settings) : random_(seed * 7919), disk_(settings, seed) {
    WriteUntilThePowerFails();
    disk_.Fail(SimDisk::Crash::kPower);
    while (random_.Chance(250)) {
      disk_.BeginCrash(random_.Below(8));
      Open().status().IgnoreError();
      disk_.Fail(SimDisk::Crash::kPower);
    }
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

  void WriteUntilThePowerFails() {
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
      if (left == 0) disk_.BeginCrash(random_.Below(3));
      if (log->Reserve(Wal::MaxEncodedSize(state, entries)).ok() && log->Append(state, entries).ok() &&
          log->Sync().ok())
        acknowledged_ = last;
    }
  }

  Random random_;
  SimDisk disk_;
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

TEST(WalCrashes, OneDamagedFileAfterPowerFailuresLosesNothingInSilence) {
  for (uint64_t seed = 1; seed <= kRuns && !HasFailure(); ++seed) {
    PowerFailures run(seed, {});
    run.DamageOneFile();
    const absl::StatusOr<Wal::OpenResult> opened = run.Open();
    EXPECT_TRUE(opened.ok() ? run.HasAllAcknowledgedData(*opened) : absl::IsDataLoss(opened.status()))
        << "seed " << seed << ": " << opened.status();
  }
}

}  // namespace
}  // namespace raftly
