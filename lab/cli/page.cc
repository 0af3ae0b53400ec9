#include "lab/cli/page.h"

#include <algorithm>

#include "chaos/story/page_file.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/check.h"
#include "server/api/assets.h"

namespace raftly {
namespace {

// Returns the contents of the file in web/dist whose name has the given prefix and suffix.
std::string Embedded(std::string_view prefix, std::string_view suffix) {
  const std::vector<Asset>& assets = EmbeddedAssets();
  const auto found = std::find_if(assets.begin(), assets.end(), [&](const Asset& asset) {
    return asset.name.starts_with(prefix) && asset.name.ends_with(suffix);
  });
  RAFTLY_CHECK(found != assets.end(), "web/dist lacks a file of the lab; run tools/web.sh build");
  return std::string(found->data);
}

}  // namespace

std::string RenderPage(const LabDocument& document) {
  return RenderPageFile(CompareRuns(document, RunExperiment), {.worker = Embedded("assets/engine-", ".js"),
                                                               .engine = Embedded("assets/engine-", ".wasm.gz")});
}

}  // namespace raftly
