// Converts network fault rules to and from JSON: {id,from_node?,to_node?,action,params?} (docs/api.md).
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "base/json.h"
#include "nlohmann/json_fwd.hpp"
#include "transport/network_rules.h"

namespace raftly {

// How long an injected fault lasts. A fault without a lifetime stays until somebody removes it.
using FaultLifetime = std::optional<std::chrono::milliseconds>;
inline constexpr std::chrono::milliseconds kMaxFaultLifetime = std::chrono::hours(24);

nlohmann::ordered_json RuleFields(const Rule& rule);
std::string ToJson(absl::Span<const Rule> rules);
// Describes each fault for people, for example "messages to and from node3 are dropped". Two rules that do the same in
// opposite directions are one fault.
std::vector<std::string> DescribeFaults(std::vector<Rule> rules);
// Like DescribeFaults, for faults that have ended: "it no longer drops messages to and from node3".
std::vector<std::string> DescribeEndedFaults(std::vector<Rule> rules);

struct RequestedFaults {
  std::vector<Rule> rules;
  FaultLifetime lifetime;
};

// Parses the body of POST /api/chaos/apply. `nodes` are the node ids that a rule may contain.
absl::StatusOr<RequestedFaults> ParseFaults(const std::string& body, absl::Span<const NodeId> nodes);

// Reads the optional JSON field "for_ms".
FaultLifetime ReadLifetime(const JsonObject& object);

// Reads the JSON fields "delay_ms" and "jitter_ms". Values such as 0.5 are allowed.
Delay ReadDelay(const JsonObject& object);

// Reads the node id in the JSON field `field`. The id must be one of `nodes`.
NodeId ReadNode(const JsonObject& object, std::string_view field, absl::Span<const NodeId> nodes);

}  // namespace raftly
