// The `member` and `leader` commands of raftly-client: builds their HTTP requests, and formats the responses as text.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "server/client/command_line.h"
#include "server/client/endpoints.h"

namespace raftly {

bool IsMembershipCommand(ClientCommand::Verb verb);

client::Request MembersRequest(const ClientCommand& command);

struct MembersOutput {
  std::string text;       // the formatted response, without a newline at the end
  std::string hint = {};  // advice for the user, printed to stderr; may be empty
};

// Formats `body`, the JSON of a successful response, as text for the user. Returns InvalidArgument, naming the field,
// if a field is missing or invalid.
absl::StatusOr<MembersOutput> FormatMembersResponse(const ClientCommand& command, const std::string& body);

}  // namespace raftly
