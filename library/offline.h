// Restore(), RecoverAlone() and Adopt() of raftly/node.h on any file system, so that tests can interrupt every step.
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "raft/env/files.h"
#include "raft/repair/offline.h"
#include "raftly/options.h"
#include "raftly/state_machine.h"

namespace raftly {

// Returns random ids and the current time.
NewCluster DrawNewCluster();

absl::Status RestoreOn(const std::shared_ptr<FileSystem>& files, const NodeOptions& options, StateMachine& machine,
                       const std::string& backup);
absl::Status RecoverAloneOn(const std::shared_ptr<FileSystem>& files, const NodeOptions& options,
                            StateMachine& machine);

absl::Status AdoptOn(const std::shared_ptr<FileSystem>& files, const NodeOptions& options, DiskStateMachine& machine);

}  // namespace raftly
