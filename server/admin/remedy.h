// Tells the operator how to repair a node that cannot start, or has stopped, because its data is corrupt or lost.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "raft/env/files.h"
#include "server/admin/options.h"

namespace raftly {

// If `why` is DataLoss, returns repair instructions with shell commands. Otherwise returns an empty string. `arguments`
// is this server's command line. The operator must fill in upper-case placeholders in the commands, such as BACKUP.
std::string RemedyFor(const absl::Status& why, FileSystem& files, const Options& options,
                      const std::vector<std::string>& arguments);

}  // namespace raftly
