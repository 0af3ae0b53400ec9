// The steps that create a new cluster of one node from existing data: from a backup, or from the data directory of the
// last surviving node. raftly-server (-restore, -recover -new-cluster) and the library (Restore, RecoverAlone) use
// them.
//
// While either operation is in progress, the data directory contains a file named "restoring", which keeps a node from
// starting there. If the operation is interrupted, run it again to finish it. The last step renames the file to
// "restored". An example of its contents:
//
//   {"backup":"/backup/raftly.snap","index":1798171200000000,"fingerprint":2876541093}
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/membership/node_identity.h"
#include "raft/repair/directory_report.h"
#include "raft/storage/members.h"
#include "raft/storage/snapshot_store.h"
#include "raftly/advanced/raw_state_machine.h"
#include "raftly/types.h"

namespace raftly {

// ---- Files in the data directory -----------------------------------------------------------------------------------

struct RestoreRecord {
  std::string backup = {};   // path of the backup to restore; empty if the node continues with its own data instead
  Index index = {};          // index of the new cluster's first snapshot; 0 if it is not known yet
  uint64_t fingerprint = 0;  // identifies the contents of the backup; 0 if unknown

  bool operator==(const RestoreRecord&) const = default;
};

// These return the contents of the files "restoring" and "restored", or nullopt if the file is missing.
absl::StatusOr<std::optional<RestoreRecord>> InterruptedRestore(FileSystem& files, const std::string& directory);
absl::StatusOr<std::optional<RestoreRecord>> FinishedRestore(FileSystem& files, const std::string& directory);
std::string RestoredPath(const std::string& directory);
// These write the files "restoring" and "restored", durably.
absl::Status MarkIncomplete(FileSystem& files, const std::string& directory, const RestoreRecord& record);
absl::Status MarkRestored(FileSystem& files, const std::string& directory, const RestoreRecord& record);

// Fails with FailedPrecondition if the identity file, or else the newest snapshot, names another application. Changes
// nothing. The directory may be missing.
absl::Status CheckApplication(FileSystem& files, const std::string& directory, const std::string& application);

// Returns the paths of a node's log, snapshots and identity. A missing directory has none.
absl::StatusOr<std::vector<std::string>> NodeFiles(FileSystem& files, const std::string& directory);
absl::Status RemoveNodeFiles(FileSystem& files, const std::string& directory, const std::string& except = {});

// ---- The old data --------------------------------------------------------------------------------------------------

// Returns a checksum that identifies a backup, or 0 if the file is not a readable backup.
uint32_t BackupFingerprint(FileSystem& files, const std::string& path);
// Passes the bytes of a backup file to `on_bytes`, in chunks. Stops at the first error.
absl::Status ReadBackup(FileSystem& files, const std::string& path,
                        absl::FunctionRef<absl::Status(std::string_view)> on_bytes);

// Checks that the directory and the machine's stored state together hold every entry up to the end of the log. Returns
// DataLoss if they do not, and FailedPrecondition if the stored state belongs to another cluster.
absl::Status CheckReplayable(const DirectoryReport& report, const RawStateMachine& machine);
// Loads the newest intact snapshot unless `machine` has stored a newer state, and applies all later entries, committed
// or not. Returns the position of the last one. Changes nothing if CheckReplayable() fails.
absl::StatusOr<LogPosition> ReplayDirectory(const DirectoryReport& report, const SnapshotStore& store,
                                            RawStateMachine& machine);

// ---- The new cluster -----------------------------------------------------------------------------------------------

struct NewCluster {
  FreshIds ids;
  int64_t wall_clock_ms = 0;
};

// Returns the log index at which a restored cluster starts. `last` is the last index of the restored data. The old
// cluster may have used higher indexes, which clients still hold as key versions. The result must exceed all of them.
// So it is normally the time in microseconds since 1970, which grows faster than any log.
Index IndexAfterRestore(Index last, int64_t wall_clock_ms);

// Returns the header of the snapshot from which a restored cluster starts. The header lists `self` as the only member.
// This list overrides the node's settings, which may still name the old cluster's members.
SnapshotHeader FirstSnapshotHeader(LogPosition last, const RawStateMachine::Format& format, const NodeId& self,
                                   const Member& addresses, const NewCluster& cluster);

// Writes the machine's state, followed by `end_of_state`, as the first snapshot of the new cluster. A state on disk is
// synced instead, and the snapshot has only a header.
//
// Also marks the directory as incomplete, so that the node cannot start in the middle of the restore. The mark is set
// only after the data is written, so the node stays usable if the snapshot does not fit on the disk.
absl::Status SaveFirstSnapshot(FileSystem& files, const std::string& directory, const RestoreRecord& record,
                               SnapshotHeader header, RawStateMachine& machine, std::string_view end_of_state = {});

// Whether an interrupted run has written its snapshot. Some old data may then be gone, so FinishRestore() must complete
// that run. Otherwise the operation can start over.
bool HasFirstSnapshot(FileSystem& files, const std::string& directory, const RestoreRecord& record);

// Finishes a restore once its snapshot is on disk. Verifies the snapshot, and replaces the node's other files with an
// empty log and a new identity. Then marks the restore as complete. `lock` is the lock on `directory`.
absl::Status FinishRestore(FileSystem& files, const std::string& directory, const RestoreRecord& record,
                           const std::string& incarnation, std::unique_ptr<FileLock> lock);

}  // namespace raftly
