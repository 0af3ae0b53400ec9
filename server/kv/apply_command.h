// Calculates the effect of a key-value command, without changing the store. The effect depends on the keys' current
// values, so it can be calculated only when the command's log entry is applied.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "raft/core/types.h"
#include "server/kv/command.h"
#include "server/kv/outcome.h"
#include "server/kv/transaction.h"

namespace raftly {

struct VersionedValue {
  Bytes value;    // the key's value; copies share the bytes
  Index version;  // index of the log entry that last changed the key
};

// Checks `command.if_version`, then calculates the key's new value and stores it in `command.value`. `current` is the
// key's current value, or null if the key does not exist. Returns kDone on success, or else the reason for the failure.
WriteOutcome EvaluateCommand(Command& command, const VersionedValue* current);
// Encodes the result of a command that was applied at log index `at`. `outcome` is what EvaluateCommand returned. A
// successful put or delete is encoded as an empty string to save space.
std::string EncodeResult(const Command& command, const WriteOutcome& outcome, Index at);

// The new value of each key that a transaction changes, or nullopt if it deletes the key.
using Changes = std::map<std::string, std::optional<VersionedValue>>;
// Evaluates a transaction that is applied at index `at`. Returns the encoded outcome, and adds the changed keys to
// `changes`. `current` returns a key's value before the transaction, or null if the key does not exist.
std::string RunTransaction(const Transaction& transaction, Index at,
                           const std::function<const VersionedValue*(std::string_view)>& current, Changes& changes);

}  // namespace raftly
