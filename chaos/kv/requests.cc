#include "chaos/kv/requests.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "chaos/kv/kv_machine.h"
#include "server/kv/store/command.h"
#include "server/kv/store/command_text.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;

Command::Op OpOf(Kind kind) {
  using enum Command::Op;
  // In the order of Operation::Kind.
  static constexpr std::array kOps = {kPut, kDelete, kNoOp, kAppend, kAdd, kTransaction, kGrant, kKeepAlive, kRevoke};
  return kOps.at(static_cast<size_t>(kind));
}

// Reads the response to a transaction, for example
// {"succeeded":true,"index":7,"results":[{"op":"get","key":"k","version":3,"value":"v"},...]}
absl::Status TakeResults(const std::string& json, Operation& operation) {
  JsonDocument document(json);
  const JsonObject answer = document.object();
  operation.version = answer.Get<uint64_t>("index", 0);
  operation.succeeded = answer.Get<bool>("succeeded");
  for (const JsonObject& result : answer.Get<std::vector<JsonObject>>("results")) {
    operation.results.push_back({.key = result.Get<std::string>("key"),
                                 .version = result.Get<uint64_t>("version"),
                                 .value = FindBytes(result, "value")});
  }
  if (document.ok()) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat("invalid result of a transaction: ", document.status().message(), ": ", json));
}

}  // namespace

std::string CommandOf(const Operation& operation, const std::string& idempotency_key, std::optional<Index> index) {
  const bool adds = operation.kind == Kind::kAdd;
  return EncodeCommand({.op = OpOf(operation.kind),
                        .key = operation.key,
                        .value = adds ? "" : operation.value.value_or(""),
                        .delta = adds ? std::stoll(*operation.value) : 0,
                        .if_version = operation.if_version,
                        .transaction = operation.transaction ? *operation.transaction : Transaction(),
                        .idempotency_key = idempotency_key,
                        .idempotency_index = idempotency_key.empty() ? std::nullopt : index,
                        .lease = {operation.lease},
                        .ttl_ms = operation.ttl_ms});
}

absl::Status TakeAnswer(const WriteOutcome& answer, Operation& operation) {
  const bool is_transaction = operation.kind == Kind::kTransaction;
  operation.outcome =
      answer.kind == WriteOutcome::Kind::kDone ? Operation::Outcome::kOk : Operation::Outcome::kRejected;
  if (is_transaction && operation.outcome == Operation::Outcome::kOk) return TakeResults(answer.value, operation);
  operation.no_such_lease = answer.kind == WriteOutcome::Kind::kNoSuchLease;
  if (!is_transaction && !operation.no_such_lease) operation.version = answer.version.value;
  const bool returns_value = operation.kind == Kind::kAdd || operation.kind == Kind::kAppend;
  if (returns_value && operation.outcome == Operation::Outcome::kOk) operation.found = answer.value;
  return absl::OkStatus();
}

std::string EncodedCommandText(std::string_view data) {
  const Command command = DecodeCommand(data);
  std::string text = ToString(command);
  if (command.op == Command::Op::kDelete) text = "delete " + command.key;
  if (command.op == Command::Op::kTransaction) text = ToString(command.transaction);
  if (command.op == Command::Op::kNoOp) text = data.empty() ? "a no-op" : data;
  if (command.op == Command::Op::kPut && command.lease) absl::StrAppend(&text, " with lease ", command.lease.value);
  if (command.op == Command::Op::kPut && command.ttl_ms != 0) absl::StrAppend(&text, " for ", command.ttl_ms, " ms");
  if (command.if_version.one_of) text += " if @" + absl::StrJoin(*command.if_version.one_of, ",");
  return text;
}

Violation WithCommandText(Violation violation) {
  const Command command = DecodeCommand(violation.command);
  if (command.op == Command::Op::kPut) {
    violation.key = command.key;
    violation.actual = command.value;
  }
  if (command.op != Command::Op::kNoOp) violation.command = EncodedCommandText(violation.command);
  return violation;
}

}  // namespace raftly
