#include "chaos/kv/kv_linearizability.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "chaos/kv/map_model.h"
#include "raftly/sim/random.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;
using Operations = std::vector<const Operation*>;

// The log index of each write of unknown outcome, if another operation's response revealed it.
using Versions = std::map<const Operation*, uint64_t>;

// Speeds up the search: drops each put or append whose outcome is unknown and whose value no client ever read.
// Drops nothing if a client could have noticed such a write indirectly, for example through a transaction or a lease.
void LeaveOutUnread(Operations& operations) {
  std::set<std::string> reads;
  std::set<char> append_first_chars;
  std::set<uint64_t> known{0};  // versions that successful operations reported; 0 stands for an absent key
  for (const Operation* operation : operations) {
    if (operation->outcome == Operation::Outcome::kOk && operation->version) known.insert(*operation->version);
  }
  for (const Operation* operation : operations) {
    if (operation->transaction || operation->kind == Kind::kAdd || operation->lease != 0 || operation->ttl_ms != 0)
      return;
    const bool rejected = operation->outcome == Operation::Outcome::kRejected;
    if (rejected && (!operation->version || !known.contains(*operation->version))) return;
    const auto& value = operation->kind == Kind::kGet ? operation->value : operation->found;
    if (value) reads.insert(*value);
    if (operation->kind == Kind::kAppend && !operation->value->empty())
      append_first_chars.insert(operation->value->front());
  }
  // A value consists of the text of a put and the texts of appends. Such a text can end only at the end of the value,
  // or before a character with which some append begins.
  const auto ends = [&](const std::string& read, size_t at) {
    return at == read.size() || append_first_chars.contains(read[at]);
  };
  const auto holds = [&](const std::string& read, const std::string& word, bool at_the_beginning) {
    if (at_the_beginning) return read.starts_with(word) && ends(read, word.size());
    for (size_t at = read.find(word); at != read.npos; at = read.find(word, at + 1)) {
      if (ends(read, at + word.size())) return true;
    }
    return false;
  };
  std::erase_if(operations, [&](const Operation* operation) {
    const bool puts = operation->kind == Kind::kPut;
    if (operation->outcome != Operation::Outcome::kUnknown || (!puts && operation->kind != Kind::kAppend)) return false;
    const std::string word = operation->value.value_or("");
    return std::none_of(reads.begin(), reads.end(), [&](const std::string& read) { return holds(read, word, puts); });
  });
}

// The value and version of a key that a response reported.
struct ReportedValue {
  std::string key;
  std::string value;
  uint64_t version;
  auto operator<=>(const ReportedValue&) const = default;
};

std::set<ReportedValue> ReportedValues(const Operations& operations) {
  std::set<ReportedValue> reported_values;
  for (const Operation* operation : operations) {
    const auto& value = operation->kind == Kind::kGet ? operation->value : operation->found;
    if (operation->outcome == Operation::Outcome::kOk && value && operation->version) {
      reported_values.insert({operation->key, *value, *operation->version});
    }
    for (const auto& result : operation->results) {
      if (result.value) reported_values.insert({result.key, *result.value, result.version});
    }
  }
  return reported_values;
}

// Whether `operation` could have written `reported`, a value that a client saw in a response.
bool MayHaveWritten(const Operation& operation, const ReportedValue& reported) {
  const auto made = [&](bool put, bool append, std::string_view word) {
    return (put && reported.value == word) || (append && reported.value.ends_with(word));
  };
  if (operation.transaction == nullptr) {
    const std::string_view value = operation.value ? *operation.value : std::string_view();
    return operation.key == reported.key &&
           (operation.kind == Kind::kAdd || made(operation.kind == Kind::kPut, operation.kind == Kind::kAppend, value));
  }
  using Op = Transaction::Step::Op;
  for (const auto* steps : {&operation.transaction->then, &operation.transaction->otherwise}) {
    for (const auto& step : *steps) {
      if (step.key != reported.key) continue;
      if (step.op == Op::kAdd || made(step.op == Op::kPut, step.op == Op::kAppend, step.value)) return true;
    }
  }
  return false;
}

