// The commands in log entries, as JSON, and the limits for keys and values.
//
//   {"op":"put","key":K,"value":V}      {"op":"delete","key":K}
//   {"op":"add","key":K,"by":N}         {"op":"append","key":K,"value":V}
//   {"op":"txn",...}                    server/kv/store/transaction.h
//   {"op":"grant","ttl":MS}             {"op":"keep-alive","lease":ID}      {"op":"revoke","lease":ID}
//   {"op":"clock","from":MS,"by":MS,"keys":N,"ttl":MS}
//
// A put with "lease":ID attaches its key to that lease. "owner":N says who sent the command (lease.h).
//
// A missing value means "". A command with "if_version":N takes effect only if the key has version N; 0 means that the
// key must not exist. "if_versions" and "unless_versions" are lists of allowed and forbidden versions. With
// "idempotency_key":KEY, a retry of the command returns the result of the first attempt. Each owner has its own keys.
// "idempotency_index":N protects against retries that arrive late (idempotency_table.h). Other fields are ignored.
//
// Later versions of Raftly may add commands. A new command may be proposed only once every node supports it (see
// RaftNode::Propose).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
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

// A command that advances the replicated clock, which decides when leases and idempotency keys expire. It adds `by_ms`
// (at most kMaxTickMs) to the clock. It applies only if the clock still shows `from_ms`, so no time is counted twice.
struct ClockTick {
  uint64_t from_ms = 0;
  uint64_t by_ms = 0;
  // The leader's limits on remembering idempotency keys. Every node adopts them when it applies this command.
  IdempotencyLimits limits = {};

  bool operator==(const ClockTick&) const = default;
};
inline constexpr uint64_t kMaxTickMs = 35'000;

struct Command {
  enum class Op { kNoOp, kPut, kDelete, kAdd, kAppend, kTransaction, kClock, kGrant, kKeepAlive, kRevoke };

  Op op = Op::kNoOp;
  std::string key;
  std::string value = {};  // for kPut: the new value; for kAppend: the text to append
  int64_t delta = 0;       // for kAdd: the number to add
  Condition if_version = {};
  std::shared_ptr<const Transaction> transaction = {};
  std::string idempotency_key = {};  // the request's Idempotency-Key without its index, or empty if it had none
  std::optional<Index> idempotency_index = {};  // a log index that the client had seen before its first attempt
  ClockTick tick = {};                          // for kClock
  LeaseId lease = {};                           // for kPut, kKeepAlive and kRevoke
  LeaseOwner owner = {};
  uint64_t ttl_ms = 0;  // for kGrant: the lease's time to live

  bool operator==(const Command&) const = default;
};

// The following functions check a key or value. They return InvalidArgument if it is not UTF-8, and OutOfRange if it is
// too long. A key must not be empty.
absl::Status CheckKey(std::string_view key);
absl::Status CheckValue(std::string_view value);

// The following functions encode commands. Keys and values must be valid UTF-8. The result is OutOfRange if the encoded
// command exceeds kMaxCommandBytes.
absl::StatusOr<std::string> EncodePut(std::string_view key, std::string_view value, const Condition& condition = {});
absl::StatusOr<std::string> EncodeAppend(std::string_view key, std::string_view value, const Condition& condition = {});
std::string EncodeAdd(std::string_view key, int64_t delta, const Condition& condition = {});
std::string EncodeDelete(std::string_view key, const Condition& condition = {});
std::string EncodeClock(const ClockTick& tick);
std::string EncodeGrant(uint64_t ttl_ms);
std::string EncodeKeepAlive(LeaseId lease);
std::string EncodeRevoke(LeaseId lease);
// The next two functions add a lease or an owner to an encoded command. Given 0, they return the command unchanged.
std::string WithLease(std::string command, LeaseId lease);
std::string WithOwner(std::string command, LeaseOwner owner);
// Adds an idempotency key to an encoded command. No field may be added after `index`.
std::string WithIdempotencyKey(std::string command, std::string_view key, std::optional<Index> index = {});
// Returns the part of an encoded command before the index of its idempotency key, or all of it if it has no index. With
// a closing brace, that part is the command as WithIdempotencyKey would have returned it without an index.
std::string_view BeforeIdempotencyIndex(std::string_view command);

// Decodes a command. Returns kNoOp if the data is invalid, so that every node ignores such an entry.
Command DecodeCommand(std::string_view data);

}  // namespace raftly
