#include "chaos/kv/exactly_once_checker.h"

#include "absl/strings/str_cat.h"
#include "raftly/sim/random.h"
#include "server/kv/store/command.h"

namespace raftly {

void ExactlyOnceChecker::OnApplied(const Entry& entry, const KvMachine& machine) {
  if (entry.index.value != command_hashes_.size() + 1) return;  // already checked when another node applied this entry
  command_hashes_.push_back(HashOf(entry.data.view()));
  if (entry.type != EntryType::kNormal) return;
  const Command command = DecodeCommand(entry.data.view());
  // Skip keep-alives and read-only transactions: unlike writes, they may be executed again when a client retries them.
  if (command.op == Command::Op::kKeepAlive ||
      (command.op == Command::Op::kTransaction && IsReadOnly(command.transaction)))
    return;
  // A refused attempt must have no effect, so it adds nothing to the sums.
  if (machine.refused_last_command()) return;
  if (!command.idempotency_key.empty()) first_index_by_hash_.try_emplace(command_hashes_.back(), entry.index);
  const bool is_duplicate =
      !command.idempotency_key.empty() && !seen_idempotency_keys_.insert(command.idempotency_key).second;
  Count(command, is_duplicate, entry.index, machine);
}

void ExactlyOnceChecker::Count(const Command& command, bool is_duplicate, Index at, const KvMachine& machine) {
  if (command.op == Command::Op::kTransaction) {
    for (const auto* steps : {&command.transaction.then, &command.transaction.otherwise}) {
      for (const auto& step : *steps) sums_[step.key].only_added_to = false;
    }
    return;
  }
  if (command.op == Command::Op::kNoOp || command.op == Command::Op::kClock) return;
  Sum& sum = sums_[command.key];
  sum.only_added_to = sum.only_added_to && command.op == Command::Op::kAdd && !command.if_version &&
                      (is_duplicate || !__builtin_add_overflow(sum.value, command.delta, &sum.value));
  if (!sum.only_added_to) return;
  const std::string value = machine.Get(command.key).value_or("nothing");
  if (value == std::to_string(sum.value)) return;
  report_violation_({.kind = is_duplicate ? Violation::kAdditionRepeated : Violation::kSumDiffers,
                     .index = at,
                     .key = command.key,
                     .actual = value,
                     .expected = absl::StrCat(sum.value),
                     .detail = command.idempotency_key});
}

void ExactlyOnceChecker::OnResponse(const std::string& command, const WriteOutcome& outcome) {
  if (outcome.kind == WriteOutcome::Kind::kIdempotencyKeyReused) {
    return report_violation_({.kind = Violation::kIdempotencyKeyMistaken, .command = command});
  }
  if (outcome.kind != WriteOutcome::Kind::kDone) return;
  const uint64_t version = outcome.version.value;
  const uint64_t hash = HashOf(command);
  if (version == 0 || version > command_hashes_.size() || command_hashes_[version - 1] != hash) {
    return report_violation_({.kind = Violation::kWrongVersion, .index = outcome.version, .command = command});
  }
  const auto first = first_index_by_hash_.find(hash);
  if (first == first_index_by_hash_.end() || first->second == outcome.version) return;
  report_violation_(
      {.kind = Violation::kWriteRepeated, .index = outcome.version, .other_index = first->second, .command = command});
}

void ExactlyOnceChecker::CheckCounter(const History& history, const std::string& key, const std::string& value) {
  int64_t acknowledged = sums_[key].restored, requested = acknowledged;
  for (const Operation& operation : history) {
    if (operation.kind != Operation::Kind::kAdd || operation.key != key) continue;
    const int64_t delta = std::stoll(*operation.value);
    if (operation.outcome == Operation::Outcome::kOk) acknowledged += delta;
    if (operation.outcome != Operation::Outcome::kFailed) requested += delta;
  }
  const int64_t sum = std::stoll(value);
  if (acknowledged <= sum && sum <= requested) return;
  report_violation_({.kind = Violation::kFinalSumDiffers,
                     .key = key,
                     .actual = value,
                     .expected = absl::StrCat(acknowledged),
                     .detail = absl::StrCat(requested)});
}

void ExactlyOnceChecker::OnRestored(const KvMachine& machine, Index index) {
  command_hashes_ = {};
  command_hashes_.SetOffset(index.value - 1);
  command_hashes_.push_back(0);
  for (auto& [key, sum] : sums_) {
    if (sum.only_added_to) sum.value = sum.restored = std::stoll(machine.Get(key).value_or("0"));
  }
}

}  // namespace raftly
