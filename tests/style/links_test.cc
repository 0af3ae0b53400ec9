// Checks that the relative links in the documents lead to files that exist, and to headings that those files have.
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>

namespace raftly::style {
namespace {

namespace fs = std::filesystem;

std::string Contents(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

// Returns the text without its code blocks, because code can look like a link or a heading.
std::string WithoutCode(const std::string& text) {
  std::istringstream lines(text);
  std::string result;
  bool in_code = false;
  for (std::string line; std::getline(lines, line);) {
    const bool fence = line.find("```") == line.find_first_not_of(' ') && !line.empty();
    in_code ^= fence;
    if (!in_code && !fence) result += line + '\n';
  }
  return result;
}

// Returns the anchors that GitHub gives to the headings: lower case, spaces become hyphens, punctuation is dropped.
std::set<std::string> Anchors(const std::string& text) {
  std::set<std::string> anchors;
  std::istringstream lines(WithoutCode(text));
  for (std::string line; std::getline(lines, line);) {
    const size_t begin = line.find_first_not_of('#');
    if (begin == 0 || begin == std::string::npos || line[begin] != ' ') continue;
    std::string anchor;
    for (const char c : line.substr(begin + 1)) {
      const auto byte = static_cast<unsigned char>(c);
      if (std::isalnum(byte) != 0 || c == '-' || c == '_' || byte >= 0x80) {
        anchor += static_cast<char>(std::tolower(byte));
      } else if (c == ' ') {
        anchor += '-';
      }
    }
    anchors.insert(anchor);
  }
  return anchors;
}

TEST(Documents, RelativeLinksLeadToExistingFilesAndHeadings) {
  const fs::path root = fs::canonical(fs::path(RAFTLY_TEST_SOURCE_DIR) / "../..");
  static const std::regex link(R"(\]\(([^)\s#]*)(#[^)\s]*)?\))");
  std::set<fs::path> documents;
  for (const char* folder : {"docs", "base", "tools", "raft", "library", "server", "chaos", "lab", "scenarios", "bench",
                             "tests", "docker", "web", "examples", "packaging"}) {
    for (fs::recursive_directory_iterator file(root / folder), end; file != end; ++file) {
      const std::string name = file->path().filename().string();
      if (file->is_directory() && (name == "node_modules" || name == "dist")) file.disable_recursion_pending();
      if (file->path().extension() == ".md") documents.insert(file->path());
    }
  }
  for (const auto& file : fs::directory_iterator(root)) {
    if (file.path().extension() == ".md") documents.insert(file.path());
  }
  EXPECT_GT(documents.size(), 20u) << "the documents were not found";
  for (const fs::path& document : documents) {
    const std::string text = WithoutCode(Contents(document));
    for (auto it = std::sregex_iterator(text.begin(), text.end(), link); it != std::sregex_iterator(); ++it) {
      const std::string target = (*it)[1], anchor = (*it)[2];
      if (target.find("://") != std::string::npos || target.rfind("mailto:", 0) == 0) continue;
      const fs::path path = target.empty() ? document : document.parent_path() / target;
      if (!fs::exists(path)) {
        ADD_FAILURE() << fs::relative(document, root).string() << " links to " << target << ", which does not exist";
      } else if (anchor.size() > 1 && path.extension() == ".md" &&
                 !Anchors(Contents(path)).contains(anchor.substr(1))) {
        ADD_FAILURE() << fs::relative(document, root).string() << " links to " << target << anchor
                      << ", but there is no such heading";
      }
    }
  }
}

}  // namespace
}  // namespace raftly::style
