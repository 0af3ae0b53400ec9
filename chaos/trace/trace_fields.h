// Describes log entries and Raft messages as the JSON fields of trace events.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "chaos/sim/sim_observer.h"
#include "nlohmann/json.hpp"

namespace raftly {

// Returns the text with which a trace shows a command of the application.
using DescribeCommand = std::function<std::string(std::string_view command)>;

// Truncates long text. The large values that random clients write would otherwise make up most of a trace.
std::string Abbreviated(const std::string& text);
// Returns each entry as [index, term, command].
nlohmann::ordered_json ListOf(const Entries& entries, const DescribeCommand& describe);
// Adds the message's `kind` and the fields of that kind.
void AddContent(nlohmann::ordered_json& fields, const SimObserver::Message& message, const DescribeCommand& describe);

}  // namespace raftly
