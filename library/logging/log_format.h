// Renders one event of the log in one of three formats (docs/messages.md):
//
//   text     2026-11-24T05:41:42.123Z INFO node1 election won role=Leader term=3
//   console  06:41:42.123 INFO  election won role=Leader term=3
//   json     {"time":"2026-11-24T05:41:42.123Z","level":"INFO","node":"node1","msg":"election won","role":"Leader",…}
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raftly/options.h"

namespace raftly {

enum class LogFormat { kText, kConsole, kJson };

// The console treats two fields specially: it colours `role`, and prints `command` unquoted on a line of its own.
using LogField = std::pair<std::string_view, std::string>;
using LogFields = std::vector<LogField>;

struct LogRecord {
  int64_t time_ms = 0;  // Unix time
  LogLevel level = LogLevel::kInfo;
  std::string_view node;  // the console omits an empty one
  std::string_view message;
  const LogFields& fields;
};

struct ConsoleStyle {
  size_t width = 0;
  bool colours = false;
};
// Returns the present width of the terminal `fd`, and whether it shows colours. Other files get 80 plain columns.
ConsoleStyle ConsoleStyleOf(int fd);

// These return complete lines, with their newline.
std::string FormatAsText(const LogRecord& record);
std::string FormatForConsole(const LogRecord& record, ConsoleStyle style);
std::string FormatAsJson(const LogRecord& record);

// Whether `fd` leads to systemd's journal, according to the variable JOURNAL_STREAM.
bool IsJournal(int fd);
// Begins each of the lines with its priority for the journal, such as <4> for a warning (see sd-daemon(3)).
std::string WithJournalPriority(LogLevel level, std::string_view lines);

// Returns the message and the fields, as in the format `text`.
std::string FormatEvent(std::string_view message, const LogFields& fields);
// Returns "key=value". Quotes the value if it is empty or contains spaces, quotes, backslashes or equals signs, and
// escapes control characters, so that a value can never start a new line.
std::string FormatLogField(const LogField& field);

}  // namespace raftly
