// A checksum of the results of recent commands, by which nodes compare a state machine that has no digest of its own.
//
// Nothing is stored, so nodes need a common starting point after a restart or a snapshot. Configuration entries are
// such points: a leader appends one per minute while the log grows. The digest reaches back to the one before the
// latest, so that the results just before a configuration entry are compared too.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "base/checksum.h"
#include "raftly/types.h"

namespace raftly {

class ResultDigest {
 public:
  // Returns the digest after `entry`, or nullopt if this node has not seen all results that it would cover.
  std::optional<uint64_t> Add(const Entry& entry, std::string_view result) {
    if (std::exchange(last_, entry.index) + 1 != entry.index) older_ = newer_ = std::nullopt;
    if (entry.type == EntryType::kConfig) older_ = std::exchange(newer_, 0);
    if (!newer_) return std::nullopt;
    newer_ = Checksum(result, *newer_ + 1);  // the increment marks where a result begins, even an empty one
    if (!older_) return std::nullopt;
    return uint64_t{*older_} << 32 | *newer_;
  }

 private:
  Index last_;
  std::optional<uint32_t> older_;  // between the last two configuration entries
  std::optional<uint32_t> newer_;  // since the last one
};

}  // namespace raftly
