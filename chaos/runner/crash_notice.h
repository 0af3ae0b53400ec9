// Tells the user which seed was running when the application crashed the process, or got stuck.
#pragma once

#include <chrono>
#include <csignal>
#include <functional>
#include <string>
#include <thread>
#include <vector>

namespace raftly::sim {

// While a CrashNotice exists, a crash of the thread that created it prints `text` to standard error. The process then
// ends as it would have without the notice. Each thread may have one notice at a time.
class CrashNotice {
 public:
  explicit CrashNotice(std::string text);
  ~CrashNotice();
  CrashNotice(const CrashNotice&) = delete;
  CrashNotice& operator=(const CrashNotice&) = delete;

 private:
  const std::string text_;
};

// Runs `report` on another thread if this object still exists after `limit` of real time.
class SlowRunNotice {
 public:
  SlowRunNotice(std::chrono::seconds limit, std::function<void()> report);

 private:
  std::jthread thread_;
};

// While a SignalStack exists, the thread that created it handles signals on a separate stack. A CrashNotice needs that
// stack to report a stack overflow.
class SignalStack {
 public:
  SignalStack();
  ~SignalStack();
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  std::vector<char> memory_;
  stack_t previous_ = {};
};

}  // namespace raftly::sim
