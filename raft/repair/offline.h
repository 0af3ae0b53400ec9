// The operations on the data directory of a stopped node: restoring a backup, continuing alone, adopting a database,
// and changing the members' addresses. raftly-server and the library add only their own options and questions.
//
// The first three create a new cluster of one node. While one is in progress, the data directory contains a file named
// "restoring", which keeps a node from starting there. If the operation is interrupted, run it again to finish it. The
// last step renames the file to "restored". An example of its contents:
//
//   {"backup":"/backup/raftly.snap","index":1798171200000000,"fingerprint":2876541093}
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/membership/node_identity.h"
#include "raft/storage/address_changes.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/members.h"
#include "raft/storage/snapshot_format.h"
#include "raftly/advanced/raw_state_machine.h"
#include "raftly/types.h"

namespace raftly {

struct NewCluster {
  FreshIds ids;
  int64_t wall_clock_ms = 0;
};

// Returns the log index at which a restored cluster starts. `last` is the last index of the restored data. The old
// cluster may have used higher indexes, which clients still hold as key versions. The result must exceed all of them.
// So it is normally the time in microseconds since 1970, which grows faster than any log.
Index IndexAfterRestore(Index last, int64_t wall_clock_ms);

enum class Restored {
  kNow,
  kEarlier,
  // Nothing was done: the data directory was already restored from this file path, but the file now holds a different
  // backup. This is not an error, because the node must be able to restart after a backup job has overwritten the file.
  kFromOtherBackup,
};

namespace offline {

// The flags or functions that the user knows, for error messages.
struct Names {
  const char* restore;
  const char* continue_alone;
  const char* addresses;
};

struct StoppedNode {
  FileSystem& files;
  std::string directory;
  std::string application;
  NodeId id;                         // If it is empty, the identity file names the node.
  std::map<NodeId, Member> members;  // the addresses that the user has given; an empty one stays as it is
  Names names;
  AddressForm address_form = AddressForm::kHostAndPort;
};

// Describes the change that an operation is about to make.
struct Plan {
  std::map<NodeId, Member> members;  // the future members, with their addresses
  LogPosition last = {};             // ContinueAlone only: the last entry that the state contains
  std::vector<Index> left_out = {};  // ContinueAlone only: the entries that this version cannot decode
  AddressChanges moved = {};         // ChangeAddresses only: how these addresses differ from those in the log
  bool is_done = false;              // The node is the only member already, or has these addresses already.
};
// Runs while the directory is locked. An error ends the operation, which has then changed nothing. Only a state on disk
// has already applied the rest of its log.
using Confirm = std::function<absl::Status(const Plan&)>;

// The state of the new cluster passes through `machine`, which must be new.
struct State {
  RawStateMachine& machine;
  std::function<absl::Status()> open = nullptr;  // opens the machine's files, if it has any
  // Returns bytes to append to the exported state, given the index of the first snapshot. May be null.
  std::function<std::string(Index)> end_of_state = nullptr;
  // If set, loads the old data into `machine` in place of the operation, and returns the position of its last entry.
  std::function<absl::StatusOr<LogPosition>()> load = nullptr;
};

// ---- Operations ----------------------------------------------------------------------------------------------------
// Each fails with FailedPrecondition if the directory is in use, belongs to another application, or waits for another
// operation to be finished. Each fails with InvalidArgument if it would store an address that peers cannot use.

// Never overwrites the data of a node. Does nothing if the directory was already restored from a backup with the same
// contents or the same file path. `confirm` runs only before the first attempt.
absl::StatusOr<Restored> Restore(const StoppedNode& node, const State& state, const std::string& backup,
                                 const NewCluster& cluster, const Confirm& confirm = nullptr);
// Treats the node's whole log as committed, because the old cluster may have acknowledged any of its entries to a
// client. Leaves out entries that this version cannot decode. `confirm` does not run if an interrupted run cannot be
// undone any more.
absl::Status ContinueAlone(const StoppedNode& node, const State& state, const NewCluster& cluster,
                           const Confirm& confirm = nullptr);
// Bootstraps a cluster from a state on disk without a log. Fails with AlreadyExists if a node has run in the directory.
absl::Status Adopt(const StoppedNode& node, const State& state, const NewCluster& cluster);
// Writes the file of raft/storage/address_changes.h. The plan has no members if the log contains no addresses yet.
absl::Status ChangeAddresses(const StoppedNode& node, const Confirm& confirm = nullptr);

// ---- Files in the data directory -----------------------------------------------------------------------------------

// Fails with FailedPrecondition if the identity file, or else the newest snapshot, names another application. Changes
// nothing. The directory may be missing.
absl::Status CheckApplication(FileSystem& files, const std::string& directory, const std::string& application);
// Fails with FailedPrecondition if Restore(), ContinueAlone() or Adopt() was interrupted in the directory.
absl::Status CheckNotInterrupted(FileSystem& files, const std::string& directory, const Names& names);
// Returns the AlreadyExists with which a restore refuses the data of a node.
absl::Status NotEmptyError(const StoppedNode& node);
// Returns that error if a node has run in the directory since it was restored.
absl::Status CheckUnusedSinceRestore(const StoppedNode& node);

// Returns the paths of a node's log, snapshots and identity. A missing directory has none.
absl::StatusOr<std::vector<std::string>> NodeFiles(FileSystem& files, const std::string& directory);
// Returns the index at which the cluster began if the directory was restored from a backup, and otherwise 0.
Index IndexOfRestoredBackup(FileSystem& files, const std::string& directory);
// Likewise, if Adopt() has bootstrapped the cluster in the directory.
Index IndexOfAdoption(FileSystem& files, const std::string& directory);

std::string RestoredPath(const std::string& directory);
// Writes the file "restored", durably.
absl::Status MarkRestored(FileSystem& files, const std::string& directory, const std::string& backup);

// Fails with FailedPrecondition if a state machine of this format cannot load the backup.
absl::StatusOr<SnapshotHeader> ReadBackupHeader(FileSystem& files, const std::string& path,
                                                const RawStateMachine::Format& format);
// Returns the position of the last entry that the backup contains.
absl::StatusOr<LogPosition> LoadBackup(FileSystem& files, const std::string& path, RawStateMachine& machine);

}  // namespace offline
}  // namespace raftly
