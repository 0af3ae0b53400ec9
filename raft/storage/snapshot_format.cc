#include "raft/storage/snapshot_format.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "base/checksum.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr size_t kMagicBytes = kSnapshotMagic.size();
constexpr size_t kSizeBytes = 4;
constexpr size_t kCrcBytes = 4;
constexpr size_t kEndFields = 8 + 8 + 4;

// Reads the numbers and strings of a snapshot header one by one. Reading past the end returns 0 or an empty string.
class FieldReader {
 public:
  explicit FieldReader(std::string_view rest) : rest_(rest) {}

  template <class Int>
  Int Number() {
    const std::string_view bytes = Take(sizeof(Int));
    return bytes.empty() ? Int{} : GetBigEndian<Int>(bytes, 0);
  }
  std::string String() { return std::string(Take(Number<uint32_t>())); }
  bool whole() const { return whole_ && rest_.empty(); }

 private:
  std::string_view Take(size_t size) {
    whole_ = whole_ && size <= rest_.size();
    if (!whole_) return {};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  std::string_view rest_;
  bool whole_ = true;
};

}  // namespace

// ---- Writing -------------------------------------------------------------------------------------------------------

void SnapshotEncoder::Header(const SnapshotHeader& header, std::string& out) {
  std::string fields;
  PutBigEndian(fields, header.has_state ? kSnapshotFormat : kHeaderOnlySnapshotFormat);
  PutBigEndian(fields, header.last_included.index.value);
  PutBigEndian(fields, header.last_included.term.value);
  PutBigEndian(fields, header.configuration_index.value);
  PutString(fields, header.configuration);
  PutString(fields, header.machine);
  PutBigEndian(fields, header.machine_version);
  RAFTLY_CHECK(fields.size() <= kMaxSnapshotFieldBytes, "the snapshot header is too long");

  out.append(kSnapshotMagic);
  PutString(out, fields);
  total_checksum_ = Checksum(fields);
  PutBigEndian(out, total_checksum_);
}

void SnapshotEncoder::Block(std::string_view data, std::string& out) {
  RAFTLY_CHECK(!data.empty() && data.size() <= kMaxSnapshotBlockBytes,
               "a snapshot block must have between 1 byte and 1 MiB");
  const uint32_t checksum = Checksum(data);
  PutString(out, data);
  PutBigEndian(out, checksum);
  ++blocks_;
  bytes_ += data.size();
  total_checksum_ = CombinedChecksum(total_checksum_, checksum, data.size());
}

void SnapshotEncoder::End(std::string& out) const {
  PutBigEndian(out, uint32_t{0});
  const size_t begin = out.size();
  PutBigEndian(out, blocks_);
  PutBigEndian(out, bytes_);
  PutBigEndian(out, total_checksum_);
  PutBigEndian(out, Checksum(std::string_view(out).substr(begin)));
}

// ---- Reading -------------------------------------------------------------------------------------------------------

absl::Status SnapshotDecoder::Feed(std::string_view bytes, OnBlock on_block) {
  if (!status_.ok()) return status_;
  // `partial_` holds any incomplete header, block or trailer from the previous call. Complete it first.
  while (!partial_.empty() && !bytes.empty() && status_.ok()) {
    const size_t more = std::min(needed_ - partial_.size(), bytes.size());
    partial_.append(bytes.substr(0, more));
    bytes.remove_prefix(more);
    if (const size_t taken = DecodePart(partial_, on_block)) {
      offset_ += taken;
      partial_.clear();
    }
  }
  while (const size_t taken = DecodePart(bytes, on_block)) {
    bytes.remove_prefix(taken);
    offset_ += taken;
  }
  partial_.append(bytes);
  return status_;
}

size_t SnapshotDecoder::DecodePart(std::string_view bytes, OnBlock on_block) {
  if (!status_.ok() || bytes.empty()) return 0;
  if (ended_) return Fail("there is more data after the end");
  if (!has_header_) return TakeHeader(bytes);
  if (bytes.size() < kSizeBytes) return NeedMore(kSizeBytes);
  return GetBigEndian<uint32_t>(bytes, 0) == 0 ? TakeEnd(bytes) : TakeBlock(bytes, on_block);
}

