// Runs an experiment and renders the result as a self-contained HTML file, which includes the lab's web interface. The
// file can be viewed without a network or a server.
#pragma once

#include <string>

#include "lab/catalogue.h"

namespace raftly {

// Renders an HTML page that simulates a known failure twice: with and without the safety mechanisms that prevent it.
// Requires incident.runs().
std::string RenderPage(const Incident& incident);
// Renders an HTML page with the experiment's run. If the experiment disables safety mechanisms, adds a run with them
// enabled, for comparison. If `experiment.incident` names a known failure, only its mechanisms are re-enabled.
std::string RenderPage(const Experiment& experiment);

}  // namespace raftly
