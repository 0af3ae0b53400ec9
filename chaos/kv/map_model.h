// A model of the versioned key-value map, for the linearizability checker. It decides whether an operation can happen
// next in a given state, using only the responses that clients received. It shares no code with the server, so that a
// bug in the server cannot hide itself.
//
// A key's version is the log index of its last change. After a write whose version no client learned, the model treats
// the key's version as unknown until a response reports it.
//
// The model has no clock, so a lease may expire at any moment. The model assumes the latest possible one: just before
// the first operation that sees the lease or one of its keys gone. The same goes for a key with a time to live.
// LeaseChecker checks the times.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/kv/history.h"

namespace raftly {

class MapModel {
 public:
  using Value = uint32_t;

  struct Key {
    Value value = 0;            // 0 if the key is absent
    bool version_known = true;  // if false, we only know that the key's real version is greater than `version`
    uint64_t version = 0;       // 0 if the key is absent
    uint64_t lease = 0;         // 0 if the key has no lease
    bool expires = false;       // whether the key has a time to live

    bool operator==(const Key&) const = default;
  };
  struct State {
    std::vector<Key> keys;
    uint64_t last = 0;  // highest version (log index) seen on any key; the next write must have a higher one
    std::vector<uint64_t> ended_leases = {};  // sorted

    bool operator==(const State&) const = default;
  };

  // One step in the search for a valid order of the clients' operations: the operation to try next.
  // A transaction with an unknown result may have run either branch, so the search tries both. `otherwise` is false for
  // the "then" branch and true for the "else" branch.
  struct Move {
    const Operation* operation = nullptr;
    bool otherwise = false;
    // The log index of a write whose client never learned the result. Set only if the response to another operation
    // revealed that index.
    std::optional<uint64_t> version = {};

    std::optional<uint64_t> own_version() const { return operation->version ? operation->version : version; }
  };

  explicit MapModel(const std::vector<const Operation*>& operations);

  State Empty() const { return {.keys = std::vector<Key>(key_indexes_.size())}; }
  // Applies `move.operation` to `state`. Returns false if the operation is impossible in that state, such as a read
  // that returned a different value than the key has. In that case, `state` must not be used any more.
  bool Happen(const Move& move, State& state);

 private:
  struct Facts {
    std::set<std::string> reads;  // all values that clients saw for this key
    bool added_to = false;
  };

  size_t IndexOf(const std::string& key) const { return key_indexes_.at(key); }
  Value Intern(size_t key_index, const std::optional<std::string>& value);
  bool Is(const Key& key, const std::optional<std::string>& value) const;
  std::optional<std::string> Sum(const Key& key, int64_t delta) const;
  Value Appended(size_t key_index, const Key& key, const std::string& word);
  bool ObserveVersion(Key& key, std::optional<uint64_t> version, State& state) const;
  bool AdvanceVersion(std::optional<uint64_t> version, State& state) const;
  void Set(Key& key, Value value, std::optional<uint64_t> version, const State& state) const;

  static bool HasEnded(uint64_t lease, const State& state);
  static void EndLease(uint64_t lease, State& state);
  void ExpireLeasesFor(const Operation& operation, State& state) const;

  bool Rejected(const Operation& operation, State& state);
  bool Write(const Move& move, State& state);
  bool Checks(const Transaction& transaction, bool hold, State& state) const;
  // The result of running a transaction's steps on the model.
  enum class StepsResult { kDone, kAdditionImpossible, kDiffersFromResponse };
  StepsResult Run(const std::vector<Transaction::Step>& steps, const Move& move, State& state);
  bool Transact(const Move& move, State& state);

  std::map<std::string, size_t> key_indexes_;
  std::vector<Facts> facts_;  // one element per key, in the same order as State::keys
  std::map<std::string, Value> interned_;
  // The model stores each value as a number (type Value). This table maps the number back to the text.
  std::vector<std::optional<std::string>> texts_;
  bool uses_versions_ = false;  // whether any response or condition contains a version
};

}  // namespace raftly