size_t SnapshotDecoder::TakeHeader(std::string_view bytes) {
  const std::string_view magic = bytes.substr(0, kMagicBytes);
  for (const char* compressed : {"\x1F\x8B", "\x28\xB5\x2F\xFD", "\xFD\x37zXZ", "BZh"}) {  // gzip, zstd, xz, bzip2
    if (magic.starts_with(compressed)) return Fail("this file is compressed; decompress it first");
  }
  if (magic != kSnapshotMagic.substr(0, magic.size())) return Fail("this is not a Raftly snapshot");
  if (bytes.size() < kMagicBytes + kSizeBytes) return NeedMore(kMagicBytes + kSizeBytes);
  const size_t size = GetBigEndian<uint32_t>(bytes, kMagicBytes);
  if (size > kMaxSnapshotFieldBytes) return Fail("the length of the header is corrupt");
  const size_t whole = kMagicBytes + kSizeBytes + size + kCrcBytes;
  if (bytes.size() < whole) return NeedMore(whole);
  const std::string_view fields = bytes.substr(kMagicBytes + kSizeBytes, size);
  total_checksum_ = Checksum(fields);
  if (GetBigEndian<uint32_t>(bytes, whole - kCrcBytes) != total_checksum_) return Fail("the header is corrupt");
  return ParseFields(fields) ? whole : 0;
}

// Parses the header fields. Checks the format version first, so that an unsupported format is not reported as
// corruption.
bool SnapshotDecoder::ParseFields(std::string_view fields) {
  FieldReader reader(fields);
  const auto format = reader.Number<uint32_t>();
  if (format != kSnapshotFormat && format != kHeaderOnlySnapshotFormat && fields.size() >= sizeof format) {
    status_ = absl::UnimplementedError(absl::StrCat(source_, ": the snapshot has format ", format,
                                                    ", but this version supports only formats 1 and 2"));
    return false;
  }
  header_.has_state = format == kSnapshotFormat;
  header_.last_included.index.value = reader.Number<uint64_t>();
  header_.last_included.term.value = reader.Number<uint64_t>();
  header_.configuration_index.value = reader.Number<uint64_t>();
  header_.configuration = reader.String();
  header_.machine = reader.String();
  header_.machine_version = reader.Number<uint32_t>();
  has_header_ = reader.whole() || Fail("the header is malformed") != 0;
  return has_header_;
}

size_t SnapshotDecoder::TakeBlock(std::string_view bytes, OnBlock on_block) {
  const size_t size = GetBigEndian<uint32_t>(bytes, 0);
  if (size > kMaxSnapshotBlockBytes) return Fail("the length of a block is corrupt");
  const size_t whole = kSizeBytes + size + kCrcBytes;
  if (bytes.size() < whole) return NeedMore(whole);
  const std::string_view data = bytes.substr(kSizeBytes, size);
  const uint32_t checksum = Checksum(data);
  if (GetBigEndian<uint32_t>(bytes, whole - kCrcBytes) != checksum) return Fail("a block is corrupt");
  status_ = on_block(data);
  if (!status_.ok()) return 0;
  ++blocks_;
  bytes_ += size;
  total_checksum_ = CombinedChecksum(total_checksum_, checksum, size);
  return whole;
}

size_t SnapshotDecoder::TakeEnd(std::string_view bytes) {
  constexpr size_t kTotalBytes = kSizeBytes + kEndFields + kCrcBytes;
  if (bytes.size() < kTotalBytes) return NeedMore(kTotalBytes);
  const std::string_view fields = bytes.substr(kSizeBytes, kEndFields);
  if (GetBigEndian<uint32_t>(bytes, kTotalBytes - kCrcBytes) != Checksum(fields))
    return Fail("the end part is corrupt");
  const bool matches = GetBigEndian<uint64_t>(fields, 0) == blocks_ && GetBigEndian<uint64_t>(fields, 8) == bytes_ &&
                       GetBigEndian<uint32_t>(fields, 16) == total_checksum_;
  if (!matches) return Fail("the end part does not match the blocks");
  ended_ = true;
  return kTotalBytes;
}

absl::Status SnapshotDecoder::Finish() const {
  if (!status_.ok() || ended_) return status_;
  return absl::DataLossError(absl::StrCat(source_, ": ends at offset ", offset_ + partial_.size(),
                                          ": the snapshot is incomplete, its end part is missing"));
}

absl::Status SnapshotDecoder::CheckIndex(Index index) const {
  if (header_.last_included.index == index) return absl::OkStatus();
  return absl::DataLossError(absl::StrCat(source_, ": is the snapshot of index ", header_.last_included.index.value,
                                          ", not of ", index.value));
}

size_t SnapshotDecoder::NeedMore(size_t bytes) {
  needed_ = bytes;
  return 0;
}

size_t SnapshotDecoder::Fail(const char* what) {
  status_ = absl::DataLossError(absl::StrCat(source_, ": at offset ", offset_, ": ", what));
  return 0;
}

}  // namespace raftly
