// Replaces base/mutex.h in the WebAssembly module. The module has only one thread, so its locks do nothing.
#pragma once

#include <cstdlib>

#include "absl/base/thread_annotations.h"

namespace raftly {
inline namespace one_thread {

class Mutex {};

class MutexLock {
 public:
  explicit MutexLock(Mutex&) {}
};

class CondVar {
 public:
  // Aborts the program, because no other thread exists that could end the wait.
  void Wait(Mutex&) { std::abort(); }
  void NotifyAll() {}
};

}  // namespace one_thread
}  // namespace raftly
