// Passes committed entries to the state machine, in order, and sends the results to the waiting clients.
//
// The state machine runs on the apply executor. All methods are called on the node's loop, unless their comment names
// another thread.
#pragma once

#include <atomic>
#include <memory>
#include <string_view>
#include <vector>

#include "base/mutex.h"
#include "raft/env/environment.h"
#include "raft/env/state_machine.h"
#include "raft/state/digest_history.h"
#include "raft/state/observer.h"
#include "raft/state/pending.h"

namespace raftly {

class Applier : public std::enable_shared_from_this<Applier> {
 public:
  // Maximum number of batches that wait for the state machine. More batches would need memory without being faster.
  static constexpr size_t kMaxBatches = 2;

  Applier(Environment environment, StateMachine& state_machine, NodeObserver& observer)
      : environment_(environment), state_machine_(state_machine), observer_(observer) {}

  // May be called from any thread.
  uint64_t memory_bytes() const { return state_machine_.memory_bytes(); }
  bool FreesSpace(std::string_view command) const { return state_machine_.FreesSpace(command); }

  bool has_room() const { return queued_batches_ < kMaxBatches; }
  // Applies entries, and sends the results to the clients that wait for them. The entries must directly follow those of
  // the previous call.
  void Apply(std::vector<CommittedEntry> entries, Time committed_at);
  // Completes `done` with OK once the entry at `index` is applied. Requires: the entry was passed to Apply before, or
  // is part of a loaded snapshot.
  void CompleteAfter(Index index, ReadCompletion done);
  // Posts `task` to the event loop after the next batch of entries is applied, or at once if no batch is pending.
  // Replaces any task that is still waiting.
  void NotifyWhenBatchApplied(Task task);

  // Tells the applier that the state machine now contains all entries up to `at`. Called on the apply executor.
  void SetPosition(LogPosition at);
  // Called on the apply executor if a snapshot could not be loaded. From then on, all entries and reads fail, even
  // those already queued, because they need the snapshot's state.
  void Stop() { stopped_ = true; }
  // The last entry that the state machine has applied. Called on the apply executor.
  LogPosition position() const { return position_; }

  // Returns the index of the last applied entry. May be called from any thread.
  Index applied() const { return Index{applied_.load(std::memory_order_acquire)}; }
  const DigestHistory& digests() const { return digests_; }

 private:
  void ApplyAll(std::vector<CommittedEntry>& entries, Time committed_at);
  void PostNotification();

  const Environment environment_;
  StateMachine& state_machine_;
  NodeObserver& observer_;

  bool stopped_ = false;  // used only on the executor that applies entries
  LogPosition position_;  // last applied entry; used only on the executor that applies entries
  // Index of the last applied entry. Unlike `position_`, it may be read from any thread.
  std::atomic<uint64_t> applied_{0};
  DigestHistory digests_;
  std::atomic<size_t> queued_batches_{0};
  Mutex mutex_;
  Task on_batch_applied_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
