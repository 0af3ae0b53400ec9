// Tests the log with random operations and crashes. Synced records must survive a crash; others may be lost. After a
// crash, Wal::Open must always succeed.
#include <algorithm>
#include <random>

#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

class History {
 public:
  // If `segment_bytes` is not 0, the log has several files, and the test also compacts and resets it, as a node does
  // after snapshots.
  explicit History(uint64_t seed, uint64_t segment_bytes = 0) : random_(seed), options_(Small()) {
    options_.segment_bytes = segment_bytes;
    Reopen();
  }

  void Run(int steps) {
    for (int i = 0; i < steps && !::testing::Test::HasFailure(); ++i) Step();
  }

 private:
  struct Contents {
    HardState hard_state;
    LogPosition base;
    Entries entries;

    LogPosition last() const { return entries.empty() ? base : entries.back().position(); }
  };
  // Whether the two logs are equal. Ignores entries that a snapshot covers, because compaction may have deleted them.
  bool Same(const Contents& wanted, const Contents& found) const {
    if (wanted.hard_state != found.hard_state || wanted.last() != found.last()) return false;
    const Index from = std::max({snapshot_index_, wanted.base.index, found.base.index});
    if (found.base.index > std::max(snapshot_index_, wanted.base.index)) return false;
    return After(wanted, from) == After(found, from);
  }
  static Entries After(const Contents& contents, Index from) {
    Entries entries = contents.entries;
    std::erase_if(entries, [&](const Entry& entry) { return entry.index <= from; });
    return entries;
  }

  uint64_t Below(uint64_t n) { return random_() % n; }

  void Step() {
    if (options_.segment_bytes > 0 && Below(12) == 0) return Below(3) == 0 ? ResetTo() : LetGo();
    switch (Below(10)) {
      case 0:
        CrashInTheMiddle();
        break;
      case 2:
        ASSERT_TRUE(opened_->log->Close().ok());
        Synced();
        Reopen();
        break;
      case 1:
      case 3:
      case 4:
        ASSERT_TRUE(opened_->log->Sync().ok());
        Synced();
        break;
      default:
        Append();
    }
  }

  // Appends random records without syncing them. A crash may cut the log after any of them, so each intermediate state
  // is remembered in `possible_` as a valid result of recovery.
  void Append() {
    std::optional<HardState> hard_state;
    Contents now = possible_.back();
    if (Below(3) == 0) {
      const bool may_vote = Below(4) != 0;
      const NodeId voted_for = Below(2) == 0 ? "" : "node2";
      hard_state = Vote(now.hard_state.term.value + Below(2), voted_for, may_vote);
      if (hard_state->may_vote != now.hard_state.may_vote) {
        now.hard_state.may_vote = hard_state->may_vote;
        possible_.push_back(now);
      }
      now.hard_state = *hard_state;
      possible_.push_back(now);
    }
    Entries entries;
    // A node never replaces entries that a snapshot covers, so begin after them.
    const uint64_t first = std::max(now.base.index, snapshot_index_).value + 1;
    uint64_t index = now.last().index.value + 1;
    if (Below(4) == 0) index -= Below(index - first + 1);
    for (uint64_t n = Below(5); n > 0; --n, ++index) {
      entries.push_back(E(index, ++term_, std::string(Below(200), 'x')));
      now.entries.resize(index - now.base.index.value - 1);
      now.entries.push_back(entries.back());
      possible_.push_back(now);
    }
    ASSERT_TRUE(opened_->log->Reserve(Wal::MaxEncodedSize(hard_state, entries)).ok());
    ASSERT_TRUE(opened_->log->Append(hard_state, entries).ok());
  }

  void LetGo() {
    ASSERT_TRUE(opened_->log->Sync().ok());
    Synced();
    const LogPosition last = possible_.back().last();
    const uint64_t span = last.index.value - std::min(last.index, snapshot_index_).value;
    snapshot_index_ = Index{std::min(last.index, snapshot_index_).value + Below(span + 1)};
    CrashIfFailed(opened_->log->CompactTo(snapshot_index_));
  }

