// The `lock` command of raftly-client: runs a program while it holds a lock (docs/leases.md).
#pragma once

#include <functional>

#include "absl/status/statusor.h"
#include "raftly/client.h"
#include "server/client/command_line.h"

namespace raftly {

// Returns the exit status for this process, or an error if the lock was not acquired. Passes later errors to `report`
// as they occur. Installs handlers for SIGINT, SIGTERM and SIGHUP, which stay installed.
absl::StatusOr<int> RunWithLock(client::Client& client, const ClientCommand& command,
                                const std::function<void(const absl::Status&)>& report);

}  // namespace raftly
