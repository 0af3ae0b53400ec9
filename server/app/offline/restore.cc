#include "server/app/offline/restore.h"

#include "absl/strings/str_cat.h"
#include "raft/membership/remedy.h"
#include "server/app/offline/addresses.h"
#include "server/kv/store/idempotency_table.h"
#include "server/kv/store/kv_store.h"

namespace raftly {
namespace {

// The old cluster may have executed writes of which this state has no idempotency record. The bytes at the end of the
// state make the new cluster refuse their retries.
offline::State StateIn(KvStore& store) {
  return {.machine = store, .end_of_state = IdempotencyTable::EncodeDroppedThrough};
}

std::string ReceiptPath(const Options& options) { return absl::StrCat(options.restore, ".restored-by-", options.id); }

// Keeps a node that has lost its data from silently restoring the same backup again. Each restore leaves a receipt file
// next to the backup. If this node's receipt exists, this function marks the data directory as restored and fails. The
// mark keeps a later start without -restore from creating an empty database.
// Requires: the data directory is empty.
absl::Status CheckNoReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(options), marker = offline::RestoredPath(options.data_dir);
  if (!files.Read(receipt).ok()) return absl::OkStatus();
  absl::Status marked = offline::MarkRestored(files, options.data_dir, options.restore);
  if (!marked.ok()) return marked;
  return WithRemedy(absl::FailedPreconditionError(absl::StrCat(
                        options.data_dir, ": contains no data, but this node has restored the backup before. ",
                        "To restore the backup again, delete ", receipt, " and ", marker,
                        ". If the cluster still runs, replace this member and use -join")),
                    {Remedy::Kind::kRejoin});
}

absl::Status ConfirmAlone(const RecoverDependencies& dependencies, const offline::Plan& plan, size_t keys) {
  const auto& [self, addresses] = *plan.members.begin();
  if (addresses.peer_address.empty() || addresses.client_address.empty()) {
    return absl::InvalidArgumentError(
        "the log does not contain this node's addresses; give them in -peers and -http-peers");
  }
  dependencies.print(absl::StrCat("Change: ", self, " becomes the only member of a new cluster, with ", keys,
                                  " keys (index ", plan.last.index.value, ", term ", plan.last.term.value, ").\n",
                                  "Writes that never reached this node are lost. This cannot be undone.", "\n"));
  return dependencies.confirm("Type yes to do it: ") ? absl::OkStatus() : absl::CancelledError("nothing was changed");
}

}  // namespace

absl::StatusOr<Restored> RestoreBackup(FileSystem& files, const Options& options, const NewCluster& cluster) {
  const auto confirm = [&](const offline::Plan&) {
    const absl::Status status = CheckNoReceipt(files, options);
    return status.ok() ? CheckMayStart(files, options) : status;
  };
  KvStore store;
  return offline::Restore(StoppedServer(files, options.data_dir, options), StateIn(store), options.restore, cluster,
                          confirm);
}

absl::Status WriteRestoreReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(options);
  return files.Read(receipt).ok() ? absl::OkStatus() : files.ReplaceAtomically(receipt, options.data_dir + "\n");
}

absl::Status ContinueAlone(const RecoverDependencies& dependencies, const Options& options, const NewCluster& cluster) {
  KvStore store;
  bool is_alone = false;
  const auto confirm = [&](const offline::Plan& plan) {
    if (!plan.is_done) return ConfirmAlone(dependencies, plan, store.size());
    is_alone = true;
    dependencies.print(plan.members.begin()->first + " is the only member already." + "\n");
    return absl::CancelledError();
  };
  const absl::Status status = offline::ContinueAlone(StoppedServer(dependencies.files, options.directory, options),
                                                     StateIn(store), cluster, confirm);
  // The last step of an interrupted run may not be durable yet.
  return is_alone ? dependencies.files.SyncDirectory(options.directory) : status;
}

absl::Status CheckIsServerDirectory(FileSystem& files, const std::string& directory) {
  return offline::CheckApplication(files, directory, KvStore().format().name);
}

absl::Status CheckMayStart(FileSystem& files, const Options& options) {
  const std::string& directory = options.data_dir;
  if (absl::Status status = offline::CheckNotInterrupted(files, directory, kServerNames); !status.ok()) return status;
  const auto paths = offline::NodeFiles(files, directory);
  if (!paths.ok() || !paths->empty() || options.join) return paths.status();
  if (!options.cluster_exists && !files.Read(offline::RestoredPath(directory)).ok()) return absl::OkStatus();
  // The volume may not be mounted yet, so a later start can succeed.
  return WithRemedy(absl::UnavailableError(absl::StrCat(
                        directory, ": contains no data, although the cluster exists. ",
                        "To create or restore a cluster, use an empty directory and -initial-cluster-state=new. ",
                        "If the data is lost, replace this member and use -join")),
                    {Remedy::Kind::kRejoin});
}

}  // namespace raftly
