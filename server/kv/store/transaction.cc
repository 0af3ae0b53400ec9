#include "server/kv/store/transaction.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "server/kv/store/command.h"

namespace raftly {
namespace {

using Step = Transaction::Step;
using Op = Step::Op;

constexpr std::array<std::string_view, 5> kNames = {"get", "put", "delete", "add", "append"};

Step ReadStep(const JsonObject& object) {
  const auto op = std::find(kNames.begin(), kNames.end(), object.Get<std::string_view>("op"));
  if (op == kNames.end()) {
    // Without a valid operation, the fields of every operation count as known.
    for (const char* field : {"key", "value", "value_base64", "by", "lease", "ttl_ms"}) object.Has(field);
    object.Fail("op", "must be get, put, delete, add or append");
    return {};
  }
  Step step{.op = static_cast<Op>(op - kNames.begin()), .key = object.Get<std::string>("key")};
  if (step.op == Op::kPut || step.op == Op::kAppend) step.value = GetBytes(object, "value");
  if (step.op == Op::kAdd) step.delta = object.Get<int64_t>("by");
  if (step.op == Op::kPut) step.lease = ReadLease(object);
  if (step.op == Op::kPut || step.op == Op::kAdd) step.ttl_ms = ReadTtl(object);
  object.Fail("key", CheckKey(step.key));
  object.Fail("value", CheckValue(step.value));
  return step;
}

Transaction::Check ReadCheck(const JsonObject& object) {
  Transaction::Check check{.key = object.Get<std::string>("key"), .version = object.Get<uint64_t>("version")};
  object.Fail("key", CheckKey(check.key));
  return check;
}

template <class Item>
std::vector<Item> ReadEach(const JsonObject& object, std::string_view name, Item (*read)(const JsonObject&)) {
  const auto list = object.Get<std::vector<JsonObject>>(name, {});
  std::vector<Item> items;
  if (list.size() <= kMaxSteps) {
    for (const JsonObject& item : list) items.push_back(read(item));
  } else {
    object.Fail(name, absl::OutOfRangeError(absl::StrCat(list.size(), " items, limit ", kMaxSteps)));
  }
  return items;
}

}  // namespace

std::string_view ToString(Op op) { return kNames[static_cast<size_t>(op)]; }

bool IsReadOnly(const Transaction& transaction) {
  const auto only_reads = [](const std::vector<Step>& steps) {
    return std::all_of(steps.begin(), steps.end(), [](const Step& step) { return step.op == Op::kGet; });
  };
  return only_reads(transaction.then) && only_reads(transaction.otherwise);
}

Transaction ReadTransaction(const JsonObject& object) {
  if (!object.Has("then") && !object.Has("else")) object.Fail("", "needs one of the fields \"then\" and \"else\"");
  return {.checks = ReadEach(object, "if", ReadCheck),
          .then = ReadEach(object, "then", ReadStep),
          .otherwise = ReadEach(object, "else", ReadStep)};
}

LeaseId ReadLease(const JsonObject& write) {
  const LeaseId lease{write.Get<uint64_t>("lease", 0)};
  if (!lease && write.Has("lease")) write.Fail("lease", "must be the id of a lease");
  return lease;
}

uint64_t ReadTtl(const JsonObject& write) {
  return write.Has("ttl_ms") ? write.GetInRange<uint64_t>("ttl_ms", kMinTtlMs, kMaxTtlMs) : 0;
}

}  // namespace raftly
