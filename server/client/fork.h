// Lets parent and child both use a client after fork(). The child inherits sockets that the parent still uses, and
// locks and threads that are of no use to it.
#pragma once

#include <cstdint>

#include "base/mutex.h"

namespace raftly::client {

// Remembers which process has created it.
class Origin {
 public:
  Origin();
  // Whether the calling process is a descendant of that process. Needs no system call.
  bool inherited() const;

 private:
  uint64_t generation_;
};

// Returns the mutex that guards the state of all clients. fork() waits for it, so a child never inherits it from a
// thread that cannot release it. Do not wait for the network or call the application while you hold it.
Mutex& ForkSafeMutex();

// Makes the inherited descriptor `socket` refer to /dev/null. Its owner can then shut it down and close it without
// ending the parent's connection or TLS session.
void DetachSocket(int socket);

}  // namespace raftly::client
