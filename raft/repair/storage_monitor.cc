#include "raft/repair/storage_monitor.h"

#include "absl/strings/str_cat.h"

namespace raftly {

void StorageMonitor::Start() {
  environment_.loop.PostAt(environment_.loop.Now() + kInterval, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->CheckLog();
  });
}

// The directory and the log are checked between two writes, so that no write is acknowledged after a check has failed.
// The other files are checked only afterwards, because repairing them in the wrong directory would do harm.
void StorageMonitor::CheckLog() {
  const auto log = log_.lock();
  if (log == nullptr) return;
  log->CheckFiles([self = shared_from_this()] {
    self->Start();
    // The snapshots executor may be busy for a long time. That must not delay the next check of the log.
    if (!self->checking_other_files_.exchange(true))
      self->environment_.snapshots.Post([self] { self->CheckOtherFiles(); });
  });
}

void StorageMonitor::CheckOtherFiles() {
  snapshots_->CheckFiles();
  const absl::Status identity = CheckIdentityFile();
  if (!identity.ok() && !identity_lost_)
    callbacks_.corrupt({.place = Corruption::Place::kMetadata, .why = identity, .lost = true});
  identity_lost_ = !identity.ok();
  if (identity_lost_) callbacks_.save_identity();
  checking_other_files_ = false;
}

// Reads the file only if it has changed, because that needs a file descriptor.
absl::Status StorageMonitor::CheckIdentityFile() {
  const std::string path = IdentityPath(directory_);
  const absl::StatusOr<FileInfo> info = environment_.files.Stat(path);
  if (!info.ok() || *info == intact_identity_) return info.status();
  const absl::StatusOr<std::string> text = environment_.files.Read(path);
  if (!text.ok()) return text.status();
  const absl::StatusOr<Identity> found = DecodeIdentity(*text, path);
  if (!found.ok()) return found.status();
  if (found->node_id != identity_.node_id || !IsSameDirectory(found->incarnation, identity_.incarnation))
    return absl::DataLossError(absl::StrCat(path, ": was overwritten by another program"));
  intact_identity_ = *info;
  return absl::OkStatus();
}

}  // namespace raftly
