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
  std::vector<std::string> parameters = {};  // the names of the query parameters that the handler reads
  bool ignores_query = false;                // for pages, whose links may carry any parameters of other sites
};

// Whether the request's method is one that may change something (RFC 9110, section 9.2.1).
bool ChangesSomething(const HttpRequest& request);

// Returns InvalidArgument if any request has a malformed or repeated query parameter. A request that changes something
// must also have no parameter or body that is not accepted, and no restricting header that is empty or not accepted.
absl::Status CheckInput(const HttpRequest& request, const AcceptedInput& accepted);

}  // namespace raftly
