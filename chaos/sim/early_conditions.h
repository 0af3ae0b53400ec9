// Simulates the bug that Protections::evaluate_conditions_on_apply prevents: the server checks a write's condition when
// it receives the request, against the state that it has applied so far, and then proposes the write without a
// condition.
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
