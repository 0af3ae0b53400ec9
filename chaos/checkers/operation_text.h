// Printable texts for an application's requests and responses.
#pragma once

#include <string>
#include <string_view>

#include "raftly/sim/any_application.h"

namespace raftly {

// Writes each byte that is neither printable ASCII nor a newline as \xNN.
std::string Printable(std::string_view text);

std::string RequestText(sim::AnyApplication& application, const sim::Request& request);
// Describes the command in a log entry, without the request id that the node may have added.
std::string CommandText(sim::AnyApplication& application, std::string_view entry);
// Requires an operation that has a response.
std::string ResponseText(sim::AnyApplication& application, const sim::Operation& operation);
// Formats an operation, for example `client 2 balance alice -> 70 [1.250000s, 1.262000s]`. The brackets contain the
// times of the request and the response.
std::string OperationText(sim::AnyApplication& application, const sim::Operation& operation);

}  // namespace raftly
