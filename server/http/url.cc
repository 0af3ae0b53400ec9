#include "server/http/url.h"

#include <algorithm>
#include <charconv>

#include "absl/status/status.h"

namespace raftly {
namespace {

bool IsUnreserved(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '.' ||
         c == '_' || c == '~';
}

}  // namespace

absl::StatusOr<std::string> PercentDecode(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out.push_back(text[i]);
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    unsigned char byte = 0;
    if (digits.size() < 2 || std::from_chars(digits.data(), digits.data() + 2, byte, 16).ptr != digits.data() + 2) {
      return absl::InvalidArgumentError("a '%' is not followed by two hexadecimal digits");
    }
    out.push_back(static_cast<char>(byte));
    i += 2;
  }
  return out;
}

std::string PercentEncode(std::string_view text) {
  static constexpr char kHex[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    if (IsUnreserved(c)) {
      out.push_back(c);
      continue;
    }
    out.push_back('%');
    out.push_back(kHex[static_cast<unsigned char>(c) >> 4]);
    out.push_back(kHex[static_cast<unsigned char>(c) & 0xF]);
  }
  return out;
}

absl::StatusOr<std::map<std::string, std::string, std::less<>>> ParseQuery(std::string_view query) {
  std::map<std::string, std::string, std::less<>> parameters;
  while (!query.empty()) {
    const size_t end = std::min(query.find('&'), query.size());
    std::string item(query.substr(0, end));
    query.remove_prefix(std::min(end + 1, query.size()));
    if (item.empty()) continue;
    std::replace(item.begin(), item.end(), '+', ' ');
    const size_t equals = std::min(item.find('='), item.size());
    const auto name = PercentDecode(std::string_view(item).substr(0, equals));
    if (!name.ok()) return name.status();
    auto value = PercentDecode(std::string_view(item).substr(std::min(equals + 1, item.size())));
    if (!value.ok()) return value.status();
    // The name is encoded again, because an error must be valid UTF-8.
    if (!parameters.emplace(*name, *std::move(value)).second)
      return absl::InvalidArgumentError("query parameter \"" + PercentEncode(*name) + "\" is repeated");
  }
  return parameters;
}

absl::StatusOr<std::optional<std::string>> QueryParameter(std::string_view query, std::string_view name) {
  const auto parameters = ParseQuery(query);
  if (!parameters.ok()) return parameters.status();
  const auto found = parameters->find(name);
  return found == parameters->end() ? std::nullopt : std::optional(found->second);
}

}  // namespace raftly
