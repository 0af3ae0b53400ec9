#include "server/api/kv/preconditions.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "server/http/accepted_input.h"

namespace raftly {
namespace {

constexpr size_t kMaxEntityTags = 128;
constexpr uint64_t kVersionOfAbsentKey = 0;

// Returns the values of all header lines with this name as one list (RFC 9110, section 5.3).
std::optional<std::string> CombinedHeader(const HttpHeaders& headers, const char* name) {
  std::optional<std::string> combined;
  for (const auto& [key, value] : headers) {
    if (!absl::EqualsIgnoreCase(key, name)) continue;
    (combined ? combined->append(",") : combined.emplace()).append(value);
  }
  return combined;
}

// Parses a list of HTTP entity tags, such as `"17", W/"18"`, into key versions. Skips tags such as `"abc"`, which
// cannot match any version. If `only_versions` is set, such tags and an empty list are errors.
absl::StatusOr<std::vector<uint64_t>> ParseEntityTags(const char* header, std::string_view rest, bool only_versions) {
  const auto skip = [&rest](const char* any) {
    rest.remove_prefix(std::min(rest.find_first_not_of(any), rest.size()));
  };
  std::vector<uint64_t> versions;
  for (size_t count = 0; count < kMaxEntityTags; ++count) {
    skip(" \t,");
    if (rest.empty()) break;
    const size_t begin = rest.starts_with("W/\"") ? 3 : 1;
    const size_t end = rest.find_first_of("\" \t", begin);
    if (rest[begin - 1] != '"' || end == rest.npos || rest[end] != '"') break;
    const size_t next = rest.find_first_not_of(" \t", end + 1);
    if (next != rest.npos && rest[next] != ',') break;
    const std::string_view tag = rest.substr(begin, end - begin);
    if (const auto version = ParseNumber<uint64_t>(tag); version && !tag.starts_with('0')) {
      versions.push_back(*version);
    } else if (only_versions) {
      break;
    }
    rest.remove_prefix(end + 1);
  }
  skip(" \t,");
  if (rest.empty() && !(only_versions && versions.empty())) return versions;
  return absl::InvalidArgumentError(
      absl::StrCat(header, ": want * or up to ", kMaxEntityTags, " versions in quotes, separated by commas"));
}

}  // namespace

absl::StatusOr<Preconditions> ParsePreconditions(const HttpRequest& request) {
  Condition if_match;
  if (const auto text = CombinedHeader(request.headers, "If-Match"); text == "*") {
    if_match.none_of.push_back(kVersionOfAbsentKey);
  } else if (text) {
    auto versions = ParseEntityTags("If-Match", *text, /*only_versions=*/false);
    if (!versions.ok()) return versions.status();
    if_match.one_of = *std::move(versions);
  }
  Condition all = if_match;
  if (const auto text = CombinedHeader(request.headers, "If-None-Match"); text == "*") {
    all.one_of.emplace();
    if (if_match.Holds(kVersionOfAbsentKey)) all.one_of->push_back(kVersionOfAbsentKey);
  } else if (text) {
    const auto versions = ParseEntityTags("If-None-Match", *text, /*only_versions=*/ChangesSomething(request));
    if (!versions.ok()) return versions.status();
    all.none_of.insert(all.none_of.end(), versions->begin(), versions->end());
  }
  return Preconditions{std::move(if_match), std::move(all)};
}

}  // namespace raftly
