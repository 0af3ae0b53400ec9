// Truncates and corrupts a log at every byte, and then opens it. The log must return all synced records or an error,
// but never wrong records. These tests run without raft.end, as recovery does if that file is lost.
#include <algorithm>
#include <map>
#include <vector>

#include "tests/storage/wal_fixture.h"

namespace raftly::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

struct Contents {
  HardState hard_state;
  Entries entries;
  bool operator==(const Contents&) const = default;
};

// Maps the end offset of each record to the contents that the log has up to that offset.
std::map<uint64_t, Contents> ContentsByEnd(const std::string& bytes) {
  std::map<uint64_t, Contents> by_end{{0, {}}};
  Contents contents;
  uint64_t offset = 0;
  while (const auto frame = wal::ReadFrame(bytes, offset)) {
    const auto record = wal::Parse(frame->data);
    if (const auto* state = std::get_if<wal::State>(&*record)) {
      contents.hard_state.term = state->term;
      contents.hard_state.voted_for = state->voted_for;
    } else if (const auto* entry = std::get_if<wal::EntryView>(&*record)) {
      contents.entries.resize(entry->index.value - 1);
      contents.entries.push_back({entry->index, entry->term, entry->type, Bytes(std::string(entry->command))});
    } else if (const auto* may_vote = std::get_if<wal::VotingRight>(&*record)) {
      contents.hard_state.may_vote = may_vote->value;
    }
    offset += frame->size;
    by_end[offset] = contents;
  }
  EXPECT_EQ(offset, bytes.size());
  return by_end;
}

uint64_t EndOfRecordsBefore(const std::map<uint64_t, Contents>& by_end, uint64_t offset) {
  return std::prev(by_end.upper_bound(offset))->first;
}

Contents ContentsOf(const Wal::OpenResult& opened) { return {opened.hard_state, opened.entries}; }

void ExpectCutAt(const std::string& damaged, uint64_t end, const Contents& contents) {
  FaultyFiles files;
  files.Put(kLog, damaged);
  {
    auto opened = Open(files);
    EXPECT_EQ(ContentsOf(opened), contents);
    ASSERT_TRUE(Store(*opened.log, Vote(9, "later"), {E(contents.entries.size() + 1, 9, "later")}).ok());
  }
  EXPECT_EQ(files.Contents(kLog).substr(0, end), damaged.substr(0, end));
  const auto again = Open(files);
  Contents more = contents;
  more.hard_state = Vote(9, "later");
  more.entries.push_back(E(contents.entries.size() + 1, 9, "later"));
  EXPECT_EQ(ContentsOf(again), more);
  EXPECT_FALSE(again.torn_tail);
}

void ExpectRejected(const std::string& damaged, uint64_t record_offset) {
  FaultyFiles files;
  files.Put(kLog, damaged);
  const auto before = files.Everything();
  const absl::Status status = TryOpen(files);
  EXPECT_TRUE(absl::IsDataLoss(status)) << status;
  EXPECT_THAT(std::string(status.message()),
              AllOf(HasSubstr(kLog), HasSubstr("offset " + std::to_string(record_offset))));
  EXPECT_EQ(files.Everything(), before);
  EXPECT_EQ(files.writes + files.syncs, 0);
}

// Returns where the last batch begins. Without raft.end, only the bytes before it are known to be synced.
uint64_t LastBatchIn(const std::string& bytes) { return bytes.rfind(wal::kMagic) - wal::kMagicInMarkerRecord; }

TEST(EveryByte, FileTruncatedThereKeepsCompleteRecordsBefore) {
  const std::string bytes = Golden("raftly.wal.hex");
  const auto by_end = ContentsByEnd(bytes);
  for (uint64_t cut = 0; cut <= bytes.size(); ++cut) {
    SCOPED_TRACE(cut);
    const uint64_t end = EndOfRecordsBefore(by_end, cut);
    ExpectCutAt(bytes.substr(0, cut), end, by_end.at(end));
    // Recovery must give the same result if the truncated log is followed by zeros (preallocated space).
    ExpectCutAt(bytes.substr(0, cut) + std::string(100, '\0'), end, by_end.at(end));
  }
}

TEST(EveryByte, CorruptionThereIsRejectedOrCutOff) {
  const std::string bytes = Golden("raftly.wal.hex");
  const auto by_end = ContentsByEnd(bytes);
  const uint64_t synced_to = LastBatchIn(bytes);
  for (uint64_t at = 0; at < bytes.size(); ++at) {
    for (const unsigned char flip : {0x01, 0x80, 0x5a, 0xff}) {
      SCOPED_TRACE(std::to_string(at) + " ^ " + std::to_string(flip));
      std::string damaged = bytes;
      damaged[at] = static_cast<char>(damaged[at] ^ flip);
      const uint64_t record = EndOfRecordsBefore(by_end, at);
      if (at < synced_to) {
        ExpectRejected(damaged, record);
      } else {
        ExpectCutAt(damaged, record, by_end.at(record));
      }
    }
  }
}

