// Replaces Abseil's mutex.h in the WebAssembly module. The module has only one thread, so its locks do nothing.
#pragma once

#include "absl/base/const_init.h"
#include "absl/base/thread_annotations.h"
#include "absl/time/clock.h"

namespace absl {
ABSL_NAMESPACE_BEGIN

class Mutex {
 public:
  constexpr Mutex() = default;
  explicit constexpr Mutex(ConstInitType) {}
  void Lock() {}
  void Unlock() {}
  void AssertHeld() const {}
};

struct MutexLock {
  explicit MutexLock(Mutex*) {}
};

ABSL_NAMESPACE_END
}  // namespace absl
