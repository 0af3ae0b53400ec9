// Simulated time: one event queue for all threads, timers, links and disks of a cluster.
//
//   SimScheduler scheduler(seed);
//   scheduler.At(scheduler.now() + 5ms, kEnvironment, [&] { ... });
//   scheduler.RunUntil(Time(10s));
//
// Single-threaded. The same seed and the same calls give the same events, at the same times and in the same order.
// hash() summarizes them, so that two runs can be compared.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "raft/env/executor.h"
#include "raftly/sim/random.h"

namespace raftly {

class SimExecutor;

// Identifies the source of an event: a simulated thread, a network link, or kEnvironment for anything else.
using Actor = uint32_t;
inline constexpr Actor kEnvironment = 0;

class SimScheduler {
 public:
  explicit SimScheduler(uint64_t seed) : random_(seed) {}
  ~SimScheduler() { Close(); }
  SimScheduler(const SimScheduler&) = delete;
  SimScheduler& operator=(const SimScheduler&) = delete;

  // Simulated time since the start.
  Time now() const { return now_; }

  void At(Time time, Actor actor, Task task) { Add(time, actor, nullptr, std::move(task)); }
  // Schedules `task` to run on the executor `target` at `time`. A null task only wakes the executor, so that it
  // continues with its queued tasks.
  void Add(Time time, Actor actor, SimExecutor* target, Task&& task);

  // Runs all events up to and including `until`, and advances the time to `until`. Returns early if Stop is called.
  void RunUntil(Time until);
  // Makes RunUntil return after the current event. No further events run.
  void Stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }
  // Runs `action` once `events` events have finished; 1 means right after the current event. Each call replaces the
  // previous action. Pass 0 to cancel the previous action without scheduling a new one.
  void AfterEvents(uint64_t events, std::function<void()> action);
  // Discards all events and accepts no new ones. Call this before destroying objects that the tasks refer to.
  void Close();

  Random& random() { return random_; }
  uint64_t hash() const { return hash_; }
  uint64_t events() const { return events_; }
  void Mix(uint64_t value) { hash_ = (hash_ ^ value) * 0x9fb21c651e98df25 + (hash_ >> 29); }

 private:
  friend class SimExecutor;

  struct Event {
    Time time;
    Actor actor;
    uint32_t slot;
    SimExecutor* target;
  };

  void RunNext();

  Time now_{};
  Random random_;
  // Sorted so that the next event is the last element. Most new events are due soon, so an insertion moves few others,
  // and this is faster than a heap.
  std::vector<Event> queue_;
  std::vector<Task> slots_;  // the events' tasks, kept outside queue_ so that insertions do not move them
  std::vector<uint32_t> free_slots_;
  SimExecutor* running_ = nullptr;  // the executor of the current event, if it has one
  uint64_t events_ = 0;
  uint64_t hash_ = 0x51ab1e5eed;
  uint64_t countdown_ = 0;  // number of events until countdown_action_ runs; 0: never
  std::function<void()> countdown_action_;
  bool stopped_ = false;
  bool closed_ = false;
};

// The simulated delay before a task that was posted to another thread starts. It is usually between `low` and `high`,
// and occasionally as long as `spike`.
struct WakeupLatency {
  Duration low = std::chrono::microseconds(5);
  Duration high = std::chrono::microseconds(60);
  Duration spike = std::chrono::milliseconds(5);
  uint32_t spike_permille = 2;
};

// A simulated thread with a task queue. It can be paused, and it dies with its process.
class SimExecutor : public EventLoop {
 public:
  // The error of a node's clock: at simulated time v it shows offset + v + v * drift_ppm / 1,000,000.
  struct ClockError {
    Duration offset{};
    int64_t drift_ppm = 0;
  };
  // A function that returns how much simulated time a blocking task takes, such as a disk write. The executor waits
  // that long before it runs the task, so that the task's effects do not appear too early. Without such a function,
  // tasks take no time.
  using ServiceTime = std::function<Duration()>;

  SimExecutor(SimScheduler& scheduler, Actor actor, WakeupLatency wakeup_latency, ClockError clock,
              ServiceTime service_time = nullptr)
      : scheduler_(scheduler),
        actor_(actor),
        wakeup_latency_(wakeup_latency),
        clock_(clock),
        service_time_(std::move(service_time)) {}

  void Post(Task task) override;
  Time Now() const override { return Local(scheduler_.now()); }
  void PostAt(Time time, Task task) override;

  // Makes this executor's clock run fast or slow by `ppm` parts per million from now on, without a jump. Timers that
  // are already set are not affected. Returns the clock's new offset and drift.
  ClockError SetDrift(int64_t ppm) {
    const Time shown = Now();
    clock_.drift_ppm = ppm;
    clock_.offset += shown - Now();
    return clock_;
  }
  // Makes the running task take this much longer. Tasks that it posts from now on arrive afterwards. Does nothing
  // unless
  // a task of this executor calls it.
  void BlockFor(Duration time);
  bool blocked() const { return scheduler_.now() < blocked_until_; }

  void Pause() { paused_ = true; }
  void Resume();

  // Simulates the death of this executor's process. From now on, tasks run only through RunPendingTask(). Tasks and
  // timers that are not due yet are dropped. Tasks that are already due, or are passed to Post() later, stay queued.
  void Die() { dying_ = true; }
  // Runs the oldest queued task. Returns false if there is none. Used to finish the tasks of a dead process, so that
  // its objects can be destroyed.
  bool RunPendingTask();
  // Discards all pending tasks and all tasks that are posted later.
  void Discard();

 private:
  friend class SimScheduler;

  // The scheduler calls this when `task` is due. Runs the task or queues it. If `task` is null, runs the oldest queued
  // task instead.
  void Deliver(Task&& task);
  Task TakePendingTask();
  void WakeAt(Time time);
  Duration Latency();
  bool Waiting() const { return backlog_head_ < backlog_.size(); }
  Time Local(Time time) const;
  Time Virtual(Time local) const;

  SimScheduler& scheduler_;
  Actor actor_;
  WakeupLatency wakeup_latency_;
  ClockError clock_;
  ServiceTime service_time_;
  bool paused_ = false;
  bool dying_ = false;
  bool discarded_ = false;
  bool wake_posted_ = false;
  Time blocked_until_{};
  size_t postponed_ = 0;  // how many tasks the blocked task has posted; they come first in `backlog_`
  Time last_ready_{};     // when the latest posted task becomes due; later tasks must not run before this time
  std::vector<Task> backlog_;
  size_t backlog_head_ = 0;  // index of the first pending task in `backlog_`
};

}  // namespace raftly
