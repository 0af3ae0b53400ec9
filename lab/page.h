// Renders an experiment or an incident as a single HTML file that contains the lab's page and the traces. It needs
// neither a network nor a server.
#pragma once

#include <string>

#include "lab/catalogue.h"

namespace raftly {

// Renders a page that compares the incident's runs with and without its protections. Requires incident.runs().
std::string RenderPage(const Incident& incident);
// Renders a page with the experiment's run. If the experiment switches protections off, the page also shows a run with
// them on. If it names an incident, this second run switches on only the protections in Incident::switches.
std::string RenderPage(const Experiment& experiment);

}  // namespace raftly
