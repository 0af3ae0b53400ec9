// Formats tables for the terminal.
#pragma once

#include <string>
#include <vector>

namespace raftly {

// Pads the cells so that the columns line up. Requires: there is at least one line, and all lines have as many cells.
std::string Aligned(const std::vector<std::vector<std::string>>& lines);

}  // namespace raftly
