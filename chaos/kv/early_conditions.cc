#include "chaos/kv/early_conditions.h"

#include <algorithm>
#include <utility>

#include "chaos/kv/requests.h"
#include "server/kv/store/command.h"

namespace raftly {
namespace {

uint64_t VersionOf(const KvMachine& machine, const std::string& key) {
  const auto found = machine.Find(key);
  return found ? found->version.value : 0;
}

std::string Unconditional(const Command& command) {
  switch (command.op) {
    case Command::Op::kPut:
      return WithLease(PutCommand(command.key, command.value), command.lease);
    case Command::Op::kAppend:
      return AppendCommand(command.key, command.value);
    case Command::Op::kAdd:
      return EncodeAdd(command.key, command.delta);
    default:
      return EncodeDelete(command.key);
  }
}

}  // namespace

std::variant<std::string, WriteOutcome> DecideNow(const std::string& command, const KvMachine& machine) {
  const Command requested = DecodeCommand(command);
  std::string decided;
  if (requested.transaction) {
    const auto& checks = requested.transaction->checks;
    const bool hold = std::all_of(checks.begin(), checks.end(), [&](const Transaction::Check& check) {
      return VersionOf(machine, check.key) == check.version;
    });
    // The conditions were evaluated above. Rebuild the transaction so that this result is final: if they were true, it
    // gets no conditions. Otherwise it gets a condition that always fails.
    Transaction transaction{.then = requested.transaction->then, .otherwise = requested.transaction->otherwise};
    if (!hold) transaction.checks = {{.key = "none", .version = UINT32_MAX}};
    decided = EncodeTransaction(transaction).value_or("");
  } else if (requested.if_version) {
    const uint64_t version = VersionOf(machine, requested.key);
    if (!requested.if_version.Holds(version))
      return WriteOutcome{WriteOutcome::Kind::kPreconditionFailed, Index{version}};
    decided = Unconditional(requested);
  } else {
    return command;
  }
  if (requested.idempotency_key.empty()) return decided;
  return WithIdempotencyKey(std::move(decided), requested.idempotency_key, requested.idempotency_index);
}

}  // namespace raftly
