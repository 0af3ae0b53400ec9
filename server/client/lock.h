// The `lock` command of raftly-client: runs a program while it holds a lock (docs/leases.md).
#pragma once

#include <functional>

#include "absl/status/status.h"
#include "raftly/client.h"
#include "server/client/command_line.h"

namespace raftly {

// Prints an error, and returns the exit status that stands for it. AlreadyExists means that the lock is busy.
using LockReport = std::function<int(const absl::Status&)>;

// Waits for the lock, and replaces this process with `command.program`. Returns an exit status only if the program did
// not run. A second process holds the lock, and may call `report` from any of its threads.
// Requires: this process has only one thread.
int ExecWithLock(client::Client& client, const ClientCommand& command, const LockReport& report);

}  // namespace raftly