// Infers the versions (log indexes) of writes of unknown outcome. Suppose that a client read "v7" at version 12, and
// only one write can have produced "v7". Then that write has version 12.
Versions SeenVersions(const Operations& operations) {
  Operations writes = operations;
  std::erase_if(writes, [](const Operation* operation) { return operation->kind == Kind::kGet; });
  Operations unknown = writes;
  std::erase_if(unknown, [](const Operation* write) { return write->outcome != Operation::Outcome::kUnknown; });
  Versions versions;
  for (const ReportedValue& reported : ReportedValues(operations)) {
    const auto may_have_written = [&](const Operation* write) { return MayHaveWritten(*write, reported); };
    const auto writer = std::ranges::find_if(unknown, may_have_written);
    if (writer != unknown.end() && std::ranges::count_if(writes, may_have_written) == 1)
      versions.emplace(*writer, reported.version);
  }
  return versions;
}

// The possible effects of a write of unknown outcome. Only transactions have an `else` branch.
enum Variant { kRuns, kRunsElseBranch, kHasNoEffect };

// One state of a MapModel, in the form that the search needs.
class MapState final : public sim::Model {
 public:
  MapState(const History& history, const History& initial) : history_(history), initial_(initial) {}

  std::vector<sim::Step> Plan(const std::vector<const sim::Operation*>& partition) override {
    Operations operations;
    for (const sim::Operation* operation : partition) {
      // No response depends on a lease request of unknown outcome: nobody uses a lease without knowing its id, and the
      // model lets a lease end at any moment anyway.
      const bool is_invisible =
          IsLeaseRequest(Details(*operation)) && Details(*operation).outcome == Operation::Outcome::kUnknown;
      if (!is_invisible && operation->index != Index{0}) operations.push_back(&Details(*operation));
    }
    const Operations initial = InitialPutsFor(operations);
    operations.insert(operations.end(), initial.begin(), initial.end());
    LeaveOutUnread(operations);
    const Versions seen = SeenVersions(operations);
    model_ = std::make_shared<MapModel>(operations);
    state_ = model_->Empty();
    for (const Operation* put : initial) {
      model_->Happen({.operation = put}, state_);
      state_.last = 0;  // The puts are not sorted by version.
    }

    std::vector<sim::Step> steps;
    const std::set<const Operation*> kept(operations.begin(), operations.end());
    for (const sim::Operation* operation : partition) {
      const Operation& details = Details(*operation);
      if (!kept.contains(&details)) continue;
      sim::Step step{operation, details.kind == Kind::kGet || details.outcome == Operation::Outcome::kRejected};
      if (const auto version = seen.find(&details); version != seen.end()) step.index = Index{version->second};
      if (!step.read_only && details.version) step.index = Index{*details.version};
      // A write has its place at its first attempt in the log, because the store replays or refuses the later ones. Its
      // condition may have failed, though.
      const bool placed_by_log = !step.index && !operation->attempts.empty();
      if (placed_by_log) step.index = operation->attempts.front();
      steps.push_back(step);
      step.variant = kRunsElseBranch;
      if (details.kind == Kind::kTransaction && details.outcome == Operation::Outcome::kUnknown) steps.push_back(step);
      step.variant = kHasNoEffect;
      if (placed_by_log) steps.push_back(step);
    }
    return steps;
  }

