#include "server/app/signals.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>

#include "server/app/exit_status.h"

namespace raftly {
namespace {

constexpr unsigned kStopTimeoutSeconds = 5;
// How long a process that is ended by force waits for the log lines that explain why.
constexpr std::chrono::milliseconds kLastLinesTimeout{100};

// Whether SIGHUP should stop the server, which is the case if the server runs in a terminal and not under nohup.
// Otherwise SIGHUP reloads the credentials.
bool StopsOnHangUp() {
  struct sigaction inherited {};
  sigaction(SIGHUP, nullptr, &inherited);
  const int terminal = open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (terminal < 0) return false;
  close(terminal);
  return inherited.sa_handler != SIG_IGN;
}

const char* NameOfSignal(int signal) {
  if (signal == SIGHUP) return "SIGHUP";
  return signal == SIGINT ? "SIGINT" : "SIGTERM";
}

}  // namespace

sigset_t BlockSignals() {
  sigset_t blocked;
  sigemptyset(&blocked);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGALRM}) sigaddset(&blocked, signal);
  pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  // Ignore the signal that is sent when a file reaches the size limit (ulimit -f). The write then fails with an error,
  // which the Raft log handles like a full disk.
  std::signal(SIGXFSZ, SIG_IGN);
  // Delay an abort, for example from a failed RAFTLY_CHECK, so that the logging thread can write the cause.
  std::signal(SIGABRT, [](int) { poll(nullptr, 0, kLastLinesTimeout.count()); });
  return blocked;
}

Signals::Signals(const sigset_t& blocked, const Logger& log)
    : blocked_(blocked), log_(log), stops_on_hang_up_(StopsOnHangUp()), thread_([this] { Receive(); }) {}

Signals::~Signals() {
  {
    MutexLock lock(mutex_);
    closing_ = true;
    pthread_kill(thread_.native_handle(), SIGALRM);
  }
  thread_.join();
}

Signals::Request Signals::Await() {
  MutexLock lock(mutex_);
  while (!stop_ && !reload_) requested_.Wait(mutex_);
  reload_ = false;
  return stop_ ? Request::kStop : Request::kReload;
}

void Signals::Receive() {
  for (int signal = 0; sigwait(&blocked_, &signal) == 0; requested_.NotifyOne()) {
    MutexLock lock(mutex_);
    if (closing_) return;
    if (stop_ && signal != SIGHUP) {
      log_.Error("exit forced: the node did not stop in time",
                 {{"reason", signal == SIGALRM ? "the time limit has passed" : "a second signal has arrived"}});
      log_.Flush(kLastLinesTimeout);
      std::_Exit(kExitPermanentFailure);
    }
    if (signal == SIGHUP && !stops_on_hang_up_) {
      reload_ = true;
    } else if (!stop_ && signal != SIGALRM) {
      log_.Info("stopping", {{"signal", NameOfSignal(signal)}});
      stop_ = true;
      alarm(kStopTimeoutSeconds);
    }
  }
}

}  // namespace raftly
