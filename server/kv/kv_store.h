// The replicated key-value store: the state machine to which each node applies the log.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/node_hash_map.h"
#include "absl/functional/function_ref.h"
#include "raft/core/config.h"
#include "raft/core/types.h"
#include "raft/env/mutex.h"
#include "raft/env/state_machine.h"
#include "server/kv/apply_command.h"
#include "server/kv/change_log.h"
#include "server/kv/command.h"

namespace raftly {

class KvStore : public StateMachine {
 public:
  // A hash of the state. If two nodes have applied the same entries, their digests must be equal.
  struct Digest {
    Index applied;
    uint64_t hash = 0;

    bool operator==(const Digest&) const = default;
  };

  static constexpr size_t kDefaultChangeLogBytes = size_t{32} << 20;

  // `protections` can disable the deduplication of retried writes, to demonstrate failures. The store keeps up to
  // `change_bytes` of recent changes for clients that watch keys.
  explicit KvStore(const Protections& protections = {}, size_t change_bytes = kDefaultChangeLogBytes);
  ~KvStore() override;

  // The StateMachine interface. Apply(), Save() and Load() all run on the same executor. Apply() returns an encoded
  // WriteOutcome.
  std::string Apply(const Entry& entry) override;
  Format format() const override;
  std::unique_ptr<StateExporter> Save() override;
  std::unique_ptr<StateImporter> Load(uint32_t version, Index at) override;

  struct KeyValue {
    std::string key;
    VersionedValue found;
  };
  struct Page {
    std::vector<KeyValue> keys;
    std::string next;  // the last key of this page if there are more keys after it, otherwise empty
    Index applied;     // index of the last entry that had been applied when the page was read
  };

  // The following functions may be called from any thread, unless noted otherwise.
  std::optional<VersionedValue> Find(std::string_view key) const;
  std::optional<Bytes> Get(std::string_view key) const;
  // Lists the keys that begin with `prefix` and sort after the key `after`, in byte order. The list ends once it has
  // `limit` keys, or once the total size of its keys and values reaches `bytes`.
  Page List(std::string_view prefix, std::string_view after, size_t limit, size_t bytes) const;
  size_t size() const;
  // Calls `visit` for each key, in byte order. Holds the lock, so the store does not change meanwhile.
  void ForEach(absl::FunctionRef<void(std::string_view key, const VersionedValue&)> visit) const;
  // Returns the results of writes that had an Idempotency-Key. Call this only on the executor that runs Apply(). The
  // reference is valid until a snapshot is loaded.
  const IdempotencyTable& idempotency_table() const { return *idempotency_table_; }
  // Number of idempotency keys. Other threads may get a slightly outdated number.
  size_t idempotency_key_count() const { return idempotency_table_size_; }
  ChangeLog& changes() { return changes_; }
  const ChangeLog& changes() const { return changes_; }
  // Hashes all keys and values, so that the states of nodes can be compared. Too slow to call for every write.
  Digest digest() const;

 private:
  using Value = VersionedValue;
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  // All keys and their values, in two maps: a hash map for fast lookups, and a map in byte order for lists and
  // snapshots.
  struct Values {
    void Put(std::string key, Value value);

    absl::node_hash_map<std::string, Value, Hash, std::equal_to<>> by_key;
    // A sorted index of `by_key`. The views and pointers survive a rehash, because node_hash_map never moves elements.
    absl::btree_map<std::string_view, const Value*> in_order;
  };
  class Reader;
  class Writer;

  std::string ApplyCommand(Command& command, Index at);
  std::string Transact(const Transaction& transaction, Index at);
  const VersionedValue* FindCurrent(std::string_view key) const;
  void Set(std::string key, std::optional<Value>& value) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Replace(std::shared_ptr<Values> values, std::shared_ptr<IdempotencyTable> table, Index applied);

  ChangeLog changes_;
  const bool deduplication_;
  const bool table_in_snapshots_;
  mutable Mutex mutex_;
  // Only the executor that runs Apply() modifies the values, with `mutex_` held. That executor may therefore read them
  // without locking. All other threads must hold `mutex_` to read them.
  std::shared_ptr<Values> values_;
  Index applied_ ABSL_GUARDED_BY(mutex_);
  std::shared_ptr<IdempotencyTable> idempotency_table_;  // used only on the executor that runs Apply()
  std::atomic<size_t> idempotency_table_size_{0};
  // The Readers that are serializing this store for snapshots. Before changing a key, call SaveOldValue() on each,
  // because its snapshot may still need the old value. Used only on the executor that runs Apply().
  std::vector<Reader*> readers_;
};

}  // namespace raftly
