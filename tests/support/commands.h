// Shorthands that encode commands of the key-value store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/json.h"
#include "raftly/advanced/check.h"
#include "server/kv/store/command.h"

namespace raftly {

inline std::string EncodePut(std::string_view key, std::string_view value, const Condition& condition = {}) {
  return EncodeCommand({Command::Op::kPut, std::string(key), std::string(value), 0, condition});
}
inline std::string EncodeAppend(std::string_view key, std::string_view value, const Condition& condition = {}) {
  return EncodeCommand({Command::Op::kAppend, std::string(key), std::string(value), 0, condition});
}
inline std::string EncodeAdd(std::string_view key, int64_t delta, const Condition& condition = {}) {
  return EncodeCommand({Command::Op::kAdd, std::string(key), "", delta, condition});
}
inline std::string EncodeDelete(std::string_view key, const Condition& condition = {}) {
  return EncodeCommand({Command::Op::kDelete, std::string(key), "", 0, condition});
}
// `json` has the format of POST /api/txn.
inline std::string EncodeTransaction(std::string_view json) {
  JsonDocument document(json);
  const Transaction transaction = ReadTransaction(document.object());
  RAFTLY_CHECK(document.ok(), "the test's transaction must be valid");
  return EncodeCommand({.op = Command::Op::kTransaction, .transaction = transaction});
}
inline std::string EncodeClock(uint64_t from_ms, uint64_t by_ms, IdempotencyLimits limits = {}) {
  return EncodeCommand({.op = Command::Op::kClock, .tick = {from_ms, by_ms, limits}});
}
inline std::string EncodeGrant(uint64_t ttl_ms) { return EncodeCommand({.op = Command::Op::kGrant, .ttl_ms = ttl_ms}); }
inline std::string EncodeKeepAlive(LeaseId id) { return EncodeCommand({.op = Command::Op::kKeepAlive, .lease = id}); }
inline std::string EncodeRevoke(LeaseId id) { return EncodeCommand({.op = Command::Op::kRevoke, .lease = id}); }

// Returns an encoded command with another value in one field.
template <class T>
std::string WithField(std::string_view encoded, T Command::*field, T value) {
  Command command = DecodeCommand(encoded);
  command.*field = value;
  return EncodeCommand(command);
}
inline std::string WithLease(std::string_view command, LeaseId id) { return WithField(command, &Command::lease, id); }
inline std::string WithTtl(std::string_view command, uint64_t ms) { return WithField(command, &Command::ttl_ms, ms); }
inline std::string WithOwner(std::string_view command, LeaseOwner owner) {
  return WithField(command, &Command::owner, owner);
}
inline std::string WithIdempotencyKey(std::string_view encoded, std::string_view key, std::optional<Index> index = {}) {
  Command command = DecodeCommand(encoded);
  command.idempotency_key = key;
  command.idempotency_index = index;
  return EncodeCommand(command);
}

}  // namespace raftly
