// Simulates a bug in conditional writes. A correct server evaluates the condition when it applies the log entry. The
// buggy server evaluates it as soon as the request arrives, and then proposes an unconditional write. Switching off
// Protections::evaluate_conditions_on_apply enables the bug.
#pragma once

#include <string>
#include <variant>

#include "chaos/kv/kv_machine.h"
#include "server/kv/store/outcome.h"

namespace raftly {

// Simulates a bug: a command's condition is checked against `machine` on arrival, not when the command is applied.
// - A conditional write whose condition holds is returned as an unconditional write.
// - A conditional write whose condition fails yields the error for the client.
// - A transaction is rewritten to always take the branch that its conditions select now.
// - Any other command is returned unchanged.
std::variant<std::string, WriteOutcome> DecideNow(const std::string& command, const KvMachine& machine);

}  // namespace raftly
