// Checks whether a text is a valid node id.
#pragma once

#include "absl/status/status.h"
#include "raftly/types.h"

namespace raftly {

// Returns InvalidArgument if `id` is not a valid node id. Ids appear in headers, log lines, flags and directory names,
// so only some characters are allowed.
absl::Status CheckNodeId(const NodeId& id);

}  // namespace raftly
