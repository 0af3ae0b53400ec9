#include "server/app/offline/format_0/json_command.h"

#include <string>
#include <vector>

#include "base/json.h"
#include "server/kv/store/fingerprint.h"

namespace raftly::format_0 {
namespace {

using Op = Command::Op;

Command ReadOperation(const JsonObject& object) {
  const auto op = object.Get<std::string_view>("op");
  const auto number = [&](std::string_view name) { return object.Get<uint64_t>(name); };
  if (op == "txn") return {.op = Op::kTransaction, .transaction = ReadTransaction(object)};
  if (op == "grant") return {.op = Op::kGrant, .ttl_ms = number("ttl")};
  if (op == "keep-alive") return {.op = Op::kKeepAlive, .lease = {number("lease")}};
  if (op == "revoke") return {.op = Op::kRevoke, .lease = {number("lease")}};
  if (op == "clock") {
    const IdempotencyLimits limits{.keys = number("keys"), .ttl_ms = number("ttl")};
    return object.Has("now") ? Command() : Command{.op = Op::kClock, .tick = {number("from"), number("by"), limits}};
  }
  Command command{.key = object.Get<std::string>("key"), .if_version = object.Find<uint64_t>("if_version")};
  if (!command.if_version) command.if_version.one_of = object.Find<std::vector<uint64_t>>("if_versions");
  command.if_version.none_of = object.Get<std::vector<uint64_t>>("unless_versions", {});
  if (op == "put" || op == "append") {
    command.op = op == "put" ? Op::kPut : Op::kAppend;
    command.value = object.Get<std::string>("value", "");
    if (op == "put") command.lease = ReadLease(object);
  } else if (op == "add") {
    command.op = Op::kAdd;
    command.delta = object.Get<int64_t>("by");
  } else if (op == "delete") {
    command.op = Op::kDelete;
  } else {
    object.Fail("op", "is unknown");
  }
  return command;
}

// Hashes the command as it would be without its index, which is the last field. The records in old snapshots have this
// fingerprint.
uint64_t FingerprintWithoutIndex(std::string_view data) {
  const size_t index = data.rfind(R"(,"idempotency_index":)");
  return FingerprintOf(index == std::string_view::npos ? std::string(data)
                                                       : std::string(data.substr(0, index)) + "}")[0];
}

}  // namespace

absl::StatusOr<Command> DecodeJsonCommand(std::string_view data) {
  StrictJsonDocument document(data);
  const JsonObject object = document.object();
  Command command = ReadOperation(object);
  command.owner = {object.Get<uint64_t>("owner", 0)};
  // "once" is the earliest name of this field.
  command.idempotency_key = object.Get<std::string>("idempotency_key", object.Get<std::string>("once", ""));
  if (const auto index = object.Find<uint64_t>("idempotency_index")) command.idempotency_index = Index{*index};
  if (!command.idempotency_key.empty()) command.fingerprint = FingerprintWithoutIndex(data);
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return command;
}

}  // namespace raftly::format_0
