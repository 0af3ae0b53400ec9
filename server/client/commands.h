// Executes a command of raftly-client and prints the result.
#pragma once

#include <cstdio>

#include "server/client/command_line.h"

namespace raftly {

// The exit status of the process, as documented in docs/clients.md and in the help text. The command `lock` also
// returns 126 and 127, as shells do.
enum class ExitCode {
  kDone = 0,
  kError = 1,     // the request was not executed, or the command line is invalid
  kNotFound = 3,  // the key does not exist (used only by `get`)
  kConditionFailed = 4,
  kUnknown = 5,
  kNotAllowed = 6,
  kDegraded = 7,  // the `health` command has found warnings, but no critical problem
  kCritical = 8,  // the `health` command has found a critical problem
  kBusy = 75,     // `lock -wait` has not got the lock; EX_TEMPFAIL of sysexits.h, which few programs return
};

// Blocks until the command is done. Writes results to `out` and errors to `err`. The command `lease keep-alive`
// ends the process when its lease may be lost, and `lock` replaces it.
ExitCode RunClientCommand(const ClientCommand& command, std::FILE* out, std::FILE* err);

}  // namespace raftly
