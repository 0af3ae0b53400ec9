// A snapshot that is encoded while somebody reads it, so that it needs no space on this node's disk. Its bytes have the
// format of a snapshot file.
//
// The stream keeps the state machine's exporter until it is destroyed. A state on disk cannot be synced meanwhile, so
// the log grows. The stream therefore fails when it exceeds its StreamLimits.
//
// Thread-safe. All work happens on the apply executor.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "raft/state/snapshots.h"

namespace raftly {

class SnapshotStream {
 public:
  using OnOpened = absl::AnyInvocable<void(absl::StatusOr<std::unique_ptr<SnapshotStream>>)>;
  using OnEnded = absl::AnyInvocable<void(absl::Status)>;
  using Canceller = absl::AnyInvocable<void(absl::Status why)>;
  struct Chunk {
    Bytes data;  // shorter than requested, or empty, only at the end
    uint64_t snapshot_size = kUnknownSnapshotSize;
  };

  // Begins to export the state, once the entries already queued have been applied. Calls `on_opened` on the event loop.
  // Afterwards, calls `on_ended` there once, when the stream has failed or was destroyed, or could not be opened.
  // Returns a function that makes the stream fail.
  static Canceller Open(const Environment& environment, std::shared_ptr<Snapshots> snapshots, std::string configuration,
                        OnOpened on_opened, OnEnded on_ended);

  class Export;
  explicit SnapshotStream(std::shared_ptr<Export> work) : export_(std::move(work)) {}
  SnapshotStream(const SnapshotStream&) = delete;
  SnapshotStream& operator=(const SnapshotStream&) = delete;
  ~SnapshotStream();

  LogPosition last_included() const;
  // Reads `bytes` at `offset`, and calls `done` on the apply executor. Results arrive in the order of the calls. The
  // stream forgets all bytes before `keep_from`, and fails later attempts to read them.
  void Read(uint64_t offset, uint64_t bytes, uint64_t keep_from, absl::AnyInvocable<void(absl::StatusOr<Chunk>)> done);

  // Announces that the reader's copy on the file system `device` will have `bytes`. They are no cost of the stream.
  void NoteCopy(uint64_t device, uint64_t bytes);

 private:
  const std::shared_ptr<Export> export_;
};

}  // namespace raftly