  void ResetTo() {
    Contents now = possible_.back();
    now.base = {{++term_}, now.last().index + Below(3)};
    if (Below(2) == 0 && !now.entries.empty()) now.base.index = now.entries[Below(now.entries.size())].index;
    if (now.base.index <= snapshot_index_) return;
    now.entries.clear();
    possible_.push_back(now);
    files_.operations_until_power_loss = Below(2) == 0 ? -1 : static_cast<int>(Below(12));
    CrashIfFailed(opened_->log->ResetTo(now.base));
    if (!::testing::Test::HasFailure() && possible_.size() > 1) Synced();
  }

  // If `status` is an error, the simulated power has failed. In that case, crashes the file system and reopens the log.
  void CrashIfFailed(const absl::Status& status) {
    if (status.ok()) {
      files_.operations_until_power_loss = -1;
      return;
    }
    opened_.reset();
    files_.Crash(random_, size_t{1} << Below(10));
    Reopen();
  }

  void Synced() { possible_ = {possible_.back()}; }

  // Crashes the node before all its records are synced. Sometimes it crashes again while it reopens the log.
  void CrashInTheMiddle() {
    files_.fail_syncs = true;
    if (Below(4) != 0) (void)opened_->log->Sync();
    do {
      opened_.reset();
      files_.Crash(random_, size_t{1} << Below(10));
      files_.fail_syncs = Below(3) == 0;
      if (files_.fail_syncs) (void)TryOpen(files_, options_);
    } while (files_.fail_syncs);
    Reopen();
  }

  void Reopen() {
    opened_.reset();
    opened_ = Open(files_, options_);
    const Contents found{opened_->hard_state, opened_->base, opened_->entries};
    ASSERT_TRUE(
        std::any_of(possible_.begin(), possible_.end(), [&](const Contents& wanted) { return Same(wanted, found); }));
    possible_ = {found};
    snapshot_index_ = std::max(snapshot_index_, found.base.index);
  }

  std::mt19937_64 random_;
  WalOptions options_;
  FaultyFiles files_;
  std::optional<Wal::OpenResult> opened_;
  // All contents that the log may have after a crash. Element i is the synced log plus the first i unsynced records.
  std::vector<Contents> possible_ = {{}};
  uint64_t term_ = 0;
  Index snapshot_index_;  // index of the last entry that a snapshot covers
};

TEST(WalCrash, SyncedRecordsSurviveRandomHistories) {
  for (uint64_t seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    History(seed).Run(150);
  }
}

TEST(WalCrash, SyncedRecordsSurviveRandomHistoriesWithSegments) {
  for (uint64_t seed = 1; seed <= 200 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    History(seed, 300 + seed % 3 * 500).Run(150);
  }
}

TEST(WalCrash, EntrySyncedAfterTornTailSurvivesNextCrash) {
  std::mt19937_64 random(7);
  FaultyFiles files;
  ASSERT_TRUE(Store(*Open(files).log, Vote(1, ""), {E(1, 1, "first")}).ok());
  files.Put(kLog, files.Contents(kLog) + Length(60) + "torn");
  {
    auto opened = Open(files);
    ASSERT_TRUE(opened.torn_tail);
    ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(2, 1, "second")}).ok());
  }
  files.Crash(random, 1);
  EXPECT_EQ(Open(files).entries, (Entries{E(1, 1, "first"), E(2, 1, "second")}));
}

TEST(WalCrash, RecoveredUnsyncedVoteIsDurableAfterOpen) {
  std::mt19937_64 random(7);
  FaultyFiles files;
  {
    auto opened = Open(files);
    ASSERT_TRUE(opened.log->Append(Vote(1, "node2"), {}).ok());
    files.fail_syncs = true;
    (void)opened.log->Sync();  // the sync fails, so the vote is only in the page cache
    files.fail_syncs = false;
  }
  const HardState seen = Open(files).hard_state;
  EXPECT_EQ(seen, Vote(1, "node2"));
  files.Crash(random, 1);
  EXPECT_EQ(Open(files).hard_state, seen);
}

}  // namespace
}  // namespace raftly::testing
