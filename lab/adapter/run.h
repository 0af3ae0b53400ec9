// Runs a script against another library. The lab decides when each message arrives and when each fault occurs, and the
// adapter keeps the messages and the disks.
#pragma once

#include <optional>

#include "chaos/trace/result.h"
#include "lab/adapter/protocol.h"
#include "lab/adapter/script.h"

namespace raftly::foreign {

enum class RunUntil {
  kEndOfScript,
  // After the script, the lab heals all faults, and waits until all nodes have applied a new write. It then takes a
  // minority of the nodes away, and waits until the others have applied another write.
  kRecovered,
};

// The run ends at its first violation. Returns nullopt if the adapter has failed; see AdapterClient::error().
std::optional<LabResult> RunScript(AdapterClient& adapter, const Script& script, RunUntil until = RunUntil::kRecovered);

}  // namespace raftly::foreign
