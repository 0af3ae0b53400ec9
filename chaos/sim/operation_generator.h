// Generates client operations that use the server's whole API: conditions on versions, transactions, additions and
// appends.
//
// It has its own random stream, so that it does not change the operations of the other clients.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "chaos/sim/history.h"
#include "chaos/sim/random.h"
#include "chaos/sim/settings.h"

namespace raftly {

class OperationGenerator {
 public:
  OperationGenerator(const Settings& settings, uint64_t seed) : settings_(settings), random_(seed) {}

  // Randomly turns a plain operation into a conditional write, transaction, append or addition. `number` becomes part
  // of the written value and must differ in each call. Creates no additions if `adds` is false.
  void Change(Operation& operation, uint64_t number, bool adds);
  // Remembers the versions in a response, for the conditions of later operations.
  void Learn(const Operation& operation);

 private:
  std::string SomeKey();
  uint64_t VersionOf(const std::string& key) const;
  Transaction::Step SomeStep(const std::string& word, bool adds);
  std::shared_ptr<const Transaction> SomeTransaction(uint64_t number, bool adds);

  const Settings& settings_;
  Random random_;
  std::map<std::string, uint64_t> versions_;
};

}  // namespace raftly
