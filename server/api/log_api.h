// /api/log: the last entries of this node's log, in readable form.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <utility>

#include "raft/node/node_status.h"
#include "raftly/types.h"
#include "server/http/router.h"

namespace raftly {

// Returns the last entries of the log and the node's status. The status is at least as recent as the entries. Returns
// no entries if the node is stopping or does not answer in time.
using TailFn = std::function<std::pair<Entries, NodeStatus>(size_t entries)>;

void RegisterLogApi(Router& router, TailFn tail);

// Returns the query parameter `limit` (1 to 200), or 20 if it is absent or invalid.
size_t LogLimit(const HttpRequest& request);
// Whether the request has the query parameter `clock=false`.
bool HidesClockTicks(const HttpRequest& request);

// DescribeCommand truncates values that are longer than this.
inline constexpr size_t kMaxShownValue = 1024;
// Describes a command, for example "put k=v" or "del k". Returns an empty string for a no-op.
std::string DescribeCommand(std::string_view data);

}  // namespace raftly
