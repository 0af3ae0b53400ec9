// Writes to the log on the disk executor. All writes that are queued at the same time share one sync. Messages that
// depend on a write, such as votes and acknowledgements, are sent only once it is durable.
//
// Methods are called on the node's loop, unless their comment says otherwise.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/mutex.h"
#include "raft/env/environment.h"
#include "raft/state/observer.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class DiskWriter : public std::enable_shared_from_this<DiskWriter> {
 public:
  // These functions run on the disk executor.
  struct Callbacks {
    absl::AnyInvocable<void(WriteId)> done;      // the write with this id and all earlier ones are durable
    absl::AnyInvocable<void(DiskSpace)> space;   // the disk has become full, or has free space again
    absl::AnyInvocable<void(LogReadDone)> read;  // receives the entries that Read has read from disk
    CorruptionHandler corrupt;
    // The disk has failed. The DiskWriter writes nothing more.
    absl::AnyInvocable<void(absl::Status)> failed;
  };

  // While the disk is full, the writer looks for free space every `space_retry`.
  DiskWriter(Environment environment, std::unique_ptr<Wal> wal, Duration space_retry, NodeObserver& observer,
             Callbacks callbacks);

  // Queues a write. Once it is durable, the tasks in `on_durable` run on the disk executor.
  void Push(Write write, std::vector<Task> on_durable);
  // Allows log entries with index <= `through` to be deleted from disk. Thread-safe.
  void CompactTo(Index through);
  // Reads entries from the disk and passes them to Callbacks::read. Earlier writes are completed first.
  void Read(LogReadRequest request);
  // Reads entries for a peer that repairs its log, and passes them to `done` on the disk executor.
  void Read(LogReadRequest request, absl::AnyInvocable<void(LogReadDone)> done);
  // Lists the log files. Calls `done` with the result, on the executor that does disk I/O. Thread-safe.
  void ListSegments(absl::AnyInvocable<void(std::vector<WalSegment>)> done);
  // Call this when log file number `sequence` is found to be corrupt. Stops writing to that file, and calls
  // Callbacks::corrupt. Does nothing if compaction has already deleted the file. Thread-safe.
  void RetireSegment(uint64_t sequence, absl::Status why, bool needed = false);
  // Looks for lost files (Wal::CheckFiles), and reports them to Callbacks::corrupt. If the log can still be written,
  // then runs `usable` on the disk executor. Otherwise fails with StorageLostError. Thread-safe.
  void CheckFiles(absl::AnyInvocable<void()> usable);
  // Completes the queued writes and closes the log. Then runs `closed` on the disk executor. Do not call Push after
  // this.
  void Close(absl::AnyInvocable<void()> closed);
  WalStats stats() const { return wal_->stats(); }

 private:
  struct Job {
    Write write;
    std::vector<Task> on_durable;
  };

  void Schedule() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Drain();
  absl::Status ResetLog(std::deque<Job>& jobs);
  absl::Status Reserve(const std::deque<Job>& jobs);
  absl::Status WriteAll(const std::deque<Job>& jobs);
  void Done(std::deque<Job>& jobs);
  void ReportSpace(DiskSpace space);
  void RetryLater();
  void Fail(const absl::Status& status);

  const Environment environment_;
  const std::unique_ptr<Wal> wal_;
  const Duration space_retry_;
  NodeObserver& observer_;

  Mutex mutex_;
  std::deque<Job> queue_ ABSL_GUARDED_BY(mutex_);
  bool scheduled_ ABSL_GUARDED_BY(mutex_) = false;

  // The following fields are used only on the disk executor.
  Callbacks callbacks_;
  std::deque<Job> stalled_;  // writes that wait for free disk space; they are tried again before newer writes
  DiskSpace space_ = DiskSpace::kAvailable;
  bool retry_timer_set_ = false;
  WriteId last_done_;
  bool finished_ = false;  // the disk has failed, or the log is closed
};

}  // namespace raftly
