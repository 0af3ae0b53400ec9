#include "server/admin/restore.h"

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/storage/identity.h"
#include "raft/storage/snapshot_format.h"
#include "raft/storage/snapshot_store.h"
#include "raft/storage/wal.h"

namespace raftly {
namespace {

constexpr uint64_t kReadChunkBytes = uint64_t{1} << 20;

// Decodes the file `backup` with `decoder`, passes each data block to `on_block`, and returns the snapshot header.
absl::StatusOr<SnapshotHeader> ReadBackup(FileSystem& files, const std::string& backup, SnapshotDecoder& decoder,
                                          SnapshotDecoder::OnBlock on_block) {
  for (uint64_t offset = 0;;) {
    const auto bytes = files.ReadPart(backup, offset, kReadChunkBytes);
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) break;
    if (absl::Status status = decoder.Feed(*bytes, on_block); !status.ok()) return status;
    offset += bytes->size();
  }
  if (absl::Status status = decoder.Finish(); !status.ok()) return status;
  return decoder.header();
}

absl::Status CheckEmpty(FileSystem& files, const std::string& directory) {
  const auto names = files.List(directory);
  if (absl::IsNotFound(names.status())) return absl::OkStatus();
  if (!names.ok()) return names.status();
  if (names->empty()) return absl::OkStatus();
  // A restore writes the identity file last. If that file is missing, an earlier restore was probably interrupted, and
  // the data may be incomplete.
  if (const auto identity = ReadIdentity(files, directory); identity.ok() && !identity->has_value()) {
    return absl::AlreadyExistsError(absl::StrCat(directory, ": is not empty (", names->front(),
                                                 ") and has no identity file; if an earlier -restore failed, ",
                                                 "move the directory away and restore again"));
  }
  return absl::AlreadyExistsError(absl::StrCat(directory, ": is not empty (", names->front(),
                                               "), but -restore needs a new or empty directory; if this ",
                                               "node was restored before, start it without -restore"));
}

}  // namespace

absl::Status RestoreBackup(FileSystem& files, const std::string& backup, const std::string& directory,
                           const NodeId& self, const FreshIds& fresh) {
  if (absl::Status status = CheckEmpty(files, directory); !status.ok()) return status;
  // Check the whole backup before creating any file.
  SnapshotDecoder check(backup);
  auto header = ReadBackup(files, backup, check, [](std::string_view) { return absl::OkStatus(); });
  if (!header.ok()) return header.status();

  auto opened = Wal::Open(files, directory, {});
  if (!opened.ok()) return opened.status();
  Wal& log = *opened->log;
  const HardState state{.term = header->last_included.term, .voted_for = self};
  if (absl::Status status = log.Reserve(Wal::MaxEncodedSize(state, {})); !status.ok()) return status;
  if (absl::Status status = log.Append(state, {}); !status.ok()) return status;
  if (absl::Status status = log.Sync(); !status.ok()) return status;

  header->configuration = EncodeClusterId(fresh.cluster_id);
  SnapshotStore store(files, directory);
  if (absl::Status status = store.Open(); !status.ok()) return status;
  auto writer = store.Create(*header);
  if (!writer.ok()) return writer.status();
  SnapshotDecoder decoder(backup);
  const auto copied =
      ReadBackup(files, backup, decoder, [&](std::string_view block) { return (*writer)->Append(block); });
  if (!copied.ok()) return copied.status();
  if (absl::Status status = (*writer)->Commit(); !status.ok()) return status;
  if (absl::Status status = log.ResetTo(header->last_included); !status.ok()) return status;
  if (absl::Status status = log.Close(); !status.ok()) return status;
  return WriteIdentity(files, directory,
                       {.cluster_id = fresh.cluster_id, .node_id = self, .incarnation = fresh.incarnation});
}

}  // namespace raftly
