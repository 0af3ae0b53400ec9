// Advances the replicated clock by which idempotency keys expire. While this node is the leader and any idempotency
// keys are stored, it periodically proposes a log entry with the current time.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "raft/env/executor.h"
#include "server/kv/consensus.h"
#include "server/kv/kv_store.h"

namespace raftly {

class ClusterClock {
 public:
  // How often the leader writes a timestamp to the Raft log. Idempotency keys expire by these timestamps, and so up to
  // two intervals late.
  static constexpr Duration kDefaultInterval = std::chrono::seconds(30);

  // All references must outlive the clock. `wall_clock_ms` returns the milliseconds since 1970.
  ClusterClock(Consensus& consensus, const KvStore& store, EventLoop& loop, std::function<uint64_t()> wall_clock_ms,
               IdempotencyTable::Limits limits, Duration interval = kDefaultInterval);
  ~ClusterClock();

  void Start();

 private:
  struct State;
  const std::shared_ptr<State> state_;
};

}  // namespace raftly
