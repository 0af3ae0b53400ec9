// Tests the repair of a corrupt log, as the table in log_repair.h describes it. tests/node/repair/repair_test.cc tests
// the cases that need peers.
#include "raft/storage/wal/log_repair.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/segments.h"
#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

using ::testing::HasSubstr;

// Writes and syncs each entry separately.
void Write(Wal& log, const Entries& entries) {
  for (const Entry& entry : entries) ASSERT_TRUE(Store(log, std::nullopt, {entry}).ok());
}

// A peer that helps to repair a log. Its own log is `log`, which begins with index 1.
struct Peer {
  Entries log;
  Index commit = {};
  size_t at_once = 1000;

  LogPosition At(Index index) const { return index ? log[index.value - 1].position() : LogPosition{}; }
  // Gives `repair` the next entries that it needs. Returns an error if this peer does not have them.
  absl::Status Help(LogRepair& repair) const {
    const LogPosition anchor = repair.anchor();
    if (anchor.index.value > log.size()) return absl::NotFoundError("shorter");
    const bool held = At(anchor.index) == anchor;
    if (!held && commit < anchor.index) return absl::NotFoundError("another one");
    const uint64_t end = anchor.index.value + 1;
    Entries entries;
    for (uint64_t i = repair.first().value; i < end && entries.size() < at_once; ++i) entries.push_back(log[i - 1]);
    return repair.AddEntries(held ? AnchorStatus::kHeld : AnchorStatus::kReplaced, At(repair.first() - 1), entries);
  }
  absl::Status HelpToTheEnd(LogRepair& repair) const {
    absl::Status status;
    for (int turn = 0; status.ok() && !repair.complete(); ++turn)
      status = turn < 1000 ? Help(repair) : absl::AbortedError("endless");
    return status;
  }
};

class LogRepairTest : public ::testing::Test {
 protected:
  // Flips a bit in the entry at `index`. If that index was written several times, corrupts the newest record.
  void CorruptEntry(uint64_t index, const std::string& path = kLog) {
    std::string bytes = files_.Contents(path);
    uint64_t at = 0, found = 0;
    for (auto frame = wal::ReadFrame(bytes, at); frame; frame = wal::ReadFrame(bytes, at)) {
      const auto record = wal::Parse(frame->data);
      const auto* entry = record ? std::get_if<wal::EntryView>(&*record) : nullptr;
      if (entry != nullptr && entry->index == Index{index}) found = at + frame->size - 5;
      at += frame->size;
    }
    ASSERT_GT(found, 0u) << index;
    bytes[found] ^= 1;
    files_.Put(path, bytes);
    ASSERT_TRUE(absl::IsDataLoss(TryOpen(files_, WithEnd())));
  }
  std::unique_ptr<LogRepair> Repair() {
    auto repair = LogRepair::Open(files_, kDirectory, WithEnd());
    EXPECT_TRUE(repair.ok()) << repair.status();
    return repair.ok() ? *std::move(repair) : nullptr;
  }
  std::string Rejection() {
    const auto entries_before = files_.Everything();
    const absl::Status status = LogRepair::Open(files_, kDirectory, WithEnd()).status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << status;
    EXPECT_EQ(files_.Everything(), entries_before);
    return std::string(status.message());
  }
  // Writes entries 1 to 4 in term 2, then 5 and 6 in term 3. The last vote is in term 3.
  void WriteSix() {
    auto opened = Open(files_, WithEnd());
    ASSERT_TRUE(Store(*opened.log, Vote(2, "a"), {}).ok());
    Write(*opened.log, {six_.begin(), six_.begin() + 4});
    ASSERT_TRUE(Store(*opened.log, Vote(3, "b"), {}).ok());
    Write(*opened.log, {six_.begin() + 4, six_.end()});
    ASSERT_TRUE(opened.log->Close().ok());
  }

  FaultyFiles files_;
  const Entries six_{E(1, 2, "one"),  E(2, 2, "two"),  E(3, 2, "three"),
                     E(4, 2, "four"), E(5, 3, "five"), E(6, 3, "six")};
};

TEST_F(LogRepairTest, Sec5_3_CorruptRangeIsRepairedFromLogWithTheEntryAfterIt) {
  WriteSix();
  CorruptEntry(2);
  auto repair = Repair();
  ASSERT_EQ(repair->fragments().size(), 2u);
  EXPECT_EQ(repair->first(), Index{2});
  EXPECT_EQ(repair->anchor(), (LogPosition{{2}, {2}})) << "entry 2 lies between two entries of term 2";
  EXPECT_THAT(repair->Describe(), HasSubstr("entries needed: index 2 to 2"));
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  EXPECT_EQ(repair->entries_fetched(), 1u);
  ASSERT_TRUE(repair->Finish().ok());
  auto opened = Open(files_, WithEnd());
  EXPECT_EQ(opened.entries, six_);
  EXPECT_EQ(opened.hard_state, Vote(3, "b"));
  ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(7, 3, "seven")}).ok());
  opened.log.reset();
  EXPECT_EQ(Open(files_, WithEnd()).entries.size(), 7u);
}

