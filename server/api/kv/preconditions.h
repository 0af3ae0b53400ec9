// The headers If-Match and If-None-Match (RFC 9110, section 13). A key's entity tag is its version.
//
// Unlike the RFC, If-Match accepts weak tags: proxies that compress responses turn "17" into W/"17", and a version
// always identifies exactly one value. Reads ignore the other headers of section 13, as the RFC requires for resources
// without modification dates and ranges. The router rejects writes that have them.
#pragma once

#include "absl/status/statusor.h"
#include "server/http/http_message.h"
#include "server/kv/store/condition.h"

namespace raftly {

struct Preconditions {
  Condition if_match;  // what If-Match requires
  Condition all;       // what If-Match and If-None-Match require together
};

// Returns InvalidArgument if a header is malformed or lists too many tags. For a write, If-None-Match must list
// versions and nothing else: a tag such as "" or "*" matches no key, so it would silently allow every write.
absl::StatusOr<Preconditions> ParsePreconditions(const HttpRequest& request);

}  // namespace raftly
