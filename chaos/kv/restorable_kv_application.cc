#include "chaos/kv/restorable_kv_application.h"

#include "server/app/offline/restore.h"
#include "server/kv/store/idempotency_table.h"
#include "server/kv/store/kv_state.h"

namespace raftly {

absl::Status RestorableKvApplication::Restore(FileSystem& files, const sim::RestoreRequest& request) {
  raftly::Options options;
  options.id = request.node;
  options.data_dir = request.directory;
  options.restore = request.backup;
  const NewCluster cluster{.ids = {.incarnation = request.incarnation, .cluster_id = request.cluster_id},
                           .wall_clock_ms = request.wall_clock_ms};
  return RestoreBackup(files, options, cluster).status();
}

absl::Status RestorableKvApplication::CheckMayStart(FileSystem& files, const std::string& directory) {
  raftly::Options options;
  options.data_dir = directory;
  return raftly::CheckMayStart(files, options);
}

// A restore adds one item to the state, which makes the new cluster refuse retries of the old cluster's writes. The
// digest is a sum over all items.
uint64_t RestorableKvApplication::DigestAfterRestore(uint64_t digest, Index index) {
  KvStateHasher added;
  added.Feed(IdempotencyTable::EncodeDroppedThrough(index));
  return digest + added.digest();
}

}  // namespace raftly
