// Parses numbers from untrusted text.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace raftly {

// Parses a decimal number that must fill all of `text`, without spaces or a plus sign. Returns nullopt if it is
// malformed or out of range.
template <class T>
std::optional<T> ParseNumber(std::string_view text) {
  T number{};
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = error == std::errc() && stop == text.data() + text.size();
  return whole ? std::optional(number) : std::nullopt;
}

}  // namespace raftly
