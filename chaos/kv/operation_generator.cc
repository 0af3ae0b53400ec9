#include "chaos/kv/operation_generator.h"

#include <array>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;
using Step = Transaction::Step;

// Transactions use only these three keys. Keys that share a transaction must be checked for linearizability together,
// which is too slow for many keys. "g2" also serves as a counter.
const std::array<std::string, 3> kGroup = {"g0", "g1", "g2"};

}  // namespace

std::string OperationGenerator::SomeKey() { return kGroup[random_.Below(kGroup.size())]; }

uint64_t OperationGenerator::VersionOf(const std::string& key) const {
  const auto known = versions_.find(key);
  return known == versions_.end() ? 0 : known->second;
}

void OperationGenerator::Change(Operation& operation, uint64_t number, bool adds) {
  // Leave increments (kAdd) unchanged. A later check expects their key to hold the sum of all increments.
  if (operation.kind == Kind::kAdd) return;
  if (random_.Chance(500)) operation.key = SomeKey();
  const uint64_t dice = random_.Below(1000);
  if (operation.kind == Kind::kGet) return;
  const std::string word = absl::StrCat("v", number);
  if (dice < shares_.transaction_permille) {
    operation.kind = Kind::kTransaction;
    operation.key.clear();
    operation.value.reset();
    operation.transaction = SomeTransaction(number, adds);
  } else if (dice < shares_.transaction_permille + shares_.condition_permille) {
    operation.kind = random_.Chance(250) ? Kind::kDelete : Kind::kPut;
    operation.value.reset();
    if (operation.kind == Kind::kPut) operation.value = word;
    operation.if_version = random_.Chance(200) ? 0 : VersionOf(operation.key);
  } else if (random_.Chance(500) && operation.key != kGroup.back()) {
    operation.kind = Kind::kAppend;
    operation.value = absl::StrCat(",", word);
  } else if (adds) {
    operation.kind = Kind::kAdd;
    operation.key = random_.Chance(500) ? "sum" : kGroup.back();
    operation.value = absl::StrCat(number);
  }
}

Step OperationGenerator::SomeStep(const std::string& word, bool adds) {
  Step step{.op = static_cast<Step::Op>(random_.Below(5)), .key = SomeKey()};
  if (step.op == Step::Op::kAdd && !adds) step.op = Step::Op::kGet;
  if (step.op == Step::Op::kAdd) step.key = kGroup.back();
  if (step.op == Step::Op::kAdd) step.delta = random_.Between(int64_t{-9}, int64_t{9});
  if (step.op == Step::Op::kAppend) step.value = absl::StrCat(",", word);
  if (step.op == Step::Op::kPut) step.value = step.key == kGroup.back() ? word.substr(1) : word;
  return step;
}

std::shared_ptr<const Transaction> OperationGenerator::SomeTransaction(uint64_t number, bool adds) {
  auto transaction = std::make_shared<Transaction>();
  const std::string other = SomeKey();
  for (const std::string& key : kGroup) {
    if (key != other || random_.Chance(300)) transaction->checks.push_back({key, VersionOf(key)});
    if (random_.Chance(700)) transaction->otherwise.push_back({.op = Step::Op::kGet, .key = key});
  }
  if (random_.Chance(300)) transaction->otherwise.push_back(SomeStep(absl::StrCat("v", number, "e"), false));
  const uint64_t steps = 1 + random_.Below(3);
  for (uint64_t i = 0; i < steps; ++i) transaction->then.push_back(SomeStep(absl::StrCat("v", number, "t", i), adds));
  return transaction;
}

void OperationGenerator::Learn(const Operation& operation) {
  if (operation.outcome != Operation::Outcome::kOk && operation.outcome != Operation::Outcome::kRejected) return;
  for (const auto& result : operation.results) versions_[result.key] = result.version;
  if (operation.transaction || !operation.version) return;
  const bool gone = operation.kind == Kind::kDelete && operation.outcome == Operation::Outcome::kOk;
  versions_[operation.key] = gone ? 0 : *operation.version;
}

}  // namespace raftly