TEST(EveryByte, ZeroedLengthThereIsRejected) {
  const std::string bytes = Golden("raftly.wal.hex");
  const auto by_end = ContentsByEnd(bytes);
  const uint64_t synced_to = LastBatchIn(bytes);
  for (const auto& [record, contents] : by_end) {
    if (record >= synced_to) break;
    SCOPED_TRACE(record);
    std::string damaged = bytes;
    damaged.replace(record, 4, 4, '\0');  // a record length of 0 normally means the end of the log
    ExpectRejected(damaged, record);
  }
}

// Recovery checks a large log in parallel, in parts of 1 MiB. The error must name the first corrupt record in the file,
// even if a later one is found sooner.
TEST(WalRecovery, FirstCorruptRecordOfLargeLogIsNamed) {
  FaultyFiles files;
  {
    auto opened = Open(files);
    for (uint64_t i = 1; i <= 80; ++i) {
      ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(i, 1, std::string(64 << 10, 'x'))}).ok());
    }
    ASSERT_TRUE(Store(*opened.log, Vote(1, ""), {}).ok());
    ASSERT_TRUE(opened.log->Close().ok());
  }
  const std::string whole = files.Contents(kLog);
  ASSERT_EQ(Open(files).entries.size(), 80u);
  std::vector<uint64_t> records;
  uint64_t offset = 0;
  while (const auto frame = wal::ReadFrame(whole, offset)) {
    if (frame->data.size() > 60'000) records.push_back(offset);
    offset += frame->size;
  }
  ASSERT_EQ(records.size(), 80u);
  for (const size_t first : {0, 1, 15, 16, 17, 40, 79}) {
    std::string damaged = whole;
    damaged[records[first] + 30'000] ^= 1;
    if (first + 20 < records.size()) damaged[records[first + 20] + 30'000] ^= 1;
    ExpectRejected(damaged, records[first]);
  }
}

TEST(WalRecovery, TornTailReportsOffsetAndSize) {
  FaultyFiles files;
  const std::string good = Golden("raftly.wal.hex");
  files.Put(kLog, good + Length(30) + "half a re" + std::string(50, '\0'));
  const auto opened = Open(files);
  ASSERT_TRUE(opened.torn_tail);
  EXPECT_EQ(opened.torn_tail->offset, good.size());
  EXPECT_EQ(opened.torn_tail->bytes, 13U);
  EXPECT_EQ(files.Contents(kLog), good);
}

TEST(WalRecovery, PreallocatedSpaceIsNotATornTail) {
  FaultyFiles files;
  files.Put(kLog, Golden("raftly.wal.hex") + std::string(5000, '\0'));
  auto opened = Open(files);
  EXPECT_FALSE(opened.torn_tail);
  EXPECT_EQ(opened.log->stats().end, Golden("raftly.wal.hex").size());
  EXPECT_EQ(opened.log->stats().reserved, Golden("raftly.wal.hex").size() + 5000);
}

TEST(WalRecovery, IntactLaterPartOfInterruptedBatchIsCutOff) {
  FaultyFiles files;
  const std::string good = Golden("raftly.wal.hex");
  files.Put(kLog, good + std::string(wal::kMarkerRecordBytes, '\0') + Record(E(3, 3, "unsynced")));
  const auto opened = Open(files);
  EXPECT_EQ(opened.entries.size(), 2U);
  ASSERT_TRUE(opened.torn_tail);
  EXPECT_EQ(files.Contents(kLog), good);
}

TEST(WalRecovery, HugeLengthIsATornTail) {
  for (const uint32_t length : {0xffffffffU, 0x7fffffffU, 0x00ffffffU}) {
    FaultyFiles files;
    const std::string good = Golden("raftly.wal.hex");
    files.Put(kLog, good + Length(length) + "\x02 and so on");
    EXPECT_EQ(Open(files).entries.size(), 2U);
    EXPECT_EQ(files.Contents(kLog).substr(0, good.size()), good);
  }
}

TEST(WalRecovery, GapInIndexesIsRejected) {
  for (const Entry& entry : {E(4, 3), E(0, 3), E(3, 0)}) {
    ExpectRejected(Golden("raftly.wal.hex") + Record(entry), Golden("raftly.wal.hex").size());
  }
}

TEST(WalRecovery, ImpossiblyHighTermIsRejected) {
  const std::string good = Golden("raftly.wal.hex");
  for (const uint64_t term : {UINT64_MAX, kMaxTerm.value + 1}) {
    ExpectRejected(good + Record(E(1, term)), good.size());
    ExpectRejected(good + Record(Vote(term, "b")), good.size());
  }
}

TEST(WalRecovery, DecreasingTermIsRejected) {
  std::string log = Golden("raftly.wal.hex") + Record(E(1, 5));
  ExpectRejected(log + Record(E(2, 4)), log.size());
}

TEST(WalRecovery, MisplacedMarkerWithValidChecksumIsRejected) {
  // Append a record that has a valid checksum, but wrongly claims to be at file offset 7. An interrupted write cannot
  // produce such a record, so the log must be rejected.
  const std::string good = Golden("raftly.wal.hex");
  ExpectRejected(good + Record(wal::Marker{.offset = 7, .synced_to = 0}), good.size());
}

TEST(WalRecovery, CopiedMarkerIsNoProofOfSync) {
  FaultyFiles files;
  const std::string good = Golden("raftly.wal.hex");
  const std::string copy = good.substr(LastBatchIn(good), wal::kMarkerRecordBytes);
  files.Put(kLog, good + "torn" + copy);
  ASSERT_TRUE(Open(files).torn_tail);
  EXPECT_EQ(files.Contents(kLog), good);
}

// A log written by Raftly's original Go implementation has a different format: it lacks wal::Marker records. Recovery
// must reject such a log, however short it is, and not truncate it like an interrupted write.
TEST(WalRecovery, LogWithoutMarkersIsRejectedAsAnotherProgramsLog) {
  const std::string bytes = Golden("go.wal.hex");
  uint64_t end = 0;
  for (auto frame = wal::ReadFrame(bytes, end); frame; frame = wal::ReadFrame(bytes, end)) {
    end += frame->size;
    FaultyFiles files;
    files.Put(kLog, bytes.substr(0, end));
    const absl::Status rejected = TryOpen(files);
    EXPECT_TRUE(absl::IsDataLoss(rejected)) << end;
    EXPECT_THAT(std::string(rejected.message()), HasSubstr("another program wrote this log"));
    EXPECT_EQ(files.Contents(kLog), bytes.substr(0, end));
  }
}

// Recovery must reject a log whose first record is damaged and followed by more data. That data is written only after
// the first record has been synced. So the damage is corruption, not an interrupted write.
TEST(WalRecovery, DamagedFirstMarkerIsNoTornTailIfAnythingFollows) {
  const std::string bytes = Golden("raftly.wal.hex").substr(0, wal::kMarkerRecordBytes);
  for (const std::string& rest : {std::string(), std::string("x")}) {
    FaultyFiles files;
    std::string damaged = bytes + rest;
    damaged[wal::kMagicInMarkerRecord] ^= 1;
    files.Put(kLog, damaged);
    EXPECT_EQ(TryOpen(files).ok(), rest.empty());
  }
}

TEST(WalRecovery, EmptyOrZeroedFileIsAnEmptyLog) {
  for (const std::string& bytes : {std::string(), std::string(3, '\0'), std::string(5000, '\0')}) {
    FaultyFiles files;
    files.Put(kLog, bytes);
    const auto opened = Open(files);
    EXPECT_EQ(ContentsOf(opened), Contents{});
    EXPECT_FALSE(opened.torn_tail);
  }
}

// Returns a log that ends in a command with a flipped bit. To recovery, this looks like an interrupted write.
std::string WithDamagedCommand() {
  std::string log = Golden("raftly.wal.hex");
  log[log.size() - 5] ^= 1;
  return log;
}

TEST(WalRecovery, CorruptCommandIsNotReplayed) {
  FaultyFiles files;
  files.Put(kLog, WithDamagedCommand());
  EXPECT_EQ(Open(files).entries, (Entries{E(1, 2), E(2, 2, "a")}))
      << "the corrupt entry, which had replaced entry 2, is cut off";
}

TEST(WalRecovery, WithoutChecksumsCorruptCommandIsReplayed) {
  FaultyFiles files;
  files.Put(kLog, WithDamagedCommand());
  WalOptions careless = Small();
  careless.verify_checksums = false;
  const auto opened = Open(files, careless);
  ASSERT_EQ(opened.entries.size(), 2U);
  EXPECT_EQ(opened.entries[1].data.view(), "bb");
}

TEST(WalRecovery, WithoutTornTailTruncationLaterEntriesAreLost) {
  FaultyFiles files;
  files.Put(kLog, Golden("raftly.wal.hex") + Length(40) + "torn");
  WalOptions careless = Small();
  careless.truncate_torn_tail = false;
  {
    auto opened = Open(files, careless);
    EXPECT_EQ(opened.entries.size(), 2U);
    ASSERT_TRUE(Store(*opened.log, std::nullopt, {E(3, 3, "acknowledged")}).ok());
  }
  EXPECT_EQ(Open(files, careless).entries.size(), 2U);
  EXPECT_TRUE(absl::IsDataLoss(TryOpen(files)))
      << "with the protection switched on, the corruption is at least detected";
}

}  // namespace
}  // namespace raftly::testing
