// Creates a new cluster of one node from existing data: from a backup (-restore), or from the data directory of the
// last surviving node (-recover -new-cluster). The cluster gets a new id, so that the nodes of the old one cannot mix
// with it. raft/repair/offline.h has the steps, and describes what happens after an interruption.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/repair/offline.h"
#include "raftly/types.h"
#include "server/app/config/options.h"
#include "server/app/offline/data_dir_tools.h"

namespace raftly {

// Restores `options.restore`, a backup or a data directory of format 0, into `options.data_dir`. Never overwrites the
// data of a node. Does nothing if the directory was already restored from the same contents or the same path.
absl::StatusOr<Restored> RestoreBackup(FileSystem& files, const Options& options, const NewCluster& cluster);

// Writes a file next to the backup, which says that this node has restored it. This prevents an accidental second
// restore: if the node loses its disk and still has the -restore flag, RestoreBackup() finds the file and fails.
absl::Status WriteRestoreReceipt(FileSystem& files, const Options& options);

// Makes the stopped node in `options.directory` the only member of a new cluster, after asking the operator. Treats the
// node's whole log as committed, because the old cluster may have acknowledged any of its entries to a client.
// Migrates data of format 0, and leaves out entries that this version cannot decode.
absl::Status ContinueAlone(const RecoverDependencies& dependencies, const Options& options, const NewCluster& cluster);

// Fails with FailedPrecondition if the directory belongs to an application of the library. Changes nothing.
absl::Status CheckIsServerDirectory(FileSystem& files, const std::string& directory);
// Fails if a node must not start with `options.data_dir`, because its data is incomplete or was lost.
absl::Status CheckMayStart(FileSystem& files, const Options& options);

}  // namespace raftly
