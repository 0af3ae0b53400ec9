// The outcome of a command that was applied, as KvStore::Apply returns it.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "raftly/types.h"

namespace raftly {

struct WriteOutcome {
  enum class Kind {
    kDone,                  // the command was executed; `version` is the key's new version
    kPreconditionFailed,    // the condition did not hold; `version` is the key's version, or 0 if there is no such key
    kNotNumber,             // an add failed: the value is not a 64-bit integer, or the sum would overflow
    kTooLong,               // the new value, or the results of a transaction, would be too long
    kIdempotencyKeyReused,  // the Idempotency-Key was used before, for another request
    kNoSuchLease,           // the lease has ended, never existed, or has another owner
    kLeaseFull,             // a lease would have more than kMaxKeysPerLease keys
    kTooManyLeases,         // the owner already has kMaxLeasesPerOwner leases
    kValueDropped,          // a retried command already ran at `version`, but the value it returned was not kept
    kElseValueDropped,      // like kValueDropped, for a transaction that executed its `else` steps
    kTooLate,               // not executed, because the record of an earlier attempt may have been dropped
  };

  Kind kind = Kind::kDone;
  Index version;
  // For an add or append: the key's new value.
  // For a keep-alive: the lease as JSON.
  // For a transaction: its results as JSON or, if a step failed, that step's key.
  std::string value = {};

  bool operator==(const WriteOutcome&) const = default;
};

// The letter that encodes each WriteOutcome::Kind, in the order of the enum.
inline constexpr std::string_view kOutcomeLetters = "denloxfmvwr";

// Encodes the outcome as "<letter for its kind><version>:<value>", for example "d17:42".
std::string EncodeOutcome(const WriteOutcome& outcome);
// Decodes the `text` that KvStore::Apply returned for the log entry with index `at`. Empty text means success, with
// `at` as the key's version. Returns DataLoss if the text is malformed.
absl::StatusOr<WriteOutcome> DecodeOutcome(std::string_view text, Index at);

}  // namespace raftly
