#include "server/http/engine/poller.h"

#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

constexpr std::chrono::seconds kTick{1};

}  // namespace

absl::StatusOr<std::unique_ptr<Poller>> Poller::Start(const std::string& thread_name, Handlers handlers) {
  auto poller = absl::WrapUnique(new Poller(std::move(handlers)));
  if (poller->wake_->fd() >= 0) poller->sockets_ = os::SocketWatcher::Create(*poller->wake_);
  if (poller->sockets_ == nullptr) {
    return absl::ResourceExhaustedError(
        absl::StrCat("cannot create the event loop for connections: ", std::strerror(errno)));
  }
  poller->thread_ = std::thread([self = poller.get(), thread_name] {
    os::NameThisThread(thread_name);
    self->Loop();
  });
  return poller;
}

Poller::~Poller() { Stop(); }

bool Poller::Watch(int fd, os::AwaitedEvents& awaited, EventHandler& handler) const {
  return sockets_->Watch(fd, awaited, &handler) == 0;
}

void Poller::Unwatch(int fd) const { sockets_->Unwatch(fd); }

void Poller::Post(Task task) {
  std::shared_ptr<const os::Wakeup> wake;
  {
    MutexLock lock(mutex_);
    if (stopped_) return;
    posted_.push_back(std::move(task));
    if (!std::exchange(asleep_, false)) return;
    wake = wake_;
  }
  // Wake the poller's thread. This happens outside the lock, so that the woken thread need not wait for `mutex_`. Do
  // not use any member here: another thread may already have destroyed this Poller.
  wake->Signal();
}

void Poller::Stop() {
  // Holds the tasks that will never run, so that they are destroyed outside the lock. A task's destructor may call
  // Post, which takes the same lock.
  std::vector<Task> dropped;
  {
    MutexLock lock(mutex_);
    if (std::exchange(stopped_, true)) return;
    dropped.swap(posted_);
  }
  wake_->Signal();
  if (thread_.joinable()) thread_.join();
}

bool Poller::RunPosted() {
  std::vector<Task> tasks;
  {
    MutexLock lock(mutex_);
    tasks.swap(posted_);
    if (stopped_) return false;
  }
  for (Task& task : tasks) task();
  return true;
}

void Poller::Loop() {
  auto now = std::chrono::steady_clock::now();
  auto next_tick = now + kTick;
  while (RunPosted()) {
    handlers_.on_idle();
    auto timeout = std::chrono::ceil<std::chrono::milliseconds>(next_tick - now);
    {
      MutexLock lock(mutex_);
      asleep_ = posted_.empty() && !stopped_;
      if (!asleep_) timeout = {};
    }
    const auto events = sockets_->Wait(timeout);
    {
      MutexLock lock(mutex_);
      asleep_ = false;
    }
    for (const auto& [handler, hung_up] : events) static_cast<EventHandler*>(handler)->OnEvent(hung_up);
    handlers_.on_idle();
    now = std::chrono::steady_clock::now();
    if (now < next_tick) continue;
    next_tick = now + kTick;
    if (handlers_.tick) handlers_.tick();
  }
}

}  // namespace raftly
