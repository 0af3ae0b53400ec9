// Fuzzes the recovery of a log from a data directory with any contents. Either the recovered log is valid and can be
// continued, or the corruption is reported and no file is changed.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "raft/repair/directory_report.h"
#include "raft/storage/wal/segments.h"
#include "raft/storage/wal/wal.h"
#include "raft/storage/wal/wal_record.h"
#include "raft/storage/wal/wal_recovery.h"
#include "raftly/advanced/check.h"
#include "tests/fuzz/framing.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"
#include "tests/support/faulty_files.h"

namespace raftly::fuzz {
namespace {

using testing::FaultyFiles;

const std::string kDirectory = "data";
constexpr WalOptions kOptions{.reserve_bytes = 64, .low_water_bytes = 64, .segment_bytes = 512};

constexpr int kMaxFiles = 4;

// The next three constants are flags in the second byte of the fuzzer's input.
//
// If set, the checksums in the fuzzed log are corrected before recovery reads the log.
constexpr uint8_t kRightChecksums = 1;
// Some log records (markers) contain their own file offset, which the fuzzer would rarely guess. If this flag is set,
// the offsets are corrected, so that recovery accepts those records.
constexpr uint8_t kRightMarkers = 2;
// If set, the log is written as several segment files instead of one file.
constexpr uint8_t kSegments = 4;

// Corrects the checksums and file offsets in a fuzzed log, so that it is more likely to pass validation. `flags`
// selects which of the two are corrected.
std::string Repaired(std::string bytes, uint8_t flags) {
  uint64_t offset = 0;
  while (const auto frame = wal::ReadFrame(bytes, offset)) {
    const bool marker = frame->data.front() == static_cast<char>(wal::RecordType::kMarker);
    if ((flags & kRightMarkers) != 0 && marker && frame->size == wal::kMarkerRecordBytes) {
      std::string record;
      const uint64_t synced_to = GetBigEndian<uint64_t>(frame->data, frame->data.size() - sizeof(uint64_t));
      wal::AppendMarker(record, {.offset = offset, .synced_to = std::min(synced_to, offset)});
      bytes.replace(offset, record.size(), record);
    } else if ((flags & kRightChecksums) != 0) {
      FixChecksum(bytes, offset + sizeof(uint32_t), frame->data.size());
    }
    offset += frame->size;
  }
  return bytes;
}

FaultyFiles FilesIn(Input& input) {
  FaultyFiles files;
  const uint8_t flags = input.Byte();
  const bool several = (flags & kSegments) != 0;
  for (int file = 0; file == 0 || (several && file < kMaxFiles && !input.empty()); ++file) {
    const std::string bytes = Repaired(std::string(several ? input.Chunk() : input.Rest()), flags);
    const auto segment = wal::ReadSegmentHeader(bytes);
    files.Put(segment && several ? wal::SegmentPath(kDirectory, segment->previous.index + 1)
                                 : wal::FirstSegmentPath(kDirectory),
              bytes);
  }
  return files;
}

struct LogContents {
  HardState hard_state;
  LogPosition base;
  Entries entries;

