// Writes saved pages: single HTML files that contain the lab's page, its engine and one experiment. A saved page can
// change and run its experiment without a network.
#pragma once

#include <string>

#include "chaos/story/document.h"

namespace raftly {

// Runs the experiment in `document`, and returns an HTML page that shows the results as soon as it is opened.
std::string RenderPage(const LabDocument& document);

}  // namespace raftly
