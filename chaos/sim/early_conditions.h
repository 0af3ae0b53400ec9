// Simulates a bug in conditional writes. A correct server evaluates the condition when it applies the log entry. The
// buggy server evaluates it as soon as the request arrives, and then proposes an unconditional write. Switching off
// Protections::evaluate_conditions_on_apply enables the bug.
#pragma once

#include <string>
#include <variant>

#include "chaos/sim/kv_machine.h"
#include "server/kv/outcome.h"

namespace raftly {

// Checks a conditional write against the current state of `machine`. Returns it as an unconditional command if the
// condition holds, or else the failure for the client. A transaction is always returned as a command, forced into the
// branch that its conditions select now. Other commands are returned unchanged.
std::variant<std::string, WriteOutcome> DecideNow(const std::string& command, const KvMachine& machine);

}  // namespace raftly
