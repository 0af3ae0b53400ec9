// A pool of threads for slow tasks. Threads start on demand, up to a limit, and end after being idle for a while.
#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <map>
#include <string>
#include <thread>

#include "base/mutex.h"
#include "raft/env/executor.h"

namespace raftly {

class WorkerPool {
 public:
  // Idle threads end after this time.
  static constexpr std::chrono::seconds kIdle{5};

  // `niceness` is added to the nice value of each thread. The higher it is, the lower the CPU priority.
  WorkerPool(size_t max_threads, size_t max_queued, std::chrono::milliseconds idle = kIdle, int niceness = 0)
      : max_threads_(max_threads), max_queued_(max_queued), idle_for_(idle), niceness_(niceness) {}
  ~WorkerPool() { Stop(); }

  enum class SubmitResult { kStarted, kQueued, kRejected };
  // Runs `task` on a thread of the pool. Thread-safe.
  // - Returns kQueued if the task must wait for a free thread.
  // - Returns kRejected if the queue is full, the pool is stopping, or it has no thread and cannot start one. The
  //   caller then keeps `task`.
  // For fairness, the queue serves clients in turn. Tasks with the same `client` start in the order of submission.
  SubmitResult Submit(Task&& task, std::string client = "");
  // Number of threads, idle ones included. Thread-safe.
  size_t threads() const;
  // Destroys the tasks that have not started yet. Thread-safe.
  void DropQueuedTasks();
  // Runs the queued tasks, then joins all threads. Idempotent.
  void Stop();

 private:
  using Threads = std::list<std::thread>;
  using TasksByClient = std::multimap<std::string, Task>;

  bool AddThread() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Work(Threads::iterator self);
  // Waits for a task. Returns false if the thread should exit, because it was idle for too long or the pool is
  // stopping.
  bool WaitForTask(Task& task) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const size_t max_threads_;
  const size_t max_queued_;
  const std::chrono::milliseconds idle_for_;
  const int niceness_;
  mutable Mutex mutex_;
  CondVar ready_;
  TasksByClient waiting_ ABSL_GUARDED_BY(mutex_);
  std::string last_client_ ABSL_GUARDED_BY(mutex_);  // the client whose task was started last
  size_t running_ ABSL_GUARDED_BY(mutex_) = 0;       // number of threads that are busy with a task
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  Threads threads_ ABSL_GUARDED_BY(mutex_);
  Threads ended_ ABSL_GUARDED_BY(mutex_);  // finished threads that must still be joined
};

}  // namespace raftly
