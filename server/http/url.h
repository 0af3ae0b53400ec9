// Percent-encoding (RFC 3986, section 2.1).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace raftly {

// Replaces each "%XX" by the byte with this hex code. The result may contain any byte, even NUL and newlines. Does not
// replace '+' by a space. Returns InvalidArgument if a '%' is not followed by two hex digits.
absl::StatusOr<std::string> PercentDecode(std::string_view text);

// Percent-encodes everything except letters, digits and "-._~", even slashes.
std::string PercentEncode(std::string_view text);

// Returns the decoded names and values of a query's parameters, where '+' means a space. Returns InvalidArgument if the
// query is malformed or repeats a name.
absl::StatusOr<std::map<std::string, std::string, std::less<>>> ParseQuery(std::string_view query);
// Returns the value of one of these parameters, or nullopt if it is absent.
absl::StatusOr<std::optional<std::string>> QueryParameter(std::string_view query, std::string_view name);

}  // namespace raftly
