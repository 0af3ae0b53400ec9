// Gives state machines their simulated files.
#pragma once

#include <memory>

#include "absl/status/status.h"
#include "raft/env/files.h"
#include "raftly/sim/any_application.h"

namespace raftly {

std::shared_ptr<Storage> NewSimStorage(std::shared_ptr<FileSystem> disk);

// Returns a state machine in its initial state, with an empty disk of its own. Returns null if the application does.
// `opened` receives the result of RawStateMachine::Open.
std::unique_ptr<RawStateMachine> NewScratchMachine(sim::AnyApplication& application, absl::Status* opened = nullptr);
// Returns a new state machine that has loaded a snapshot of `source`, whose last entry has the index `at`. Returns null
// if that fails.
std::unique_ptr<RawStateMachine> CopyMachine(sim::AnyApplication& application, RawStateMachine& source, Index at);

// Whether `machine` is in the state directly after the entry at `index`, which it has just applied or skipped. A state
// on disk may be further ahead.
inline bool IsStateAt(const RawStateMachine& machine, Index index) {
  const std::optional<RawStateMachine::Stored> stored = machine.stored();
  return !stored || stored->position.index == index;
}

}  // namespace raftly
