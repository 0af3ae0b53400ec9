#include "lab/page.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "lab/comparison.h"
#include "raft/core/check.h"
#include "server/api/assets.h"

namespace raftly {
namespace {

// Returns the contents of the file in web/dist whose name has the given prefix and suffix.
std::string Embedded(std::string_view prefix, std::string_view suffix) {
  const std::vector<Asset>& assets = EmbeddedAssets();
  const auto found = std::find_if(assets.begin(), assets.end(), [&](const Asset& asset) {
    return asset.name.starts_with(prefix) && asset.name.ends_with(suffix);
  });
  RAFTLY_CHECK(found != assets.end(), "web/dist lacks a file of the lab; run make web");
  return std::string(found->data);
}

// Escapes the two character sequences that can change where an HTML parser ends a <script> element.
std::string WithinScript(const std::string& code) {
  return absl::StrReplaceAll(code, {{"</script", "\\x3c/script"}, {"<!--", "\\x3c!--"}});
}

}  // namespace

// web/src/api/engine/savedPage.ts fills in the same template when a user saves a page in the browser.
std::string RenderPage(const LabDocument& document) {
  const std::string title = document.title.empty() ? "Raftly lab" : document.title;
  const std::string data = absl::StrCat("{\"story\":", ToJsonText(CompareRuns(document)), "}");
  return absl::StrReplaceAll(std::string(PageTemplates().front().text),
                             {{"{{title}}", absl::StrReplaceAll(title, {{"&", "&amp;"}, {"<", "&lt;"}})},
                              {"{{data}}", absl::StrReplaceAll(data, {{"<", "\\u003c"}})},
                              {"{{style}}", Embedded("assets/lab-", ".css")},
                              {"{{script}}", WithinScript(Embedded("assets/lab-", ".js"))},
                              {"{{worker}}", WithinScript(Embedded("assets/engine-", ".js"))},
                              {"{{engine}}", absl::Base64Escape(Embedded("assets/engine-", ".wasm.gz"))}});
}

}  // namespace raftly
