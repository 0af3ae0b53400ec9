// Rejects the input of a PUT, POST or DELETE that its handler does not read. Such input may be a condition, which must
// never be ignored (docs/api.md).
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "server/http/http_message.h"

namespace raftly {

// The input that a handler reads. The default is none.
struct AcceptedInput {
  // Whether the handler reads the body. It must reject unknown fields: use StrictJsonDocument.
  bool body = false;
  // The headers that restrict an action and that the handler obeys: Idempotency-Key, and those that begin with "If-".
  std::vector<std::string> headers = {};
};

// Whether the request's method is one that may change something (RFC 9110, section 9.2.1).
bool ChangesSomething(const HttpRequest& request);

// Returns InvalidArgument if the request has a query parameter, a field in a body that is not accepted, or a
// restricting header that is empty or not accepted.
absl::Status CheckInput(const HttpRequest& request, const AcceptedInput& accepted);

}  // namespace raftly
