#include "server/app/offline/restore.h"

#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "raft/membership/remedy.h"
#include "server/app/offline/addresses.h"
#include "server/app/offline/format_0/migration.h"
#include "server/kv/store/idempotency_table.h"
#include "server/kv/store/kv_store.h"

namespace raftly {
namespace {

// The old cluster may have executed writes of which this state has no idempotency record. The bytes at the end of the
// state make the new cluster refuse their retries.
offline::State StateIn(KvStore& store) {
  return {.machine = store, .end_of_state = IdempotencyTable::EncodeDroppedThrough};
}

bool IsDirectory(FileSystem& files, const std::string& path) {
  return files.Stat(path).value_or(FileInfo{}).is_directory;
}

// Loads what -restore names.
absl::StatusOr<LogPosition> LoadSource(FileSystem& files, const std::string& path, KvStore& store) {
  if (!IsDirectory(files, path)) return format_0::LoadBackup(files, path, store);
  const auto lock = files.Lock(path);
  if (!lock.ok()) return lock.status();
  if (absl::Status status = CheckIsServerDirectory(files, path); !status.ok()) return status;
  const absl::Status format = format_0::CheckNotOld(files, path);
  if (format_0::IsOld(format)) return format_0::LoadDirectory(files, path, store);
  if (!format.ok()) return format;
  return absl::FailedPreconditionError(
      path + ": is neither a backup nor a data directory of format 0; a newer directory needs no migration");
}

// The receipt lies beside the source, even if that is a directory with a name like "old/" or ".".
std::string ReceiptPath(FileSystem& files, const Options& options) {
  std::error_code ignored;
  const std::string source = IsDirectory(files, options.restore)
                                 ? std::filesystem::canonical(options.restore, ignored).string()
                                 : options.restore;
  return absl::StrCat(source, ".restored-by-", options.id);
}

// Keeps a node that has lost its data from silently restoring the same backup again. Each restore leaves a receipt file
// next to the backup. If this node's receipt exists, this function marks the data directory as restored and fails. The
// mark keeps a later start without -restore from creating an empty database.
// Requires: the data directory is empty.
absl::Status CheckNoReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(files, options), marker = offline::RestoredPath(options.data_dir);
  if (!files.Read(receipt).ok()) return absl::OkStatus();
  absl::Status marked = offline::MarkRestored(files, options.data_dir, options.restore);
  if (!marked.ok()) return marked;
  return WithRemedy(absl::FailedPreconditionError(absl::StrCat(
                        options.data_dir, ": contains no data, but this node has restored the backup before. ",
                        "To restore the backup again, delete ", receipt, " and ", marker,
                        ". If the cluster still runs, replace this member and use -join")),
                    {Remedy::Kind::kRejoin});
}

absl::Status ConfirmAlone(const RecoverDependencies& dependencies, const offline::Plan& plan, size_t keys,
                          bool mixes_formats) {
  const auto& [self, addresses] = *plan.members.begin();
  if (addresses.peer_address.empty() || addresses.client_address.empty()) {
    return absl::InvalidArgumentError(
        "the log does not contain this node's addresses; give them in -peers and -http-peers");
  }
  dependencies.print(absl::StrCat("Change: ", self, " becomes the only member of a new cluster, with ", keys,
                                  " keys (index ", plan.last.index.value, ", term ", plan.last.term.value, ").\n",
                                  "Writes that never reached this node are lost. This cannot be undone.", "\n"));
  if (mixes_formats) {
    dependencies.print(absl::StrCat(
        "The writes of format 1 are applied on top of the data of format 0, so their conditions and additions may have "
        "other results than their clients have seen. Old writes that have left the log may be lost.",
        "\n"));
  }
  if (!plan.left_out.empty()) {
    dependencies.print(absl::StrCat("Entries that this version cannot decode are left out: ", plan.left_out.size(),
                                    ", from index ", plan.left_out.front().value, " to ", plan.left_out.back().value,
                                    ".\n"));
  }
  return dependencies.confirm("Type yes to do it: ") ? absl::OkStatus() : absl::CancelledError("nothing was changed");
}

}  // namespace

absl::StatusOr<Restored> RestoreBackup(FileSystem& files, const Options& options, const NewCluster& cluster) {
  const auto confirm = [&](const offline::Plan&) {
    const absl::Status status = CheckNoReceipt(files, options);
    return status.ok() ? CheckMayStart(files, options) : status;
  };
  KvStore store;
  offline::State state = StateIn(store);
  state.load = [&] { return LoadSource(files, options.restore, store); };
  return offline::Restore(StoppedServer(files, options.data_dir, options), state, options.restore, cluster, confirm);
}

absl::Status WriteRestoreReceipt(FileSystem& files, const Options& options) {
  const std::string receipt = ReceiptPath(files, options);
  return files.Read(receipt).ok() ? absl::OkStatus() : files.ReplaceAtomically(receipt, options.data_dir + "\n");
}

absl::Status ContinueAlone(const RecoverDependencies& dependencies, const Options& options, const NewCluster& cluster) {
  KvStore store;
  offline::State state = StateIn(store);
  const absl::Status format = format_0::CheckNotOld(dependencies.files, options.directory);
  if (!format.ok()) state.load = [&] { return format_0::LoadDirectory(dependencies.files, options.directory, store); };
  bool is_alone = false;
  const auto confirm = [&](const offline::Plan& plan) {
    if (!plan.is_done || !format.ok() || !plan.left_out.empty())
      return ConfirmAlone(dependencies, plan, store.size(), format_0::IsMixed(format));
    is_alone = true;
    dependencies.print(plan.members.begin()->first + " is the only member already." + "\n");
    return absl::CancelledError();
  };
  const absl::Status status =
      offline::ContinueAlone(StoppedServer(dependencies.files, options.directory, options), state, cluster, confirm);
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
  if (options.initial_cluster_state != InitialClusterState::kExisting &&
      !files.Read(offline::RestoredPath(directory)).ok())
    return absl::OkStatus();
  // The volume may not be mounted yet, so a later start can succeed.
  return WithRemedy(absl::UnavailableError(absl::StrCat(
                        directory, ": contains no data, although the cluster exists. ",
                        "To create or restore a cluster, use an empty directory and -initial-cluster-state=new. ",
                        "If the data is lost, replace this member and use -join")),
                    {Remedy::Kind::kRejoin});
}

}  // namespace raftly
