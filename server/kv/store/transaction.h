// Transactions: several reads and writes that are executed together or not at all, and can depend on conditions.
//
//   {"if":[{"key":K,"version":N}…],"then":[{"op":"put","key":K,"value":V}…],"else":[…]}
//
// If every key in `if` has the given version (0: no such key), the steps in `then` are executed, otherwise those in
// `else`. A step sees the changes of earlier steps. If one step fails, no step has any effect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/kv/store/lease.h"

namespace raftly {

class JsonObject;

// Maximum number of conditions in `if`, and of steps in each of `then` and `else`.
inline constexpr size_t kMaxSteps = 128;
inline constexpr size_t kMaxResultBytes = size_t{4} << 20;  // maximum total size of a transaction's results

struct Transaction {
  struct Check {
    std::string key;
    uint64_t version = 0;

    bool operator==(const Check&) const = default;
  };
  struct Step {
    enum class Op { kGet, kPut, kDelete, kAdd, kAppend };  // the log stores these numbers

    Op op = Op::kGet;
    std::string key;
    std::string value = {};  // for kPut: the new value; for kAppend: the bytes to append
    int64_t delta = 0;       // for kAdd: the number to add
    LeaseId lease = {};      // for kPut: the lease to attach the key to; 0: none
    uint64_t ttl_ms = 0;     // for kPut, and for kAdd if it creates the key: the time to live; 0: forever

    bool operator==(const Step&) const = default;
  };

  std::vector<Check> checks = {};
  std::vector<Step> then = {};
  std::vector<Step> otherwise = {};

  bool operator==(const Transaction&) const = default;
};

std::string_view ToString(Transaction::Step::Op op);
// Whether the transaction only reads, whichever branch it takes.
bool IsReadOnly(const Transaction& transaction);

// Reads the fields `if`, `then` and `else`. Reports errors to the object's document: InvalidArgument with the name of
// the invalid field, or OutOfRange if a string or list is too long.
Transaction ReadTransaction(const JsonObject& object);
// Read the optional fields "lease" and "ttl_ms" of a write, and return 0 if they are absent. A field that is 0 is an
// error, because a variable that was never set must not create a key that stays forever.
LeaseId ReadLease(const JsonObject& write);
uint64_t ReadTtl(const JsonObject& write);

}  // namespace raftly
