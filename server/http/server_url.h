// The URL of a server, as users write it: "http://host:port", "https://host".
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/net/address.h"

namespace raftly {

struct ServerUrl {
  bool secure = false;  // true for https, false for http
  Address address;
  std::string path = "/";

  bool operator==(const ServerUrl&) const = default;
};

// Parses a URL, whose scheme defaults to http. Returns InvalidArgument if it is malformed. The error message does not
// quote `text`, so the caller can add it.
absl::StatusOr<ServerUrl> ParseServerUrl(std::string_view text);
std::string ToString(const ServerUrl& url);

}  // namespace raftly