  bool operator==(const LogContents&) const = default;
};
LogContents ContentsOf(const Wal::OpenResult& opened) { return {opened.hard_state, opened.base, opened.entries}; }

void CheckLogIsValid(const LogContents& log_contents) {
  LogPosition before = log_contents.base;
  RAFTLY_CHECK(log_contents.hard_state.term <= kMaxTerm, "the current term is out of range");
  for (const Entry& entry : log_contents.entries) {
    RAFTLY_CHECK(entry.index == before.index + 1, "a log has a gap");
    RAFTLY_CHECK(entry.term && entry.term >= before.term && entry.term <= kMaxTerm,
                 "the term of an entry is out of range or lower than the one before");
    before = entry.position();
  }
}

void CheckReadsBack(Wal& log, const LogContents& log_contents) {
  if (log_contents.entries.empty()) return;
  const auto all = log.Read(log_contents.entries.front().index, log_contents.entries.size(), SIZE_MAX);
  RAFTLY_CHECK(all.ok() && *all == log_contents.entries, "reading the recovered entries gives different ones");
  const auto last = log.Read(log_contents.entries.back().index, SIZE_MAX, 1);
  RAFTLY_CHECK(last.ok() && last->size() == 1 && last->front() == log_contents.entries.back(),
               "reading the last entry gives a different one");
}

Wal::OpenResult MustOpen(FileSystem& files) {
  auto opened = Wal::Open(files, kDirectory, kOptions);
  RAFTLY_CHECK(opened.ok(), "a recovered log cannot be opened again");
  return *std::move(opened);
}

// Simulates an interrupted write by truncating a valid log file. Recovery must accept the truncated file.
//
// There is one exception. The record that was cut may contain fuzzed bytes that look like complete records. Recovery
// then sees intact records after a broken one. That looks like corruption, so recovery is allowed to report it.
void CheckCut(std::string bytes, uint8_t cut) {
  wal::WalContents contents;
  const auto whole = wal::Recover(bytes, "raft.wal", kOptions, true, contents);
  if (!whole.ok() || whole->torn_tail) return;
  bytes.resize(bytes.size() * cut / 256);
  wal::WalContents left;
  const auto torn = wal::Recover(bytes, "raft.wal", kOptions, true, left);
  if (!torn.ok()) {
    RAFTLY_CHECK(torn.status().message().find("is corrupt, but") != std::string::npos,
                 "corruption is reported without evidence");
    return;
  }
  RAFTLY_CHECK(torn->end <= bytes.size() && torn->end <= whole->end, "the log is longer after its end was cut off");
  wal::WalContents again;
  const auto repaired = wal::Recover(bytes.substr(0, torn->end), "raft.wal", kOptions, true, again);
  RAFTLY_CHECK(repaired.ok() && !repaired->torn_tail && repaired->end == torn->end,
               "the log still has a torn tail after its removal");
  RAFTLY_CHECK(again.entries == left.entries && again.hard_state == left.hard_state,
               "removing a torn tail removed valid records");
}

// Appends an entry, as a node would, and checks that it is still there after a restart.
void CheckAppendAfterRecovery(FileSystem& files, Wal::OpenResult opened) {
  LogContents expected = ContentsOf(opened);
  const LogPosition last = expected.entries.empty() ? expected.base : expected.entries.back().position();
  if (last.index >= kMaxIndex) return;
  const Entry entry{.index = last.index + 1, .term = std::max(last.term, Term{1}), .data = Bytes("one more")};
  const HardState hard_state{.term = expected.hard_state.term, .voted_for = "a", .owner = expected.hard_state.owner};
  Wal& log = *opened.log;
  const std::vector<Entry> entries = {entry};
  RAFTLY_CHECK(log.Reserve(Wal::MaxEncodedSize(hard_state, entries)).ok(),
               "Reserve failed although the disk has space");
  RAFTLY_CHECK(log.Append(hard_state, entries).ok() && log.Sync().ok(), "a recovered log cannot be continued");
  expected.entries.push_back(entry);
  expected.hard_state = hard_state;
  CheckReadsBack(log, expected);
  opened.log.reset();
  const Wal::OpenResult again = MustOpen(files);
  RAFTLY_CHECK(ContentsOf(again) == expected && !again.torn_tail, "a synced entry is missing after a restart");
}

}  // namespace

void FuzzWal(std::string_view input) {
  Input bytes(input);
  const uint8_t cut = bytes.Byte();
  FaultyFiles files = FilesIn(bytes);
  const auto before = files.Everything();
  const auto report = InspectDataDirectory(files, kDirectory);
  CheckCut(before.begin()->second, cut);

  auto opened = Wal::Open(files, kDirectory, kOptions);
  if (!opened.ok()) {
    RAFTLY_CHECK(absl::IsDataLoss(opened.status()), "the error for a corrupt log is not DataLoss");
    RAFTLY_CHECK(opened.status().message().find(kDirectory) != std::string::npos,
                 "the error for a corrupt log does not name the file");
    RAFTLY_CHECK(files.Everything() == before, "a corrupt log was changed");
    RAFTLY_CHECK(report.ok() && !report->log_status.ok(), "-inspect does not report corruption that a start reports");
    return;
  }
  const LogContents log_contents = ContentsOf(*opened);
  CheckLogIsValid(log_contents);
  CheckReadsBack(*opened->log, log_contents);
  if (report.ok()) {
    RAFTLY_CHECK(report->log_status.ok() && report->entries == log_contents.entries &&
                     report->hard_state == log_contents.hard_state,
                 "-inspect shows a different log than a start");
  }
  RAFTLY_CHECK(opened->log->Close().ok(), "a log cannot be closed");
  opened->log.reset();
  Wal::OpenResult again = MustOpen(files);
  RAFTLY_CHECK(ContentsOf(again) == log_contents && !again.torn_tail, "a second start recovers a different log");
  CheckAppendAfterRecovery(files, std::move(again));
}

std::vector<std::string> WalSeeds() {
  const auto entry = [](uint64_t index, uint64_t term, std::string data) {
    return Entry{{index}, {term}, EntryType::kNormal, Bytes(std::move(data))};
  };
  std::string plain;
  wal::AppendMarker(plain, {.offset = 0, .synced_to = 0});
  wal::AppendState(plain, {{2}, "node1"});
  for (uint64_t index = 1; index <= 3; ++index) wal::AppendEntry(plain, entry(index, 1, "x"));
  wal::AppendEntry(plain, entry(2, 2, "instead"));

  std::string marked;
  wal::AppendMarker(marked, {.offset = 0, .synced_to = 0});
  wal::AppendMayVote(marked, false);
  wal::AppendEntry(marked, entry(1, 1, ""));
  const uint64_t synced = marked.size();
  wal::AppendMarker(marked, {.offset = synced, .synced_to = synced});
  wal::AppendEntry(marked, entry(2, 1, "y"));

  std::string second;
  wal::AppendMarker(second, {.offset = 0, .synced_to = 0});
  wal::AppendSegmentHeader(second, {.sequence = 1, .previous = {{1}, {2}}});
  wal::AppendState(second, {{3}, ""});
  wal::AppendEntry(second, entry(3, 3, "z"));

  const auto one_file = [](const std::string& bytes) { return std::string("\x80\x03", 2) + bytes; };
  std::string several("\x80\x07", 2);
  AppendChunk(several, marked);
  AppendChunk(several, second);
  std::string reset_segment;
  wal::AppendMarker(reset_segment, {.offset = 0, .synced_to = 0});
  wal::AppendSegmentHeader(reset_segment, {.sequence = 2, .previous = {{4}, {9}}, .discarded_log = true});
  std::string discarded("\xc0\x07", 2);
  AppendChunk(discarded, second);
  AppendChunk(discarded, reset_segment);
  return {one_file(plain),           one_file(marked), one_file(marked + std::string(40, '\0')),
          one_file(marked + "torn"), several,          discarded};
}

}  // namespace raftly::fuzz
