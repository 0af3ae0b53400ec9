#include "chaos/env/sim_scheduler.h"

#include <algorithm>
#include <utility>

#include "raftly/advanced/check.h"

namespace raftly {

void SimScheduler::Add(Time time, Actor actor, SimExecutor* target, Task&& task) {
  if (closed_ || time == kNever) return;
  uint32_t slot;
  if (free_slots_.empty()) {
    slot = static_cast<uint32_t>(slots_.size());
    slots_.push_back(std::move(task));
  } else {
    slot = free_slots_.back();
    free_slots_.pop_back();
    slots_[slot] = std::move(task);
  }
  time = std::max(time, now_);
  // Events at the same time run in the order in which they were added.
  const auto place = std::ranges::partition_point(queue_, [time](const Event& other) { return other.time > time; });
  queue_.insert(place, {time, actor, slot, target});
}

void SimScheduler::RunNext() {
  const Event event = queue_.back();
  queue_.pop_back();
  RAFTLY_CHECK(event.time >= now_, "simulated time must not go back");
  now_ = event.time;
  ++events_;
  Mix(static_cast<uint64_t>(now_.time_since_epoch().count()) ^ (uint64_t{event.actor} << 48));
  {
    Task task = std::move(slots_[event.slot]);
    slots_[event.slot] = nullptr;
    free_slots_.push_back(event.slot);
    if (event.target != nullptr) {
      running_ = event.target;
      event.target->Deliver(std::move(task));
      running_ = nullptr;
    } else {
      task();
    }
  }
  if (countdown_ > 0 && --countdown_ == 0) std::exchange(countdown_action_, nullptr)();
}

void SimScheduler::RunUntil(Time until) {
  while (!stopped_ && !queue_.empty() && queue_.back().time <= until) RunNext();
  if (!stopped_) now_ = std::max(now_, until);
}

void SimScheduler::AfterEvents(uint64_t events, std::function<void()> action) {
  countdown_ = events;
  countdown_action_ = std::move(action);
}

void SimScheduler::Close() {
  // Set this first: the tasks destroyed below may post new tasks from their destructors, and those must be ignored.
  closed_ = true;
  countdown_ = 0;
  countdown_action_ = nullptr;
  queue_.clear();
  std::vector<Task> slots = std::move(slots_);
  slots_.clear();
  slots.clear();
}

Duration SimExecutor::Latency() {
  Random& random = scheduler_.random();
  if (random.Chance(wakeup_latency_.spike_permille)) return random.Between(wakeup_latency_.high, wakeup_latency_.spike);
  return random.Between(wakeup_latency_.low, wakeup_latency_.high);
}

void SimExecutor::Post(Task task) {
  if (discarded_) return;
  if (dying_) {
    backlog_.push_back(std::move(task));
    return;
  }
  if (SimExecutor* caller = scheduler_.running_; caller != nullptr && caller->blocked()) {
    const auto place =
        caller->backlog_.begin() + static_cast<std::ptrdiff_t>(caller->backlog_head_ + caller->postponed_++);
    caller->backlog_.insert(place, [this, task = std::move(task)]() mutable { Post(std::move(task)); });
    return caller->WakeAt(caller->blocked_until_);
  }
  last_ready_ = std::max(last_ready_, scheduler_.now() + Latency());
  scheduler_.Add(last_ready_, actor_, this, std::move(task));
}

void SimExecutor::PostAt(Time time, Task task) {
  if (dying_ || time == kNever) return;
  scheduler_.Add(Virtual(time), actor_, this, std::move(task));
}

void SimExecutor::Deliver(Task&& task) {
  if (dying_) return;
  if (task) {
    if (!paused_ && !blocked() && !Waiting() && service_time_ == nullptr) return task();
    const bool first = !Waiting();
    backlog_.push_back(std::move(task));
    if (first && !paused_) WakeAt(scheduler_.now() + (service_time_ == nullptr ? Duration(0) : service_time_()));
    return;
  }
  wake_posted_ = false;
  if (paused_ || !Waiting()) return;
  if (blocked()) return WakeAt(blocked_until_);
  TakePendingTask()();
  if (Waiting() && !dying_) WakeAt(scheduler_.now() + (service_time_ == nullptr ? Duration(0) : service_time_()));
}

Task SimExecutor::TakePendingTask() {
  Task task = std::move(backlog_[backlog_head_++]);
  if (!Waiting()) {
    backlog_.clear();
    backlog_head_ = 0;
  }
  return task;
}

void SimExecutor::WakeAt(Time time) {
  if (std::exchange(wake_posted_, true)) return;
  scheduler_.Add(time, actor_, this, nullptr);
}

void SimExecutor::BlockFor(Duration time) {
  if (scheduler_.running_ != this) return;
  if (!blocked()) postponed_ = 0;
  blocked_until_ = std::max(blocked_until_, scheduler_.now()) + time;
}

void SimExecutor::Resume() {
  paused_ = false;
  if (Waiting() && !dying_) WakeAt(scheduler_.now());
}

bool SimExecutor::RunPendingTask() {
  if (!Waiting()) return false;
  TakePendingTask()();
  return true;
}

void SimExecutor::Discard() {
  dying_ = discarded_ = true;
  std::vector<Task> backlog = std::move(backlog_);
  backlog_.clear();
  backlog_head_ = 0;
}

Time SimExecutor::Local(Time time) const {
  const int64_t v = time.time_since_epoch().count();
  return Time(Duration(v + v / 1'000'000 * clock_.drift_ppm + v % 1'000'000 * clock_.drift_ppm / 1'000'000) +
              clock_.offset);
}

Time SimExecutor::Virtual(Time local) const {
  const int64_t elapsed = (local.time_since_epoch() - clock_.offset).count();
  const int64_t rate = 1'000'000 + clock_.drift_ppm;
  // Undo the clock's drift: compute elapsed * 1,000,000 / rate, in two parts to avoid overflow. Then round up, because
  // a timer must not fire early.
  Time time{Duration(elapsed / rate * 1'000'000 + elapsed % rate * 1'000'000 / rate)};
  while (Local(time) < local) time += Duration(1);
  return time;
}

}  // namespace raftly
