// Checks that each promise in the tables of docs/security.md and docs/faults.md names a test, and that these tests
// exist.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace raftly::style {
namespace {

namespace fs = std::filesystem;

std::string TextOfFile(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

// Returns the names of all enabled tests: "Suite.Name" for C++ tests, and "file: title" for Python and browser tests.
std::set<std::string> NamesOfTests(const fs::path& root) {
  const std::regex cpp_test(R"(^TEST(?:_F|_P)?\((\w+), (\w+)\))");
  const std::regex script_test(R"re(^ *(?:it\("|def (?=test_))([^"]+?)(?:"|\(self))re");
  std::set<std::string> names;
  for (const char* folder : {"tests", "web/e2e"}) {
    for (const auto& file : fs::recursive_directory_iterator(root / folder)) {
      const std::string name = file.path().filename().string();
      const bool cpp = name.ends_with("_test.cc");
      if (!cpp && !name.ends_with(".e2e.ts") && !name.ends_with("_test.py")) continue;
      std::ifstream lines(file.path());
      for (std::string line; std::getline(lines, line);) {
        std::smatch test;
        if (line.find("DISABLED_") == std::string::npos &&
            std::regex_search(line, test, cpp ? cpp_test : script_test, std::regex_constants::match_continuous)) {
          names.insert(cpp ? test.str(1) + "." + test.str(2) : name + ": " + test.str(1));
        }
      }
    }
  }
  return names;
}

// Compares the last column of the tables in `page` with the names of the existing tests, if it is called "tests".
std::vector<std::string> ThreatTableErrors(const std::string& page, const std::set<std::string>& tests) {
  if (page.find("| tests |\n") == std::string::npos) return {"the page has no table with tests"};
  const std::regex quoted("`([^`]+)`");
  std::vector<std::string> errors;
  std::istringstream rows(page);
  bool in_table = false;
  for (std::string row; std::getline(rows, row);) {
    const bool is_head = row.ends_with("| tests |");
    in_table = is_head || (in_table && !row.empty());
    if (!in_table || is_head || row.starts_with("|---")) continue;
    const std::string cell = row.substr(row.rfind('|', row.size() - 2) + 1);
    std::sregex_iterator name(cell.begin(), cell.end(), quoted), end;
    if (name == end) errors.push_back("this row names no test: " + row);
    for (; name != end; ++name) {
      if (!tests.contains(name->str(1))) errors.push_back("there is no test " + name->str(1));
    }
  }
  return errors;
}

TEST(ThreatTable, EveryRowNamesExistingTests) {
  const fs::path root = fs::path(RAFTLY_TEST_SOURCE_DIR) / "../..";
  const std::set<std::string> tests = NamesOfTests(root);
  for (const char* page : {"docs/security.md", "docs/faults.md"})
    EXPECT_THAT(ThreatTableErrors(TextOfFile(root / page), tests), testing::IsEmpty()) << page;
}

TEST(ThreatTable, RowWithoutTestAndUnknownTestAreReported) {
  const std::string page =
      "| attack | protection | tests |\n|---|---|---|\n"
      "| a | `-flag` | `A.Known`, `A.Renamed` |\n"
      "| b | `A.Known` | |\n";
  EXPECT_THAT(ThreatTableErrors(page, {"A.Known"}),
              testing::ElementsAre("there is no test A.Renamed", "this row names no test: | b | `A.Known` | |"));
}

}  // namespace
}  // namespace raftly::style
