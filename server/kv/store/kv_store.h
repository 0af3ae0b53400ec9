// The replicated key-value store: the state machine to which each node applies the log.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/mutex.h"
#include "raftly/advanced/config.h"
#include "raftly/advanced/raw_state_machine.h"
#include "raftly/types.h"
#include "server/kv/store/apply_command.h"
#include "server/kv/store/change_log.h"
#include "server/kv/store/command.h"
#include "server/kv/store/kv_stats.h"
#include "server/kv/store/lease.h"

namespace raftly {

class KvStore : public RawStateMachine {
 public:
  // A hash of the state. If two nodes have applied the same entries, their digests must be equal.
  struct Digest {
    Index applied;
    uint64_t hash = 0;

    bool operator==(const Digest&) const = default;
  };

  static constexpr size_t kDefaultChangeLogBytes = size_t{32} << 20;

  // Creates an empty store. `change_bytes` limits the size of the change history, which serves clients that watch keys.
  // By default, a retried write is applied only once. Experiments can turn that safeguard off through `protections`.
  explicit KvStore(const Protections& protections = {}, size_t change_bytes = kDefaultChangeLogBytes);
  ~KvStore() override;

  // The RawStateMachine interface. Apply(), Save() and Load() all run on the same executor. Apply() returns an encoded
  // WriteOutcome.
  std::string Apply(const Entry& entry) override;
  bool Understands(std::string_view command) const override { return IsValidCommand(command); }
  std::optional<uint64_t> running_digest() const override { return digest().hash; }
  Traits traits() const override { return {.is_quick = true}; }
  Format format() const override;
  std::unique_ptr<StateExporter> Save() override;
  std::unique_ptr<StateImporter> Load(uint32_t version, Index at) override;

  // Applies a command that is decoded already, as the entry at `at`.
  WriteOutcome ApplyCommand(Command command, Index at);

  struct KeyValue {
    std::string key;
    VersionedValue found;
    std::optional<uint64_t> remaining_ms = {};  // see RemainingMs; only List() sets it
  };
  struct Page {
    std::vector<KeyValue> keys;
    std::string next;  // the last key of this page if there are more keys after it, otherwise empty
    Index applied;     // index of the last entry that had been applied when the page was read
  };

  // The following functions may be called from any thread.
  std::optional<VersionedValue> Find(std::string_view key) const;
  // For how long a key that Find() has returned will at least still exist. Returns nullopt if it has no time to live.
  std::optional<uint64_t> RemainingMs(const VersionedValue& found) const;
  // While the clock stands still, RemainingMs subtracts `ms`. This ends when KvStats::deadlines_set_at is not `since`.
  void CountDown(uint64_t since, uint64_t ms);
  // Returns a transaction that deletes up to kMaxSteps keys whose deadline is at most `ms` ahead of the clock, on
  // condition of their versions. It has no steps if KvStats::deadlines_set_at is not `since`.
  Transaction DeletionOfKeysDueIn(uint64_t since, uint64_t ms) const;
  std::optional<Bytes> Get(std::string_view key) const;
  // Lists the keys that begin with `prefix` and sort after the key `after`, in byte order. The list ends once it has
  // `limit` keys, or once the total size of its keys and values reaches `bytes`.
  Page List(std::string_view prefix, std::string_view after, size_t limit, size_t bytes) const;
  // Returns those keys of a transaction that exist, all as of the same log index. A key may appear more than once.
  Page FindKeysOf(const Transaction& transaction) const;
  size_t size() const;
  // Calls `visit` for each key, in byte order. Holds the lock, so the store does not change meanwhile.
  void ForEach(absl::FunctionRef<void(std::string_view key, const VersionedValue&)> visit) const;
  // Returns nullopt if the lease does not exist, or if `caller` may not see it.
  std::optional<LeaseInfo> FindLease(LeaseId id, LeaseOwner caller) const;
  KvStats stats() const;
  uint64_t memory_bytes() const override { return memory_bytes_; }
  // Whether the command would delete a key or revoke a lease that exists now.
  bool FreesSpace(std::string_view encoded) const override;
  ChangeLog& changes() { return changes_; }
  const ChangeLog& changes() const { return changes_; }
  // Returns the digest of everything that a snapshot contains. It is updated with each change, so this call is fast but
  // does not notice corrupt memory. StateExporter::Verify checks for that.
  Digest digest() const;
  // Whether StateExporter::Verify has found the state corrupt. Loading a snapshot resets this.
  bool corrupt() const { return corrupt_; }

 private:
  struct State;
  class Reader;
  class Writer;

  WriteOutcome ExecuteOnce(Command& command, Index at, Effects& effects);
  WriteOutcome Execute(Command& command, Index at, Effects& effects);
  WriteOutcome WriteKeys(Command& command, Index at, Effects& effects) const;
  bool FitsIntoLeases(const Changes& changes) const;
  WriteOutcome ChangeLease(const Command& command, Index at, Effects& effects);
  void AdvanceClock(const ClockTick& tick, Effects& effects);
  void DeleteOverdueKeys(Effects& effects) const;
  void Commit(Effects& effects, Index at, bool is_tick);
  void OnDeadlinesSet(Index at) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Replace(std::shared_ptr<State> state, Index applied);
  void Publish(Index applied) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  ChangeLog changes_;
  const bool deduplication_;
  const bool table_in_snapshots_;
  const bool reject_late_requests_;
  const bool limit_ticks_;
  EarlyDrops early_drops_;  // used only on the executor that runs Apply()
  mutable Mutex mutex_;
  // The only writer is the executor that runs Apply(). It needs no lock to read, but holds `mutex_` to change keys or
  // leases. Other threads may read only keys and leases, and must hold `mutex_` to do so.
  std::shared_ptr<State> state_;
  Digest digest_ ABSL_GUARDED_BY(mutex_);
  KvStats stats_ ABSL_GUARDED_BY(mutex_);
  uint64_t counted_down_ms_ ABSL_GUARDED_BY(mutex_) = 0;
  // A copy of stats_.stored_bytes that can be read without `mutex_`. Every write needs this value, and must not wait
  // while a request that lists keys holds the mutex.
  std::atomic<uint64_t> memory_bytes_{0};
  std::atomic<bool> corrupt_ = false;
};

}  // namespace raftly
