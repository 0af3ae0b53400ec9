// Regularly reads and verifies all data of a node: the state in memory, the log files and the snapshots. This finds
// corruption while an intact copy still exists. integrity.h replaces what is corrupt.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "raft/env/environment.h"
#include "raft/state/disk_writer.h"
#include "raft/state/observer.h"
#include "raft/state/snapshots.h"

namespace raftly {

// Checks a node's data for corruption in short steps. The steps run on different executors but never overlap, because
// each one schedules the next. So the fields need no lock.
//
// Files are read on the executor for snapshot work, so that a slow read cannot delay writes to the log.
class Scrubber : public std::enable_shared_from_this<Scrubber> {
 public:
  // `interval` is the pause before each complete check of the node's data for corruption.
  Scrubber(Environment environment, Duration interval, const std::shared_ptr<DiskWriter>& log,
           std::shared_ptr<Snapshots> snapshots, NodeObserver& observer)
      : environment_(environment),
        interval_(interval),
        log_(log),
        snapshots_(std::move(snapshots)),
        observer_(observer) {}

  void Start();
  void Stop();

 private:
  using Step = void (Scrubber::*)();

  void Schedule(Executor& executor, Step step, Duration pause);
  Duration PauseAfterStep() const;
  void CheckState();
  void CheckLog();
  void CheckSnapshots();

  const Environment environment_;
  const Duration interval_;
  // A weak pointer, so that this object does not keep the log open. That would keep the data directory locked.
  const std::weak_ptr<DiskWriter> log_;
  const std::shared_ptr<Snapshots> snapshots_;
  NodeObserver& observer_;
  std::atomic<bool> stopped_ = false;

  Time step_began_;
  // Reads the state machine's data to check it for corruption. Used only on the executor that applies entries.
  std::unique_ptr<StateExporter> state_;
  // The files that remain to be checked for corruption in the current scan. They are checked from the back of the list.
  // `offset_` is the read position in the current file.
  std::vector<WalSegment> unchecked_segments_;
  std::vector<Index> unchecked_snapshots_;
  uint64_t offset_ = 0;
  bool skipped_file_ = false;  // the current scan could not check some file, because of an error other than corruption
};

}  // namespace raftly
