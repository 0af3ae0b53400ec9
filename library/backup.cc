#include "library/backup.h"

#include <filesystem>

#include "raft/storage/partial_backup.h"
#include "raft/storage/snapshot_format.h"

namespace raftly {
namespace {

absl::Status CopyVerified(std::istream& snapshot, File& copy, absl::FunctionRef<bool()> is_wanted) {
  SnapshotDecoder decoder("the snapshot for the backup");
  std::string buffer(kMaxSnapshotBlockBytes, '\0');
  uint64_t offset = 0;
  while (snapshot.read(buffer.data(), std::ssize(buffer)).gcount() > 0) {
    if (!is_wanted()) return absl::CancelledError("nobody waits for the backup any more");
    const std::string_view bytes(buffer.data(), static_cast<size_t>(snapshot.gcount()));
    absl::Status status = decoder.Feed(bytes, [](std::string_view) { return absl::OkStatus(); });
    if (status.ok()) status = copy.WriteAt(offset, bytes);
    if (!status.ok()) return status;
    offset += bytes.size();
  }
  absl::Status status = decoder.Finish();
  if (status.ok() && !decoder.header().has_state) status = absl::AbortedError("the snapshot was replaced; try again");
  if (status.ok()) status = copy.Truncate(offset);
  return status.ok() ? copy.Sync() : status;
}

}  // namespace

absl::Status WriteBackup(FileSystem& files, std::istream& snapshot, const std::string& path,
                         absl::FunctionRef<bool()> is_wanted) {
  const absl::StatusOr<std::unique_ptr<PartialBackup>> part = PartialBackup::Create(path);
  if (!part.ok()) return part.status();
  const std::string& temporary = (*part)->path();
  const absl::StatusOr<std::unique_ptr<File>> copy = files.Open(temporary);
  if (!copy.ok()) return copy.status();
  absl::Status status = CopyVerified(snapshot, **copy, is_wanted);
  if (status.ok()) status = (*part)->CheckStillOurs();
  if (status.ok()) status = files.Rename(temporary, path);
  if (!status.ok()) return status;
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  return files.SyncDirectory(directory.empty() ? "." : directory.string());
}

}  // namespace raftly
