// Keeps a write to a closed connection from killing the process. cpp-httplib and OpenSSL write without MSG_NOSIGNAL,
// and a library must not change how the whole process handles a signal.
#pragma once

#include <pthread.h>

#include <csignal>

namespace raftly {

// Blocks SIGPIPE on the calling thread for as long as it exists, and then discards the signal if it is pending.
class SigpipeBlocker {
 public:
  SigpipeBlocker() {
    sigemptyset(&sigpipe_);
    sigaddset(&sigpipe_, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &sigpipe_, &before_);
  }
  ~SigpipeBlocker() {
    if (sigismember(&before_, SIGPIPE) == 1) return;  // the program handles the signal itself
    sigset_t pending;
    int signal = 0;
    if (sigpending(&pending) == 0 && sigismember(&pending, SIGPIPE) == 1) sigwait(&sigpipe_, &signal);
    pthread_sigmask(SIG_UNBLOCK, &sigpipe_, nullptr);
  }
  SigpipeBlocker(const SigpipeBlocker&) = delete;
  SigpipeBlocker& operator=(const SigpipeBlocker&) = delete;

 private:
  sigset_t sigpipe_{}, before_{};
};

}  // namespace raftly
