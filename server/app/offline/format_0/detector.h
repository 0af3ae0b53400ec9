// Tells the formats of a key-value snapshot apart. Formats 0 and 1 both have version 1 in their headers, and differ
// only in the item of a key:
//
//   format 0:  03  key_size:4  key  version:8  lease:8  value
//   format 1:  03  key_size:4  key  version:8  lease:8  expires:8  value
//
// raftly-client uses this file too, so it must not depend on the rest of the server.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "raft/storage/snapshot_format.h"
#include "server/kv/store/kv_state.h"

namespace raftly::format_0 {

// Returns the bytes after the field `lease`, or nullopt if `item` is no key.
std::optional<std::string_view> AfterLease(std::string_view item);
// Whether `item` is a key that format 1 cannot contain. Any other key is valid in both formats.
bool RulesOutFormat1(std::string_view item);

class Detector {
 public:
  // Adds the data of the snapshot's next block.
  void Feed(std::string_view block);
  // Returns the format of a snapshot of the key-value store, or nullopt if it has none of the known layouts. A state
  // that is valid in both formats has format 1. Requires: the snapshot is intact, and all its blocks were added.
  std::optional<uint32_t> FormatOf(const SnapshotHeader& header) const;

 private:
  ItemSplitter items_;
  bool rules_out_format_1_ = false;
  bool has_unknown_item_ = false;
};

}  // namespace raftly::format_0
