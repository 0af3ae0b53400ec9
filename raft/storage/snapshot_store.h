// Stores the snapshots of one node as files beside its log. A snapshot has a temporary name until it is complete and
// durable.
//
//   SnapshotStore store(files, "data/node1");
//   if (absl::Status status = store.Open(); !status.ok()) return status;
//   auto writer = store.Create(header);
//   writer->Append(bytes) ...
//   writer->Commit();                      // durable: now the log may be compacted
//   store.Read(index, on_block);
//
// Not thread-safe. If a snapshot cannot be written, for example because the disk is full, the existing snapshots stay
// unchanged, and no incomplete file is left.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/storage/snapshot_format.h"

namespace raftly {

// The space that snapshots must leave free: 5 % of the disk, but at most 1 GiB, and at least `min_margin`.
uint64_t FreeMargin(const SpaceInfo& disk, uint64_t min_margin);

// Returns ResourceExhausted if writing `bytes` to the disk that holds `path` would leave less than that margin free.
// Returns OK if the free space is unknown.
absl::Status CheckFreeSpace(FileSystem& files, const std::string& path, uint64_t min_margin, uint64_t bytes);

class SnapshotStore {
 public:
  // Writes a snapshot of this node's state. Destroying a Writer before Commit deletes its file.
  class Writer;
  // Receives a snapshot from another node, chunk by chunk. Destroying a Receiver before Commit deletes its file.
  class Receiver;

  // How many snapshots are kept. If the newest one is corrupt, the node loads the previous one and applies the later
  // log entries.
  static constexpr size_t kRetainedSnapshots = 2;

  // `files` must outlive the store.
  // `sync` makes each snapshot durable before it gets its final name. Turn it off only in lab experiments.
  // `reserve_bytes` is how much disk space to set aside, so that a small snapshot still fits when the disk is full.
  SnapshotStore(FileSystem& files, std::string directory, bool sync = true, uint64_t reserve_bytes = 0)
      : files_(files), directory_(std::move(directory)), sync_(sync), reserve_bytes_(reserve_bytes) {}

  // Finds the existing snapshots without changing any file.
  absl::Status List();
  // Finds the existing snapshots, and deletes incomplete ones that a crash has left. Call this first, and only once.
  // The directory must exist.
  absl::Status Open();
  // The index of the last entry in each snapshot, in ascending order.
  const std::vector<Index>& indexes() const { return indexes_; }
  std::string PathOf(Index index) const;
  const std::string& directory() const { return directory_; }

  absl::StatusOr<std::unique_ptr<Writer>> Create(const SnapshotHeader& header);
  // Starts receiving a snapshot from another node. Only one Receiver may exist at a time. The Receiver gets the disk
  // space that is set aside for the next snapshot, unless a Writer is using that space.
  absl::StatusOr<std::unique_ptr<Receiver>> Receive(Index index);

  // Reads a snapshot, and calls `on_block` for each block. If this returns an error, the snapshot is missing or
  // corrupt, and the caller must discard the blocks that it got. `size` receives the size of the file.
  absl::StatusOr<SnapshotHeader> Read(Index index, SnapshotDecoder::OnBlock on_block, uint64_t* size = nullptr) const;
  // Reads only the header of a snapshot. Returns DataLoss if it is corrupt.
  absl::StatusOr<SnapshotHeader> ReadHeader(Index index) const;
  // Returns the newest intact snapshot header, or nullopt. The rest of that snapshot may be corrupt. The header lists
  // the cluster's members, which a node needs in order to repair its data.
  std::optional<SnapshotHeader> NewestHeader() const;
  // Passes the raw bytes of a snapshot file to `on_bytes` in chunks, from `offset` to the end.
  absl::Status ReadAllBytes(Index index, uint64_t offset,
                            absl::FunctionRef<absl::Status(std::string_view)> on_bytes) const;
  absl::StatusOr<std::string> ReadBytes(Index index, uint64_t offset, uint64_t size) const;
  // Like ReadBytes, but also verifies all checksums up to the end of the requested bytes. The store remembers how far
  // each `reader` has come, so reading a file in order verifies each byte once. Returns DataLoss if the file is
  // corrupt, unreadable or missing, and NotFound if the snapshot is not among indexes().
  absl::StatusOr<std::string> ReadVerified(const std::string& reader, Index index, uint64_t offset, uint64_t size);
  // Reads bytes from the temporary file of a snapshot that is being received. Returns NotFound after Receiver::Commit
  // has renamed the file.
  absl::StatusOr<std::string> ReadReceived(Index index, uint64_t offset, uint64_t size) const;

  // Checks, without reading the snapshot, that its file still exists and was not shortened.
  absl::Status CheckFile(Index index) const;

