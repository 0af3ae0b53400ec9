#include "chaos/kv/history.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;
using Step = Transaction::Step;

std::string Quoted(const std::optional<std::string>& value) {
  return value ? absl::StrCat("\"", *value, "\"") : "nothing";
}

std::string ToString(const Step& step) {
  const std::string begin = absl::StrCat(std::string(raftly::ToString(step.op)), " ", step.key);
  if (step.op == Step::Op::kPut) return absl::StrCat(begin, "=", step.value);
  if (step.op == Step::Op::kAppend) return absl::StrCat(begin, "+", step.value);
  return step.op == Step::Op::kAdd ? absl::StrCat(begin, "+", step.delta) : begin;
}

std::string ToString(const std::vector<Step>& steps) {
  return absl::StrJoin(steps, ", ", [](std::string* out, const Step& step) { out->append(ToString(step)); });
}

// Describes the request of an operation. For a get, also describes the value that was read.
std::string RequestText(const Operation& operation) {
  switch (operation.kind) {
    case Kind::kPut:
      return absl::StrCat("put ", operation.key, " = ", Quoted(operation.value),
                          operation.lease != 0 ? absl::StrCat(" with lease ", operation.lease) : "",
                          operation.ttl_ms != 0 ? absl::StrCat(" for ", operation.ttl_ms, " ms") : "");
    case Kind::kAppend:
      return absl::StrCat("append ", operation.key, " + ", Quoted(operation.value));
    case Kind::kAdd:
      return absl::StrCat("add ", operation.key, " + ", Quoted(operation.value));
    case Kind::kDelete:
      return absl::StrCat("delete ", operation.key);
    case Kind::kGet:
      return absl::StrCat("get ", operation.key, " -> ", Quoted(operation.value));
    case Kind::kGrant:
      return absl::StrCat("grant a lease of ", operation.ttl_ms, " ms");
    case Kind::kKeepAlive:
      return absl::StrCat("keep lease ", operation.lease, " alive");
    case Kind::kRevoke:
      return absl::StrCat("revoke lease ", operation.lease);
    case Kind::kTransaction:
      break;
  }
  return absl::StrCat("txn ", ToString(*operation.transaction));
}

// Describes the response to an operation. For a get, this text omits the returned value.
std::string ResponseText(const Operation& operation) {
  std::string text;
  if (operation.outcome == Operation::Outcome::kRejected)
    text = operation.no_such_lease ? " no such lease" : " rejected";
  if (operation.transaction && operation.outcome == Operation::Outcome::kOk) {
    text = operation.succeeded ? " -> then" : " -> else";
    for (const auto& result : operation.results) {
      absl::StrAppend(&text, " ", result.key, "@", result.version,
                      result.value ? absl::StrCat("=", *result.value) : "");
    }
  }
  if (operation.found) absl::StrAppend(&text, " -> ", Quoted(operation.found));
  return operation.version ? absl::StrCat(text, " @", *operation.version) : text;
}

}  // namespace

bool IsLeaseRequest(const Operation& operation) {
  return operation.kind == Kind::kGrant || operation.kind == Kind::kKeepAlive || operation.kind == Kind::kRevoke;
}

std::string ToString(const Transaction& transaction) {
  const std::string checks = absl::StrJoin(
      transaction.checks, ", ",
      [](std::string* out, const Transaction::Check& check) { absl::StrAppend(out, check.key, "@", check.version); });
  return absl::StrCat("if ", checks, ": ", ToString(transaction.then), "; else ", ToString(transaction.otherwise));
}

std::string ToString(const Operation& operation) {
  const auto seconds = [](Time time) { return absl::StrFormat("%.6fs", time.time_since_epoch().count() / 1e9); };
  const bool returned =
      operation.outcome == Operation::Outcome::kOk || operation.outcome == Operation::Outcome::kRejected;
  return absl::StrCat("client ", operation.client, " ", RequestText(operation),
                      operation.if_version ? absl::StrCat(" if @", *operation.if_version) : "", ResponseText(operation),
                      " [", seconds(operation.invoked), ", ", returned ? seconds(operation.returned) : "?", "]");
}

}  // namespace raftly
