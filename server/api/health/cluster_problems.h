// The part of the health assessment that combines the reports of several nodes, apart from replication.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "raftly/advanced/membership.h"
#include "server/api/health/assessment.h"

namespace raftly {

// The reports that are recent enough to be trusted.
using Reports = std::map<NodeId, const NodeReport*>;

// Returns the problems with elections, the number of voters, leases, versions and injected faults.
std::vector<HealthProblem> FindClusterProblems(const Configuration& configuration, const Reports& reports);

// Returns the problem "memory_full" if the data has reached the lowest memory limit among the voters. `leader` is the
// leader's report, or that of any other node if there is none.
std::optional<HealthProblem> FindFullMemory(const Configuration& configuration, const Reports& reports,
                                            const NodeReport& leader);

// An unusable certificate looks like a broken network. Where it explains a problem in `health`, changes the advice.
void PointToCertificates(const ClusterObservation& seen, ClusterHealth& health);

// An injected fault looks like a broken network too. Where it may explain a problem in `health` that began after it,
// changes the advice. `earlier` are the problems of the previous assessment.
void PointToInjectedFaults(const Reports& reports, const std::vector<HealthProblem>& earlier, ClusterHealth& health);

}  // namespace raftly
