// The `health` command of raftly-client: fetches the assessment of the cluster's health, and formats it as text.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "server/client/commands.h"
#include "server/client/endpoints.h"

namespace raftly {

struct HealthOutput {
  std::string json;  // the response to GET /api/cluster/health
  std::string text;  // lines of at most 80 columns, without a newline at the end
  ExitCode code = ExitCode::kDone;
  bool accepts_writes = false;
};

// Formats a response to GET /api/cluster/health. Returns InvalidArgument if a field is missing or invalid.
absl::StatusOr<HealthOutput> FormatHealth(const std::string& json);

// Asks one node after another, and returns the first assessment according to which the cluster accepts writes. A node
// that is cut off cannot see the rest of the cluster, so its assessment is returned only if there is no better one.
absl::StatusOr<HealthOutput> FetchHealth(client::Endpoints& endpoints, client::Clock::duration deadline);

}  // namespace raftly
