#include "library/logging/log.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "absl/strings/str_format.h"
#include "base/clock.h"
#include "base/utf8.h"

namespace raftly {
namespace {

// The wall-clock time in RFC 3339 format, so that logs of several machines can be compared.
std::string Timestamp() {
  const int64_t ms = WallClockMs();
  const time_t seconds = ms / 1000;
  tm utc{};
  gmtime_r(&seconds, &utc);
  return absl::StrFormat("%04d-%02d-%02dT%02d:%02d:%02d.%03dZ", utc.tm_year + 1900, utc.tm_mon + 1, utc.tm_mday,
                         utc.tm_hour, utc.tm_min, utc.tm_sec, static_cast<int>(ms % 1000));
}

bool IsPlain(char c) { return c > ' ' && c != '"' && c != '=' && c != '\\' && c != 0x7F; }

// `text` begins with a non-ASCII byte. Returns the length of the first character if it can be logged as it is. Returns
// 0 if it must be escaped: invalid UTF-8, control characters and line separators.
size_t PrintableUtf8Length(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const size_t size = lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
  const std::string_view character = text.substr(0, size);
  if (character.size() < size || !IsUtf8(character)) return 0;
  if (lead == 0xC2 && static_cast<unsigned char>(character[1]) < 0xA0) return 0;
  if (character == "\xE2\x80\xA8" || character == "\xE2\x80\xA9") return 0;
  return size;
}

std::string FormatEvent(std::string_view message, const LogFields& fields) {
  std::string text(message);
  for (const LogField& field : fields) text.append(" ").append(FormatLogField(field));
  return text;
}

}  // namespace

std::string FormatLogField(const LogField& field) {
  const std::string_view value = field.second;
  std::string shown;
  bool plain = !value.empty();
  for (size_t i = 0; i < value.size(); ++i) {
    const char c = value[i];
    const bool non_ascii = static_cast<unsigned char>(c) >= 0x80;
    const size_t length = non_ascii ? PrintableUtf8Length(value.substr(i)) : 0;
    plain &= non_ascii ? length > 0 : IsPlain(c);
    if (length > 0) {
      shown += value.substr(i, length);
      i += length - 1;
    } else if (non_ascii || static_cast<unsigned char>(c) < ' ' || c == 0x7F) {
      shown += absl::StrFormat("\\x%02x", static_cast<unsigned char>(c));
    } else {
      if (c == '"' || c == '\\') shown.push_back('\\');
      shown.push_back(c);
    }
  }
  std::string out(field.first);
  return out.append(plain ? "=" : "=\"").append(shown).append(plain ? "" : "\"");
}

Logger::Logger(NodeId node, LogLevel min_level, int fd, Sink sink)
    : node_(std::move(node)), min_level_(min_level), sink_(std::move(sink)), writer_(fd, [this](uint64_t dropped) {
        return Format(LogLevel::kWarn, "log lines dropped: the reader of stderr is too slow",
                      {{"lines", std::to_string(dropped)}});
      }) {}

void Logger::WriteLine(LogLevel level, std::string_view message, const LogFields& fields) const {
  if (!IsEnabled(level)) return;
  sink_ ? sink_(level, FormatEvent(message, fields)) : writer_.Write(Format(level, message, fields));
}

std::string Logger::Format(LogLevel level, std::string_view message, const LogFields& fields) const {
  static constexpr std::array<std::string_view, 4> kNames = {"DEBUG", "INFO", "WARN", "ERROR"};
  std::string line = Timestamp();
  line.append(" ").append(kNames[static_cast<size_t>(level)]).append(" ").append(node_).append(" ");
  line.append(FormatEvent(message, fields));
  line.push_back('\n');
  return line;
}

}  // namespace raftly
