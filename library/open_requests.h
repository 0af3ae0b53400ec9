// Gives each request of the application exactly one result, and gives it by its deadline, whatever the state machine is
// doing. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/mutex.h"
#include "base/sorted_queue.h"
#include "raft/env/executor.h"

namespace raftly {

class OpenRequests {
 public:
  enum class Access { kRead, kWrite };
  using Key = std::pair<Time, uint64_t>;
  template <class Result>
  struct Request {
    Time deadline() const { return key.first; }

    // Unavailable promises that a request had no effect. A write that is in progress cannot promise that.
    absl::Status Explain(const absl::Status& why) const {
      if (access == Access::kRead || !(absl::IsUnavailable(why) || absl::IsDeadlineExceeded(why))) return why;
      return absl::DeadlineExceededError(std::string(why.message()) + "; the outcome is unknown");
    }

    Key key;
    absl::AnyInvocable<void(Result)> done;
    Access access;
    bool is_refused = false;  // It came after Close, and must not take effect.
  };
  template <class Result>
  using Handle = std::shared_ptr<Request<Result>>;

  // `loop` runs the timers, and must stop before this object is destroyed.
  explicit OpenRequests(EventLoop& loop) : loop_(loop) {}

  // `done` runs on the thread that calls Finish or Close, or on the loop after the timeout.
  template <class Result>
  Handle<Result> Begin(Duration timeout, absl::AnyInvocable<void(Result)> done, Access access = Access::kRead) {
    auto request = std::make_shared<Request<Result>>(Request<Result>{NewKey(timeout), std::move(done), access});
    const absl::Status added = Add(request->key, [request](const absl::Status& why) {
      std::exchange(request->done, nullptr)(request->Explain(why));
    });
    request->is_refused = !added.ok();
    if (request->is_refused) std::exchange(request->done, nullptr)(added);
    return request;
  }
  // Does nothing if the request already has a result.
  template <class Result, class Value>
  void Finish(const Handle<Result>& request, Value&& value) {
    if (Remove(request->key)) std::exchange(request->done, nullptr)(std::forward<Value>(value));
  }
  bool IsOpen(const Key& key);
  // Fails all open and future requests. Later calls do not change the error.
  void Close(const absl::Status& why);

 private:
  using Fail = absl::AnyInvocable<void(const absl::Status&)>;

  Key NewKey(Duration timeout);
  absl::Status Add(const Key& key, Fail fail);
  bool Remove(const Key& key);
  void ArmTimer() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Expire(Time armed_for);

  EventLoop& loop_;
  Mutex mutex_;
  SortedQueue<Key, Fail> open_ ABSL_GUARDED_BY(mutex_);
  uint64_t count_ ABSL_GUARDED_BY(mutex_) = 0;
  Time armed_for_ ABSL_GUARDED_BY(mutex_) = kNever;
  absl::Status closed_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