TEST_F(LogRepairTest, TwoCorruptRangesAreRepairedOneAfterTheOther) {
  WriteSix();
  CorruptEntry(2);
  CorruptEntry(4);
  auto repair = Repair();
  EXPECT_EQ(repair->fragments().size(), 3u);
  EXPECT_EQ(repair->anchor(), six_[4].position()) << "nothing shows the term of entry 4";
  ASSERT_TRUE((Peer{.log = six_, .at_once = 1}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
}

// A new leader has replaced entries 2 to 4, but the old ones remain in the append-only log file. The record that
// replaced them then becomes corrupt, so the old entries look valid again. The repair must restore the new entries.
TEST_F(LogRepairTest, EntriesReplacedWithinCorruptRangeAreReplacedAgain) {
  Entries now{E(1, 1), E(2, 2, "b2"), E(3, 2, "b3"), E(4, 2, "b4"), E(5, 2, "b5")};
  {
    auto opened = Open(files_, WithEnd());
    ASSERT_TRUE(Store(*opened.log, Vote(1, "a"), {}).ok());
    Write(*opened.log, {E(1, 1), E(2, 1, "a2"), E(3, 1, "a3"), E(4, 1, "a4")});
    ASSERT_TRUE(Store(*opened.log, Vote(2, "b"), {now[1], now[2]}).ok());
    Write(*opened.log, {now[3], now[4]});
    ASSERT_TRUE(opened.log->Close().ok());
  }
  CorruptEntry(2);
  auto repair = Repair();
  EXPECT_EQ(repair->fragments().front().entries.size(), 4u);
  ASSERT_TRUE((Peer{now}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, now);
}

// The log file holds old and new versions of entries 2 to 4. The new versions are corrupt, so the old ones look
// current. The node has a snapshot at index 3. The repair must start from that snapshot although the old entries reach
// index 4, because peers may no longer have entries 1 to 3.
TEST_F(LogRepairTest, OwnSnapshotIsUsedAlthoughReplacedEntriesReachBeyondIt) {
  const Entries now{E(1, 1), E(2, 2), E(3, 2), E(4, 2), E(5, 2), E(6, 2)};
  {
    auto opened = Open(files_, WithEnd());
    Write(*opened.log, {E(1, 1), E(2, 1), E(3, 1), E(4, 1)});
    Write(*opened.log, {now.begin() + 1, now.end()});
  }
  for (const uint64_t index : {2, 3, 4, 5}) CorruptEntry(index);
  auto repair = Repair();
  repair->StartFromSnapshot(now[2].position());
  while (!repair->complete()) {
    ASSERT_GT(repair->first(), Index{3});
    ASSERT_TRUE(Peer{now}.Help(*repair).ok());
  }
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, Entries(now.begin() + 3, now.end()));
}

TEST_F(LogRepairTest, Figure13_SnapshotCoveringCorruptRangeCompletesRepair) {
  WriteSix();
  CorruptEntry(2);
  auto repair = Repair();
  repair->StartFromSnapshot({{3}, {5}});
  ASSERT_TRUE(repair->complete());
  EXPECT_FALSE(repair->replaced_from());
  ASSERT_TRUE(repair->Finish().ok());
  const auto opened = Open(files_, WithEnd());
  EXPECT_EQ(opened.base, (LogPosition{{3}, {5}}));
  EXPECT_EQ(opened.entries, Entries{six_[5]});
  EXPECT_EQ(opened.hard_state, Vote(3, "b"));
}

TEST_F(LogRepairTest, Figure13_ConflictingSnapshotReplacesEntriesAfterCorruptRange) {
  WriteSix();
  CorruptEntry(2);
  for (const LogPosition snapshot : {LogPosition{{4}, {5}}, LogPosition{{4}, {9}}}) {
    auto repair = Repair();
    repair->StartFromSnapshot(snapshot);
    ASSERT_TRUE(repair->complete());
    EXPECT_EQ(repair->replaced_from(), Index{1});
    EXPECT_EQ(repair->replaced(), 4u);
    EXPECT_EQ(repair->base(), snapshot);
  }
}

TEST_F(LogRepairTest, SnapshotEndingWithinCorruptRangeLeavesRestToPeers) {
  WriteSix();
  CorruptEntry(2);
  CorruptEntry(4);
  auto repair = Repair();
  repair->StartFromSnapshot({{2}, {3}});
  EXPECT_EQ(repair->first(), Index{4});
  ASSERT_FALSE(repair->complete());
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  const auto opened = Open(files_, WithEnd());
  EXPECT_EQ(opened.base, (LogPosition{{2}, {3}}));
  EXPECT_EQ(opened.entries, Entries(six_.begin() + 3, six_.end()));
}

TEST_F(LogRepairTest, Sec5_4_EntriesCommittedByPeerReplaceConflictingOnes) {
  WriteSix();
  CorruptEntry(4);
  Entries theirs{six_.begin(), six_.begin() + 2};
  for (uint64_t i = 3; i <= 7; ++i) theirs.push_back(E(i, 4, "theirs"));
  auto repair = Repair();
  ASSERT_EQ(repair->anchor(), six_[4].position());
  EXPECT_FALSE((Peer{.log = theirs, .commit = {3}}.Help(*repair).ok()));
  ASSERT_TRUE((Peer{.log = theirs, .commit = {5}}.HelpToTheEnd(*repair).ok()));
  EXPECT_EQ(repair->replaced_from(), Index{3});
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, Entries(theirs.begin(), theirs.begin() + 5));
}

TEST_F(LogRepairTest, CorruptRangeMayHideAVoteIfTheRecordOfTheEndIsLost) {
  {
    auto opened = Open(files_, WithEnd());
    ASSERT_TRUE(Store(*opened.log, Vote(2, "a"), {six_[0]}).ok());
    ASSERT_TRUE(Store(*opened.log, std::nullopt, {six_[1]}).ok());
    ASSERT_TRUE(Store(*opened.log, std::nullopt, {six_[2]}).ok());
  }
  files_.Put(kLog, files_.Contents(kLog).replace(2 * wal::kMarkerRecordBytes, 1, "x"));
  EXPECT_FALSE(Repair()->may_have_forgotten());
  ASSERT_TRUE(files_.Remove(wal::LogEndPath(kDirectory)).ok());
  EXPECT_TRUE(Repair()->may_have_forgotten());
}

TEST_F(LogRepairTest, LastEntryIsFetchedEvenAfterCrash) {
  Write(*Open(files_, WithEnd()).log, six_);
  CorruptEntry(6);
  auto repair = Repair();
  EXPECT_FALSE(repair->may_have_forgotten());
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
}

TEST_F(LogRepairTest, CorruptByteHidesOnlyItsOwnRecord) {
  ASSERT_TRUE(Store(*Open(files_, WithEnd()).log, Vote(3, "b"), six_).ok());
  const std::string intact = files_.Contents(kLog);
  for (size_t at = 0; at <= intact.find_last_not_of('\0'); ++at) {
    std::string bytes = intact;
    bytes[at] ^= 0x40;
    files_.Put(kLog, bytes);
    size_t salvaged = 0;
    const auto repair = Repair();
    for (const LogFragment& fragment : repair->searched().empty() ? repair->fragments() : repair->searched())
      salvaged += fragment.entries.size();
    const auto is_intact = [&](const Entry& entry) { return bytes.find(Record(entry)) != std::string::npos; };
    EXPECT_EQ(salvaged, std::count_if(six_.begin(), six_.end(), is_intact)) << at;
  }
}

// No marker follows the last batch of a segment, so the search for intact entries needs the segment's end.
TEST_F(LogRepairTest, LastBatchOfASegmentIsSalvagedAfterItsBeginningIsDestroyed) {
  for (const bool closed : {false, true}) {
    for (const bool header_too : {false, true}) {
      FaultyFiles files;
      WalOptions options = WithEnd();
      if (closed) options.segment_bytes = 300;
      const Entries batch{E(11, 2, "eleven"), E(12, 2, std::string(300, 'x')), E(13, 2, "thirteen")};
      {
        auto opened = Open(files, options);
        ASSERT_TRUE(Store(*opened.log, Vote(2, "a"), {}).ok());
        ASSERT_TRUE(opened.log->ResetTo({{2}, {10}}).ok());
        ASSERT_TRUE(Store(*opened.log, std::nullopt, batch).ok());
        if (closed) Write(*opened.log, {E(14, 2, "fourteen")});
      }
      const std::string path = wal::SegmentPath(kDirectory, {11});
      std::string bytes = files.Contents(path);
      const size_t first = bytes.find(Record(batch[0])), from = header_too ? 0 : first;
      files.Put(path, bytes.replace(from, first + 8 - from, first + 8 - from, '?'));

      const auto repair = LogRepair::Open(files, kDirectory, options);
      ASSERT_TRUE(repair.ok()) << repair.status();
      const auto has_the_rest = [](const LogFragment& fragment) { return fragment.LeadsTo({{2}, {13}}); };
      EXPECT_TRUE(std::ranges::any_of((*repair)->searched(), has_the_rest)) << closed << header_too;
    }
  }
}

TEST_F(LogRepairTest, EntriesBetweenTwoDamagedPlacesOfARepairedLogAreSalvaged) {
  WriteSix();
  CorruptEntry(2);
  auto repair = Repair();
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  Open(files_, WithEnd());
  const std::string path = wal::SegmentPath(kDirectory, {1});
  std::string bytes = files_.Contents(path);
  for (const Entry& entry : {six_[1], six_[4]}) bytes.replace(bytes.find(Record(entry)), 8, 8, '?');
  files_.Put(path, bytes);

  const Entries between{six_[2], six_[3]};
  EXPECT_THAT(Repair()->searched(), ::testing::Contains(::testing::Field(&LogFragment::entries, between)));
}

TEST_F(LogRepairTest, DamageInARepairedLogIsNoTornTailEvenWithoutTheRecordOfTheEnd) {
  WriteSix();
  CorruptEntry(2);
  auto repair = Repair();
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  Open(files_, WithEnd());
  ASSERT_TRUE(files_.Remove(wal::LogEndPath(kDirectory)).ok());
  CorruptEntry(4, wal::SegmentPath(kDirectory, {1}));
}

// The older record of raft.end does not cover entry 12, and nothing else shows that the segment was the last one.
TEST_F(LogRepairTest, LosingTheLastHeaderAndTheNewestRecordOfTheEndCostsTheVote) {
  {
    auto opened = Open(files_, WithEnd());
    ASSERT_TRUE(Store(*opened.log, Vote(2, "a"), {}).ok());
    ASSERT_TRUE(opened.log->ResetTo({{2}, {10}}).ok());
    Write(*opened.log, {E(11, 2, "eleven"), E(12, 2, "twelve")});
  }
  const std::string segment = wal::SegmentPath(kDirectory, {11}), end = wal::LogEndPath(kDirectory);
  files_.Put(segment, files_.Contents(segment).replace(0, 80, 80, '?'));
  EXPECT_FALSE(Repair()->may_have_forgotten());

  const size_t newest = wal::ReadLogEnd(files_, kDirectory)->slot * wal::kLogEndSlotBytes;
  files_.Put(end, files_.Contents(end).replace(newest, 8, 8, '?'));
  EXPECT_TRUE(Repair()->may_have_forgotten());
}

TEST_F(LogRepairTest, RecordInsideACorruptCommandIsNotSalvaged) {
  const Entry outer = E(2, 2, Record(E(2, 2, "inner")));
  ASSERT_TRUE(Store(*Open(files_, WithEnd()).log, Vote(2, "a"), {six_[0], outer, six_[2]}).ok());
  std::string bytes = files_.Contents(kLog);
  files_.Put(kLog, bytes.replace(bytes.find(Record(outer)), 4, Length(0)));
  EXPECT_EQ(Repair()->searched().back().entries, Entries{six_[2]});
}

TEST_F(LogRepairTest, CorruptMarkerWithinATermNeedsNoPeer) {
  WriteSix();
  std::string bytes = files_.Contents(kLog);
  bytes[bytes.rfind(wal::kMagic)] ^= 1;
  files_.Put(kLog, bytes);
  auto repair = Repair();
  ASSERT_TRUE(repair->complete() && repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
}

TEST_F(LogRepairTest, EntryBetweenTwoCorruptMarkersNeedsNoPeer) {
  WriteSix();
  const std::string intact = files_.Contents(kLog);
  for (uint64_t back = 1; back <= wal::kMarkerRecordBytes; ++back) {
    std::string bytes = intact;
    for (const Entry& entry : {six_[1], six_[2]}) bytes[intact.find(Record(entry)) - back] ^= 1;
    files_.Put(kLog, bytes);
    ASSERT_TRUE(Repair()->complete()) << back;
  }
  ASSERT_TRUE(Repair()->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
}

TEST_F(LogRepairTest, CorruptEntryWithTheLengthOrTypeOfAMarkerIsNoMarker) {
  // The inner record begins where a marker would end.
  const std::string padding(wal::kMarkerRecordBytes - Record(six_[1]).find("two"), ' ');
  const Entry outer = E(2, 2, padding + Record(E(2, 2, "inner")));
  ASSERT_TRUE(Store(*Open(files_, WithEnd()).log, Vote(2, "a"), {six_[0], outer, six_[2]}).ok());
  const std::string intact = files_.Contents(kLog), marker = Record(wal::Marker{});
  for (uint64_t at = wal::kMagicInMarkerRecord - 2; at < wal::kMagicInMarkerRecord; ++at) {
    std::string bytes = intact;
    bytes[intact.find(Record(outer)) + at] = marker[at];
    files_.Put(kLog, bytes);
    EXPECT_FALSE(Repair()->complete()) << at;
  }
}

TEST_F(LogRepairTest, CorruptVoteWithTheLengthAndTypeOfAMarkerIsNoMarker) {
  const std::string candidate(wal::kMarkerRecordBytes + 1 - Record(Vote(4, "c")).size(), 'c');
  WriteSix();
  ASSERT_TRUE(Store(*Open(files_, WithEnd()).log, Vote(4, candidate), {E(7, 4)}).ok());
  Write(*Open(files_, WithEnd()).log, {E(8, 4)});
  std::string bytes = files_.Contents(kLog);
  bytes.at(bytes.find(Record(Vote(4, candidate))) + 4) = static_cast<char>(wal::RecordType::kMarker);
  files_.Put(kLog, bytes);
  ASSERT_TRUE(files_.Remove(wal::LogEndPath(kDirectory)).ok());
  EXPECT_TRUE(Repair()->may_have_forgotten());
}

TEST_F(LogRepairTest, LogOfAnotherProgramIsRejected) {
  files_.Put(kLog, Golden("go.wal.hex"));
  EXPECT_THAT(Rejection(), HasSubstr("another program wrote this log"));
}

TEST_F(LogRepairTest, IntactRecordWithInvalidContentsIsRejected) {
  files_.Put(kLog, Golden("raftly.wal.hex") + Record(E(9, 3)));
  EXPECT_THAT(Rejection(), HasSubstr("gap"));
}

TEST_F(LogRepairTest, UnrequestedEntriesAreRejectedWithoutEffect) {
  WriteSix();
  CorruptEntry(2);
  CorruptEntry(3);
  auto repair = Repair();
  const LogPosition one = six_[0].position();
  for (const Entries& wrong : {Entries{six_[2]},                             // entry 2 is missing
                               Entries{six_[1], six_[3]},                    // entry 3 is missing
                               Entries{six_[1], E(3, 1)},                    // the term decreases
                               Entries{six_[1], E(3, 0)},                    // entry 3 has the invalid term 0
                               Entries{six_[1], E(3, 9)},                    // term 9 cannot precede entry 4 (term 2)
                               Entries{six_[1], six_[2], six_[3], six_[4]},  // too many: entry 5 needs no repair
                               Entries{}}) {
    EXPECT_FALSE(repair->AddEntries(AnchorStatus::kHeld, one, wrong).ok());
  }
  EXPECT_FALSE(repair->AddEntries(AnchorStatus::kHeld, {}, {six_[0]}).ok());
  EXPECT_EQ(repair->first(), Index{2});
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
}

TEST_F(LogRepairTest, FinishCanBeRetriedAfterFullDisk) {
  WriteSix();
  CorruptEntry(2);
  auto repair = Repair();
  ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
  files_.capacity = files_.Contents(kLog).size() + 10;
  const auto entries_before = files_.Everything();
  EXPECT_TRUE(absl::IsResourceExhausted(repair->Finish()));
  EXPECT_EQ(files_.Everything(), entries_before);
  files_.capacity = UINT64_MAX;
  ASSERT_TRUE(repair->Finish().ok());
  EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
}

TEST_F(LogRepairTest, CrashAtAnyStepLeavesCorruptOrRepairedLog) {
  WriteSix();
  CorruptEntry(2);
  const auto damaged = files_.Everything();
  std::mt19937_64 random(1);
  bool finished = false;
  for (int steps = 0; !finished; ++steps) {
    ASSERT_LT(steps, 100);
    for (int again = 0; again < 20; ++again) {
      SCOPED_TRACE(steps);
      files_ = FaultyFiles();
      for (const auto& [path, bytes] : damaged) files_.Put(path, bytes);
      {
        auto repair = Repair();
        ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
        files_.operations_until_power_loss = steps;
        finished = repair->Finish().ok();
      }
      files_.Crash(random, 512);
      // If the crash has left the new segment in place, raft.end must already cover it.
      const std::string segment = wal::SegmentPath(kDirectory, {1});
      if (const std::string bytes = files_.Contents(segment); again % 2 == 0 && !bytes.empty())
        files_.Put(segment, bytes.substr(0, bytes.size() - 1));
      if (absl::IsDataLoss(TryOpen(files_, WithEnd()))) {
        ASSERT_TRUE(!finished || again % 2 == 0);
        auto repair = Repair();
        ASSERT_TRUE((Peer{six_}.HelpToTheEnd(*repair).ok()));
        ASSERT_TRUE(repair->Finish().ok());
      }
      EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
    }
  }
}

TEST_F(LogRepairTest, RepairThatNeedsNoPeerSurvivesACrashAtAnyStep) {
  std::mt19937_64 random(1);
  bool finished = false;
  for (int steps = 0; !finished; ++steps) {
    SCOPED_TRACE(steps);
    files_ = FaultyFiles();
    WriteSix();
    std::string bytes = files_.Contents(kLog);
    bytes[bytes.rfind(wal::kMagic)] ^= 1;
    files_.Put(kLog, bytes);
    {
      auto repair = Repair();
      files_.operations_until_power_loss = steps;
      finished = repair->Finish().ok();
    }
    files_.Crash(random, 512);
    if (absl::IsDataLoss(TryOpen(files_, WithEnd()))) {
      auto repair = Repair();
      ASSERT_TRUE(repair->complete() && repair->Finish().ok());
    }
    EXPECT_EQ(Open(files_, WithEnd()).entries, six_);
  }
}

// ---- Records inside a value -----------------------------------------------------------------------------------------

class ForgedMarker : public LogRepairTest {
 protected:
  // Writes `log_`. The command of entry 2 contains a marker for its own offset, and then `records`.
  void WriteWith(const std::string& records, WalOptions options = WithEnd()) {
    auto opened = Open(files_, options);
    ASSERT_TRUE(Store(*opened.log, Vote(2, "a"), {log_[0]}).ok());
    begin_ = opened.log->stats().end + wal::kMarkerRecordBytes;
    const uint64_t at = begin_ + sizeof(uint32_t) + wal::kEntryBytes;
    log_[1] = E(2, 2, Record(wal::Marker{at, at}) + records + "padding");
    Write(*opened.log, {log_.begin() + 1, log_.end()});
  }
  void DestroyHeader() { files_.Put(kLog, files_.Contents(kLog).replace(begin_, 8, 8, '\0')); }
  void ExpectLogAfter(LogRepair& repair) {
    ASSERT_TRUE(repair.complete() && repair.Finish().ok());
    const auto opened = Open(files_, WithEnd());
    EXPECT_EQ(opened.entries, log_);
    EXPECT_EQ(opened.hard_state, Vote(2, "a"));
  }
  static WalOptions WithoutCopies() {
    WalOptions options = WithEnd();
    options.copy_bytes = 0;
    return options;
  }

  Entries log_{six_.begin(), six_.begin() + 4};
  uint64_t begin_ = 0;  // the offset of entry 2
};

TEST_F(ForgedMarker, InARecognizableEntryIsSkippedWithoutASearch) {
  WriteWith(Record(E(2, 2, "inner")));
  CorruptEntry(2);
  const auto repair = Repair();
  EXPECT_EQ(repair->anchor(), log_[1].position());
  EXPECT_TRUE(repair->searched().empty());
}

TEST_F(ForgedMarker, InAnIntactEntryBehindDamageDoesNotMisleadTheSearch) {
  WriteWith(Record(E(2, 2, "inner")), WithoutCopies());
  const uint64_t size = wal::kMarkerRecordBytes;
  files_.Put(kLog, files_.Contents(kLog).replace(begin_ - size, size, size, '\0'));
  const auto repair = Repair();
  while (!repair->complete()) ASSERT_TRUE(repair->UseSearchedEntries(/*peers_lack_from=*/{}));
  ExpectLogAfter(*repair);
}

TEST_F(ForgedMarker, NoRecordAfterItCountsOrPreventsTheRepair) {
  std::string owner;
  wal::AppendOwner(owner, {"other", "no incarnation"});
  for (const std::string& records : {Record(E(2, 2, "inner")), Record(Vote(9, "b")), Record(E(2, 2)) + Record(E(9, 2)),
                                     Record(wal::Marker{}), owner}) {
    files_ = FaultyFiles();
    WriteWith(records);
    DestroyHeader();
    const auto repair = Repair();
    ASSERT_TRUE(repair != nullptr && Peer{log_}.HelpToTheEnd(*repair).ok());
    ExpectLogAfter(*repair);
  }
}

TEST_F(ForgedMarker, SearchedEntriesCountOnlyWherePeersLackThemAndTheLaterFindWins) {
  WriteWith(Record(E(2, 2, "inner")) + Record(E(3, 2, "inner")) + Record(E(4, 2, "inner")), WithoutCopies());
  DestroyHeader();
  const auto repair = Repair();
  ASSERT_TRUE(repair->UseSearchedEntries(/*peers_lack_from=*/{3}));
  ASSERT_EQ(repair->anchor(), log_[1].position());
  ASSERT_TRUE(Peer{log_}.Help(*repair).ok());
  ExpectLogAfter(*repair);
}

// The forged entry ends where the real one does, so the search takes it for the predecessor of entry 3.
TEST_F(ForgedMarker, SearchedEntryDoesNotChangeATermThatIntactEntriesProve) {
  WriteWith("", WithoutCopies());
  const std::string inner = Record(E(2, 1));
  const uint64_t end = begin_ + Record(log_[1]).size();
  files_.Put(kLog, files_.Contents(kLog).replace(end - inner.size(), inner.size(), inner).replace(begin_, 40, 40, '?'));
  const auto repair = Repair();
  ASSERT_TRUE(repair->UseSearchedEntries(/*peers_lack_from=*/{3}));
  EXPECT_EQ(repair->anchor(), log_[1].position());
}

TEST_F(ForgedMarker, BatchWithACopyInTheRecordOfTheEndIsIntact) {
  log_[3] = E(4, 3);
  WriteWith(Record(E(2, 2)) + Record(E(3, 3)) + std::string(500, 'x'));
  ASSERT_FALSE(wal::ReadLogEnd(files_, kDirectory)->newest->batch.empty());
  DestroyHeader();
  EXPECT_EQ(Repair()->anchor(), log_[2].position());
}

TEST_F(ForgedMarker, WithoutTheRecordOfTheEndNeitherItsVoteNorItsEndCounts) {
  log_.resize(2);
  WriteWith(Record(Vote(9, "b")) + Record(E(2, 9)) + Record(wal::Marker{}));
  DestroyHeader();
  ASSERT_TRUE(files_.Remove(wal::LogEndPath(kDirectory)).ok());
  const auto repair = Repair();
  EXPECT_TRUE(repair->may_have_forgotten());
  ASSERT_TRUE(repair->DropSearchedEnd());
  log_.resize(1);
  ExpectLogAfter(*repair);
}

TEST_F(ForgedMarker, EndThatTheRecordOfTheEndShowsIsNeverDropped) {
  WriteWith("", WithoutCopies());
  DestroyHeader();
  EXPECT_FALSE(Repair()->DropSearchedEnd());
}

TEST_F(ForgedMarker, InAnInterruptedEntryIsNoEvidenceEvenWithoutTheRecordOfTheEnd) {
  log_.resize(2);
  WriteWith(Record(E(2, 2, "inner")));
  CorruptEntry(2);
  ASSERT_TRUE(files_.Remove(wal::LogEndPath(kDirectory)).ok());
  const auto opened = Wal::Open(files_, kDirectory, WithEnd());
  ASSERT_EQ(opened.status(), absl::OkStatus());
  EXPECT_EQ(opened->entries, Entries{log_[0]});
}

// ---- Corruption at every position -----------------------------------------------------------------------------------

// Fixture for a log that spans several files, and in which new leaders have overwritten entries twice. The node has
// crashed right after its last write. `all_` holds the entries of the final log.
class EveryBit : public LogRepairTest {
 protected:
  void WriteHistory() {
    WalOptions options = WithEnd();
    options.segment_bytes = 600;
    auto opened = Open(files_, options);
    ASSERT_TRUE(Store(*opened.log, Vote(1, "a"), {}).ok());
    Append(*opened.log, 1, 9, 1);
    ASSERT_TRUE(Store(*opened.log, Vote(3, "b"), {}).ok());
    Append(*opened.log, 7, 12, 3);
    ASSERT_TRUE(Store(*opened.log, Vote(4, ""), {}).ok());
    Append(*opened.log, 12, 20, 4);
    ASSERT_GT(opened.log->stats().segments, 2u);
  }
  void Append(Wal& log, uint64_t from, uint64_t to, uint64_t term) {
    for (uint64_t i = from; i <= to; ++i) {
      Entry entry = E(i, term, "entry " + std::to_string(i) + " of term " + std::to_string(term));
      ASSERT_TRUE(Store(log, std::nullopt, {entry}).ok());
      all_.resize(i - 1);
      all_.push_back(std::move(entry));
    }
  }

  using Damage = std::function<void(const std::string& path, size_t at)>;
  using Selection = bool (*)(std::string_view bytes, size_t at);

  template <size_t Step>
  static bool Every(std::string_view, size_t at) {
    return at % Step == 0;
  }
  // Leaves out most of the zeros that fill raft.end.
  static bool NearDataOrSectorEdge(std::string_view bytes, size_t at) {
    constexpr size_t kNear = 16, kSector = 512;
    const std::string_view around = bytes.substr(at - std::min(at, kNear), 2 * kNear + 1);
    return around.find_first_not_of('\0') != around.npos || (at + 1) % kSector <= 2;
  }

  // Damages the selected bytes of each file in turn, and checks that the log is always restored with a peer's help.
  void ExpectRepaired(const Damage& damage, Selection selected) {
    WriteHistory();
    const auto complete = files_.Everything();
    for (const auto& [path, bytes] : complete) {
      for (size_t at = 0; at < bytes.size(); ++at) {
        if (!selected(bytes, at)) continue;
        SCOPED_TRACE(path + " " + std::to_string(at));
        files_ = FaultyFiles();
        for (const auto& [name, contents] : complete) files_.Put(name, contents);
        damage(path, at);
        if (absl::IsDataLoss(TryOpen(files_, WithEnd()))) {
          auto repair = Repair();
          ASSERT_TRUE(repair != nullptr && !repair->may_have_forgotten());
          ASSERT_TRUE((Peer{.log = all_, .at_once = 3}.HelpToTheEnd(*repair).ok()));
          ASSERT_TRUE(repair->Finish().ok());
        }
        const auto opened = Open(files_, WithEnd());
        ASSERT_EQ(opened.entries, all_);
        ASSERT_EQ(opened.hard_state, Vote(4, ""));
      }
    }
  }

  const Damage flip_bit_ = [this](const std::string& path, size_t at) {
    std::string bytes = files_.Contents(path);
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << at % 8));
    files_.Put(path, bytes);
  };
  const Damage shorten_ = [this](const std::string& path, size_t at) {
    files_.Put(path, files_.Contents(path).substr(0, at));
  };
  Entries all_;
};
using ExhaustiveEveryBit = EveryBit;

TEST_F(EveryBit, FlippedBitIsRepaired) { ExpectRepaired(flip_bit_, NearDataOrSectorEdge); }
TEST_F(EveryBit, ShortenedFileIsRepaired) { ExpectRepaired(shorten_, NearDataOrSectorEdge); }
TEST_F(ExhaustiveEveryBit, FlippedBitIsRepaired) { ExpectRepaired(flip_bit_, Every<1>); }
TEST_F(ExhaustiveEveryBit, ShortenedFileIsRepaired) { ExpectRepaired(shorten_, Every<1>); }

TEST_F(EveryBit, UnreadableByteIsRepaired) {
  ExpectRepaired([&](const std::string& path, size_t at) { files_.unreadable[path] = at; }, Every<100>);
}

// Deletes each log file in turn, except the first. Without its first file, a log looks compacted rather than corrupt.
// That loss is detected elsewhere, when the node finds no snapshot that covers the missing entries.
TEST_F(EveryBit, DeletedFileAfterTheFirstIsRepaired) {
  ExpectRepaired(
      [&](const std::string& path, size_t) {
        if (path != kLog) files_.Remove(path).IgnoreError();
      },
      Every<1000>);
}

TEST_F(LogRepairTest, ReplacedRangeIncludesConflictingEntriesThatASnapshotCovers) {
  WriteSix();
  CorruptEntry(4);
  Entries theirs;
  for (uint64_t i = 1; i <= 5; ++i) theirs.push_back(E(i, 4, "theirs"));
  auto repair = Repair();
  repair->StartFromSnapshot(theirs[3].position());
  ASSERT_TRUE((Peer{.log = theirs, .commit = {5}}.HelpToTheEnd(*repair).ok()));
  EXPECT_EQ(repair->replaced_from(), Index{1});
}

// The files with entries 3 and 4 are lost, so the log begins after the end of the snapshot.
TEST_F(LogRepairTest, ReplacedRangeIncludesEntriesBetweenSnapshotAndLog) {
  {
    auto opened = Open(files_, WithEnd());
    ASSERT_TRUE(Store(*opened.log, Vote(3, "b"), {}).ok());
    ASSERT_TRUE(opened.log->ResetTo(six_[3].position()).ok());
    Write(*opened.log, {six_[4], six_[5]});
    ASSERT_TRUE(opened.log->Close().ok());
  }
  const auto replaced_from = [&](const Entries& committed) {
    auto repair = Repair();
    repair->StartFromSnapshot(six_[1].position());
    EXPECT_TRUE(repair->AddEntries(AnchorStatus::kReplaced, six_[1].position(), committed).ok());
    EXPECT_TRUE(repair->complete());
    return repair->replaced_from();
  };
  EXPECT_EQ(replaced_from({E(3, 4, "theirs")}), Index{3});
  EXPECT_EQ(replaced_from({E(3, 4, "theirs"), E(4, 4, "theirs")}), Index{3});
  EXPECT_FALSE(replaced_from({six_[2], six_[3]}));
}

}  // namespace
}  // namespace raftly::testing
