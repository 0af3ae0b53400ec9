// Tells the operator how to repair a node that cannot start, or has stopped, because its data is corrupt or lost.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "raft/env/files.h"
#include "server/admin/options.h"

namespace raftly {

// Returns repair instructions with shell commands, or an empty string unless `why` is DataLoss. `arguments` is this
// server's command line. Words in capitals, such as BACKUP, are placeholders for the operator to fill in.
std::string RemedyFor(const absl::Status& why, FileSystem& files, const Options& options,
                      const std::vector<std::string>& arguments);

}  // namespace raftly
