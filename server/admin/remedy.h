// Tells the operator how to repair a node that cannot start, or has stopped, because its data is corrupt or lost.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "server/admin/config/options.h"

namespace raftly {

// Returns instructions that tell the operator how to recover from the error `why`, or "" if `why` is not DataLoss.
// The instructions include shell commands, in which the operator must fill in placeholders such as BACKUP.
std::string RemedyFor(const absl::Status& why, const Options& options);

}  // namespace raftly
