#include "base/json_bytes.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "base/utf8.h"

namespace raftly {
namespace {

// Abseil skips all white space, and takes a dot for padding. Only line breaks are common in Base64 (RFC 2045).
bool IsForeignToBase64(char c) { return c == '.' || (c <= ' ' && c != '\n' && c != '\r'); }

}  // namespace

void AppendBytesField(std::string& out, std::string_view name, std::string_view bytes) {
  out.append("\"").append(name);
  if (IsUtf8(bytes)) return AppendJsonString(out.append("\":"), bytes);
  absl::StrAppend(&out, "_base64\":\"", absl::Base64Escape({bytes.data(), bytes.size()}), "\"");
}

std::optional<std::string> FindBytes(const JsonObject& object, std::string_view name) {
  std::optional<std::string> bytes = object.Find<std::string>(name);
  const std::string alternative = std::string(name) + "_base64";
  const auto encoded = object.Find<std::string_view>(alternative);
  if (!encoded) return bytes;
  if (bytes) object.Fail(alternative, absl::StrCat("must not be used together with \"", std::string(name), "\""));
  if (!absl::Base64Unescape({encoded->data(), encoded->size()}, &bytes.emplace()) ||
      std::ranges::any_of(*encoded, IsForeignToBase64)) {
    object.Fail(alternative, "is not valid Base64");
  }
  return bytes;
}

std::string GetBytes(const JsonObject& object, std::string_view name) {
  std::optional<std::string> bytes = FindBytes(object, name);
  if (!bytes) object.Fail(name, "is missing");
  return std::move(bytes).value_or("");
}

}  // namespace raftly
