// Receives the signals that stop the server or reload its credentials.
#pragma once

#include <csignal>
#include <thread>

#include "base/mutex.h"
#include "library/logging/log.h"

namespace raftly {

// Blocks the signals that class Signals receives, and returns them. Call it before starting any thread, because threads
// inherit the signal mask.
sigset_t BlockSignals();

// Has its own thread, so that a signal takes effect even if the start or the shutdown hangs, for example on a disk.
// After a request to stop, it ends the process if a second one arrives, or if the object still exists 5 s later. This
// is safe, because every acknowledged write is already on disk.
class Signals {
 public:
  enum class Request { kReload, kStop };

  // `blocked` is the result of BlockSignals().
  Signals(const sigset_t& blocked, const Logger& log);
  ~Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  // Waits for the next request. It may have arrived before the call.
  Request Await();

 private:
  void Receive();

  const sigset_t blocked_;
  const Logger& log_;
  const bool stops_on_hang_up_;
  Mutex mutex_;
  CondVar requested_;
  bool reload_ ABSL_GUARDED_BY(mutex_) = false;
  bool stop_ ABSL_GUARDED_BY(mutex_) = false;
  bool closing_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace raftly
