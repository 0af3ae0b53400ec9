#include "library/logging/log_writer.h"

#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <climits>
#include <string_view>
#include <thread>
#include <utility>

#include "base/mutex.h"

namespace raftly {
namespace {

constexpr Duration kFinalFlushTimeout = std::chrono::seconds(1);
constexpr int kPollMs = 100;

// Returns the size of the next write: as many whole lines as fit into PIPE_BUF. Writes up to that size are atomic, so
// lines from several processes that share a pipe are not interleaved.
size_t WriteSize(std::string_view bytes) {
  if (bytes.size() <= PIPE_BUF) return bytes.size();
  const size_t end = bytes.rfind('\n', PIPE_BUF - 1);
  return end == std::string_view::npos ? PIPE_BUF : end + 1;
}

}  // namespace

struct LogWriter::State {
  State(int descriptor, std::function<std::string(uint64_t)> make_notice)
      : fd(descriptor), notice(std::move(make_notice)) {}

  const int fd;
  const std::function<std::string(uint64_t)> notice;

  mutable Mutex mutex;
  CondVar changed;
  std::string waiting ABSL_GUARDED_BY(mutex);
  bool writing ABSL_GUARDED_BY(mutex) = false;  // whether the thread is writing lines that it took from `waiting`
  bool stopped ABSL_GUARDED_BY(mutex) = false;
  uint64_t dropped ABSL_GUARDED_BY(mutex) = 0;
  uint64_t reported ABSL_GUARDED_BY(mutex) = 0;  // how many dropped lines have already been reported in the log

  bool Stopped() const {
    MutexLock lock(mutex);
    return stopped;
  }
  void WriteOut(std::string_view bytes) const;
};

LogWriter::LogWriter(int fd, std::function<std::string(uint64_t)> notice)
    : state_(std::make_shared<State>(fd, std::move(notice))) {
  std::thread([state = state_] { Run(state); }).detach();
}

LogWriter::~LogWriter() {
  Flush(kFinalFlushTimeout);
  MutexLock lock(state_->mutex);
  state_->stopped = true;
  state_->changed.NotifyAll();
}

void LogWriter::Write(const std::string& line) {
  MutexLock lock(state_->mutex);
  if (state_->waiting.size() + line.size() > kMaxWaitingBytes) {
    ++state_->dropped;
    return;
  }
  state_->waiting += line;
  if (!state_->writing) state_->changed.NotifyAll();
}

void LogWriter::Flush(Duration timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  MutexLock lock(state_->mutex);
  while (state_->writing || !state_->waiting.empty()) {
    if (!state_->changed.WaitUntil(state_->mutex, deadline)) return;
  }
}

uint64_t LogWriter::dropped() const {
  MutexLock lock(state_->mutex);
  return state_->dropped;
}

void LogWriter::Run(const std::shared_ptr<State>& state) {
  while (true) {
    std::string lines;
    {
      MutexLock lock(state->mutex);
      state->writing = false;
      state->changed.NotifyAll();
      while (state->waiting.empty() && !state->stopped) state->changed.Wait(state->mutex);
      if (state->stopped) return;
      lines.swap(state->waiting);
      state->writing = true;
      const uint64_t unreported = state->dropped - std::exchange(state->reported, state->dropped);
      // If the queue overflowed, add a notice that says how many lines were dropped. The notice goes last, because the
      // lines were dropped only after the queue had filled up.
      if (unreported > 0) lines += state->notice(unreported);
    }
    state->WriteOut(lines);
  }
}

// Writes at most PIPE_BUF bytes at a time, which a writable pipe accepts without blocking. The thread therefore waits
// only in poll, whose timeout lets it notice a request to stop.
void LogWriter::State::WriteOut(std::string_view bytes) const {
  while (!bytes.empty()) {
    pollfd ready{.fd = fd, .events = POLLOUT, .revents = 0};
    const int polled = poll(&ready, 1, kPollMs);
    if (Stopped()) return;
    if (polled == 0 || (polled < 0 && errno == EINTR)) continue;
    const ssize_t n = write(fd, bytes.data(), WriteSize(bytes));
    if (n < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (n <= 0) return;  // give up, because there is nowhere to report this error
    bytes.remove_prefix(static_cast<size_t>(n));
  }
}

}  // namespace raftly
