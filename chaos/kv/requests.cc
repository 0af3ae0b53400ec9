#include "chaos/kv/requests.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "chaos/kv/kv_machine.h"
#include "server/kv/store/command.h"
#include "server/kv/store/command_text.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;

std::string PlainCommand(const Operation& operation) {
  const std::string value = operation.value.value_or("");
  switch (operation.kind) {
    case Kind::kPut:
      return WithLease(PutCommand(operation.key, value, operation.if_version), LeaseId{operation.lease});
    case Kind::kAppend:
      return AppendCommand(operation.key, value, operation.if_version);
    case Kind::kAdd:
      return EncodeAdd(operation.key, std::stoll(value), operation.if_version);
    case Kind::kTransaction:
      return EncodeTransaction(*operation.transaction).value_or("");
    case Kind::kGrant:
      return EncodeGrant(operation.ttl_ms);
    case Kind::kKeepAlive:
      return EncodeKeepAlive(LeaseId{operation.lease});
    case Kind::kRevoke:
      return EncodeRevoke(LeaseId{operation.lease});
    case Kind::kDelete:
    case Kind::kGet:
      break;
  }
  return EncodeDelete(operation.key, operation.if_version);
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
                                 .value = result.Find<std::string>("value")});
  }
  if (document.ok()) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat("invalid result of a transaction: ", document.status().message(), ": ", json));
}

}  // namespace

std::string CommandOf(const Operation& operation, const std::string& idempotency_key, std::optional<Index> index) {
  std::string command = PlainCommand(operation);
  return idempotency_key.empty() ? command : WithIdempotencyKey(std::move(command), idempotency_key, index);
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
  if (command.op == Command::Op::kTransaction) text = ToString(*command.transaction);
  if (command.op == Command::Op::kNoOp) text = data.empty() ? "a no-op" : data;
  if (command.op == Command::Op::kPut && command.lease) absl::StrAppend(&text, " with lease ", command.lease.value);
  if (command.if_version.one_of) text += " if @" + absl::StrJoin(*command.if_version.one_of, ",");
  return text;
}

}  // namespace raftly
