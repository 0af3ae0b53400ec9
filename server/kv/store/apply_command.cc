#include "server/kv/store/apply_command.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "base/parse_number.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

using Step = Transaction::Step;

// Computes the value that a key will have after `command`, and stores it in `command`. `current` is the key's present
// value, or null if the key does not exist. Returns kDone, or the reason why the command must be rejected, such as a
// version mismatch or an unknown lease.
WriteOutcome EvaluateCommand(Command& command, const VersionedValue* current, const StoreView& store) {
  using Kind = WriteOutcome::Kind;
  const Index version = current == nullptr ? Index{} : current->version;
  if (!command.if_version.Holds(version.value)) return {Kind::kPreconditionFailed, version};
  const bool keeps_lease = current != nullptr && current->lease == command.lease;
  if (command.lease && !keeps_lease && !store.may_attach(command.lease)) return {Kind::kNoSuchLease, {}};
  const std::string_view before = current == nullptr ? std::string_view() : current->value.view();
  switch (command.op) {
    case Command::Op::kPut:
    case Command::Op::kDelete:
      return {};
    case Command::Op::kAdd: {
      const auto number = current == nullptr ? std::optional<int64_t>(0) : ParseNumber<int64_t>(before);
      int64_t sum = 0;
      if (!number || __builtin_add_overflow(*number, command.delta, &sum)) return {Kind::kNotNumber, version};
      command.value = std::to_string(sum);
      return {};
    }
    case Command::Op::kAppend:
      if (before.size() + command.value.size() > kMaxValueBytes) return {Kind::kTooLong, version};
      command.value.insert(0, before);
      return {};
    case Command::Op::kNoOp:
    case Command::Op::kTransaction:
    case Command::Op::kClock:
    case Command::Op::kGrant:
    case Command::Op::kKeepAlive:
    case Command::Op::kRevoke:
      break;
  }
  RAFTLY_CHECK(false, "only an operation on one key computes a value");
}

// Returns the key's state after an evaluated command, whose value it takes. Only a put changes the lifetime of a key
// that exists.
VersionedValue Written(Command& command, Index at, const VersionedValue* current, const StoreView& store) {
  Bytes value(std::move(command.value));
  if (command.op != Command::Op::kPut && current != nullptr)
    return {std::move(value), at, current->lease, current->expires_ms};
  const uint64_t expires_ms = command.ttl_ms == 0 ? 0 : store.clock_ms + kMaxExpiryTickMs + command.ttl_ms;
  return {std::move(value), at, command.lease, expires_ms};
}

// Executes the steps of one transaction. Later steps see the changes of earlier ones. All versions of Raftly must
// produce exactly the same JSON, because it is part of the replicated state (docs/formats.md).
class TransactionRunner {
 public:
  TransactionRunner(Index at, const StoreView& before, Changes& changes)
      : at_(at), before_(before), changes_(changes) {}

  const VersionedValue* FindCurrent(const std::string& key) const {
    const auto changed = changes_.find(key);
    if (changed == changes_.end()) return before_.find(key);
    return changed->second ? &*changed->second : nullptr;
  }

  // Executes a step and appends its result to `results_` as JSON. Returns kDone, or the reason why the step failed.
  WriteOutcome::Kind ApplyStep(const Step& step) {
    const VersionedValue* const current = FindCurrent(step.key);
    if (!results_.empty()) results_ += ',';
    absl::StrAppend(&results_, "{\"op\":\"", std::string(ToString(step.op)), "\",\"key\":");
    AppendJsonString(results_, step.key);
    switch (step.op) {
      case Step::Op::kGet:
        return AppendResult(current);
      case Step::Op::kDelete:
        changes_[step.key] = std::nullopt;
        return AppendResult(nullptr);
      case Step::Op::kPut:
        return Write(Command::Op::kPut, step, current);
      case Step::Op::kAdd:
        return Write(Command::Op::kAdd, step, current);
      case Step::Op::kAppend:
        return Write(Command::Op::kAppend, step, current);
    }
    RAFTLY_CHECK(false, "the decoder returns only known operations");
  }
  const std::string& results() const { return results_; }

 private:
  WriteOutcome::Kind Write(Command::Op op, const Step& step, const VersionedValue* current) {
    Command command{.op = op,
                    .key = step.key,
                    .value = step.value,
                    .delta = step.delta,
                    .lease = step.lease,
                    .ttl_ms = step.ttl_ms};
    const WriteOutcome outcome = EvaluateCommand(command, current, before_);
    if (outcome.kind != WriteOutcome::Kind::kDone) return outcome.kind;
    changes_[step.key] = Written(command, at_, current, before_);
    return AppendResult(&*changes_[step.key], op != Command::Op::kPut);
  }

  // Appends a key's version to the JSON result of a transaction step. If `value` is true, appends the key's value too.
  // `current` is null if the key does not exist.
  WriteOutcome::Kind AppendResult(const VersionedValue* current, bool value = true) {
    absl::StrAppend(&results_, ",\"version\":", current == nullptr ? 0 : current->version.value);
    if (current != nullptr && value) AppendBytesField(results_ += ',', "value", current->value.view());
    results_ += '}';
    return results_.size() > kMaxResultBytes ? WriteOutcome::Kind::kTooLong : WriteOutcome::Kind::kDone;
  }

  const Index at_;
  const StoreView& before_;
  Changes& changes_;
  std::string results_;
};

}  // namespace

WriteOutcome EvaluateTransaction(const Transaction& transaction, Index at, const StoreView& store, Effects& effects) {
  bool holds = true;
  for (const Transaction::Check& check : transaction.checks) {
    const VersionedValue* const found = store.find(check.key);
    holds = holds && (found == nullptr ? Index{} : found->version) == Index{check.version};
  }
  effects.took_else = !holds;
  TransactionRunner runner(at, store, effects.keys);
  for (const Step& step : holds ? transaction.then : transaction.otherwise) {
    const WriteOutcome::Kind kind = runner.ApplyStep(step);
    if (kind == WriteOutcome::Kind::kDone) continue;
    effects.keys.clear();  // a step failed, so the whole transaction has no effect
    return {.kind = kind, .version = {}, .value = step.key};
  }
  std::string json = absl::StrCat("{\"succeeded\":", holds ? "true" : "false", ",\"index\":", at.value,
                                  ",\"results\":[", runner.results(), "]}");
  return {.version = at, .value = std::move(json)};
}

WriteOutcome EvaluateWrite(Command& command, Index at, const StoreView& store, Effects& effects) {
  if (command.op == Command::Op::kTransaction) return EvaluateTransaction(command.transaction, at, store, effects);
  const VersionedValue* const current = store.find(command.key);
  WriteOutcome outcome = EvaluateCommand(command, current, store);
  if (outcome.kind != WriteOutcome::Kind::kDone) return outcome;
  outcome.version = at;
  if (command.op != Command::Op::kPut && command.op != Command::Op::kDelete) outcome.value = command.value;
  std::optional<VersionedValue>& value = effects.keys[std::move(command.key)];
  if (command.op != Command::Op::kDelete) value = Written(command, at, current, store);
  return outcome;
}

}  // namespace raftly
