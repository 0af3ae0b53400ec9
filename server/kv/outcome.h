// The outcome of a command that was applied, as KvStore::Apply returns it.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "raft/core/types.h"

namespace raftly {

struct WriteOutcome {
  enum class Kind {
    kDone,                  // the command was executed, and the key now has `version`
    kPreconditionFailed,    // the condition did not hold; `version` is the key's version, or 0 if there is no such key
    kNotNumber,             // an add failed: the value is not a 64-bit integer, or the sum would overflow
    kTooLong,               // the new value, or the results of a transaction, would be too long
    kIdempotencyKeyReused,  // the Idempotency-Key was used before, for another request
  };

  Kind kind = Kind::kDone;
  Index version;
  // The new value after an add or append, or the JSON results of a transaction. If a step of a transaction failed, this
  // is the key of that step.
  std::string value = {};

  bool operator==(const WriteOutcome&) const = default;
};

// Encodes the outcome as "<letter for its kind><version>:<value>", for example "d17:42".
std::string EncodeOutcome(const WriteOutcome& outcome);
// Decodes what KvStore::Apply returned for the log entry at index `at`. An empty string means success, with `at` as the
// key's version. Returns DataLoss if `text` is malformed.
absl::StatusOr<WriteOutcome> DecodeOutcome(std::string_view text, Index at);

}  // namespace raftly
