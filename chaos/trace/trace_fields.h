// Describes log entries and Raft messages as the JSON fields of trace events.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "chaos/sim/sim_observer.h"
#include "chaos/trace/trace_event.h"
#include "nlohmann/json.hpp"

namespace raftly {

// How a trace shows a command of the application.
struct CommandDescription {
  std::string text;
  EntryKind kind = EntryKind::kWrite;
  std::string label = {};  // the short name of a write, such as "k=v"; may be empty
};
using DescribeCommand = std::function<CommandDescription(std::string_view command)>;

// Truncates long text. The large values that random clients write would otherwise make up most of a trace.
std::string Abbreviated(const std::string& text);
// Returns each entry as chaos/trace/trace.h describes it for the event "log".
nlohmann::ordered_json ListOf(const Entries& entries, const DescribeCommand& describe);
// Adds the message's `kind` and the fields of that kind.
void AddContent(TraceFields& fields, const SimObserver::Message& message, const DescribeCommand& describe);

}  // namespace raftly
