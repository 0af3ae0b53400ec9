// The `health` command of raftly-client: fetches the assessment of the cluster's health, and formats it as text.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "server/client/commands.h"
#include "server/client/endpoints.h"

namespace raftly {

struct HealthOutput {
  std::string json;  // the response to GET /api/cluster/health
  std::string text;  // lines of at most 80 columns, except for commands, without a newline at the end
  ExitCode code = ExitCode::kDone;
  bool accepts_writes = false;
  bool has_command = false;
  std::string cluster_id = {};
  std::string assessed_by = {};
};

// Formats a response to GET /api/cluster/health. Returns InvalidArgument if a field is missing or invalid.
absl::StatusOr<HealthOutput> FormatHealth(const std::string& json);

// Asks every node, and returns the worst assessment among those that see the cluster accept writes, if there are any: a
// node that is cut off cannot see that. Among equals it prefers one with a command, which only a node that has moved
// may know. Returns FailedPrecondition if the nodes belong to different clusters.
absl::StatusOr<HealthOutput> FetchHealth(client::Endpoints& endpoints, client::Clock::duration deadline);

}  // namespace raftly
