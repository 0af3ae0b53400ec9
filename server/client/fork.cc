#include "server/client/fork.h"

#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

namespace raftly::client {
namespace {

// How many forks lie between the start of the program and this process. It changes only while there is one thread.
uint64_t fork_generation = 0;

void BeforeFork() ABSL_NO_THREAD_SAFETY_ANALYSIS { ForkSafeMutex().Lock(); }
void AfterForkInParent() ABSL_NO_THREAD_SAFETY_ANALYSIS { ForkSafeMutex().Unlock(); }
void AfterForkInChild() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  ++fork_generation;
  ForkSafeMutex().Unlock();
}

[[maybe_unused]] const int kForkHandlersInstalled = pthread_atfork(BeforeFork, AfterForkInParent, AfterForkInChild);

}  // namespace

Origin::Origin() : generation_(fork_generation) {}

bool Origin::inherited() const { return generation_ != fork_generation; }

Mutex& ForkSafeMutex() {
  static auto* const mutex = new Mutex;  // never destroyed, because the thread of Cutoff may outlive main()
  return *mutex;
}

void DetachSocket(int socket) {
  const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  if (null < 0) return;
  dup2(null, socket);
  close(null);
}

}  // namespace raftly::client
