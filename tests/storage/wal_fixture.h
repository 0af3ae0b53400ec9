// Helper functions for tests of the write-ahead log (raft/storage/wal/wal.h).
#pragma once

#include <cctype>
#include <fstream>
#include <optional>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "raft/storage/wal/wal.h"
#include "raft/storage/wal/wal_record.h"
#include "tests/support/faulty_files.h"
#include "tests/support/mutation.h"

namespace raftly::testing {

inline const std::string kDirectory = "data";
inline const std::string kLog = "data/raft.wal";

inline Entry E(uint64_t index, uint64_t term, std::string data = "") {
  return {{index}, {term}, EntryType::kNormal, Bytes(std::move(data))};
}
inline HardState Vote(uint64_t term, NodeId voted_for, bool may_vote = true) {
  return {{term}, std::move(voted_for), may_vote};
}
// Options that keep log files small, so that a test can corrupt every byte in turn. They also disable the file
// raft.end, which records the log's length. A test can therefore shorten the log without causing a length mismatch.
inline WalOptions Small() {
  const Protections protections = ProtectionsUnderTest();
  return {.reserve_bytes = 64,
          .low_water_bytes = 64,
          .verify_checksums = protections.verify_checksums,
          .truncate_torn_tail = protections.truncate_torn_tail,
          .sync_failure_is_fatal = protections.sync_failure_is_fatal,
          .preallocate_log = protections.preallocate_log,
          .record_log_end = false,
          .sync = protections.sync_before_send};
}
// Like Small(), but with the file raft.end, as a node uses it.
inline WalOptions WithEnd() {
  WalOptions options = Small();
  options.sector_bytes = 512;
  options.record_log_end = ProtectionsUnderTest().record_log_end;
  options.batch_copy = ProtectionsUnderTest().batch_copy;
  options.distrust_searched_records = ProtectionsUnderTest().distrust_searched_records;
  return options;
}
// Returns options that split the log into segments of about `bytes` bytes. The default size fits two test entries.
inline WalOptions Segmented(uint64_t bytes = 300) {
  WalOptions options = Small();
  options.segment_bytes = bytes;
  return options;
}

inline Wal::OpenResult Open(FileSystem& files, WalOptions options = Small()) {
  auto opened = Wal::Open(files, kDirectory, options);
  EXPECT_TRUE(opened.ok()) << opened.status();
  return *std::move(opened);
}
inline absl::Status TryOpen(FileSystem& files, WalOptions options = Small()) {
  return Wal::Open(files, kDirectory, options).status();
}
// Reserves space for the records, writes and syncs them, as a node does.
inline absl::Status Store(Wal& log, const std::optional<HardState>& hard_state, const Entries& entries) {
  if (auto status = log.Reserve(Wal::MaxEncodedSize(hard_state, entries)); !status.ok()) return status;
  if (auto status = log.Append(hard_state, entries); !status.ok()) return status;
  return log.Sync();
}

// Reads a file from tests/golden. Such a file contains the expected bytes as hexadecimal digits, and comments that
// begin with '#'.
inline std::string Golden(const std::string& name) {
  std::ifstream file(std::string(RAFTLY_TEST_SOURCE_DIR) + "/../golden/" + name);
  EXPECT_TRUE(file.is_open()) << name;
  std::string bytes, digits, line;
  while (std::getline(file, line)) {
    for (const char c : line.substr(0, line.find('#'))) {
      if (std::isspace(static_cast<unsigned char>(c)) == 0) digits += c;
    }
  }
  for (size_t i = 0; i + 1 < digits.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16));
  }
  return bytes;
}

// Encodes the length field of a record: four bytes, big-endian.
inline std::string Length(uint32_t size) {
  std::string bytes;
  for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(size >> shift);
  return bytes;
}
inline std::string Record(const Entry& entry) {
  std::string bytes;
  wal::AppendEntry(bytes, entry);
  return bytes;
}
inline std::string Record(const HardState& hard_state) {
  std::string bytes;
  wal::AppendState(bytes, hard_state);
  return bytes;
}
inline std::string Record(wal::Marker marker) {
  std::string bytes;
  wal::AppendMarker(bytes, marker);
  return bytes;
}

}  // namespace raftly::testing
