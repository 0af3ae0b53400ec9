// Chooses the operations of the simulator's random clients on the key-value map.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "chaos/kv/history.h"
#include "chaos/kv/lease_generator.h"
#include "chaos/kv/operation_generator.h"
#include "raftly/sim/application.h"

namespace raftly {

// The key of a counter that clients change only by adding to it.
inline constexpr char kCounterKey[] = "sum";

class KvWorkload {
 public:
  // `shares` applies to the clients that use the whole API (Profile::complex_clients).
  KvWorkload(const sim::Profile& profile, OperationGenerator::Shares shares);

  Operation Next(Random& random, const sim::Client& client);
  // Returns a new Idempotency-Key for the client's next operation, or an empty string if the client does not retry.
  std::string NextIdempotencyKey(int client);
  // Returns a value that no other write uses.
  std::string NextValue();
  void OnCompleted(const Operation& operation);
  // Lists the shares of appends, additions, conditions, transactions and operations with leases.
  std::string Describe() const;

 private:
  struct ClientState {
    OperationGenerator generator;
    LeaseGenerator leases;
    uint64_t operations = 0;
  };

  ClientState& StateOf(int client);
  void ChooseWrite(Random& random, Operation& operation);

  const sim::Profile profile_;
  const OperationGenerator::Shares shares_;
  // How many of 1000 puts become appends, and how many become additions to the counter. Appends and additions are not
  // idempotent, so they reveal a write that is applied twice.
  uint32_t append_permille_ = 0;
  uint32_t add_permille_ = 0;
  std::map<int, ClientState> clients_;
  uint64_t values_ = 0;
  int unknown_adds_ = 0;
};

}  // namespace raftly
