// Outgoing calls that wait for a reply. Each call completes exactly once: with its reply, at its timeout, or at Close.
//
//   const CallId call = calls->Open(timeout, std::move(done));
//   ...
//   calls->Complete(call, reply);    // ignored if the call has already completed
#pragma once

#include <map>
#include <memory>
#include <set>
#include <utility>

#include "base/mutex.h"
#include "raft/env/executor.h"
#include "raftly/advanced/transport.h"
#include "raftly/types.h"
#include "transport/gate.h"

namespace raftly {

// Tracks a transport's RPCs that are waiting for a reply. Thread-safe. Must be owned by a shared_ptr, because timers
// and late replies refer to it and may outlive the transport.
class OpenCalls : public std::enable_shared_from_this<OpenCalls> {
 public:
  // `loop` provides the clock and the timers. It must exist until Close has returned.
  explicit OpenCalls(EventLoop& loop) : loop_(loop) {}

  // Registers an RPC and returns its id. If the RPC is still open after `timeout`, `done` gets DeadlineExceeded.
  // If Close() has already been called, `done` gets Cancelled immediately and the returned id is 0.
  CallId Open(Duration timeout, ReplyFn done);
  // Passes `result` to the call's callback, on this thread. Does nothing if the call has already completed.
  void Complete(CallId call, absl::StatusOr<Reply> result);
  // Completes all open calls with Cancelled, oldest first. Their `done` callbacks have all run when Close returns. Must
  // not be called from such a callback. Idempotent.
  void Close();

 private:
  struct PendingCall {
    Time deadline;
    ReplyFn done;
  };

  bool TakeDeadlineToArm(Time* at) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Arm(Time at);
  void Expire();

  EventLoop& loop_;
  Gate answering_;
  Mutex mutex_;
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
  CallId last_ ABSL_GUARDED_BY(mutex_);
  std::map<CallId, PendingCall> calls_ ABSL_GUARDED_BY(mutex_);
  // The deadline of each call in calls_, the earliest first.
  std::set<std::pair<Time, CallId>> deadlines_ ABSL_GUARDED_BY(mutex_);
  // The time of the next check for timed-out calls. All calls share one timer, because most of them complete long
  // before their deadline.
  Time armed_ ABSL_GUARDED_BY(mutex_) = kNever;
};

}  // namespace raftly
