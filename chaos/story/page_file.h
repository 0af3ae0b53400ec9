// Fills in chaos/story/page.html, which makes one HTML file out of the lab's page and a simulation's result.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "chaos/story/comparison.h"

namespace raftly {

// A page that can run experiments needs `worker` and `engine`. The page of a user's application needs `report`.
struct PageExtras {
  std::string worker = {};  // the script that runs the engine
  std::string engine = {};  // the compressed WebAssembly module
  nlohmann::ordered_json report = nullptr;
};

std::string RenderPageFile(const Comparison& comparison, const PageExtras& extras);

struct PagePart {
  std::string_view name;
  std::string_view data;
};
// Returns chaos/story/page.html, and the lab's script and style sheet from web/dist. The build embeds these files.
const std::vector<PagePart>& PageParts();

}  // namespace raftly
