// The commands of the key-value store, their encoding in log entries, and the limits for keys and values.
//
//   command = field*
//   field   = tag:1  size:4  data:size
//
// docs/formats.md lists the tags. A field that has its default value is left out. An unknown tag makes the command
// invalid, so later versions of Raftly may propose new fields and commands only once every node supports them (see
// RaftNode::Propose).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "server/kv/store/condition.h"
#include "server/kv/store/lease.h"
#include "server/kv/store/transaction.h"

namespace raftly {

inline constexpr size_t kMaxKeyBytes = 1 << 10;
inline constexpr size_t kMaxValueBytes = 1 << 20;
inline constexpr size_t kMaxCommandBytes = 2 << 20;

// How long the outcomes of writes with an Idempotency-Key are kept.
struct IdempotencyLimits {
  // How many idempotency keys to remember. Keys younger than IdempotencyTable::kGuaranteedMs are kept even beyond this
  // limit.
  uint64_t keys = 100'000;
  uint64_t ttl_ms = uint64_t{3600} * 1000;

  bool operator==(const IdempotencyLimits&) const = default;
};

// A command that advances the replicated clock, which decides when keys, leases and idempotency keys expire. It adds
// `by_ms` (at most kMaxTickMs) to the clock. It applies only if the clock still shows `from_ms`, so no time is counted
// twice.
struct ClockTick {
  uint64_t from_ms = 0;
  uint64_t by_ms = 0;
  // The leader's limits on remembering idempotency keys. Every node adopts them when it applies this command.
  IdempotencyLimits limits = {.keys = 0, .ttl_ms = 0};

  bool operator==(const ClockTick&) const = default;
};
inline constexpr uint64_t kMaxTickMs = 35'000;

struct Command {
  // The log stores these numbers.
  enum class Op { kNoOp, kPut, kDelete, kAdd, kAppend, kTransaction, kClock, kGrant, kKeepAlive, kRevoke };

  Op op = Op::kNoOp;
  std::string key = {};
  std::string value = {};  // for kPut: the new value; for kAppend: the bytes to append
  int64_t delta = 0;       // for kAdd: the number to add
  Condition if_version = {};
  Transaction transaction = {};      // for kTransaction
  std::string idempotency_key = {};  // the request's Idempotency-Key without its index, or empty if it had none
  std::optional<Index> idempotency_index = {};  // a log index that the client had seen before its first attempt
  ClockTick tick = {};                          // for kClock
  LeaseId lease = {};                           // for kPut, kKeepAlive and kRevoke
  LeaseOwner owner = {};
  uint64_t ttl_ms = 0;  // the time to live of the key (kPut, kAdd; 0: forever) or of the lease (kGrant)
  // Identifies a write with an idempotency key, whatever its index is. EncodeCommand calculates this field, so that
  // only the node that receives a large value hashes it.
  uint64_t fingerprint = 0;

  bool operator==(const Command&) const = default;
};

// The following functions return InvalidArgument if their argument is invalid, and OutOfRange if it is too long. A key
// is UTF-8 and not empty. A value may contain any bytes.
absl::Status CheckKey(std::string_view key);
absl::Status CheckValue(std::string_view value);
absl::Status CheckCommand(const Command& command);

std::string EncodeCommand(const Command& command);
// Whether `data` is well-formed, has only known fields, and passes CheckCommand. Copies no values.
bool IsValidCommand(std::string_view data);
// Returns kNoOp unless IsValidCommand(data). Of such data, a node applies only the empty entry of a new leader.
Command DecodeCommand(std::string_view data);

}  // namespace raftly