  bool Take(const sim::Step& step) override {
    if (step.variant == kHasNoEffect) return MayHaveNoEffect(*step.operation);
    // A write of unknown outcome can take effect only between its first and its last attempt in the log.
    if (const std::vector<Index>& attempts = step.operation->attempts; !attempts.empty()) {
      if (attempts.back().value <= state_.last) return false;
      state_.last = std::max(state_.last, attempts.front().value - 1);
    }
    MapModel::Move move{.operation = &Details(*step.operation), .otherwise = step.variant == kRunsElseBranch};
    if (step.index) move.version = step.index->value;
    return model_->Happen(move, state_);
  }
  std::unique_ptr<sim::Model> Clone() const override { return std::make_unique<MapState>(*this); }
  bool Equals(const sim::Model& other) const override { return state_ == static_cast<const MapState&>(other).state_; }
  uint64_t Hash() const override {
    uint64_t hash = state_.last;
    for (const uint64_t lease : state_.ended_leases) hash = Mix64(hash ^ lease);
    for (const auto& key : state_.keys)
      hash = Mix64(hash ^ key.value ^ (key.version << 20) ^ (key.version_known ? 1 : 0) << 19);
    return hash;
  }

 private:
  const Operation& Details(const sim::Operation& operation) const { return history_[operation.number - 1]; }
  // Whether the store could refuse this write now. It can always refuse a retry whose record it may have dropped, and a
  // lease or a key may expire at any moment.
  bool MayHaveNoEffect(const sim::Operation& write) const {
    Operation rejected = Details(write);
    const auto may_vanish = [](const MapModel::Key& key) { return key.lease != 0 || key.expires; };
    if (write.request.retry || rejected.lease != 0 || std::ranges::any_of(state_.keys, may_vanish)) return true;
    rejected.outcome = Operation::Outcome::kRejected;
    MapModel::State unchanged = state_;
    return model_->Happen({.operation = &rejected}, unchanged);
  }
  Operations InitialPutsFor(const Operations& operations) const {
    Operations puts;
    for (const Operation& put : initial_) {
      const auto uses_key = [&](const Operation* other) { return std::ranges::count(KeysOf(*other), put.key) > 0; };
      if (std::ranges::any_of(operations, uses_key)) puts.push_back(&put);
    }
    return puts;
  }

  const History& history_;
  const History& initial_;
  std::shared_ptr<MapModel> model_;
  MapModel::State state_;
};

sim::Operation::Outcome GenericOutcomeOf(const Operation& operation) {
  // A transaction without keys cannot affect any other operation.
  if (operation.outcome == Operation::Outcome::kFailed || operation.never_committed || KeysOf(operation).empty())
    return sim::Operation::Outcome::kFailed;
  return operation.outcome == Operation::Outcome::kUnknown ? sim::Operation::Outcome::kUnknown
                                                           : sim::Operation::Outcome::kOk;
}

}  // namespace

std::vector<std::string> KeysOf(const Operation& operation) {
  if (IsLeaseRequest(operation) || operation.lease != 0) return {kLeasedKeys.begin(), kLeasedKeys.end()};
  if (operation.transaction == nullptr) return {operation.key};
  std::set<std::string> keys;
  for (const auto& check : operation.transaction->checks) keys.insert(check.key);
  for (const auto* steps : {&operation.transaction->then, &operation.transaction->otherwise}) {
    for (const auto& step : *steps) keys.insert(step.key);
  }
  return {keys.begin(), keys.end()};
}

std::unique_ptr<sim::Model> NewMapModel(const History& history, const History& initial) {
  return std::make_unique<MapState>(history, initial);
}

LinearizabilityVerdict CheckLinearizable(const History& history, uint64_t steps_per_part) {
  sim::History generic;
  for (const Operation& operation : history) {
    generic.push_back({.number = generic.size() + 1,
                       .request = {.command = {}, .is_read = operation.kind == Kind::kGet},
                       .outcome = GenericOutcomeOf(operation),
                       .invoked = operation.invoked,
                       .returned = operation.returned});
  }
  const History no_keys;
  const Specification map{
      .new_model = [&] { return NewMapModel(history, no_keys); },
      .keys_of = [&](const sim::Operation& operation) { return KeysOf(history[operation.number - 1]); },
      .describe = [&](const sim::Operation& operation) { return ToString(history[operation.number - 1]); }};
  return CheckLinearizable(map, generic, steps_per_part);
}

}  // namespace raftly
