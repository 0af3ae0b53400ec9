// Generates client operations that use the server's whole API: conditions on versions, transactions, additions and
// appends.
//
// It has its own random number generator, so using it does not affect the random numbers drawn elsewhere in a run.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "chaos/kv/history.h"
#include "raftly/sim/random.h"

namespace raftly {

class OperationGenerator {
 public:
  // How many of 1000 writes are of each kind.
  struct Shares {
    uint32_t condition_permille = 0;
    uint32_t transaction_permille = 0;
    uint32_t lease_permille = 0;   // of all operations, not only of writes; LeaseGenerator chooses these
    uint32_t expiry_permille = 0;  // likewise, for the keys that have a time to live
  };

  OperationGenerator(Shares shares, uint64_t seed) : shares_(shares), random_(seed) {}

  // Varies `operation` at random. It may get another key, and a write may become a conditional write, a transaction or
  // an append. If `adds` is true, a write may also become a numeric addition.
  // Written values are derived from `number`. Pass a different one in each call to keep them unique.
  void Change(Operation& operation, uint64_t number, bool adds);
  void Reseed(uint64_t seed) { random_ = Random(seed); }
  // Remembers the key versions in the operation's response. Later conditional writes use them as expected versions.
  void Learn(const Operation& operation);

 private:
  std::string SomeKey();
  uint64_t VersionOf(const std::string& key) const;
  Transaction::Step SomeStep(const std::string& word, bool adds);
  std::shared_ptr<const Transaction> SomeTransaction(uint64_t number, bool adds);

  const Shares shares_;
  Random random_;
  std::map<std::string, uint64_t> versions_;
};

}  // namespace raftly
