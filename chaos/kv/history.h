// The operations of clients on a versioned key-value map, with their responses. This history is the input of the
// linearizability checker.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raftly/time.h"
#include "server/kv/store/transaction.h"

namespace raftly {

struct Operation {
  enum class Kind { kPut, kDelete, kGet, kAppend, kAdd, kTransaction, kGrant, kKeepAlive, kRevoke };
  enum class Outcome {
    kOk,
    // The client got no response, or an error that leaves the outcome open: the write took effect at some time after
    // `invoked`, or never.
    kUnknown,
    kFailed,  // the operation certainly had no effect
    // The command was committed but changed nothing: its condition failed, its lease had ended, or an addition was
    // impossible because the value is not a number or the sum overflows.
    kRejected,
  };
  // The response to one step of a transaction: the key's state after that step.
  struct Result {
    std::string key;
    uint64_t version = 0;              // 0 if the key is absent
    std::optional<std::string> value;  // nullopt if the key is absent or the response has no value
  };

  uint64_t number = 0;  // unique id of an operation of the simulator's random clients; 0 for all other operations
  int client = 0;
  Kind kind = Kind::kGet;
  std::string key;
  // For a put, append or add, this is the operand. For a get, it is the value read, or nullopt if the key was absent.
  std::optional<std::string> value;
  Time invoked{};
  Time returned{};
  Outcome outcome = Outcome::kOk;

  // If set, the write succeeds only if the key has this version. Version 0 means that the key must be absent.
  std::optional<uint64_t> if_version = {};
  // The version (log index of a change) that the response reported, if any. For a successful write, this is the index
  // of that write. For a get or a rejected write, it is the index of the key's last change, or 0 if the key is absent.
  std::optional<uint64_t> version = {};
  std::optional<std::string> found = {};  // the key's value after an add or append, if the response has it

  std::shared_ptr<const Transaction> transaction = {};
  bool succeeded = false;  // true if this is a committed transaction whose conditions held
  std::vector<Result> results = {};

  // The lease that a keep-alive or a revocation names, or to which a put attaches its key; 0 if there is none. The id
  // of a lease is the version of its grant.
  uint64_t lease = 0;
  uint64_t ttl_ms = 0;         // for a grant, and for a put whose key expires
  bool no_such_lease = false;  // true if the operation was rejected because `lease` had ended
  // True if the client never learned the outcome, but the simulator knows that no attempt was committed.
  bool never_committed = false;
};

using History = std::vector<Operation>;

// The keys that clients attach to leases. They only put, get and delete these keys. Leases connect all of them, so the
// linearizability checker must check them together.
inline constexpr std::array<const char*, 3> kLeasedKeys = {"l0", "l1", "l2"};

// Whether the operation is a grant, a keep-alive or a revocation. Such an operation has no key.
bool IsLeaseRequest(const Operation& operation);

// Formats an operation, for example `client 2 get k1 -> "v7" [1.250000s, 1.262000s]`. The brackets contain the times of
// the request and the response.
std::string ToString(const Operation& operation);
// Formats a transaction, for example `if k@7: put k=v, add n+1; else get k`, where `k@7` means "k has version 7".
std::string ToString(const Transaction& transaction);

}  // namespace raftly
