// Converts network fault rules to and from JSON: {id,from_node?,to_node?,action,params?} (docs/api.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "raft/json/json.h"
#include "transport/network_rules.h"

namespace raftly {

std::string ToJson(absl::Span<const Rule> rules);

// Reads the field "rules" of a request body. `nodes` are the node ids that a rule may contain.
absl::StatusOr<std::vector<Rule>> ParseRules(const std::string& body, absl::Span<const NodeId> nodes);

// Reads the JSON fields "delay_ms" and "jitter_ms". Values such as 0.5 are allowed.
Delay ReadDelay(const JsonObject& object);

// Reads the node id in the JSON field `field`. The id must be one of `nodes`.
NodeId ReadNode(const JsonObject& object, std::string_view field, absl::Span<const NodeId> nodes);

}  // namespace raftly
