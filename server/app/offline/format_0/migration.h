// Recognizes data of format 0 (docs/formats.md#format-0), and loads it into today's store. Only this folder knows that
// format. No function here changes a file.
//
// A server of format 1 may have run on an old directory. It has then skipped the old commands, appended ticks of its
// clock and perhaps writes, and may have moved a snapshot away as corrupt.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raftly/types.h"
#include "server/kv/store/kv_store.h"

namespace raftly::format_0 {

// Returns Unimplemented if `directory` has format 0, or a snapshot with an even older layout. Leaves all other
// problems, such as a missing directory or a corrupt file, to the node.
absl::Status CheckNotOld(FileSystem& files, const std::string& directory);
// The directory has format 0.
bool IsOld(const absl::Status& status);
// The directory has format 0, but a server of format 1 has added writes or replaced all its snapshots. So no replay
// gives the results that all clients have seen.
bool IsMixed(const absl::Status& status);
// Requires: IsOld(status) or IsMixed(status).
std::string DirectoryOf(const absl::Status& status);

// Each of the next functions loads the data into an empty store, and returns the position of its last entry.

// The backup may have format 0 or 1.
absl::StatusOr<LogPosition> LoadBackup(FileSystem& files, const std::string& path, KvStore& store);
// Replays the whole log, committed or not. In a mixed directory, applies the writes of both formats in their order.
// Requires: CheckNotOld fails.
absl::StatusOr<LogPosition> LoadDirectory(FileSystem& files, const std::string& directory, KvStore& store);

}  // namespace raftly::format_0
