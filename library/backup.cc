#include "library/backup.h"

#include <chrono>
#include <filesystem>
#include <future>

#include "raft/state/snapshot_stream.h"
#include "raft/storage/partial_backup.h"

namespace raftly {
namespace {

absl::Status UnwantedError() { return absl::CancelledError("nobody waits for the backup any more"); }

// Calls begin(done), and waits for the result as long as the backup is wanted.
template <class Value, class Begin>
absl::StatusOr<Value> AwaitWhile(absl::FunctionRef<bool()> is_wanted, Begin begin) {
  const auto promise = std::make_shared<std::promise<absl::StatusOr<Value>>>();
  std::future<absl::StatusOr<Value>> future = promise->get_future();
  begin([promise](absl::StatusOr<Value> result) { promise->set_value(std::move(result)); });
  while (is_wanted()) {
    if (future.wait_for(std::chrono::milliseconds(50)) == std::future_status::ready) return future.get();
  }
  return UnwantedError();
}

absl::Status CopyState(FileSystem& files, RaftNode& node, const std::string& path,
                       absl::FunctionRef<bool()> is_wanted) {
  const absl::StatusOr<std::unique_ptr<File>> copy = files.Open(path);
  if (!copy.ok()) return copy.status();
  const uint64_t device = files.Space(path).value_or(SpaceInfo{}).device;
  auto stream =
      AwaitWhile<std::unique_ptr<SnapshotStream>>(is_wanted, [&](auto done) { node.StreamSnapshot(std::move(done)); });
  if (!stream.ok()) return stream.status();
  uint64_t offset = 0;
  for (uint64_t size = kUnknownSnapshotSize; offset < size;) {
    const auto chunk = AwaitWhile<SnapshotStream::Chunk>(is_wanted, [&](auto done) {
      (*stream)->Read(offset, kMaxSnapshotBlockBytes, /*keep_from=*/offset, std::move(done));
    });
    if (!chunk.ok()) return chunk.status();
    // The backup may share its disk with a node.
    (*stream)->NoteCopy(device, offset + chunk->data.size());
    absl::Status status = CheckFreeSpace(files, path, kFreeMarginBytes, chunk->data.size());
    if (status.ok()) status = (*copy)->WriteAt(offset, chunk->data.view());
    if (!status.ok()) return status;
    offset += chunk->data.size();
    size = chunk->snapshot_size;
  }
  stream->reset();
  const absl::Status status = (*copy)->Truncate(offset);
  return status.ok() ? (*copy)->Sync() : status;
}

// Reads the file back, and checks all of its checksums.
absl::Status VerifyCopy(FileSystem& files, const std::string& path, absl::FunctionRef<bool()> is_wanted) {
  SnapshotDecoder decoder(path);
  for (uint64_t offset = 0; is_wanted(); offset += kMaxSnapshotBlockBytes) {
    const absl::StatusOr<std::string> bytes = files.ReadPart(path, offset, kMaxSnapshotBlockBytes);
    if (!bytes.ok()) return bytes.status();
    absl::Status status = decoder.Feed(*bytes, [](std::string_view) { return absl::OkStatus(); });
    if (!status.ok()) return status;
    if (bytes->size() < kMaxSnapshotBlockBytes) return decoder.Finish();
  }
  return UnwantedError();
}

}  // namespace

absl::Status WriteBackup(FileSystem& files, RaftNode& node, const std::string& path,
                         absl::FunctionRef<bool()> is_wanted) {
  const absl::StatusOr<std::unique_ptr<PartialBackup>> part = PartialBackup::Create(path);
  if (!part.ok()) return part.status();
  const std::string& temporary = (*part)->path();
  absl::Status status = CopyState(files, node, temporary, is_wanted);
  if (status.ok()) status = VerifyCopy(files, temporary, is_wanted);
  if (status.ok()) status = (*part)->CheckStillOurs();
  if (status.ok()) status = files.Rename(temporary, path);
  if (!status.ok()) return status;
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  return files.SyncDirectory(directory.empty() ? "." : directory.string());
}

}  // namespace raftly
