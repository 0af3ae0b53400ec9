#include "server/http/accepted_input.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "base/unknown_name.h"
#include "server/http/url.h"

namespace raftly {
namespace {

// Whether a header is meant to restrict an action, even if it is misspelled, as in "If_Match" or "X-Idempotency-Key".
// Other unknown headers must pass, because browsers and proxies add their own.
bool RestrictsAction(absl::string_view header) {
  for (const absl::string_view prefix : {"X-", "Raftly-"}) {
    if (absl::StartsWithIgnoreCase(header, prefix)) header.remove_prefix(prefix.size());
  }
  // With Content-Range, a bare body would be only a part of the value (RFC 9110, section 14.5).
  return std::ranges::any_of(std::array{"If", "Idem", "Index", "Lease", "TTL", "Content-Range"},
                             [&](const char* start) { return absl::StartsWithIgnoreCase(header, start); });
}

absl::Status CheckHeader(const std::string& name, const std::string& value, const AcceptedInput& accepted) {
  if (!RestrictsAction(name)) return absl::OkStatus();
  const auto matches = [&name](const std::string& valid) { return absl::EqualsIgnoreCase(name, valid); };
  if (std::ranges::none_of(accepted.headers, matches)) {
    const std::string advice = accepted.headers.empty() ? "this request has neither conditions nor an idempotency key"
                                                        : absl::StrCat("the nearest valid header is \"",
                                                                       Nearest(name, accepted.headers), "\"");
    return absl::InvalidArgumentError(absl::StrCat("header \"", name, "\" is not expected here; ", advice));
  }
  return value.empty() ? absl::InvalidArgumentError(absl::StrCat("header \"", name, "\" is empty")) : absl::OkStatus();
}

absl::Status UnexpectedParameter(const std::string& name, const AcceptedInput& accepted) {
  // The name is encoded again, because an error must be valid UTF-8.
  std::string error = absl::StrCat("query parameter \"", PercentEncode(name), "\" is not expected here; ");
  if (!accepted.parameters.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat(error, "the nearest valid parameter is \"", Nearest(name, accepted.parameters),
                     "\", and conditions are headers: ", absl::StrJoin(accepted.headers, ", ")));
  }
  error += "this request takes no parameters";
  if (accepted.body) error += ", but fields in its body";
  if (!accepted.headers.empty()) {
    absl::StrAppend(&error, accepted.body ? " and" : ", but", " the headers ", absl::StrJoin(accepted.headers, ", "));
  }
  return absl::InvalidArgumentError(error);
}

}  // namespace

bool ChangesSomething(const HttpRequest& request) {
  return request.method != "GET" && request.method != "HEAD" && request.method != "OPTIONS";
}

absl::Status CheckInput(const HttpRequest& request, const AcceptedInput& accepted) {
  const auto parameters = ParseQuery(accepted.ignores_query ? "" : request.query());
  if (!parameters.ok() || !ChangesSomething(request)) return parameters.status();
  for (const auto& [name, value] : *parameters) {
    if (std::ranges::count(accepted.parameters, name) == 0) return UnexpectedParameter(name, accepted);
  }
  for (const auto& [name, value] : request.headers) {
    if (absl::Status status = CheckHeader(name, value, accepted); !status.ok()) return status;
  }
  if (accepted.body || request.body.empty()) return absl::OkStatus();
  // Some clients send "{}" instead of no body.
  StrictJsonDocument body(request.body);
  body.object();
  return body.Finish();
}

}  // namespace raftly
