// A Gate guarantees that no callback runs after shutdown. Threads enter the gate before they run a callback, and leave
// it afterwards. Close() turns new threads away and waits until all others have left.
//
//   Gate::Pass pass(gate);
//   if (!pass) return;      // stopped
//   handler(request);
#pragma once

#include <cstdint>

#include "base/mutex.h"

namespace raftly {

// Counts the callbacks that are running, so that Close can wait for them. Thread-safe and reentrant.
class Gate {
 public:
  class Pass {
   public:
    explicit Pass(Gate& gate) : gate_(gate.Enter() ? &gate : nullptr) {}
    ~Pass() {
      if (gate_ != nullptr) gate_->Leave();
    }
    Pass(const Pass&) = delete;
    Pass& operator=(const Pass&) = delete;

    explicit operator bool() const { return gate_ != nullptr; }

   private:
    Gate* gate_;
  };

  // Keeps new threads from entering the gate, and waits until those inside have left. A thread that is itself inside
  // must not call this, because it would deadlock. Idempotent.
  void Close() {
    MutexLock lock(mutex_);
    closed_ = true;
    while (inside_ > 0) empty_.Wait(mutex_);
  }

 private:
  bool Enter() {
    MutexLock lock(mutex_);
    if (closed_) return false;
    ++inside_;
    return true;
  }
  void Leave() {
    MutexLock lock(mutex_);
    // Notify under the lock. Otherwise Close could return, and this object be destroyed, while NotifyAll still runs.
    if (--inside_ == 0) empty_.NotifyAll();
  }

  Mutex mutex_;
  CondVar empty_;
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
  int64_t inside_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace raftly
