// Writes one log line per event to stderr: time, level, node, event, then fields as key=value.
//
//   2026-11-24T05:41:42.123Z INFO node1 role changed from=Candidate to=Leader term=3 reason="election won"
#pragma once

#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "library/logging/log_writer.h"
#include "raftly/options.h"
#include "raftly/types.h"

namespace raftly {

using LogField = std::pair<std::string_view, std::string>;
using LogFields = std::vector<LogField>;

class Logger {
 public:
  // Receives the event and its fields, on any thread. Must not block.
  using Sink = std::function<void(LogLevel, std::string line)>;

  // Writes to the file descriptor `fd`, by default stderr, or to `sink` if that is set. Omits lines below `min_level`.
  explicit Logger(NodeId node, LogLevel min_level = LogLevel::kInfo, int fd = 2, Sink sink = nullptr);

  // Debug(), Info(), Warn() and Error() each write one line. They are thread-safe. If stderr is read too slowly, they
  // drop lines instead of blocking.
  //
  // Keep `message` constant, so that it can be searched for, and put values in `fields`. Explain every warning and
  // error in docs/messages.md; a test checks this.
  void Debug(std::string_view message, const LogFields& fields = {}) const {
    WriteLine(LogLevel::kDebug, message, fields);
  }
  void Info(std::string_view message, const LogFields& fields = {}) const {
    WriteLine(LogLevel::kInfo, message, fields);
  }
  void Warn(std::string_view message, const LogFields& fields = {}) const {
    WriteLine(LogLevel::kWarn, message, fields);
  }
  void Error(std::string_view message, const LogFields& fields = {}) const {
    WriteLine(LogLevel::kError, message, fields);
  }
  // Whether lines of this level are written. If not, callers need not compute their fields.
  bool IsEnabled(LogLevel level) const { return level >= min_level_; }
  // Waits up to `timeout` until all lines are written. Call it before an exit that skips destructors, such as _Exit.
  void Flush(Duration timeout) const { writer_.Flush(timeout); }
  uint64_t dropped() const { return writer_.dropped(); }

 private:
  void WriteLine(LogLevel level, std::string_view message, const LogFields& fields) const;
  std::string Format(LogLevel level, std::string_view message, const LogFields& fields) const;

  const NodeId node_;
  const LogLevel min_level_;
  const Sink sink_;
  mutable LogWriter writer_;
};

// Returns "key=value". Quotes the value if it is empty or contains spaces, quotes, backslashes or equals signs, and
// escapes control characters, so that a value can never start a new line.
std::string FormatLogField(const LogField& field);

}  // namespace raftly