  // Deletes all snapshots except the newest `retained` ones and those in `needed`.
  // If disk space is short, set `retained` below kRetainedSnapshots. This also deletes the corrupt snapshots that
  // Quarantine() has kept for inspection.
  absl::Status Prune(const std::set<Index>& needed = {}, size_t retained = kRetainedSnapshots);
  // Sets disk space aside for the next snapshot. On a full disk this may be less than `reserve_bytes`.
  void RestoreReserve();
  // Calls RestoreReserve if another program has deleted the file that holds the space.
  void RestoreMissingReserve();
  // Renames the file of a corrupt snapshot, so that it is not loaded again but can still be examined.
  absl::Status Quarantine(Index index);
  // Removes a snapshot from indexes() until the next Open, and keeps its file.
  void Ignore(Index index) { std::erase(indexes_, index); }
  // Writes a snapshot with this header and no state. It replaces any snapshot of the same index.
  absl::Status DropState(SnapshotHeader header);

  // A direct load first puts the snapshot's header into a file of its own, which promises nothing. These three
  // functions use only that file, so any thread may call them.
  absl::Status BeginDirectLoad(const SnapshotHeader& header) const;
  std::optional<SnapshotHeader> UnfinishedDirectLoad() const;
  void EndDirectLoad() const { files_.Remove(LoadingPath()).IgnoreError(); }

 private:
  struct Verification {
    Index index;
    SnapshotDecoder decoder{""};
    uint64_t offset = 0;  // how many bytes of the snapshot file have been passed to `decoder`
  };

  absl::StatusOr<std::string> ReadAndVerify(Verification& verification, uint64_t offset, uint64_t size) const;
  std::string ReceivedPathOf(Index index) const;
  std::string ReservePath() const { return directory_ + "/snapshot.reserve"; }
  std::string LoadingPath() const { return directory_ + "/snapshot.loading"; }
  absl::Status RemoveFilesEndingWith(std::string_view suffix);
  void RememberSize(Index index);
  absl::Status RenameIntoPlace(const std::string& temporary, Index index);

  FileSystem& files_;
  const std::string directory_;
  const bool sync_;
  const uint64_t reserve_bytes_;
  bool writing_ = false;  // whether a Writer exists
  bool receiver_has_reserve_ = false;
  std::vector<Index> indexes_;
  std::map<Index, uint64_t> sizes_;  // the size of each snapshot's file when it was written or first listed
  // For each `reader` name passed to ReadVerified(): how much of the snapshot file has been verified so far.
  std::map<std::string, Verification> verifications_;
};

class SnapshotStore::Writer {
 public:
  Writer(SnapshotStore& store, const SnapshotHeader& header, std::string path, std::unique_ptr<File> file);
  ~Writer();

  // Appends the next bytes of the serialized state machine. After a failure, all later calls return the same error.
  absl::Status Append(std::string_view data);
  // Completes the snapshot and gives it its final name, durably. Must be the last call.
  absl::Status Commit();
  uint64_t bytes() const { return written_ + buffer_.size(); }  // size of the snapshot so far
  uint64_t unwritten_bytes() const { return block_.size() + buffer_.size(); }

 private:
  absl::Status WriteBlock(std::string_view data);
  absl::Status Flush();

  SnapshotStore& store_;
  const Index index_;
  const std::string path_;
  std::unique_ptr<File> file_;
  SnapshotEncoder encoder_;
  absl::Status status_;
  std::string block_;   // appended bytes, held back until they fill one block of the snapshot file
  std::string buffer_;  // encoded bytes that are not written to the file yet
  uint64_t written_ = 0;
  uint64_t synced_ = 0;
  bool committed_ = false;
};

class SnapshotStore::Receiver {
 public:
  Receiver(SnapshotStore& store, Index index, std::string path, std::unique_ptr<File> file);
  ~Receiver();

  // How many bytes were received. The sender must continue at this offset.
  uint64_t offset() const { return offset_; }
  // Appends a chunk. If `offset` is not offset(), returns OutOfRange and changes nothing. If the bytes do not belong to
  // this snapshot, returns DataLoss, and this receiver cannot be used any more.
  absl::Status Append(uint64_t offset, std::string_view bytes);
  // Returns the header if the snapshot is complete. Otherwise returns DataLoss, and this receiver cannot be used any
  // more. The snapshot keeps its temporary name until Commit.
  absl::StatusOr<SnapshotHeader> Check();
  // Makes the snapshot durable and gives it its final name. Returns DataLoss if it is incomplete.
  absl::StatusOr<SnapshotHeader> Commit();

 private:
  SnapshotStore& store_;
  const Index index_;
  const std::string path_;
  std::unique_ptr<File> file_;
  SnapshotDecoder decoder_;
  absl::Status status_;
  uint64_t offset_ = 0;
  // Background writeback has been started up to this file offset, so that the sync in Commit() has less to do.
  uint64_t sync_started_to_ = 0;
  bool committed_ = false;
};

}  // namespace raftly
