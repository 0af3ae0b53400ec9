// Renders traces as text for the terminal, one line per important event.
#pragma once

#include <string>
#include <string_view>

#include "lab/catalogue.h"

namespace raftly {

// Returns the actions, client operations, elections, overwritten entries and verdicts of a trace as text. Requires a
// trace from RunExperiment.
std::string FormatTrace(std::string_view trace);
// Returns the incident's description and two traces: with and without the safety mechanisms that prevent the incident.
std::string Show(const Incident& incident);
// Returns a list of all incidents in lab/incidents, one per line.
std::string List();

}  // namespace raftly
