// Calculates the effect of a key-value command, without changing the store. The effect depends on the keys' current
// values, so it can be calculated only when the command's log entry is applied.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "raftly/types.h"
#include "server/kv/store/command.h"
#include "server/kv/store/kv_state.h"
#include "server/kv/store/lease.h"
#include "server/kv/store/outcome.h"
#include "server/kv/store/transaction.h"

namespace raftly {

struct VersionedValue {
  // The three static members tell the container (StateMap) how to serialize a VersionedValue and estimate its size.
  static constexpr ItemType kType = ItemType::kKey;
  static constexpr size_t kOverheadBytes = 176;
  static auto Fields(auto& self, auto visit) { return visit(self.version, self.lease, self.expires_ms, self.value); }

  Bytes value;              // the key's value; copies share the bytes
  Index version;            // index of the log entry that last changed the key
  LeaseId lease = {};       // the lease to which the key is attached; 0: none
  uint64_t expires_ms = 0;  // when the key expires, on the replicated clock; 0: never
};

// While keys with a time to live exist, one tick advances the replicated clock by at most this much. The first tick
// after a write also counts time that passed before the write, so the key's deadline includes this much more.
inline constexpr uint64_t kMaxExpiryTickMs = 1000;

// For how long a key with this deadline will at least still exist. Returns nullopt if it has none.
inline std::optional<uint64_t> RemainingMsAt(uint64_t clock_ms, uint64_t expires_ms) {
  if (expires_ms == 0) return std::nullopt;
  return expires_ms - std::min(expires_ms, clock_ms + kMaxExpiryTickMs);
}

// The new value of each key that a log entry changes, or nullopt if it deletes the key.
using Changes = std::map<std::string, std::optional<VersionedValue>>;

// The changes that a log entry is going to make to the store.
struct Effects {
  Changes keys;
  std::vector<LeaseId> ended_leases;  // leases to delete, together with their keys
  bool took_else = false;             // the entry is a transaction whose conditions did not hold
};

// The store as it is before a command is applied.
struct StoreView {
  absl::FunctionRef<const VersionedValue*(std::string_view key)> find;  // returns null if the key does not exist
  absl::FunctionRef<bool(LeaseId)> may_attach;  // whether the command may attach keys to the lease
  uint64_t clock_ms = 0;                        // the replicated clock
};

// Computes the outcome of a put, delete, add, append or transaction, without changing the store. On success, adds the
// resulting changes to `effects`. `at` is the command's log index. Moves the key and the value out of `command`.
WriteOutcome EvaluateWrite(Command& command, Index at, const StoreView& store, Effects& effects);
// The same for a transaction.
WriteOutcome EvaluateTransaction(const Transaction& transaction, Index at, const StoreView& store, Effects& effects);

}  // namespace raftly
