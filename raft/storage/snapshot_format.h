// The format of snapshot files (snapshot-<index>.snap), which is also used to send snapshots to peers. The functions
// here encode and decode bytes, and use no files.
//
//   file   = header block* end
//   header = magic:16  size:4  fields:size  crc:4       crc of the fields
//   fields = format:4  index:8  term:8  configuration_index:8  configuration_size:4  configuration:configuration_size
//            machine_size:4  machine:machine_size  machine_version:4
//   block  = size:4  data:size  crc:4                   size from 1 to 1 MiB; crc of the data
//   end    = 00000000  blocks:8  bytes:8  all:4  crc:4  crc of blocks, bytes and all
//
// Integers are stored with the most significant byte first, and all checksums are CRC-32 as in zlib. `all` is the
// checksum of the fields followed by the data of all blocks. It detects blocks that are missing, reordered or from
// another snapshot. A file without the end part is incomplete.
//
// Format 1 holds a state. Format 2 has no blocks, because the state machine keeps the state in its own files.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "raftly/types.h"

namespace raftly {

// Magic number at the start of every snapshot file.
inline constexpr std::string_view kSnapshotMagic{"\xd1\x83\x1f\x6e\x52\x53\x6e\x61\x70\x9c\x07\xb4\xe8\x2a\x65\xf3",
                                                 16};
inline constexpr uint32_t kSnapshotFormat = 1;
inline constexpr uint32_t kHeaderOnlySnapshotFormat = 2;
inline constexpr uint32_t kMaxSnapshotBlockBytes = uint32_t{1} << 20;
// Maximum total size of the fields in a snapshot's header. A larger header counts as corrupt.
inline constexpr uint32_t kMaxSnapshotFieldBytes = uint32_t{1} << 20;

struct SnapshotHeader {
  LogPosition last_included;  // position of the last entry that the snapshot contains
  // Index of the log entry that `configuration` comes from, or 0 for the initial configuration.
  Index configuration_index;
  std::string configuration;
  std::string machine;           // name of the state machine that wrote the state
  uint32_t machine_version = 0;  // version of the state machine's format
  bool has_state = true;         // If false, the file only says that the state machine has synced this position.

  bool operator==(const SnapshotHeader&) const = default;
};

// Encodes a snapshot. Call Header once, then Block any number of times, then End.
class SnapshotEncoder {
 public:
  // Appends the file header to `out`. Requires: its encoded fields take at most kMaxSnapshotFieldBytes.
  void Header(const SnapshotHeader& header, std::string& out);
  // Appends one data block to `out`. Requires: `data` is 1 to kMaxSnapshotBlockBytes bytes long.
  void Block(std::string_view data, std::string& out);
  void End(std::string& out) const;

 private:
  uint64_t blocks_ = 0;
  uint64_t bytes_ = 0;
  uint32_t total_checksum_ = 0;
};

// Decodes a snapshot from chunks of any size, and verifies all of it. Keeps at most one block in memory.
class SnapshotDecoder {
 public:
  using OnBlock = absl::FunctionRef<absl::Status(std::string_view data)>;

  // Error messages begin with `source`, for example a file name.
  explicit SnapshotDecoder(std::string source) : source_(std::move(source)) {}

  // Decodes the next bytes, and calls `on_block` for each complete block. Returns DataLoss if the snapshot is corrupt,
  // Unimplemented if this version does not support its format, or the error of `on_block`. After an error, all later
  // calls return the same one.
  absl::Status Feed(std::string_view bytes, OnBlock on_block);
  // Returns DataLoss if the snapshot is incomplete.
  absl::Status Finish() const;

  bool has_header() const { return has_header_; }
  // Requires: has_header().
  const SnapshotHeader& header() const { return header_; }
  // Returns DataLoss unless `index` is the snapshot's last included log index. Requires: has_header().
  absl::Status CheckIndex(Index index) const;
  uint64_t offset() const { return offset_; }  // everything before this offset is verified

 private:
  // Decodes the next part of the file (header, block or trailer) from the start of `bytes`. Returns the number of bytes
  // consumed, or 0 if the part is incomplete or corrupt.
  size_t DecodePart(std::string_view bytes, OnBlock on_block);
  size_t TakeHeader(std::string_view bytes);
  size_t TakeBlock(std::string_view bytes, OnBlock on_block);
  size_t TakeEnd(std::string_view bytes);
  bool ParseFields(std::string_view fields);
  size_t NeedMore(size_t bytes);
  size_t Fail(const char* what);

  std::string source_;
  absl::Status status_;
  std::string partial_;  // the start of a header, block or trailer that has not fully arrived
  size_t needed_ = 0;    // size that `partial_` must reach before decoding can continue
  SnapshotHeader header_;
  bool has_header_ = false;
  bool ended_ = false;
  uint64_t offset_ = 0;
  uint64_t blocks_ = 0;
  uint64_t bytes_ = 0;
  uint32_t total_checksum_ = 0;
};

}  // namespace raftly
