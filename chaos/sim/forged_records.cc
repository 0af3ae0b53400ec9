#include "chaos/sim/forged_records.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/big_endian.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

constexpr size_t kFieldBytes = sizeof(uint32_t);  // of a record's length, and of its checksum

std::string RecordOf(const Entry& entry) {
  std::string record;
  wal::AppendEntry(record, entry);
  return record;
}

// Returns the argument for which `function` is 0. Requires: it is affine and invertible, like a CRC of four bytes.
uint32_t FindZero(const std::function<uint32_t(uint32_t)>& function) {
  using Row = std::pair<uint32_t, uint32_t>;  // how a result changes, and the change of the argument that does it
  std::vector<Row> basis;
  const auto reduce = [&](Row row) {
    for (const Row& other : basis) row = std::min(row, Row{row.first ^ other.first, row.second ^ other.second});
    return row;
  };
  for (uint32_t bit = 1; bit != 0; bit <<= 1) basis.push_back(reduce({function(bit) ^ function(0), bit}));
  return reduce({function(0), 0}).second;
}

}  // namespace

std::optional<Entry> ForgeEntry(sim::AnyApplication& application, Forgery forgery, LogPosition position,
                                uint64_t offset) {
  if (!application.WriteOfBytes("")) return std::nullopt;
  const auto entry_with = [&](std::string_view value) {
    return Entry{position.index, position.term, EntryType::kNormal,
                 Bytes(application.WriteOfBytes(value).value_or(""))};
  };
  std::string inner = RecordOf(entry_with("forged"));
  if (forgery == Forgery::kMarker) {
    const size_t value_bytes = wal::kMarkerRecordBytes + inner.size();
    const uint64_t at = offset + RecordOf(entry_with(std::string(value_bytes, ' '))).size() - kFieldBytes - value_bytes;
    std::string marker;
    wal::AppendMarker(marker, {.offset = at, .synced_to = at});
    return entry_with(marker + inner);
  }
  const auto checksum_of = [](const std::string& record) {
    return GetBigEndian<uint32_t>(record, record.size() - kFieldBytes);
  };
  const uint32_t wanted = checksum_of(inner);
  inner.resize(inner.size() - kFieldBytes);
  const auto entry_after = [&](uint32_t free) {
    std::string value;
    PutBigEndian(value, free);
    return entry_with(value + inner);
  };
  return entry_after(FindZero([&](uint32_t free) { return checksum_of(RecordOf(entry_after(free))) ^ wanted; }));
}

}  // namespace raftly
