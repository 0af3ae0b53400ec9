// Executors run tasks one after another. A node uses one executor for its protocol (the event loop), and others for its
// disk and its state machine.
#pragma once

#include <utility>

#include "absl/functional/any_invocable.h"
#include "raftly/time.h"

namespace raftly {

using Task = absl::AnyInvocable<void()>;

// Runs tasks one at a time, in the order in which they were posted.
class Executor {
 public:
  virtual ~Executor() = default;
  // Queues a task. May be called from any thread. Once the executor has stopped, tasks are destroyed without running.
  virtual void Post(Task task) = 0;
  // Like Post, but may run the task before it returns, on the calling thread, if the executor is idle. This is faster
  // than waking another thread. The caller must not hold a lock that `task` needs.
  virtual void RunOrPost(Task task) { Post(std::move(task)); }
};

// An executor with a clock and timers. A node reads the time only from its event loop, so it can also run in simulated
// time.
class EventLoop : public Executor {
 public:
  // Returns the current time, which never goes back. May be called from any thread.
  virtual Time Now() const = 0;
  // Runs `task` at `time` or soon after, never earlier. May be called from any thread. Tasks with equal times run in
  // the order in which they were posted.
  virtual void PostAt(Time time, Task task) = 0;
};

}  // namespace raftly
