// An event loop: one thread that waits for events on many sockets and runs tasks posted to it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "base/os/os.h"
#include "raft/env/executor.h"

namespace raftly {

class Poller : public Executor {
 public:
  // Receives the events of one file descriptor.
  class EventHandler {
   public:
    virtual ~EventHandler() = default;
    // Called on the poller's thread when the descriptor becomes readable or writable. `hung_up` is true if the remote
    // side has closed its end of the connection, or this process has shut the socket down.
    virtual void OnEvent(bool hung_up) = 0;
  };
  struct Handlers {
    std::function<void()> on_idle;  // runs after each batch of events and tasks
    std::function<void()> tick;     // runs about once a second; optional
  };

  // Starts the thread, which also runs the `handlers`. Returns ResourceExhausted if no file descriptors are left.
  static absl::StatusOr<std::unique_ptr<Poller>> Start(const std::string& thread_name, Handlers handlers);
  ~Poller() override;

  // Calls `handler` whenever `fd` becomes readable or writable. Each such change is reported only once
  // (edge-triggered). So a handler that stops before the socket would block must Post() a task to continue. Returns
  // false if the kernel cannot watch another descriptor. Must be called on the poller's thread.
  bool Watch(int fd, os::AwaitedEvents& awaited, EventHandler& handler) const;
  // Stops reporting the events of `fd`. Call it on the poller's thread before closing `fd`. Closing alone is not
  // enough: a child process that is just starting may hold a copy of the descriptor, and events would continue.
  void Unwatch(int fd) const;
  // Runs `task` on the poller's thread. Thread-safe.
  void Post(Task task) override;
  // Discards the tasks that have not run yet, and joins the thread. Must not be called on the poller's own thread.
  // Idempotent.
  void Stop();

 private:
  explicit Poller(Handlers handlers) : handlers_(std::move(handlers)) {}
  void Loop();
  // Runs the posted tasks. Returns false if the poller is stopped.
  bool RunPosted();

  const Handlers handlers_;
  // Post() signals this to wake the poller's thread. It is a shared_ptr so that Post() can keep it alive, even if
  // another thread destroys the poller just before the signal.
  const std::shared_ptr<const os::Wakeup> wake_ = std::make_shared<os::Wakeup>();
  std::unique_ptr<os::SocketWatcher> sockets_;
  Mutex mutex_;
  std::vector<Task> posted_ ABSL_GUARDED_BY(mutex_);
  bool asleep_ ABSL_GUARDED_BY(mutex_) = false;
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace raftly
