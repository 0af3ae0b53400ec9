#include "tests/style/prose.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace raftly::style {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::vector<size_t> LinesIn(const std::string& path, const std::string& text) {
  std::vector<size_t> lines;
  for (const Violation& violation : CheckProse({.path = path, .text = text})) lines.push_back(violation.line);
  return lines;
}

TEST(Prose, StatementsThatBeginWithWhoOrWhatAreReported) {
  EXPECT_THAT(LinesIn("a.h", "// Who asks again is answered.\nint a;\n"), ElementsAre(1));
  EXPECT_THAT(LinesIn("a.h", "int a;\n// It ends here.\n// What follows is lost.\n"), ElementsAre(3));
  EXPECT_THAT(LinesIn("a.py", "# What is lost stays lost.\n"), ElementsAre(1));
  EXPECT_THAT(LinesIn("a.md", "First.\n\nWhoever reads this stops.\n"), ElementsAre(3));
}

TEST(Prose, QuestionsAndWordsWithinASentenceAreAccepted) {
  EXPECT_THAT(LinesIn("a.md", "## What is Raft?\n\nIt says who leads. The nodes know\nwhat is committed.\n"),
              IsEmpty());
  EXPECT_THAT(LinesIn("a.h", "int a = What(1);  // the\n// Whole log.\n"), IsEmpty());
}

TEST(Prose, WordsWithAStandardTermAreReported) {
  EXPECT_THAT(LinesIn("a.h", "// The leader hands over the lead.\n"), ElementsAre(1, 1));
  EXPECT_THAT(LinesIn("a.cc", "int a;  // Mended by a peer.\n"), ElementsAre(1));
  EXPECT_THAT(LinesIn("a.ts", "// the leader, recommended, amends\n"), IsEmpty());
}

TEST(Prose, CodeIsNotChecked) {
  EXPECT_THAT(LinesIn("a.cc", "int patience = Mend(laboratory);\n"), IsEmpty());
  EXPECT_THAT(LinesIn("a.md", "`mend`\n\n```sh\n# Who mends this\n```\n"), IsEmpty());
}

TEST(Prose, AllCommentsAndDocumentsFollowTheRules) {
  const fs::path root = fs::canonical(fs::path(RAFTLY_TEST_SOURCE_DIR) / "../..");
  size_t files = 0;
  for (const char* folder : {"cli",       "raft",   "transport", "proto",    "server",    "chaos",   "simulator",
                             "scenarios", "lab",    "bench",     "tests",    "web/src",   "web/e2e", "web/scripts",
                             "cmake",     "docker", "docs",      "examples", "packaging", ""}) {
    const bool top_level = *folder == '\0';
    for (fs::recursive_directory_iterator file(root / folder), end; file != end; ++file) {
      if (file->is_directory()) {
        if (top_level) file.disable_recursion_pending();
        continue;
      }
      const std::string path = fs::relative(file->path(), root).generic_string();
      const bool quotes_old_words = path.starts_with("tests/style/prose") || path == "docs/glossary.md";
      if (!HasProse(path) || quotes_old_words) continue;
      ++files;
      std::ostringstream text;
      text << std::ifstream(file->path()).rdbuf();
      for (const Violation& violation : CheckProse({.path = path, .text = text.str()})) {
        ADD_FAILURE() << violation.path << ":" << violation.line << ": " << violation.what;
      }
    }
  }
  EXPECT_GT(files, 500u) << "the project's files were not found";
}

}  // namespace
}  // namespace raftly::style
