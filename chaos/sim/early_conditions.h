// Simulates a bug in conditional writes. A correct server evaluates the condition when it applies the log entry. The
// buggy server evaluates it as soon as the request arrives, and then proposes an unconditional write. Switching off
// Protections::evaluate_conditions_on_apply enables the bug.
#pragma once

#include <string>
#include <variant>

#include "chaos/sim/kv_machine.h"
#include "server/kv/outcome.h"

namespace raftly {

// Evaluates the command's condition against the current state of `machine`. Returns the command to propose, without its
// condition, or the failure to report to the client.
std::variant<std::string, WriteOutcome> DecideNow(const std::string& command, const KvMachine& machine);

}  // namespace raftly
