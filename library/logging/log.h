// Writes one log line per event to stderr: time, level, node, event, then fields as key=value (log_format.h).
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <string_view>

#include "library/logging/log_format.h"
#include "library/logging/log_writer.h"
#include "raftly/options.h"
#include "raftly/types.h"

namespace raftly {

class Logger {
 public:
  // Receives the event and its fields, on any thread. Must not block.
  using Sink = std::function<void(LogLevel, std::string line)>;

  // Writes to the file descriptor `fd`, by default stderr, or to `sink` if that is set. Omits lines below `min_level`.
  explicit Logger(NodeId node, LogLevel min_level = LogLevel::kInfo, LogFormat format = LogFormat::kText, int fd = 2,
                  Sink sink = nullptr);

  // These five each write one line. They are thread-safe. If stderr is read too slowly, they drop lines instead of
  // blocking.
  //
  // Keep `message` constant, so that it can be searched for, and put values in `fields`. Explain every warning and
  // error in docs/messages.md; a test checks this. If you warn of a state, log its end at the same level, so that
  // every reader of the warning sees that too. If this node will not see the state end, log an event instead.
  void Write(LogLevel level, std::string_view message, const LogFields& fields = {}) const;
  void Debug(std::string_view message, const LogFields& fields = {}) const { Write(LogLevel::kDebug, message, fields); }
  void Info(std::string_view message, const LogFields& fields = {}) const { Write(LogLevel::kInfo, message, fields); }
  void Warn(std::string_view message, const LogFields& fields = {}) const { Write(LogLevel::kWarn, message, fields); }
  void Error(std::string_view message, const LogFields& fields = {}) const { Write(LogLevel::kError, message, fields); }
  // Whether lines of this level are written. If not, callers need not compute their fields.
  bool IsEnabled(LogLevel level) const { return level >= min_level_; }
  // Waits up to `timeout` until all lines are written. Call it before an exit that skips destructors, such as _Exit.
  void Flush(Duration timeout) const { writer_.Flush(timeout); }
  uint64_t dropped() const { return writer_.dropped(); }

 private:
  std::string Format(LogLevel level, std::string_view message, const LogFields& fields) const;

  const NodeId node_;
  const LogLevel min_level_;
  const LogFormat format_;
  const int fd_;
  const bool is_journal_ = IsJournal(fd_);
  const Sink sink_;
  mutable std::atomic<bool> has_named_node_ = false;  // the console names the node only in its first line
  mutable LogWriter writer_;
};

}  // namespace raftly
