// Passes committed entries to the state machine, in order, and sends the results to the waiting clients.
//
// The state machine runs on the apply executor. All methods are called on the node's loop, unless their comment names
// another thread.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "base/mutex.h"
#include "raft/env/environment.h"
#include "raft/state/digest_history.h"
#include "raft/state/observer.h"
#include "raft/state/pending.h"
#include "raft/state/result_digest.h"
#include "raftly/advanced/raw_state_machine.h"

namespace raftly {

// Whether this version knows the entry's type, and `machine` its command. A new leader's entry has no command.
bool CanApply(const RawStateMachine& machine, const Entry& entry);

class Applier : public std::enable_shared_from_this<Applier> {
 public:
  // Maximum number of batches that wait for the state machine. More batches would need memory without being faster.
  static constexpr size_t kMaxBatches = 2;

  Applier(Environment environment, RawStateMachine& state_machine, NodeObserver& observer)
      : environment_(environment), state_machine_(state_machine), observer_(observer) {}

  // `handler` runs once, on the apply executor, when the state machine has failed. Call this before the node runs.
  void SetFailureHandler(std::function<void(const absl::Status&)> handler) { on_failure_ = std::move(handler); }

  // May be called from any thread.
  uint64_t memory_bytes() const { return state_machine_.memory_bytes(); }
  bool FreesSpace(std::string_view command) const { return state_machine_.FreesSpace(command); }
  bool Understands(std::string_view command) const { return state_machine_.Understands(command); }
  // Returns the first of `entries` for which CanApply is false, or null.
  const Entry* FindUnknown(const Entries& entries) const;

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

  // Tells the applier that the next entry follows `at`, and that the state machine contains all entries up to there.
  // Called on the apply executor.
  void SetPosition(LogPosition at);
  // Called on the apply executor if the state machine has failed, or a snapshot could not be loaded. From then on, all
  // entries and reads fail, even those already queued.
  void Fail(const absl::Status& why);
  bool failed() const { return stopped_; }
  // Whether a state that has survived a restart is ahead of position(). The applier then skips the entries that the
  // state contains. May be called from any thread.
  bool skipping() const { return skipping_; }
  // The last entry that the state machine has applied. Called on the apply executor.
  LogPosition position() const { return position_; }

  // Returns the index of the last applied entry. May be called from any thread.
  Index applied() const { return Index{applied_.load(std::memory_order_acquire)}; }
  // Returns how long the state machine has recently needed for one entry. May be called from any thread.
  Duration entry_time() const { return entry_time_; }
  bool is_quick() const { return is_quick_; }
  const DigestHistory& digests() const { return digests_; }
  // Whether the digests cover the results of recent commands, because the state machine has no digest of its state.
  bool compares_results() const { return compares_results_; }

 private:
  struct BatchTime {
    Duration time{};
    int64_t entries = 0;

    Duration per_entry() const { return entries == 0 ? Duration{} : time / entries; }
  };

  void ApplyAll(std::vector<CommittedEntry>& entries, Time committed_at);
  void RecordBatchTime(BatchTime batch);
  absl::Status ApplyOneByOne(std::span<CommittedEntry> entries);
  absl::Status SkipStoredEntries(std::span<CommittedEntry>& entries);
  absl::Status ApplyTogether(std::span<CommittedEntry> entries);
  void RecordResult(const Entry& entry, std::string_view result);
  void Complete(CommittedEntry& item, const std::string& result);
  void PostNotification();

  const Environment environment_;
  RawStateMachine& state_machine_;
  NodeObserver& observer_;

  const bool is_quick_ = state_machine_.traits().is_quick;
  const bool is_on_disk_ = state_machine_.stored().has_value();
  const bool compares_results_ = is_on_disk_ || !state_machine_.running_digest();
  std::function<void(const absl::Status&)> on_failure_ = [](const absl::Status&) {};

  std::atomic<bool> stopped_ = false;
  std::atomic<bool> skipping_ = false;
  LogPosition position_;  // last applied entry; used only on the executor that applies entries
  // Index of the last applied entry. Unlike `position_`, it may be read from any thread.
  std::atomic<uint64_t> applied_{0};
  ResultDigest results_;  // used only on the executor that applies entries
  DigestHistory digests_;
  std::array<BatchTime, 4> batch_times_{};  // of the last batches; used only on the executor that applies entries
  std::atomic<Duration> entry_time_{};
  std::atomic<size_t> queued_batches_{0};
  Mutex mutex_;
  Task on_batch_applied_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
