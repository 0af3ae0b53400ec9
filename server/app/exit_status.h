// The exit statuses of raftly-server. They tell a supervisor such as systemd whether to start the server again
// (docs/configuration.md#exit-statuses).
#pragma once

#include "absl/status/status.h"

namespace raftly {

inline constexpr int kExitPermanentFailure = 1;
inline constexpr int kExitTemporaryFailure = 75;  // EX_TEMPFAIL of sysexits.h

// Returns the exit status of a server that cannot start or continue because of `why`. In doubt, a failure counts as
// temporary: a needless start costs a line in the log, but a missing one can keep a whole cluster down.
int ExitStatusFor(const absl::Status& why);

}  // namespace raftly
