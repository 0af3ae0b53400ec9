#include "server/kv/store/command_text.h"

#include "absl/strings/str_cat.h"
#include "server/kv/store/transaction.h"

namespace raftly {

std::string ToString(const Command& command) {
  switch (command.op) {
    case Command::Op::kPut:
      return absl::StrCat("put ", command.key, "=", command.value);
    case Command::Op::kAdd:
      return absl::StrCat("add ", command.key, "+=", command.delta);
    case Command::Op::kAppend:
      return absl::StrCat("append ", command.key, "+=", command.value);
    case Command::Op::kClock:
      return absl::StrCat("clock +", command.tick.by_ms, " ms");
    case Command::Op::kGrant:
      return absl::StrCat("grant a lease of ", command.ttl_ms, " ms");
    case Command::Op::kKeepAlive:
      return absl::StrCat("keep lease ", command.lease.value, " alive");
    case Command::Op::kRevoke:
      return absl::StrCat("revoke lease ", command.lease.value);
    case Command::Op::kTransaction:
      return absl::StrCat("txn of ", command.transaction.then.size(), " or ", command.transaction.otherwise.size());
    case Command::Op::kDelete:
      return absl::StrCat("del ", command.key);
    case Command::Op::kNoOp:
      break;
  }
  return {};
}

}  // namespace raftly
