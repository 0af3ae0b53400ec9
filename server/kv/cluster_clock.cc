#include "server/kv/cluster_clock.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/mutex.h"
#include "server/kv/store/command.h"

namespace raftly {

class ClusterClock::Timer : public std::enable_shared_from_this<Timer> {
 public:
  Timer(Consensus& consensus, const KvStore& store, EventLoop& loop, IdempotencyLimits limits, TickIntervals intervals)
      : consensus_(consensus), store_(store), loop_(loop), limits_(limits), intervals_(intervals) {}

  void PollAfter(Duration delay) {
    loop_.PostAt(loop_.Now() + delay, [self = shared_from_this()] { self->Poll(); });
  }
  void Stop() {
    MutexLock lock(mutex_);
    stopped_ = true;
  }

 private:
  static constexpr Duration kProposalTimeout = std::chrono::seconds(5);

  // The time that has passed since this leader first saw the replicated clock at `from_ms`.
  struct Measurement {
    uint64_t from_ms = 0;
    Time last_poll;
    Duration elapsed = {};
  };

  void Poll() {
    MutexLock lock(mutex_);
    if (stopped_) return;
    const KvStats stats = store_.stats();
    const Duration elapsed = Measure(stats.clock_ms);
    const bool busy = stats.leases > 0 || stats.expiring_keys > 0 || stats.idempotency_records > limits_.keys;
    const bool due = busy ? elapsed >= intervals_.busy : stats.idempotency_records > 0 && elapsed >= intervals_.idle;
    if (!due) {
      // This tick adds no time, so the measurement need not pause, and the deletions delay no lease.
      if (measurement_ && stats.has_overdue_keys) return ProposeTick(stats.clock_ms, {}, intervals_.overdue);
      if (measurement_ && !busy && stats.idempotency_records == 0) measurement_->elapsed = {};
      return PollAfter(busy ? intervals_.busy - elapsed : intervals_.busy);
    }
    // Pause the time measurement until the clock update below is applied or fails, so that no lease expires early.
    // Example: the update takes 2 s to enter the log, and a lease renewal enters just before it. Without the pause, the
    // next update would count those 2 s against the lease, although they passed before the renewal.
    measurement_.reset();
    ProposeTick(stats.clock_ms, elapsed, /*then_wait=*/{});
  }

  void ProposeTick(uint64_t from_ms, Duration by, Duration then_wait) {
    const auto by_ms = static_cast<uint64_t>(by / std::chrono::milliseconds(1));
    consensus_.Propose(
        EncodeCommand({.op = Command::Op::kClock, .tick = {from_ms, by_ms, limits_}}), loop_.Now() + kProposalTimeout,
        [self = shared_from_this(), then_wait](const auto&) { self->PollAfter(then_wait); }, Batching::kImmediate,
        Effect::kShrinksState, /*features=*/0);
  }

  // Returns how much time to add to the cluster's replicated clock, which now shows `clock_ms`. The measurement starts
  // when this node first sees that value. Only time in which this node serves clients as the leader counts.
  Duration Measure(uint64_t clock_ms) {
    const NodeStatus status = consensus_.status();
    if (status.role == Role::kLeader && status.term != term_) {
      term_ = status.term;
      entry_of_term_ = status.last_index;
      measurement_.reset();
    }
    // Full disks reject keep-alives. If that has happened since the previous call, however briefly, start again.
    // Clients then have a whole interval to retry before the clock moves.
    if (std::exchange(space_since_, status.leads_with_space_since) != status.leads_with_space_since)
      measurement_.reset();
    // A new leader can serve clients only after it has applied an entry of its own term.
    if (status.role != Role::kLeader || status.last_applied < entry_of_term_ || space_since_ == kNever) {
      measurement_.reset();
      return {};
    }
    const Time now = loop_.Now();
    if (!measurement_ || measurement_->from_ms != clock_ms) measurement_ = Measurement{clock_ms, now};
    // Add the time since the previous call, but cap it. A long gap means that this process was suspended. Such a gap
    // must not make leases expire, because clients had no chance to renew them.
    measurement_->elapsed += std::min(now - std::exchange(measurement_->last_poll, now), intervals_.busy * 3 / 2);
    return measurement_->elapsed;
  }

  Consensus& consensus_;
  const KvStore& store_;
  EventLoop& loop_;
  const IdempotencyLimits limits_;
  const TickIntervals intervals_;
  Term term_;            // the last term in which this node was the leader
  Index entry_of_term_;  // index of an entry of `term_`; the leader measures no time until it has applied this entry
  Time space_since_;     // NodeStatus::leads_with_space_since, as last seen
  std::optional<Measurement> measurement_;
  Mutex mutex_;
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
};

ClusterClock::ClusterClock(Consensus& consensus, const KvStore& store, EventLoop& loop, IdempotencyLimits limits,
                           TickIntervals intervals)
    : timer_(std::make_shared<Timer>(consensus, store, loop, limits, intervals)) {}

ClusterClock::~ClusterClock() { timer_->Stop(); }

void ClusterClock::Start() { timer_->PollAfter({}); }

}  // namespace raftly
