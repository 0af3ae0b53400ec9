#include "raft/env/thread_loop.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/os/os.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

using SteadyTime = std::chrono::steady_clock::time_point;

struct Timer {
  Time time;
  uint64_t sequence = 0;  // of two timers with the same `time`, the one with the lower number runs first
  Task task;
};

bool Later(const Timer& a, const Timer& b) { return a.time != b.time ? a.time > b.time : a.sequence > b.sequence; }

// The ThreadLoop whose task is running on this thread, or null. Lets Stop() detect a call from one of the loop's own
// tasks, which would deadlock.
thread_local const void* running_here = nullptr;

}  // namespace

class ThreadLoop::Impl {
 public:
  explicit Impl(const std::string& name)
      : thread_([this, name] {
          os::NameThisThread(name);
          Run();
        }) {}

  // Runs `task` on the calling thread if the loop is idle. Otherwise queues it.
  void RunHere(Task task) {
    {
      MutexLock lock(mutex_);
      if (stopped_) return;
      if (busy_ || !inbox_.tasks.empty()) {
        inbox_.tasks.push_back(std::move(task));
        return;
      }
      if (SteadyNow() >= next_wakeup_) {
        // A timer may be due, so queue the task instead of running it on the calling thread. Timers cannot fire while
        // a task runs, so back-to-back RunHere() calls could otherwise delay them forever.
        inbox_.tasks.push_back(std::move(task));
        wake_.NotifyOne();
        return;
      }
      busy_ = true;
    }
    const void* const outer = std::exchange(running_here, this);
    RunOnce(task);
    running_here = outer;
    MutexLock lock(mutex_);
    busy_ = false;
    // Notify before unlocking. After the unlock, another thread may finish Stop() and destroy this object.
    if (stopped_ || due_ || !inbox_.tasks.empty()) wake_.NotifyOne();
  }

  // Queues a task, or destroys it if the loop has stopped. Destroys it only after releasing the lock, because its
  // destructor may post another task.
  void Post(Task task) {
    {
      MutexLock lock(mutex_);
      if (stopped_) return;
      inbox_.tasks.push_back(std::move(task));
      if (busy_) return;  // no wake-up is needed: the queue is checked when the running task ends
    }
    wake_.NotifyOne();
  }

  void PostAt(Time time, Task task) {
    {
      MutexLock lock(mutex_);
      if (stopped_) return;
      inbox_.timers.push_back({time, next_sequence_++, std::move(task)});
      if (time >= next_wakeup_) return;
      next_wakeup_ = time;
    }
    wake_.NotifyOne();
  }

  void Stop() {
    RAFTLY_CHECK(running_here != this, "a ThreadLoop would wait for its own thread to end");
    {
      MutexLock lock(mutex_);
      stopped_ = true;
    }
    wake_.NotifyOne();
    std::call_once(joined_, [this] { thread_.join(); });
  }

 private:
  struct Inbox {
    std::vector<Task> tasks;
    std::vector<Timer> timers;
  };

  void Run() {
    running_here = this;
    Inbox batch;
    std::vector<Timer> heap;  // needs no lock, because only this thread uses it
    bool last = false;
    while (!last) {
      last = TakeBatch(batch, heap.empty() ? kNever : heap.front().time);
      for (Timer& timer : batch.timers) {
        heap.push_back(std::move(timer));
        std::push_heap(heap.begin(), heap.end(), Later);
      }
      batch.timers.clear();
      for (Task& task : batch.tasks) RunOnce(task);
      batch.tasks.clear();
      RunDue(heap);
    }
  }

  // Waits until a task or a timer is due, then moves everything that is queued into `batch`. Returns true if the loop
  // was stopped and this is the last batch.
  bool TakeBatch(Inbox& batch, Time deadline) {
    MutexLock lock(mutex_);
    busy_ = false;
    while (true) {
      for (const Timer& timer : inbox_.timers) deadline = std::min(deadline, timer.time);
      due_ = !inbox_.tasks.empty() || stopped_ || SteadyNow() >= deadline;
      if (due_ && !busy_) break;
      next_wakeup_ = due_ ? Time::min() : deadline;
      if (due_ || deadline == kNever) {
        wake_.Wait(mutex_);  // until new work arrives, or a task that RunHere() started has finished
      } else {
        wake_.WaitUntil(mutex_, SteadyTime(deadline.time_since_epoch()));
      }
    }
    next_wakeup_ = Time::min();
    busy_ = true;
    due_ = false;
    std::swap(batch, inbox_);
    return stopped_;
  }

  // Runs a task and destroys it immediately, so that its captures are released before the next task runs.
  static void RunOnce(Task& posted) {
    Task task = std::move(posted);
    task();
  }

  // Runs the timers that are due now. Timers that become due meanwhile wait for the next call, so that they cannot
  // starve ordinary tasks.
  static void RunDue(std::vector<Timer>& heap) {
    if (heap.empty()) return;
    const Time now = SteadyNow();
    while (!heap.empty() && heap.front().time <= now) {
      std::pop_heap(heap.begin(), heap.end(), Later);
      Task task = std::move(heap.back().task);
      heap.pop_back();
      task();
    }
  }

  Mutex mutex_;
  CondVar wake_;
  Inbox inbox_ ABSL_GUARDED_BY(mutex_);
  bool busy_ ABSL_GUARDED_BY(mutex_) = true;  // a task is running, or the loop's own thread is about to look for one
  // True while the loop's own thread has work but must wait, because another thread is running a task in RunHere().
  bool due_ ABSL_GUARDED_BY(mutex_) = false;
  // The time until which the loop's thread sleeps, or Time::min() if the thread has work to do. PostAt() needs to wake
  // the thread only if the new timer is due earlier.
  Time next_wakeup_ ABSL_GUARDED_BY(mutex_) = Time::min();
  uint64_t next_sequence_ ABSL_GUARDED_BY(mutex_) = 0;
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;  // once set, new tasks are destroyed without running
  std::once_flag joined_;
  std::thread thread_;
};

ThreadLoop::ThreadLoop(const std::string& name) : impl_(std::make_unique<Impl>(name)) {}
ThreadLoop::~ThreadLoop() { Stop(); }
void ThreadLoop::Post(Task task) { impl_->Post(std::move(task)); }
void ThreadLoop::RunOrPost(Task task) { impl_->RunHere(std::move(task)); }
Time ThreadLoop::Now() const { return SteadyNow(); }
void ThreadLoop::PostAt(Time time, Task task) { impl_->PostAt(time, std::move(task)); }
void ThreadLoop::Stop() { impl_->Stop(); }

}  // namespace raftly
