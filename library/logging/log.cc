#include "library/logging/log.h"

#include "base/clock.h"

namespace raftly {

Logger::Logger(NodeId node, LogLevel min_level, LogFormat format, int fd, Sink sink)
    : node_(std::move(node)),
      min_level_(min_level),
      format_(format),
      fd_(fd),
      sink_(std::move(sink)),
      writer_(fd, [this](uint64_t dropped) {
        return Format(LogLevel::kWarn, "log lines dropped: the reader of stderr is too slow",
                      {{"lines", std::to_string(dropped)}});
      }) {}

void Logger::Write(LogLevel level, std::string_view message, const LogFields& fields) const {
  if (!IsEnabled(level)) return;
  sink_ ? sink_(level, FormatEvent(message, fields)) : writer_.Write(Format(level, message, fields));
}

std::string Logger::Format(LogLevel level, std::string_view message, const LogFields& fields) const {
  LogRecord record{WallClockMs(), level, node_, message, fields};
  if (format_ == LogFormat::kConsole && has_named_node_.exchange(true)) record.node = {};
  const std::string lines = format_ == LogFormat::kText   ? FormatAsText(record)
                            : format_ == LogFormat::kJson ? FormatAsJson(record)
                                                          : FormatForConsole(record, ConsoleStyleOf(fd_));
  return is_journal_ ? WithJournalPriority(level, lines) : lines;
}

}  // namespace raftly
