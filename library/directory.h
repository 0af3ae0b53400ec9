// Prepares the data directory of an application's node, before the node or an offline tool uses it.
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/repair/offline.h"
#include "raftly/advanced/raw_state_machine.h"
#include "raftly/options.h"

namespace raftly {

// Returns InvalidArgument if the name has quotes, a comment, ~, a variable or a stray space, unless the directory holds
// a node's data. Nothing expands or removes these, so the node would silently start with an empty directory.
absl::Status CheckDirectoryName(FileSystem& files, const std::string& directory);

// Returns ResourceExhausted if a reserve above the default would take the whole disk of `directory`, which need not
// exist yet. `setting` names the flag or option in the error.
absl::Status CheckReserveFits(FileSystem& files, const std::string& directory, uint64_t reserve_bytes,
                              const char* setting);

inline constexpr offline::Names kLibraryNames{
    .restore = "Restore", .continue_alone = "RecoverAlone", .addresses = "the option members"};

// Creates the directory. Changes nothing if it belongs to another application, or if Restore(), RecoverAlone() or
// Adopt() was interrupted there.
absl::Status ClaimDirectory(FileSystem& files, const NodeOptions& options);

// Whether the directory for the state machine's files contains any file of the application.
absl::StatusOr<bool> HasStateFiles(FileSystem& files, const std::string& data_dir);

// Fails with FailedPrecondition if the options say that the cluster exists, but the node has no data and does not join.
absl::Status CheckHasData(FileSystem& files, const NodeOptions& options);

// Fails with FailedPrecondition, and changes nothing, if the state machine has files but the node has no log. Peers
// would never get that data. A new state gets a marker, so that the files that Open creates do not count after an
// interruption.
absl::Status ClaimState(FileSystem& files, const std::string& data_dir);
// Removes that marker. Call it once the node has a log.
absl::Status RemoveMarkerOfNewState(FileSystem& files, const std::string& data_dir);

// Creates and locks the directory for the state machine's files, and opens the machine. The lock keeps a second node
// from touching these files, so hold it for as long as the machine is in use.
absl::StatusOr<std::unique_ptr<FileLock>> OpenState(const std::shared_ptr<FileSystem>& files,
                                                    const std::string& data_dir, RawStateMachine& machine);

}  // namespace raftly
