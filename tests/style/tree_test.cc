// Checks all source files of the project against the rules of source_rules.h.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/style/source_rules.h"

namespace raftly::style {
namespace {

namespace fs = std::filesystem;

std::vector<Source> Sources(const fs::path& root) {
  std::vector<Source> sources;
  for (const char* folder : {"base", "raft", "transport", "library", "server", "include", "chaos", "scenarios", "lab",
                             "bench", "examples", "tests"}) {
    for (const auto& file : fs::recursive_directory_iterator(root / folder)) {
      const fs::path extension = file.path().extension();
      if (extension != ".h" && extension != ".cc") continue;
      std::ostringstream text;
      text << std::ifstream(file.path()).rdbuf();
      sources.push_back({fs::relative(file.path(), root).generic_string(), text.str()});
    }
  }
  return sources;
}

TEST(Tree, AllSourceFilesFollowTheRules) {
  const fs::path root = fs::path(RAFTLY_TEST_SOURCE_DIR) / "../..";
  const std::vector<Source> sources = Sources(fs::canonical(root));
  EXPECT_GT(sources.size(), 20u) << "the project's source files were not found";
  for (const Source& source : sources) {
    EXPECT_TRUE(LayerOf(source.path)) << source.path << ": add its folder to kLayers in source_rules.cc";
    for (const Violation& violation : Check(source)) {
      ADD_FAILURE() << violation.path << ":" << violation.line << ": " << violation.what;
    }
  }
  for (const Violation& violation : CheckTogether(sources)) {
    ADD_FAILURE() << violation.path << ":" << violation.line << ": " << violation.what;
  }
}

}  // namespace
}  // namespace raftly::style
