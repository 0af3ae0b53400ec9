// Keeps a secret that was given in the wrong place out of error messages, which end up in logs and bug reports.
//
//   WithoutSecrets("https://ada:password@host:8001")   // https://<hidden>@host:8001
#pragma once

#include <unistd.h>

#include <cstddef>
#include <string>
#include <string_view>

namespace raftly {

inline constexpr std::string_view kHiddenSecret = "<hidden>";

// Whether `text` contains a token of the form that `raftly-server -new-token` prints.
inline bool ContainsToken(std::string_view text) {
  constexpr std::string_view kPrefix = "raftly_";
  constexpr size_t kMinDigits = 32;
  for (size_t at = text.find(kPrefix); at != std::string_view::npos; at = text.find(kPrefix, at + 1)) {
    const std::string_view digits = text.substr(at + kPrefix.size(), kMinDigits);
    if (digits.size() == kMinDigits && digits.find_first_not_of("0123456789abcdef") == std::string_view::npos)
      return true;
  }
  return false;
}

// Returns a setting as an error may quote it: without PEM text, without a token, and without a URL's user and query.
inline std::string WithoutSecrets(std::string_view value) {
  constexpr size_t kNone = std::string_view::npos;
  std::string shown(value);
  if (const size_t at = shown.rfind('@'); at != kNone && shown.find(':') < at) {
    const size_t scheme = shown.find("://");
    const size_t user = scheme < at ? scheme + 3 : 0;
    shown.replace(user, at - user, kHiddenSecret);
  }
  if (const size_t query = shown.find('?'); query != kNone && shown.find(':') < query)
    shown.replace(query + 1, kNone, kHiddenSecret);
  return shown.find("-----BEGIN") != kNone || ContainsToken(shown) ? std::string(kHiddenSecret) : shown;
}

// Like WithoutSecrets, for the value of `flag`, which may name a file. Any text can be a token or an encoded key. So if
// the file should hold one of these, its name is shown only if it exists or looks like a path.
inline std::string WithoutSecrets(std::string_view flag, const std::string& value) {
  constexpr size_t kMaxExtensionBytes = 6;
  if (access(value.c_str(), F_OK) == 0) return value;
  const size_t dot = value.rfind('.');
  const bool has_extension = dot != std::string::npos && value.size() - dot <= kMaxExtensionBytes;
  const bool holds_secret = flag.ends_with("key") || flag.find("token") != std::string_view::npos;
  if (holds_secret && !has_extension && !value.starts_with('/') && !value.starts_with("./"))
    return std::string(kHiddenSecret);
  return WithoutSecrets(value);
}

}  // namespace raftly
