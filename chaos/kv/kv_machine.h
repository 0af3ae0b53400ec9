// The server's key-value state machine, with additional accessors for the simulator's checkers and traces.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftly/advanced/config.h"
#include "raftly/advanced/raw_state_machine.h"
#include "server/kv/store/command.h"
#include "server/kv/store/kv_store.h"

namespace raftly {

// Returns the key's value, or nullopt if the key is absent. Thread-safe.
std::optional<std::string> ValueIn(const KvStore& store, std::string_view key);

class KvMachine : public RawStateMachine {
 public:
  explicit KvMachine(const Protections& protections = {}) : store_(protections, /*change_bytes=*/size_t{1} << 20) {}

  std::string Apply(const Entry& entry) override { return last_result_ = store_.Apply(entry); }
  Format format() const override { return store_.format(); }
  Traits traits() const override { return store_.traits(); }
  uint64_t memory_bytes() const override { return store_.memory_bytes(); }
  std::optional<uint64_t> running_digest() const override { return store_.running_digest(); }
  bool Understands(std::string_view command) const override { return store_.Understands(command); }
  bool FreesSpace(std::string_view command) const override { return store_.FreesSpace(command); }
  std::unique_ptr<StateExporter> Save() override { return store_.Save(); }
  std::unique_ptr<StateImporter> Load(uint32_t version, Index at) override { return store_.Load(version, at); }

  std::optional<VersionedValue> Find(std::string_view key) const { return store_.Find(key); }
  std::optional<std::string> Get(std::string_view key) const { return ValueIn(store_, key); }
  std::map<std::string, std::string> all() const;
  // Returns what watchers learn about the entry at `index`. Requires that this entry is the last applied one.
  std::vector<Change> ChangesAt(Index index) const {
    return store_.changes().Read({index}, {index + 1}, "", SIZE_MAX, SIZE_MAX).changes;
  }
  // Whether the latest call of Apply refused its command as too late.
  bool refused_last_command() const { return last_result_ == EncodeOutcome({WriteOutcome::Kind::kTooLate, {}}); }
  const KvStore& store() const { return store_; }
  KvStore& store() { return store_; }
  // Returns a hash of all replicated state, not only of keys and values, so that nodes can be compared. Reuses the
  // hashes of unchanged keys where possible.
  uint64_t hash() const;

 private:
  // The cached hash of one key-value pair. To detect a change cheaply, hash() compares the value's memory address and
  // the key's version. The version is needed because a new value may be allocated at the old value's address.
  struct CachedHash {
    std::string key;
    const char* value = nullptr;
    Index version = {};
    uint64_t hash = 0;
  };

  KvStore store_;
  std::string last_result_;
  mutable std::vector<CachedHash> cached_hashes_;  // one element per key, sorted by key, from the last call of hash()
};

// Requires that `machine` is a KvMachine.
inline const KvMachine& AsKvMachine(const RawStateMachine& machine) { return static_cast<const KvMachine&>(machine); }

// Shorthands for the encoders in server/kv/store/command.h. They return an empty string instead of an error, so use
// them only with keys and values that are known to be valid.
std::string PutCommand(std::string_view key, std::string_view value, const Condition& condition = {});

}  // namespace raftly
