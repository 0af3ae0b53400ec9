// Runs an experiment and renders the result as a self-contained HTML file, which includes the lab's web interface. The
// file can be viewed without a network or a server.
#pragma once

#include <string>

#include "lab/catalogue.h"

namespace raftly {

// Renders a page that compares two runs of the incident: with and without the safety mechanisms that prevent it. The
// incident must have an experiment (incident.runs()).
std::string RenderPage(const Incident& incident);
// Renders a page with the experiment's run. If the experiment disables safety mechanisms, the page adds a second run
// with them enabled, for comparison. For an experiment that reproduces an incident, the second run re-enables only the
// mechanisms that prevent this incident.
std::string RenderPage(const Experiment& experiment);

}  // namespace raftly
