#include "server/client/cutoff.h"

#include <fcntl.h>
#include <httplib.h>
#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <thread>
#include <utility>
#include <vector>

#include "server/http/client/http_client.h"

namespace raftly::client {
namespace {

constexpr std::chrono::milliseconds kCutoffPollInterval{20};

struct Deadlines {
  Origin origin;
  std::vector<Cutoff*> requests;
  bool has_thread = false;
};

// Requires: the caller holds ForkSafeMutex().
Deadlines& DeadlinesOfProcess() {
  static auto* const deadlines = new Deadlines;  // the thread may outlive main()
  if (deadlines->origin.inherited()) *deadlines = Deadlines();
  return *deadlines;
}

}  // namespace

Cutoff::Cutoff(httplib::Client& client, Clock::time_point deadline, const std::stop_token& stop)
    : client_(client), stop_(stop) {
  Attach(client.socket());
  client.set_socket_options([this](int socket) { Attach(socket); });
  SetDeadline(deadline);
  on_stop_.emplace(stop, [this] { SetDeadline({}); });
}

Cutoff::~Cutoff() {
  on_stop_.reset();
  client_.set_socket_options(nullptr);
  MutexLock lock(ForkSafeMutex());
  std::erase(DeadlinesOfProcess().requests, this);
  if (socket_ >= 0) close(socket_);
}

void Cutoff::RemoveDeadline() {
  MutexLock lock(ForkSafeMutex());
  if (!stop_.stop_requested()) std::erase(DeadlinesOfProcess().requests, this);
}

httplib::Result Cutoff::Check(httplib::Result result) const {
  MutexLock lock(ForkSafeMutex());
  if (!has_cut_ || result.error() == httplib::Error::Write) return result;
  return {nullptr, CertainlyNotSent(result.error()) ? httplib::Error::ConnectionTimeout : httplib::Error::Read};
}

void Cutoff::Attach(int socket) {
  if (socket < 0) return;
  MutexLock lock(ForkSafeMutex());
  if (socket_ >= 0) close(socket_);
  socket_ = fcntl(socket, F_DUPFD_CLOEXEC, 0);
}

void Cutoff::SetDeadline(Clock::time_point deadline) {
  if (origin_.inherited()) return;  // the connection belongs to the parent
  MutexLock lock(ForkSafeMutex());
  deadline_ = deadline;
  Deadlines& deadlines = DeadlinesOfProcess();
  deadlines.requests.push_back(this);
  if (std::exchange(deadlines.has_thread, true)) return;
  // The thread outlives the call. Without this mask, it would get the signals that the program blocks afterwards.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread(CutOverdueRequests).detach();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

// A request is cut again in each round, because httplib may go on to the next address of a host.
void Cutoff::CutOverdueRequests() {
  for (bool needed = true; needed;) {
    SleepUntil(Clock::now() + kCutoffPollInterval, {});
    const Clock::time_point now = Clock::now();
    MutexLock lock(ForkSafeMutex());
    Deadlines& deadlines = DeadlinesOfProcess();
    for (Cutoff* request : deadlines.requests) {
      if (now < request->deadline_ || request->socket_ < 0) continue;
      shutdown(request->socket_, SHUT_RDWR);
      request->has_cut_ = true;
    }
    needed = deadlines.has_thread = !deadlines.requests.empty();
  }
}

}  // namespace raftly::client
