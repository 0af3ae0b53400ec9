// Fits text into a terminal of 80 columns.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace raftly {

inline constexpr size_t kTerminalWidth = 80;

// Breaks `text` into lines. The first line starts with `prefix`. The others are indented by `indent` spaces, or else as
// far as the prefix reaches. A word that is longer than a line is not broken.
inline std::string Wrapped(const std::string& prefix, const std::string& text, std::optional<size_t> indent = {}) {
  std::string wrapped = prefix;
  size_t line_begin = 0;
  bool line_has_word = false;
  for (const auto word : absl::StrSplit(text, absl::ByAnyChar(" \n"), absl::SkipEmpty())) {
    if (line_has_word && wrapped.size() - line_begin + 1 + word.size() > kTerminalWidth) {
      line_begin = wrapped.size() + 1;
      absl::StrAppend(&wrapped, "\n", std::string(indent.value_or(prefix.size()), ' '));
      line_has_word = false;
    }
    absl::StrAppend(&wrapped, std::exchange(line_has_word, true) ? " " : "", word);
  }
  return wrapped + "\n";
}

// Keeps text from other sources, such as a key, from controlling the terminal. The escapes are valid in JSON too.
inline std::string WithoutControlCharacters(std::string_view utf8) {
  std::string text;
  for (size_t i = 0; i < utf8.size(); ++i) {
    const auto byte = [&] { return static_cast<uint8_t>(utf8[i]); };
    const bool is_c1 = byte() == 0xC2 && i + 1 < utf8.size() && (static_cast<uint8_t>(utf8[i + 1]) & 0xE0) == 0x80;
    if (is_c1) ++i;
    if (is_c1 || (absl::ascii_iscntrl(byte()) && byte() != '\n' && byte() != '\t')) {
      absl::StrAppend(&text, "\\u", absl::Hex(byte(), absl::kZeroPad4));
    } else {
      text += utf8[i];
    }
  }
  return text;
}

// Prints messages that scripts may read too, such as errors, and escapes their control characters. Long lines are
// broken only if `out` is a terminal, so that a search in a file or a pipe finds the whole message on one line.
inline void PrintMessages(std::FILE* out, const std::string& text) {
  const bool is_terminal = isatty(fileno(out)) != 0;
  for (size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    end = std::min(text.find('\n', begin), text.size() - 1) + 1;
    std::string line = WithoutControlCharacters(text.substr(begin, end - begin));
    if (is_terminal && line.size() > kTerminalWidth + 1) {
      // In a row of a table, the text continues in its own column.
      const size_t column = line.find_first_not_of(' ', line.find("  "));
      line = column < kTerminalWidth / 2 ? Wrapped(line.substr(0, column), line.substr(column)) : Wrapped("", line, 2);
    }
    std::fwrite(line.data(), 1, line.size(), out);
  }
}

}  // namespace raftly
