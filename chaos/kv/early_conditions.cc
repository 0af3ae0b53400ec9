#include "chaos/kv/early_conditions.h"

#include <algorithm>

#include "chaos/kv/requests.h"
#include "server/kv/store/command.h"

namespace raftly {
namespace {

uint64_t VersionOf(const KvMachine& machine, const std::string& key) {
  const auto found = machine.Find(key);
  return found ? found->version.value : 0;
}

}  // namespace

std::variant<std::string, WriteOutcome> DecideNow(const std::string& command, const KvMachine& machine) {
  Command decided = DecodeCommand(command);
  if (decided.op == Command::Op::kTransaction) {
    auto& checks = decided.transaction.checks;
    const bool hold = std::all_of(checks.begin(), checks.end(), [&](const Transaction::Check& check) {
      return VersionOf(machine, check.key) == check.version;
    });
    // The conditions were evaluated above. Change the transaction so that this result is final: if they were true, it
    // gets no conditions. Otherwise it gets a condition that always fails.
    checks.clear();
    if (!hold) checks.push_back({.key = "none", .version = UINT32_MAX});
  } else if (decided.if_version) {
    const uint64_t version = VersionOf(machine, decided.key);
    if (!decided.if_version.Holds(version))
      return WriteOutcome{WriteOutcome::Kind::kPreconditionFailed, Index{version}};
    decided.if_version = {};
  } else {
    return command;
  }
  return EncodeCommand(decided);
}

}  // namespace raftly
