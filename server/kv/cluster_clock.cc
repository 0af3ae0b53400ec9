#include "server/kv/cluster_clock.h"

#include <chrono>
#include <utility>

#include "raft/env/mutex.h"
#include "server/kv/command.h"

namespace raftly {
// The clock's data. A shared pointer owns it, because the timer may outlive the ClusterClock.
struct ClusterClock::State : std::enable_shared_from_this<State> {
  State(Consensus& node, const KvStore& kv_store, EventLoop& event_loop, std::function<uint64_t()> clock,
        IdempotencyTable::Limits table_limits, Duration period)
      : consensus(node),
        store(kv_store),
        loop(event_loop),
        wall_clock_ms(std::move(clock)),
        limits(table_limits),
        interval(period) {}

  void ScheduleTick() {
    loop.PostAt(loop.Now() + interval, [self = shared_from_this()] { self->Tick(); });
  }
  void Tick() {
    {
      MutexLock lock(mutex);
      if (stopped) return;
      // The leader writes its time to the Raft log, so that all nodes expire idempotency keys at the same log index. If
      // this proposal fails, the next Tick() tries again.
      if (store.idempotency_key_count() > 0 && consensus.status().role == Role::kLeader) {
        consensus.Propose(
            EncodeClock(wall_clock_ms(), limits), loop.Now() + interval, [](const auto&) {}, Batching::kImmediate,
            Effect::kShrinksState);
      }
    }
    ScheduleTick();
  }

  Consensus& consensus;
  const KvStore& store;
  EventLoop& loop;
  const std::function<uint64_t()> wall_clock_ms;
  const IdempotencyTable::Limits limits;
  const Duration interval;
  Mutex mutex;
  bool stopped ABSL_GUARDED_BY(mutex) = false;
};

ClusterClock::ClusterClock(Consensus& consensus, const KvStore& store, EventLoop& loop,
                           std::function<uint64_t()> wall_clock_ms, IdempotencyTable::Limits limits, Duration interval)
    : state_(std::make_shared<State>(consensus, store, loop, std::move(wall_clock_ms), limits, interval)) {}

ClusterClock::~ClusterClock() {
  MutexLock lock(state_->mutex);
  state_->stopped = true;
}

void ClusterClock::Start() { state_->ScheduleTick(); }

}  // namespace raftly
