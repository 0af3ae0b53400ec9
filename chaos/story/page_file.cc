#include "chaos/story/page_file.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "base/json_writer.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

std::string PagePartWith(std::string_view extension) {
  const auto found =
      std::ranges::find_if(PageParts(), [&](const PagePart& part) { return part.name.ends_with(extension); });
  RAFTLY_CHECK(found != PageParts().end(), "web/dist lacks a file of the lab; run tools/web.sh build");
  return std::string(found->data);
}

// Escapes the two character sequences that can change where an HTML parser ends a <script> element.
std::string WithinScript(const std::string& code) {
  return absl::StrReplaceAll(code, {{"</script", "\\x3c/script"}, {"<!--", "\\x3c!--"}});
}

}  // namespace

// web/src/api/engine/savedPage.ts fills in the same template when a user saves a page in the browser.
std::string RenderPageFile(const Comparison& comparison, const PageExtras& extras) {
  const std::string title = comparison.document.title.empty() ? "Raftly lab" : comparison.document.title;
  const std::string report = extras.report.is_null() ? "" : Dump({{"report", extras.report}});
  const std::string data = JoinObjects(ObjectWith("story", ToJsonText(comparison)), report);
  return absl::StrReplaceAll(PagePartWith(".html"),
                             {{"{{title}}", absl::StrReplaceAll(title, {{"&", "&amp;"}, {"<", "&lt;"}})},
                              {"{{data}}", absl::StrReplaceAll(data, {{"<", "\\u003c"}})},
                              {"{{style}}", PagePartWith(".css")},
                              {"{{script}}", WithinScript(PagePartWith(".js"))},
                              {"{{worker}}", WithinScript(extras.worker)},
                              {"{{engine}}", absl::Base64Escape(extras.engine)}});
}

}  // namespace raftly
