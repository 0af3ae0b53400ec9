#include "lab/run/kv_trace.h"

#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/kv/guarantees.h"
#include "chaos/kv/kv_machine.h"
#include "chaos/kv/requests.h"
#include "chaos/trace/trace_fields.h"
#include "chaos/trace/wording.h"
#include "server/kv/store/command.h"

namespace raftly {
namespace {

std::string_view TraceNameOf(Operation::Kind kind) {
  switch (kind) {
    case Operation::Kind::kPut:
      return "put";
    case Operation::Kind::kAppend:
      return "append";
    case Operation::Kind::kAdd:
      return "add";
    case Operation::Kind::kDelete:
      return "delete";
    case Operation::Kind::kTransaction:
      return "txn";
    case Operation::Kind::kGrant:
    case Operation::Kind::kKeepAlive:
    case Operation::Kind::kRevoke:
      return "command";
    case Operation::Kind::kGet:
      break;
  }
  return "get";
}

std::string_view TraceNameOf(Operation::Outcome outcome) {
  switch (outcome) {
    case Operation::Outcome::kOk:
      return "ok";
    case Operation::Outcome::kFailed:
      return "refused";
    case Operation::Outcome::kRejected:
      return "rejected";
    case Operation::Outcome::kUnknown:
      break;
  }
  return "unknown";
}

// Returns the keys that `entry` may have changed on `machine`, which has just applied it.
std::set<std::string> KeysOf(const Entry& entry, const KvMachine& machine) {
  const Command command = entry.type == EntryType::kNormal ? DecodeCommand(entry.data.view()) : Command();
  std::set<std::string> keys;
  if (!command.key.empty()) keys.insert(command.key);
  if (command.op == Command::Op::kClock || command.op == Command::Op::kRevoke) {
    for (const Change& change : machine.ChangesAt(entry.index)) keys.insert(change.key);
  }
  for (const auto* steps : {&command.transaction.then, &command.transaction.otherwise}) {
    for (const auto& step : *steps) {
      if (step.op != Transaction::Step::Op::kGet) keys.insert(step.key);
    }
  }
  return keys;
}

CommandDescription DescriptionOf(std::string_view command) {
  return {CommandText(command),
          DecodeCommand(command).op == Command::Op::kClock ? EntryKind::kClock : EntryKind::kWrite,
          CommandLabel(command)};
}

}  // namespace

std::string CommandLabel(std::string_view data) {
  using enum Command::Op;
  const Command command = DecodeCommand(data);
  if (command.op != kPut && command.op != kAppend && command.op != kAdd) return "";
  const std::string target = Printable(command.key) + (command.op == kPut ? "=" : "+=");
  std::string label = target + (command.op == kAdd ? absl::StrCat(command.delta) : Printable(command.value));
  if (command.op == kPut && command.lease) absl::StrAppend(&label, " with lease ", command.lease.value);
  return Shortened(label) == label ? label : Shortened(target) + "<long value>";
}

KvTrace::KvTrace(std::vector<NodeId> nodes) : Trace(std::move(nodes), DescriptionOf) {}

void KvTrace::OnApplied(int node, const Entry& entry, const RawStateMachine& machine) {
  const Fields fields = {
      {field::kNode, id(node)}, {field::kIndex, entry.index.value}, {field::kTerm, entry.term.value}};
  const std::set<std::string> keys = KeysOf(entry, AsKvMachine(machine));
  for (const std::string& key : keys) {
    const auto value = AsKvMachine(machine).Get(key);
    Fields changed = fields;
    changed.Set(field::kKey, key);
    changed.SetOrNull(field::kValue, value ? std::optional(Abbreviated(*value)) : std::nullopt);
    Add(EventType::kApply, changed);
  }
  if (keys.empty()) Add(EventType::kApply, fields);
}

void KvTrace::OnStateLoaded(int node, LogPosition at, const RawStateMachine& machine) {
  auto state = field::Json::object();
  for (const auto& [key, value] : AsKvMachine(machine).all()) state[key] = Abbreviated(value);
  Add(EventType::kLoaded, {{field::kNode, id(node)},
                           {field::kIndex, at.index.value},
                           {field::kTerm, at.term.value},
                           {field::kState, state}});
}

Trace::Fields KvTrace::CallOf(uint64_t op, int attempt, int node, const Operation& operation) const {
  Fields fields = {{field::kOp, op}, {field::kClient, operation.client}, {field::kAttempt, attempt}};
  if (node >= 0) fields.Set(field::kNode, id(node));
  const std::string verb(TraceNameOf(operation.kind));
  fields.Set(field::kDo, verb);
  fields.Set(field::kKey, operation.key);
  std::string text = absl::StrCat(verb, " ", operation.key);
  if (IsLeaseRequest(operation)) {
    text = EncodedCommandText(CommandOf(operation, ""));
  } else if (operation.transaction) {
    text = ToString(*operation.transaction);
    fields.Set(field::kValue, text);
  } else if (operation.kind != Operation::Kind::kGet && operation.value) {
    fields.Set(field::kValue, *operation.value);
    fields.Set(field::kLabel, CommandLabel(CommandOf(operation, "")));
    absl::StrAppend(&text, operation.kind == Operation::Kind::kPut ? "=" : "+=", *operation.value);
    if (operation.ttl_ms != 0) absl::StrAppend(&text, " for ", operation.ttl_ms, " ms");
    if (operation.lease != 0) {
      fields.Set(field::kLease, operation.lease);
      absl::StrAppend(&text, " with lease ", operation.lease);
    }
  }
  if (operation.if_version) {
    fields.Set(field::kIfVersion, *operation.if_version);
    absl::StrAppend(&text, " if @", *operation.if_version);
  }
  fields.Set(field::kText, Abbreviated(text));
  return fields;
}

Trace::Fields KvTrace::AnswerOf(uint64_t op, const Operation& operation) const {
  const std::string outcome(TraceNameOf(operation.outcome));
  Fields fields = {{field::kOp, op}, {field::kOutcome, outcome}};
  if (operation.outcome != Operation::Outcome::kOk) {
    fields.Set(field::kText, operation.outcome == Operation::Outcome::kUnknown ? "no answer" : outcome);
    if (operation.no_such_lease) fields.Set(field::kWhy, "the lease has ended");
  } else if (operation.kind == Operation::Kind::kGet) {
    fields.Set(field::kText, Abbreviated(operation.value.value_or("nothing")));
    fields.SetOrNull(field::kValue, operation.value);
  } else {
    fields.Set(field::kText, "OK");
  }
  return fields;
}

Trace::Fields KvTrace::ChangeOf(size_t action, int node, const absl::StatusOr<Applied>& began) const {
  const auto outcome = OutcomeOf(Operation::Kind::kPut, began.status());
  Fields fields = {
      {field::kAction, action}, {field::kNode, id(node)}, {field::kOutcome, std::string(TraceNameOf(outcome))}};
  if (!began.ok()) {
    fields.Set(field::kWhy, std::string(began.status().message()));
    return fields;
  }
  fields.Set(field::kIndex, began->at.index.value);
  fields.Set(field::kTerm, began->at.term.value);
  return fields;
}

}  // namespace raftly
