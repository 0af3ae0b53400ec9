#include "server/app/offline/format_0/detector.h"

#include "base/big_endian.h"

namespace raftly::format_0 {

std::optional<std::string_view> AfterLease(std::string_view item) {
  if (item.size() < 1 + 4 || ItemDecoder(item).type() != ItemType::kKey) return std::nullopt;
  const uint64_t offset = uint64_t{1} + 4 + GetBigEndian<uint32_t>(item, 1) + 8 + 8;
  return offset <= item.size() ? std::optional(item.substr(offset)) : std::nullopt;
}

bool RulesOutFormat1(std::string_view item) {
  const std::optional<std::string_view> rest = AfterLease(item);
  return rest && (rest->size() < sizeof(uint64_t) || GetBigEndian<uint64_t>(*rest, 0) > kMaxDeadlineMs);
}

void Detector::Feed(std::string_view block) {
  while (const auto item = has_unknown_item_ ? std::nullopt : items_.Next(block)) {
    const ItemType type = ItemDecoder(*item).type();
    has_unknown_item_ = type < ItemType::kClock || type > ItemType::kDropped;
    rules_out_format_1_ |= RulesOutFormat1(*item);
  }
}

std::optional<uint32_t> Detector::FormatOf(const SnapshotHeader& header) const {
  if (header.machine_version != 1) return header.machine_version;
  if (has_unknown_item_ || items_.in_item()) return std::nullopt;
  return rules_out_format_1_ ? 0 : 1;
}

}  // namespace raftly::format_0
