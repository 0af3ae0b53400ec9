#include "chaos/kv/map_model.h"

#include <algorithm>
#include <charconv>

namespace raftly {
namespace {

using Kind = Operation::Kind;
using Step = Transaction::Step;
using Value = MapModel::Value;

constexpr Value kAbsent = 0;
// A placeholder for all values that no client ever read. Treating them as equal speeds up the linearizability check. A
// prefix of a value that was read counts as read too, because an append can turn "a" into "ab". The placeholder is
// never used for counters.
constexpr Value kUnreadable = 1;

std::optional<int64_t> ParseNumber(const std::string& text) {
  int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return !text.empty() && error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

}  // namespace

MapModel::MapModel(const std::vector<const Operation*>& operations) : texts_(2) {
  const auto facts = [this](const std::string& key) -> Facts& {
    const auto [key_index, is_new] = key_indexes_.try_emplace(key, facts_.size());
    if (is_new) facts_.emplace_back();
    return facts_[key_index->second];
  };
  const auto record_read = [](Facts& of, const std::optional<std::string>& value) {
    if (value) of.reads.insert(*value);
  };
  for (const Operation* operation : operations) {
    uses_versions_ = uses_versions_ || operation->version || operation->if_version || operation->transaction;
    if (IsLeaseRequest(*operation)) continue;
    if (operation->transaction) {
      for (const auto& check : operation->transaction->checks) facts(check.key);
      for (const auto* steps : {&operation->transaction->then, &operation->transaction->otherwise}) {
        for (const Step& step : *steps) facts(step.key).added_to |= step.op == Step::Op::kAdd;
      }
      for (const auto& result : operation->results) record_read(facts(result.key), result.value);
      continue;
    }
    Facts& of = facts(operation->key);
    of.added_to |= operation->kind == Kind::kAdd;
    if (operation->kind == Kind::kGet && operation->outcome == Operation::Outcome::kOk)
      record_read(of, operation->value);
    record_read(of, operation->found);
  }
}

// ---- Values and versions -------------------------------------------------------------------------------------------

Value MapModel::Intern(size_t key_index, const std::optional<std::string>& value) {
  if (!value) return kAbsent;
  const Facts& facts = facts_[key_index];
  if (!facts.added_to) {
    const auto read = facts.reads.lower_bound(*value);
    if (read == facts.reads.end() || !read->starts_with(*value)) return kUnreadable;
  }
  const auto [known, is_new] = interned_.try_emplace(*value, static_cast<Value>(texts_.size()));
  if (is_new) texts_.push_back(value);
  return known->second;
}

bool MapModel::Is(const Key& key, const std::optional<std::string>& value) const {
  return key.value != kUnreadable && texts_[key.value] == value;
}

// Returns the key's value plus `delta`, or nullopt if the value is not a number or the sum overflows.
std::optional<std::string> MapModel::Sum(const Key& key, int64_t delta) const {
  const auto number = key.value == kAbsent ? std::optional<int64_t>(0) : ParseNumber(texts_[key.value].value_or(""));
  int64_t sum = 0;
  if (!number || __builtin_add_overflow(*number, delta, &sum)) return std::nullopt;
  return std::to_string(sum);
}

Value MapModel::Appended(size_t key_index, const Key& key, const std::string& word) {
  return key.value == kUnreadable ? kUnreadable : Intern(key_index, texts_[key.value].value_or("") + word);
}

// Checks a key's version, as a client saw it, against the model. Returns false if the key cannot have that version now.
// If the model did not know the key's version yet, it adopts this one.
bool MapModel::ObserveVersion(Key& key, std::optional<uint64_t> version, State& state) const {
  if (!version) return true;
  if (key.version_known) return key.version == *version;
  if (*version <= key.version) return false;
  key.version_known = true;
  key.version = *version;
  state.last = std::max(state.last, *version);
  return true;
}

// Records a write's version as the latest one. Returns false if it is not higher than the previous version.
bool MapModel::AdvanceVersion(std::optional<uint64_t> version, State& state) const {
  if (!version) return true;
  if (*version <= state.last) return false;
  state.last = *version;
  return true;
}

void MapModel::Set(Key& key, Value value, std::optional<uint64_t> version, const State& state) const {
  const bool version_known = value == kAbsent || version || !uses_versions_;
  key = {value, version_known, value == kAbsent || !uses_versions_ ? 0 : state.last};
}

// ---- Leases --------------------------------------------------------------------------------------------------------

bool MapModel::HasEnded(uint64_t lease, const State& state) {
  return std::ranges::binary_search(state.ended_leases, lease);
}

void MapModel::EndLease(uint64_t lease, State& state) {
  if (lease == 0 || HasEnded(lease, state)) return;
  state.ended_leases.insert(std::ranges::lower_bound(state.ended_leases, lease), lease);
  for (Key& key : state.keys) {
    if (key.lease == lease) key = {};
  }
}

// Ends the leases and keys that must have expired before `operation`, because it found them or one of their keys gone.
void MapModel::ExpireLeasesFor(const Operation& operation, State& state) const {
  if (operation.no_such_lease) return EndLease(operation.lease, state);
  if (IsLeaseRequest(operation)) return;
  const bool reports_key = operation.kind == Kind::kGet || operation.outcome == Operation::Outcome::kRejected;
  const std::optional<uint64_t> version_found = reports_key ? operation.version : operation.if_version;
  if (version_found != 0u) return;
  Key& key = state.keys[IndexOf(operation.key)];
  if (key.expires) key = {};
  EndLease(key.lease, state);
}

// ---- Operations ----------------------------------------------------------------------------------------------------

bool MapModel::Happen(const Move& move, State& state) {
  const Operation& operation = *move.operation;
  if (operation.kind == Kind::kTransaction) return Transact(move, state);
  ExpireLeasesFor(operation, state);
  if (operation.outcome == Operation::Outcome::kRejected) return Rejected(operation, state);
  if (HasEnded(operation.lease, state)) return false;
  if (operation.kind == Kind::kRevoke) EndLease(operation.lease, state);
  if (IsLeaseRequest(operation)) return AdvanceVersion(move.own_version(), state);
  if (operation.kind != Kind::kGet) return Write(move, state);
  Key& key = state.keys[IndexOf(operation.key)];
  return Is(key, operation.value) && ObserveVersion(key, operation.version, state);
}

bool MapModel::Rejected(const Operation& operation, State& state) {
  if (operation.no_such_lease) return operation.lease != 0;
  if (IsLeaseRequest(operation)) return false;
  Key& key = state.keys[IndexOf(operation.key)];
  if (!ObserveVersion(key, operation.version, state)) return false;
  if (operation.if_version && (!key.version_known || key.version != *operation.if_version)) return true;
  return operation.kind == Kind::kAdd && !Sum(key, std::stoll(operation.value.value_or("0")));
}

bool MapModel::Write(const Move& move, State& state) {
  const Operation& operation = *move.operation;
  const std::optional<uint64_t> version = move.own_version();
  const size_t key_index = IndexOf(operation.key);
  Key& key = state.keys[key_index];
  if (!ObserveVersion(key, operation.if_version, state) || !AdvanceVersion(version, state)) return false;
  Value value = kAbsent;
  if (operation.kind == Kind::kPut) value = Intern(key_index, operation.value);
  if (operation.kind == Kind::kAppend) value = Appended(key_index, key, operation.value.value_or(""));
  if (operation.kind == Kind::kAdd) {
    const auto sum = Sum(key, std::stoll(operation.value.value_or("0")));
    if (!sum) return false;
    value = Intern(key_index, sum);
  }
  Set(key, value, version, state);
  key.lease = operation.lease;
  key.expires = operation.ttl_ms != 0;
  return !operation.found || Is(key, operation.found);
}

// ---- Transactions --------------------------------------------------------------------------------------------------

bool MapModel::Checks(const Transaction& transaction, bool hold, State& state) const {
  const auto& checks = transaction.checks;
  const auto key_of = [&](const auto& check) -> Key& { return state.keys[IndexOf(check.key)]; };
  if (hold) {
    return std::all_of(checks.begin(), checks.end(),
                       [&](const auto& check) { return ObserveVersion(key_of(check), check.version, state); });
  }
  return std::any_of(checks.begin(), checks.end(), [&](const auto& check) {
    return !key_of(check).version_known || key_of(check).version != check.version;
  });
}

MapModel::StepsResult MapModel::Run(const std::vector<Transaction::Step>& steps, const Move& move, State& state) {
  const Operation& operation = *move.operation;
  const std::optional<uint64_t> version = move.own_version();
  const bool acknowledged = operation.outcome == Operation::Outcome::kOk;
  if (acknowledged && operation.results.size() != steps.size()) return StepsResult::kDiffersFromResponse;
  for (size_t i = 0; i < steps.size(); ++i) {
    const Transaction::Step& step = steps[i];
    const size_t key_index = IndexOf(step.key);
    Key& key = state.keys[key_index];
    if (step.op == Step::Op::kDelete) Set(key, kAbsent, version, state);
    if (step.op == Step::Op::kPut) Set(key, Intern(key_index, step.value), version, state);
    if (step.op == Step::Op::kAppend) Set(key, Appended(key_index, key, step.value), version, state);
    if (step.op == Step::Op::kAdd) {
      const auto sum = Sum(key, step.delta);
      if (!sum) return StepsResult::kAdditionImpossible;
      Set(key, Intern(key_index, sum), version, state);
    }
    if (!acknowledged) continue;
    const Operation::Result& result = operation.results[i];
    const bool same = step.op == Step::Op::kPut || Is(key, result.value);
    if (!same || result.key != step.key || !ObserveVersion(key, result.version, state))
      return StepsResult::kDiffersFromResponse;
  }
  return StepsResult::kDone;
}

bool MapModel::Transact(const Move& move, State& state) {
  const Operation& operation = *move.operation;
  const Transaction& transaction = *operation.transaction;
  if (operation.outcome == Operation::Outcome::kRejected) {
    const auto cannot = [&](bool hold) {
      State then = state;
      return Checks(transaction, hold, then) &&
             Run(hold ? transaction.then : transaction.otherwise, move, then) == StepsResult::kAdditionImpossible;
    };
    return cannot(true) || cannot(false);
  }
  const bool hold = operation.outcome == Operation::Outcome::kOk ? operation.succeeded : !move.otherwise;
  if (!Checks(transaction, hold, state) || !AdvanceVersion(move.own_version(), state)) return false;
  return Run(hold ? transaction.then : transaction.otherwise, move, state) == StepsResult::kDone;
}

}  // namespace raftly
