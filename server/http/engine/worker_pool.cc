#include "server/http/engine/worker_pool.h"

#include <system_error>
#include <utility>

#include "base/os/os.h"

namespace raftly {

WorkerPool::SubmitResult WorkerPool::Submit(Task&& task, std::string client) {
  SubmitResult result = SubmitResult::kStarted;
  Threads ended;
  {
    MutexLock lock(mutex_);
    if (stopping_) return SubmitResult::kRejected;
    ended.swap(ended_);
    // Each queued task will take one idle thread. Check whether an idle thread is left over for the new task.
    const size_t spare = threads_.size() - running_;
    const bool free = waiting_.size() < spare;
    const bool grow = !free && threads_.size() < max_threads_;
    if (!free && !grow)
      result = waiting_.size() - spare < max_queued_ ? SubmitResult::kQueued : SubmitResult::kRejected;
    if (grow && !AddThread()) result = threads_.empty() ? SubmitResult::kRejected : SubmitResult::kQueued;
    if (result != SubmitResult::kRejected) waiting_.emplace(std::move(client), std::move(task));
  }
  ready_.NotifyOne();
  for (std::thread& thread : ended) thread.join();
  return result;
}

// Starts another worker thread. Returns false if the operating system cannot create one.
bool WorkerPool::AddThread() {
  const auto self = threads_.emplace(threads_.end());
  try {
    *self = std::thread([this, self] { Work(self); });
  } catch (const std::system_error&) {
    threads_.erase(self);
    return false;
  }
  return true;
}

size_t WorkerPool::threads() const {
  MutexLock lock(mutex_);
  return threads_.size();
}

bool WorkerPool::WaitForTask(Task& task) {
  const auto until = std::chrono::steady_clock::now() + idle_for_;
  while (waiting_.empty() && !stopping_) {
    if (!ready_.WaitUntil(mutex_, until)) break;
  }
  if (waiting_.empty()) return false;
  auto next = waiting_.upper_bound(last_client_);
  if (next == waiting_.end()) next = waiting_.begin();
  last_client_ = next->first;
  task = std::move(next->second);
  waiting_.erase(next);
  ++running_;
  return true;
}

void WorkerPool::Work(Threads::iterator self) {
  if (niceness_ != 0) os::LowerPriorityOfThisThread(niceness_);
  while (true) {
    Task task;
    {
      MutexLock lock(mutex_);
      if (!WaitForTask(task)) {
        // A thread cannot join itself, so move this exiting thread to `ended_` for Submit() or Stop() to join.
        if (!stopping_) ended_.splice(ended_.end(), threads_, self);
        return;
      }
    }
    task();
    MutexLock lock(mutex_);
    --running_;
  }
}

void WorkerPool::DropQueuedTasks() {
  TasksByClient dropped;  // destroyed after the mutex is released
  MutexLock lock(mutex_);
  dropped.swap(waiting_);
}

void WorkerPool::Stop() {
  Threads threads;
  {
    MutexLock lock(mutex_);
    stopping_ = true;
    ready_.NotifyAll();
    threads.swap(threads_);
    threads.splice(threads.end(), ended_);
  }
  for (std::thread& thread : threads) thread.join();
}

}  // namespace raftly
