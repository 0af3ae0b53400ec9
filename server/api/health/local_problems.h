// The part of the health assessment that needs only one node's report: files, disk, memory, descriptors,
// snapshots, certificates, damaged data and failing requests.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "raftly/time.h"
#include "server/api/health/health.h"
#include "server/api/health/node_report.h"

namespace raftly {

// Returns the problems that the report reveals. A problem's `since_ms` is 0 if the report does not say when the problem
// began. `now_ms` is the current Unix time.
std::vector<HealthProblem> FindLocalProblems(const NodeReport& report, Duration election_timeout, int64_t now_ms);

// Returns the problem "requests_failing" if the node keeps failing client requests, whatever the cause.
std::optional<HealthProblem> FindFailingRequests(const NodeReport& report);

// Whether the data needs more than 80% of the limit.
bool IsNearLimit(const MemoryUse& memory);

// Whether the node could store and acknowledge a new log entry, if the network delivered one.
bool CanStoreEntries(const NodeReport& report, Duration election_timeout);

}  // namespace raftly
