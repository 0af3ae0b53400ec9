#include "chaos/runner/crash_notice.h"

#include <unistd.h>

#include <condition_variable>
#include <csignal>
#include <mutex>
#include <tuple>
#include <utility>

namespace raftly::sim {
namespace {

constexpr int kCrashSignals[] = {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV};
constexpr size_t kSignalStackBytes = size_t{256} << 10;

thread_local const std::string* notice_of_thread = nullptr;
std::mutex notices_mutex;
int notices = 0;
struct sigaction previous_actions[NSIG];

// After a hardware fault, the faulting instruction runs again and reaches the previous handler. A signal that a process
// has sent does not repeat itself, so this handler raises such a signal again.
void OnCrash(int signal, siginfo_t* info, void* /*context*/) {
  if (const std::string* text = notice_of_thread) std::ignore = write(STDERR_FILENO, text->data(), text->size());
  sigaction(signal, &previous_actions[signal], nullptr);
  if (info->si_code <= 0) raise(signal);
}

}  // namespace

CrashNotice::CrashNotice(std::string text) : text_(std::move(text)) {
  notice_of_thread = &text_;
  const std::lock_guard lock(notices_mutex);
  if (notices++ > 0) return;
  struct sigaction action = {};
  action.sa_sigaction = OnCrash;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  for (const int signal : kCrashSignals) sigaction(signal, &action, &previous_actions[signal]);
}

CrashNotice::~CrashNotice() {
  notice_of_thread = nullptr;
  const std::lock_guard lock(notices_mutex);
  if (--notices > 0) return;
  for (const int signal : kCrashSignals) sigaction(signal, &previous_actions[signal], nullptr);
}

SlowRunNotice::SlowRunNotice(std::chrono::seconds limit, std::function<void()> report)
    : thread_([limit, report = std::move(report)](const std::stop_token& ended) {
        std::mutex mutex;
        std::unique_lock lock(mutex);
        std::condition_variable_any().wait_for(lock, ended, limit, [] { return false; });
        if (!ended.stop_requested()) report();
      }) {}

SignalStack::SignalStack() : memory_(kSignalStackBytes) {
  stack_t stack = {};
  stack.ss_sp = memory_.data();
  stack.ss_size = memory_.size();
  sigaltstack(&stack, &previous_);
}

SignalStack::~SignalStack() { sigaltstack(&previous_, nullptr); }

}  // namespace raftly::sim
