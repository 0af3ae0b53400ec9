// Generates the operations of one client that uses leases. The client grants a lease, keeps it alive, attaches keys to
// it, and finally revokes or abandons it. Now and then it still uses its previous lease.
//
// It has its own random number generator, so using it does not affect the random numbers drawn elsewhere in a run.
#pragma once

#include <cstdint>

#include "chaos/kv/history.h"
#include "raftly/sim/random.h"

namespace raftly {

class LeaseGenerator {
 public:
  explicit LeaseGenerator(uint64_t seed) : random_(seed) {}

  // In `permille` of 1000 calls, replaces the request in `operation` and returns true. A written value is derived from
  // `number`, so pass a different one in each call.
  bool MaybeReplace(Operation& operation, uint64_t number, uint32_t permille);
  // The same for requests that write a key with a time to live, or read it.
  bool MaybeUseExpiringKey(Operation& operation, uint64_t number, uint32_t permille);
  void Reseed(uint64_t seed) { random_ = Random(seed); }
  // Learns from a response that the client has a new lease, or that its lease has ended.
  void Learn(const Operation& operation);

 private:
  void ChooseKeyRequest(Operation& operation, uint64_t number);
  uint64_t SomeLease();
  void GiveUpLease();

  Random random_;
  uint64_t lease_ = 0;  // 0 if the client has no lease
  uint64_t previous_lease_ = 0;
};

}  // namespace raftly
