// Builds commands whose values look like log records, as a malicious client could.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "raftly/sim/any_application.h"
#include "raftly/types.h"

namespace raftly {

// How a value makes the entry inside it look real to a search.
enum class Forgery {
  kMarker,          // a marker for its own offset precedes the inner entry
  kSharedChecksum,  // the inner entry ends with the real one, and has the same checksum
};

// Returns an entry at `position` whose command contains another entry with that position. The outer entry must be
// written at `offset` of a segment. Returns nullopt if the application cannot store arbitrary bytes.
std::optional<Entry> ForgeEntry(sim::AnyApplication& application, Forgery forgery, LogPosition position,
                                uint64_t offset);

}  // namespace raftly
